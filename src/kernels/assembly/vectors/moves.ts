/** Moves values to other indexes. All lists of indexes, rows and buckets have u32. */

import { pinned } from "../parts/pinned";

/** Copies each value of 8 bytes to the index that it has in `targets`. */
export function scatter(at: usize, count: u32, targets: usize, to: usize): void {
  for (const stop = at + 8 * count; at < stop; at += 8, targets += 4)
    store<u64>(to + 8 * load<u32>(targets), load<u64>(at));
}

/**
 * Sets `to[row]` to `table[indices[row]]`. A value of 2 bytes becomes an int32, and an int32 may
 * become a double. False if an index is not below `size`.
 */
export function gather(
  rows: usize,
  count: u32,
  table: usize,
  size: u32,
  indices: usize,
  to: usize,
  fromBytes: u32,
  toBytes: u32,
): bool {
  if (fromBytes === 2) return gatherAs<u16, i32>(rows, count, table, size, indices, to);
  if (fromBytes === 8) return gatherAs<u64, u64>(rows, count, table, size, indices, to);
  if (toBytes === 8) return gatherAs<i32, f64>(rows, count, table, size, indices, to);
  return gatherAs<i32, i32>(rows, count, table, size, indices, to);
}

function gatherAs<From extends number, To extends From>(
  rows: usize,
  count: u32,
  table: usize,
  size: u32,
  indices: usize,
  to: usize,
): bool {
  for (const stop = rows + 4 * count; rows < stop; rows += 4) {
    const row = load<u32>(rows);
    const index = load<u32>(indices + 4 * row);
    if (index >= size) return false;
    store<To>(to + sizeof<To>() * row, load<From>(table + sizeof<From>() * index) as To);
  }
  return true;
}

/** Replaces int32 by the upper `bits` of their `bucketHashOf` (`join/bucket-keys.ts`). */
export function toBuckets(at: usize, count: u32, bits: u32, lowBits: u32): void {
  const stop = at + 4 * count;
  const first = pinned(i32x4.splat(0x85ebca6b), stop);
  const second = pinned(i32x4.splat(0xc2b2ae35), stop);
  for (; at < stop; at += 16) {
    const keys = v128.load(at);
    let hashes = i32x4.shr_s(keys, lowBits);
    hashes = i32x4.mul(v128.xor(hashes, i32x4.shr_u(hashes, 16)), first);
    hashes = i32x4.mul(v128.xor(hashes, i32x4.shr_u(hashes, 13)), second);
    hashes = v128.xor(hashes, i32x4.shr_u(hashes, 16));
    v128.store(at, i32x4.shr_u(v128.xor(hashes, i32x4.shl(keys, 32 - lowBits)), 32 - bits));
  }
}

/** A counting sort, as `toTargets` of `join/bucket-keys.ts`. `ends` has `size` zeros. */
export function toTargets(buckets: usize, count: u32, ends: usize, size: u32): void {
  const stop = buckets + 4 * count;
  for (let at = buckets; at < stop; at += 4) increment(ends + 4 * load<u32>(at) + 4);
  for (let at = ends + 4; at < ends + 4 * size; at += 4)
    store<u32>(at, load<u32>(at) + load<u32>(at - 4));
  for (let at = buckets; at < stop; at += 4) store<u32>(at, increment(ends + 4 * load<u32>(at)));
}

/** Returns the number before. */
function increment(at: usize): u32 {
  const old = load<u32>(at);
  store<u32>(at, old + 1);
  return old;
}
