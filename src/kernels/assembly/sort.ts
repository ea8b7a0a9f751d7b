/**
 * Collects records, and sorts them by partition, then by the bytes of their keys (as memcmp, a
 * prefix first), then by their addresses, which is the order of emission. Records do not move. The
 * sort moves a 16-byte entry for each record:
 *
 *     record   [u32 partition, if stored][u32 key length][u32 value length][key][value]
 *     entry    [u64 window][u32 address of the key][u32 partition]
 *     window   [7 bytes of the key, the first one highest][number of bytes left, 8 if above 7]
 *
 * The sort compares *windows* instead of keys. At first, a window holds the start of its key. If
 * windows are equal and their keys continue, the windows are refilled with later bytes.
 */

import { copyBytes } from "./parts/copy-bytes";
import { hashOf } from "./parts/hash";
import { noteTie, readTiesAhead } from "./parts/tied-keys";

const ENTRY_BYTES: usize = 16;
const LENGTHS_BYTES: usize = 8;
const WINDOW_BYTES: u32 = 7;
/** The last byte of a window if the key has more bytes after the window. */
const KEY_CONTINUES: u64 = 8;
/** Up to this number of entries, an insertion sort is fastest. */
const FEW: usize = 16;
/** One pass uses at most 2^11 buckets, so that the array of their ends fits in the cache. */
const BUCKET_BITS_MAX: u32 = 11;

let spare: usize = 0;

/**
 * Names room for a copy of all entries; 0 if there is none. With it, entries keep their order
 * within a bucket, so equal keys need not be sorted by their addresses afterwards.
 */
export function setSpare(address: usize): void {
  spare = address;
}

/** Writes a record without a partition. Returns its end. */
export function addRecord(
  at: usize,
  key: usize,
  keyLength: u32,
  value: usize,
  valueLength: u32,
): usize {
  store<u32>(at, keyLength);
  store<u32>(at, valueLength, 4);
  return copyBytes(value, valueLength, copyBytes(key, keyLength, at + LENGTHS_BYTES));
}

/**
 * Writes records whose values follow their keys. The lists have a u32 for each; `partitions` is 0
 * if they are not stored. Returns the end.
 */
export function addRecords(
  at: usize,
  count: usize,
  starts: usize,
  keyEnds: usize,
  ends: usize,
  partitions: usize,
): usize {
  for (let i: usize = 0; i < count << 2; i += 4) {
    const start = load<u32>(starts + i);
    const keyEnd = load<u32>(keyEnds + i);
    const end = load<u32>(ends + i);
    if (partitions !== 0) {
      store<u32>(at, load<u32>(partitions + i));
      at += 4;
    }
    store<u32>(at, keyEnd - start);
    store<u32>(at, end - keyEnd, 4);
    at = inline.always(copyBytes(start, end - start, at + LENGTHS_BYTES));
  }
  return at;
}

/**
 * Writes lines as records, without the separator after each key. The first starts at `from`, and
 * `keyed-lines.ts` has written their ends. `partitions` is as for `addRecords`. Returns the end.
 */
export function addLines(
  at: usize,
  ends: usize,
  last: usize,
  from: usize,
  partitions: usize,
): usize {
  for (let i: usize = 0; ends < last; ends += 8, i += 4) {
    const keyEnd = load<u32>(ends) as usize;
    const end = load<u32>(ends, 4) as usize;
    const value = min(end, keyEnd + 1);
    if (partitions !== 0) {
      store<u32>(at, load<u32>(partitions + i));
      at += 4;
    }
    at = inline.always(addRecord(at, from, (keyEnd - from) as u32, value, (end - value) as u32));
    from = end + 1;
  }
  return at;
}

/**
 * Writes the entries of the records in [from, to). If the records do not store their partition, it
 * is the hash of the key modulo `partitions`. Returns the end of the entries.
 */
export function enterRecords(
  from: usize,
  to: usize,
  entries: usize,
  storesPartitions: bool,
  partitions: u32,
): usize {
  let entry = entries;
  for (let at = from; at < to;) {
    let partition: u32 = 0;
    if (storesPartitions) {
      partition = load<u32>(at);
      at += 4;
    }
    const length = load<u32>(at);
    const key = at + LENGTHS_BYTES;
    if (!storesPartitions && partitions > 1) partition = hashOf(key, length) % partitions;
    store<u64>(entry, windowOf(key, length, 0));
    store<u32>(entry, key as u32, 8);
    store<u32>(entry, partition, 12);
    entry += ENTRY_BYTES;
    at = key + length + load<u32>(at, 4);
  }
  return entry;
}

