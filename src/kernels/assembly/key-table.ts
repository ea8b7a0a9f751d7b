/**
 * Looks up keys in a `KeyTable` (`base/bytes/key-table.ts`) that has a memory of its own. The loops
 * are exported so that they stay functions, which keep their variables in registers.
 *
 *     slot      [hash][number of its key plus 1, or 0]     linear probing, by the low bits   i32
 *     offsets   where each key begins among the keys, and where the last one ends            i32
 *     slice     four lists: the starts and the ends of the given keys, results, a spare one  i32
 */

import { copyBytes } from "./parts/copy-bytes";
import { areEqual } from "./parts/key-bytes";

/** As in `key-memory.ts`. */
const LIST_BYTES: usize = 4 * 2048;
const ENDS = LIST_BYTES;
const RESULTS = 2 * LIST_BYTES;
const SPARE = 3 * LIST_BYTES;
/** The cache misses of so many keys overlap. */
const BLOCK_BYTES: usize = 4 * 128;
/** A table with more keys does not fit the processor's caches. */
const CACHED_KEYS_MAX: u32 = 8192;

/** Writes the least start, the greatest end and the sum of the lengths as the first results. */
export function measure(slice: usize, count: usize): void {
  let least = u32.MAX_VALUE;
  let most: u32 = 0;
  let sum: u64 = 0;
  for (let at = slice; at < slice + 4 * count; at += 4) {
    least = min(least, load<u32>(at));
    most = max(most, load<u32>(at, ENDS));
    sum += load<u32>(at, ENDS) - load<u32>(at);
  }
  store<u32>(slice, least, RESULTS);
  store<u32>(slice, most, RESULTS + 4);
  store<u32>(slice, min<u64>(sum, i32.MAX_VALUE) as u32, RESULTS + 8);
}

/** Adds `base` to the starts and the ends, and writes each key's `hashView` as its result. */
export function hashKeys(slice: usize, count: usize, base: u32): void {
  for (let at = slice; at < slice + 4 * count; at += 4) {
    let key = load<u32>(at) + base;
    const end = load<u32>(at, ENDS) + base;
    let hash = end - key;
    store<u32>(at, key);
    store<u32>(at, end, ENDS);
    if (hash < 4) for (; key < end; key++) hash = (hash << 8) | load<u8>(key);
    else {
      for (; key + 4 < end; key += 4) {
        hash = (hash ^ load<u32>(key)) * 0x9e3779b1;
        hash ^= hash >> 15;
      }
      hash ^= load<u32>(end - 4);
    }
    store<u32>(at, hash, RESULTS);
  }
  for (let at = slice; at < slice + 4 * count; at += 16) {
    let all = v128.load(at, RESULTS);
    all = i32x4.mul(v128.xor(all, i32x4.shr_u(all, 16)), i32x4.splat(0x85ebca6b));
    all = i32x4.mul(v128.xor(all, i32x4.shr_u(all, 13)), i32x4.splat(0xc2b2ae35));
    v128.store(at, v128.xor(all, i32x4.shr_u(all, 16)), RESULTS);
  }
}

/**
 * Replaces each hash by its key's number, or by -1. `mask` is the offset of the last slot. With
 * `adds`, the table has room for all. Returns how many keys it has then.
 */
export function lookUp(
  slice: usize,
  count: usize,
  slots: usize,
  mask: u32,
  offsets: usize,
  keys: usize,
  size: u32,
  adds: bool,
): u32 {
  for (let at = slice, end = slice + 4 * count; at < end; at += BLOCK_BYTES) {
    const stop = min(end, at + BLOCK_BYTES);
    if (mask > 16 * CACHED_KEYS_MAX) readAhead(at, stop, slots, mask, offsets, keys);
    size = probe(at, stop, slots, mask, offsets, keys, size, adds);
  }
  return size;
}

/** Brings the slots, and the keys that are in one of their first two, into the caches. */
export function readAhead(
  first: usize,
  stop: usize,
  slots: usize,
  mask: u32,
  offsets: usize,
  keys: usize,
): void {
  for (let at = first; at < stop; at += 4)
    store<u32>(at, load<u32>(slots + ((load<u32>(at, RESULTS) << 2) & mask)), SPARE);
  for (let at = first; at < stop; at += 4) {
    const hash = load<u32>(at, RESULTS);
    const slot = slots + (((hash << 2) + 8 * u32(load<u32>(at, SPARE) !== hash)) & mask);
    const found = load<u32>(slot, 4) & -u32(load<u32>(slot) === hash);
    store<u32>(at, load<u32>(offsets + 4 * (found - u32(found !== 0))), SPARE);
  }
  for (let at = first; at < stop; at += 4) {
    const key = keys + load<u32>(at, SPARE);
    store<u32>(at, load<u8>(key) | load<u8>(key, 31), SPARE);
  }
}

export function probe(
  first: usize,
  stop: usize,
  slots: usize,
  mask: u32,
  offsets: usize,
  keys: usize,
  size: u32,
  adds: bool,
): u32 {
  for (let at = first; at < stop; at += 4) {
    const hash = load<u32>(at, RESULTS);
    const length = load<u32>(at, ENDS) - load<u32>(at);
    let slot = (hash << 2) & mask;
    let found = load<u32>(slots + slot, 4);
    // Most keys are in one of two slots, and a branch between these would be mispredicted.
    slot = (slot + 8 * (u32(load<u32>(slots + slot) !== hash) & u32(found !== 0))) & mask;
    for (found = load<u32>(slots + slot, 4); found !== 0; found = load<u32>(slots + slot, 4)) {
      if (load<u32>(slots + slot) === hash) {
        const start = load<u32>(offsets + 4 * found - 4);
        if (load<u32>(offsets + 4 * found) - start === length)
          if (inline.always(areEqual(keys + start, load<u32>(at), length))) break;
      }
      slot = (slot + 8) & mask;
    }
    if (adds && found === 0) {
      const start = load<u32>(offsets + 4 * size);
      found = ++size;
      store<u32>(slots + slot, hash);
      store<u32>(slots + slot, found, 4);
      store<u32>(offsets + 4 * found, start + length);
      inline.always(copyBytes(load<u32>(at), length, keys + start));
    }
    store<u32>(at, found - 1, RESULTS);
  }
  return size;
}

/** Enters the slots [from, end) into others, which are all free. It overwrites the former. */
export function rehash(from: usize, end: usize, slots: usize, mask: u32): void {
  let stop = from;
  for (let at = from; at < end; at += 8) {
    const both = load<u64>(at);
    store<u64>(stop, both);
    stop += 8 * u32(both !== 0);
  }
  for (let at = from; at < stop; at += 8) {
    let slot = (load<u32>(at) << 2) & mask;
    while (load<u32>(slots + slot, 4) !== 0) slot = (slot + 8) & mask;
    store<u64>(slots + slot, load<u64>(at));
  }
}
