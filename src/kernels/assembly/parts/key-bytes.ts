/** Hashes and compares the keys of tables in memory. Up to 16 bytes after a key are read. */

import { pinned } from "./pinned";

export const MIXER: u64 = 0x1d8e4e27c47d13;

/** A key of 1 to 16 bytes needs no loop. */
export function isShort(length: usize): bool {
  return length - 1 < 16;
}

/** Has 0xff for each of the first `length` bytes. */
export function maskOf(length: usize, lanes: v128): v128 {
  return i8x16.lt_s(lanes, i8x16.splat(length as i8));
}

/** 0 to 15, which it also leaves at `room`. */
export function lanesBy(room: usize): v128 {
  return pinned(i8x16(0, 1, 2, 3, 4, 5, 6, 7, 8, 9, 10, 11, 12, 13, 14, 15), room);
}

export function hashOfShort(bytes: v128, length: usize): u32 {
  const first = ((i64x2.extract_lane(bytes, 0) as u64) + length) * (MIXER * MIXER);
  const both = first ^ (first >> 32) ^ (i64x2.extract_lane(bytes, 1) as u64);
  return ((both * (MIXER * MIXER * MIXER)) >> 32) as u32;
}

export function hashOfKey(key: usize, length: usize, lanes: v128): u32 {
  if (isShort(length))
    return inline.always(hashOfShort(v128.and(v128.load(key), maskOf(length, lanes)), length));
  let hash = length as u64;
  let at = key;
  for (const last = key + length; at + 16 < last; at += 16)
    hash = inline.always(mix(load<u64>(at) ^ hash, load<u64>(at, 8)));
  const rest = v128.and(v128.load(at), maskOf(key + length - at, lanes));
  hash = inline.always(mix(i64x2.extract_lane(rest, 0) ^ hash, i64x2.extract_lane(rest, 1)));
  return ((hash * (MIXER * MIXER)) >> 32) as u32;
}

function mix(one: u64, other: u64): u64 {
  const first = one * (MIXER * MIXER);
  const second = (first ^ (first >> 32) ^ other) * (MIXER * MIXER * MIXER);
  return second ^ (second >> 32);
}

export function areEqual(one: usize, other: usize, length: usize): bool {
  for (; length > 16; length -= 16, one += 16, other += 16)
    if (v128.any_true(v128.xor(v128.load(one), v128.load(other)))) return false;
  return (ctz(~i8x16.bitmask(i8x16.eq(v128.load(one), v128.load(other)))) as usize) >= length;
}