/** The window of a key after its first `depth` bytes. */
function windowOf(key: usize, length: u32, depth: u32): u64 {
  const left = length - depth;
  if (left === 0) return 0;
  const bytes = bswap(load<u64>(key + depth));
  if (left > WINDOW_BYTES) return (bytes & ~255) | KEY_CONTINUES;
  const unused = ((8 - left) << 3) as u64;
  return ((bytes >> unused) << unused) | left;
}

/**
 * Sorts entries by partition. `ends` has room for two u32 for each partition. Afterwards, its first
 * half holds the end address of each partition's entries.
 */
export function sortByPartition(from: usize, to: usize, partitions: u32, ends: usize): void {
  distribute(from, to, 8, 32, 0xffffffff, ends, (partitions as usize) << 2);
}

/** Sorts entries by key. `scratch` has room for 256 KiB. */
export function sortByKey(from: usize, to: usize, scratch: usize): void {
  sortWindows(from, to, 0, scratch);
}

/** Sorts entries whose keys share their first `depth` bytes. */
function sortWindows(first: usize, end: usize, sharedBytes: u32, scratch: usize): void {
  let from = first;
  let to = end;
  let depth = sharedBytes;
  while (to - from > FEW * ENTRY_BYTES) {
    inline.always(readTiesAhead(from, to, scratch));
    const difference = differenceOf(from, to);
    if (difference === 0) {
      if ((load<u64>(from) & 255) === KEY_CONTINUES) {
        depth = sharedBy(from, to, depth + WINDOW_BYTES);
        moveWindows(from, to, depth);
      } else {
        // The keys are equal.
        if (areInOrder(from, to)) return;
        useAddresses(from, to);
      }
      continue;
    }
    // The bucket is chosen by the highest bit in which the windows differ, and the bits below it.
    const count = ((to - from) / ENTRY_BYTES) as u32;
    const bits = min(BUCKET_BITS_MAX, 30 - clz(count));
    const highest: u32 = 64 - (clz(difference) as u32);
    const shift = (highest > bits ? highest - bits : 0) as u64;
    const size = (4 as usize) << bits;
    distribute(from, to, 0, shift, ((1 as u64) << bits) - 1, scratch, size);
    // The largest bucket is sorted last, in this loop. So calls are nested only log2(count) deep.
    let largestFrom = from;
    let largestTo = from;
    let start = from;
    for (let bucket = scratch; bucket < scratch + size; bucket += 4) {
      const stop = load<u32>(bucket) as usize;
      let otherFrom = start;
      let otherTo = stop;
      if (stop - start > largestTo - largestFrom) {
        otherFrom = largestFrom;
        otherTo = largestTo;
        largestFrom = start;
        largestTo = stop;
      }
      if (otherTo - otherFrom > ENTRY_BYTES) sortWindows(otherFrom, otherTo, depth, scratch + size);
      start = stop;
    }
    from = largestFrom;
    to = largestTo;
  }
  sortFew(from, to, depth);
}

/** The bits in which windows differ. */
function differenceOf(from: usize, to: usize): u64 {
  const first = load<u64>(from);
  let difference: u64 = 0;
  for (let entry = from; entry < to; entry += ENTRY_BYTES) difference |= load<u64>(entry) ^ first;
  return difference;
}

/**
 * Moves entries to their buckets. An entry's bucket is `(value >> shift) & mask`, where `value` is
 * the u64 at `offset` in the entry. Afterwards, the `size` bytes at `ends` hold the end of each
 * bucket. The following `size` bytes are used for each bucket's next free position.
 */
