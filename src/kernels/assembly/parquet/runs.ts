/**
 * Parquet's hybrid of run-length encoding and bit packing. Each run begins with a varint:
 *
 *     [2 * count      | one number, in whole bytes]
 *     [2 * groups + 1 | groups of eight numbers, from the lowest bit on]
 */

import { pinned } from "../parts/pinned";

/**
 * Decodes the runs in [at, end) to `total` numbers of 32 bits. Each is stored in 1 to 25 bits.
 * False if the runs end too early, or if a number is above `most`.
 */
export function decodeRuns(
  at: usize,
  end: usize,
  bits: u32,
  most: u32,
  to: usize,
  total: u32,
): bool {
  const limit = to + 4 * total;
  // Each lane takes the four bytes in which its number lies. A factor then shifts the number to
  // the top, because lanes cannot be shifted by different amounts.
  const half = (4 * bits) >> 3;
  const lowBits = i32x4.mul(i32x4(0, 1, 2, 3), i32x4.splat(bits));
  const highBits = i32x4.add(lowBits, i32x4.splat((4 * bits) & 7));
  const lowBytes = pinned(bytesAt(lowBits), limit);
  const highBytes = pinned(bytesAt(highBits), limit);
  const lowFactors = pinned(factorsOf(lowBits, bits), limit);
  const highFactors = pinned(factorsOf(highBits, bits), limit);
  let greatest = i32x4.splat(0);
  while (to < limit) {
    let header: u32 = 0;
    for (let shift: u32 = 0, byte: u32 = 0x80; byte >= 0x80; shift += 7) {
      if (at >= end || shift > 21) return false;
      byte = load<u8>(at++);
      header |= (byte & 0x7f) << shift;
    }
    const isPacked = (header & 1) === 1;
    const count = min<u32>((header >> 1) << (isPacked ? 3 : 0), (limit - to) >> 2);
    const stop = to + 4 * count;
    if (((isPacked ? count * bits : bits) + 7) >> 3 > end - at) return false;
    if (isPacked) {
      for (; to + 32 <= stop; to += 32, at += bits) {
        const low = numbersAt(at, lowBytes, lowFactors, bits);
        const high = numbersAt(at + half, highBytes, highFactors, bits);
        v128.store(to, low);
        v128.store(to, high, 16);
        greatest = i32x4.max_u(greatest, i32x4.max_u(low, high));
      }
      // The rest of the last group is padding, which may hold anything.
      for (let bit: u32 = 0; to < stop; to += 4, bit += bits) {
        const number = (load<u32>(at + (bit >> 3)) >> (bit & 7)) & ((1 << bits) - 1);
        if (number > most) return false;
        store<u32>(to, number);
      }
    } else {
      const bytes = (bits + 7) >> 3;
      const four = i32x4.splat(load<u32>(at) & (u32.MAX_VALUE >> (32 - 8 * bytes)));
      at += bytes;
      for (; to < stop; to += 16) v128.store(to, four);
      greatest = i32x4.max_u(greatest, four);
      to = stop;
    }
  }
  return !v128.any_true(i32x4.gt_u(greatest, i32x4.splat(most)));
}

function numbersAt(at: usize, bytes: v128, factors: v128, bits: u32): v128 {
  return i32x4.shr_u(i32x4.mul(i8x16.swizzle(v128.load(at), bytes), factors), 32 - bits);
}

/** For each lane, the indexes of the four bytes from its first bit on. */
function bytesAt(firstBits: v128): v128 {
  const first = i32x4.mul(i32x4.shr_u(firstBits, 3), i32x4.splat(0x01010101));
  return i32x4.add(first, i32x4.splat(0x03020100));
}

function factorsOf(firstBits: v128, bits: u32): v128 {
  return i32x4(
    1 << (32 - bits - (i32x4.extract_lane(firstBits, 0) & 7)),
    1 << (32 - bits - (i32x4.extract_lane(firstBits, 1) & 7)),
    1 << (32 - bits - (i32x4.extract_lane(firstBits, 2) & 7)),
    1 << (32 - bits - (i32x4.extract_lane(firstBits, 3) & 7)),
  );
}
