/**
 * For `sheaf stream`: finds the lines of a block and the first separator in each, writes them with
 * another separator, and hashes keys.
 *
 *     ends   for each line: [its first separator, or else its LF][its LF]     two u32 addresses
 */

import { bitsOf } from "./parts/byte-bits";
import { copyBytes } from "./parts/copy-bytes";

const LF: u8 = 0x0a;

/** The address after the last line that was written. */
export let written: usize = 0;
/** Whether each of the lines that were found last has a separator. */
export let areKeyed: bool = false;

/**
 * Writes the ends of the lines in [from, to), which ends with LF. Returns their number. The ends of
 * two more lines may be overwritten.
 */
export function findEnds(from: usize, to: usize, separator: i32, ends: usize): i32 {
  let nextKeyEnd = ends;
  let nextEnd = ends + 4;
  let isInKey: u64 = 1;
  let withoutSeparator: u64 = 0;
  for (let block = from; block < to; block += 64) {
    const valid: u64 = to - block < 64 ? ((1 as u64) << (to - block)) - 1 : -1;
    const lineEnds = inline.always(bitsOf(block, i8x16.splat(LF))) & valid;
    const marks = (inline.always(bitsOf(block, i8x16.splat(separator as i8))) & valid) | lineEnds;
    // A 1 that is added at the start of a line is carried to its first mark.
    const sum = ~marks + ((lineEnds << 1) | isInKey);
    const keyEnds = sum & marks;
    isInKey = (lineEnds >> 63) | u64(sum < ~marks);
    withoutSeparator |= keyEnds & lineEnds;
    nextKeyEnd = inline.always(writeAddresses(keyEnds, block, nextKeyEnd));
    nextEnd = inline.always(writeAddresses(lineEnds, block, nextEnd));
  }
  areKeyed = withoutSeparator === 0;
  return ((nextEnd - ends) >> 3) as i32;
}

/** Writes two addresses at a time, even for no bit: that costs less than a mispredicted branch. */
function writeAddresses(bits: u64, block: usize, out: usize): usize {
  const end = out + ((popcnt(bits) as usize) << 3);
  do {
    store<u32>(out, (block as u32) + (ctz(bits) as u32));
    bits &= bits - 1;
    store<u32>(out, (block as u32) + (ctz(bits) as u32), 8);
    bits &= bits - 1;
    out += 16;
  } while (bits !== 0);
  return end;
}

/** Writes a u32 for each line: the partition that Hadoop's HashPartitioner gives to its key. */
export function partition(ends: usize, last: usize, from: usize, count: u32, out: usize): void {
  for (; ends < last; ends += 8, out += 4) {
    store<u32>(out, ((hash(from, load<u32>(ends), 1) & 0x7fffffff) as u32) % count);
    from = load<u32>(ends, 4) + 1;
  }
}

/**
 * Writes the lines whose ends are in [ends, last), and of which the first starts at `from`, with the
 * separator after each key. Stops after the line that reaches `full`; returns the next line's ends.
 */
export function writeLines(
  ends: usize,
  last: usize,
  from: usize,
  separator: i32,
  out: usize,
  full: usize,
): usize {
  for (; ends < last && out < full; ends += 8) {
    const keyEnd = load<u32>(ends) as usize;
    const end = load<u32>(ends, 4) as usize;
    const line = out;
    out = inline.always(copyBytes(from, end - from, out)) + (u32(keyEnd === end) as usize);
    store<u8>(line + keyEnd - from, separator as u8);
    store<u8>(out++, LF);
    from = end + 1;
  }
  written = out;
  return ends;
}

/** The number of LFs in [from, to). */
export function countLines(from: usize, to: usize): i32 {
  let count = 0;
  let at = from;
  for (; at + 16 <= to; at += 16) {
    count += popcnt(i8x16.bitmask(i8x16.eq(v128.load(at), i8x16.splat(LF))));
  }
  for (; at < to; at++) if (load<u8>(at) === LF) count++;
  return count;
}

/**
 * Java's hash of the signed bytes in [from, to): `sum * 31 + byte` for each, from `seed` on. It
 * reads up to 16 bytes before them.
 */
export function hash(from: usize, to: usize, seed: i32): i32 {
  // The bytes beyond a multiple of 16 come first, after zeros, so that no loop takes single bytes.
  const odd = ((to - from) & 15) as i32;
  const indexes = i8x16(15, 14, 13, 12, 11, 10, 9, 8, 7, 6, 5, 4, 3, 2, 1, 0);
  let bytes = v128.and(v128.load(from + odd - 16), i8x16.lt_s(indexes, i8x16.splat(odd as i8)));
  seed *= select(31, 1, odd & 1) * select(31 ** 2, 1, odd & 2);
  seed *= select(31 ** 4, 1, odd & 4) * select(31 ** 8, 1, odd & 8);
  // Each lane sums up two of every 16 bytes. Its power of 31 is applied at the end.
  const pairs = i16x8(31, 1, 31, 1, 31, 1, 31, 1);
  const step = i32x4.splat(31 ** 16);
  let first = i32x4.splat(0);
  let second = i32x4(0, 0, 0, seed);
  for (let at = from + odd; ; at += 16) {
    first = i32x4.add(first, i32x4.dot_i16x8_s(i16x8.extend_low_i8x16_s(bytes), pairs));
    second = i32x4.add(second, i32x4.dot_i16x8_s(i16x8.extend_high_i8x16_s(bytes), pairs));
    if (at === to) break;
    bytes = v128.load(at);
    first = i32x4.mul(first, step);
    second = i32x4.mul(second, step);
  }
  const both = i32x4.add(i32x4.mul(first, i32x4.splat(31 ** 8)), second);
  const lanes = i32x4.mul(both, i32x4(31 ** 6, 31 ** 4, 31 ** 2, 1));
  const sum = i32x4.extract_lane(lanes, 0) + i32x4.extract_lane(lanes, 1);
  return sum + i32x4.extract_lane(lanes, 2) + i32x4.extract_lane(lanes, 3);
}