function distribute(
  from: usize,
  to: usize,
  offset: usize,
  shift: u64,
  mask: u64,
  ends: usize,
  size: usize,
): void {
  const heads = ends + size;
  memory.fill(ends, 0, size);
  for (let entry = from; entry < to; entry += ENTRY_BYTES) {
    const end = ends + ((((load<u64>(entry + offset) >> shift) & mask) as usize) << 2);
    store<u32>(end, load<u32>(end) + (ENTRY_BYTES as u32));
  }
  let start = from as u32;
  for (let bucket: usize = 0; bucket < size; bucket += 4) {
    store<u32>(heads + bucket, start);
    start += load<u32>(ends + bucket);
    store<u32>(ends + bucket, start);
  }
  if (spare !== 0) {
    memory.copy(spare, from, to - from);
    for (let at = spare, end = spare + (to - from); at < end; at += ENTRY_BYTES) {
      const head = heads + ((((load<u64>(at + offset) >> shift) & mask) as usize) << 2);
      const target = load<u32>(head) as usize;
      store<u32>(head, (target + ENTRY_BYTES) as u32);
      v128.store(target, v128.load(at));
    }
    return;
  }
  // Each step swaps an entry into its bucket. The loop goes through all positions of a bucket
  // instead of following a chain of swaps, so the processor can overlap the steps.
  for (let isDone = false; !isDone;) {
    isDone = true;
    for (let bucket: usize = 0; bucket < size; bucket += 4) {
      const end = load<u32>(ends + bucket) as usize;
      for (let at = load<u32>(heads + bucket) as usize; at < end; at += ENTRY_BYTES) {
        const entry = v128.load(at);
        const head = heads + ((((load<u64>(at + offset) >> shift) & mask) as usize) << 2);
        const target = load<u32>(head) as usize;
        store<u32>(head, (target + ENTRY_BYTES) as u32);
        v128.store(at, v128.load(target));
        v128.store(target, entry);
      }
      if (load<u32>(heads + bucket) !== (end as u32)) isDone = false;
    }
  }
}

/** Returns the length of the prefix that all keys share, which is at least `known`. */
function sharedBy(from: usize, to: usize, known: u32): u32 {
  const first = load<u32>(from, 8) as usize;
  let shared = load<u32>(first - LENGTHS_BYTES);
  for (let entry = from + ENTRY_BYTES; entry < to; entry += ENTRY_BYTES) {
    const key = load<u32>(entry, 8) as usize;
    const lengthMax = min(shared, load<u32>(key - LENGTHS_BYTES));
    shared = sharedByTwo(first, key, known, lengthMax);
  }
  return shared;
}

/** The length of two keys' common prefix, which is at least `known` and at most `length`. */
function sharedByTwo(a: usize, b: usize, known: u32, length: u32): u32 {
  for (let i = known; i < length; i += 8) {
    const difference = load<u64>(a + i) ^ load<u64>(b + i);
    if (difference !== 0) return min(length, i + ((ctz(difference) >> 3) as u32));
  }
  return length;
}

/** Refills the windows with the key bytes from the offset `depth` on. */
function moveWindows(from: usize, to: usize, depth: u32): void {
  for (let entry = from; entry < to; entry += ENTRY_BYTES) {
    const key = load<u32>(entry, 8) as usize;
    store<u64>(entry, windowOf(key, load<u32>(key - LENGTHS_BYTES), depth));
  }
}

/** Whether entries are in the order of their addresses. */
function areInOrder(from: usize, to: usize): bool {
  for (let entry = from + ENTRY_BYTES; entry < to; entry += ENTRY_BYTES) {
    if (load<u32>(entry, 8) < load<u32>(entry - ENTRY_BYTES, 8)) return false;
  }
  return true;
}

/** Sets the windows of equal keys to their addresses, so that they are sorted by address. */
function useAddresses(from: usize, to: usize): void {
  for (let entry = from; entry < to; entry += ENTRY_BYTES) {
    store<u64>(entry, (load<u32>(entry, 8) as u64) << 8);
  }
}

/**
 * Sorts a few entries by window and address. Entries with equal windows and longer keys are then
 * sorted by their later bytes. Loading these bytes for several keys at once is faster than
 * comparing the keys.
 */
function sortFew(from: usize, to: usize, depth: u32): void {
  for (let next = from + ENTRY_BYTES; next < to; next += ENTRY_BYTES) {
    const entry = v128.load(next);
    const window = load<u64>(next);
    const key = load<u32>(next, 8);
    let at = next;
    for (; at > from; at -= ENTRY_BYTES) {
      const before = load<u64>(at - ENTRY_BYTES);
      if (before < window || (before === window && load<u32>(at - 8) < key)) break;
      v128.store(at, v128.load(at - ENTRY_BYTES));
    }
    v128.store(at, entry);
  }
  for (let start = from; start < to;) {
    const window = load<u64>(start);
    let end = start + ENTRY_BYTES;
    while (end < to && load<u64>(end) === window) end += ENTRY_BYTES;
    if (end - start > ENTRY_BYTES && (window & 255) === KEY_CONTINUES) {
      noteTie(end - start);
      const shared = sharedBy(start, end, depth + WINDOW_BYTES);
      moveWindows(start, end, shared);
      sortFew(start, end, shared);
    }
    start = end;
  }
}
