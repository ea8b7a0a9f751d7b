/**
 * A hash table of groups, which takes a batch of keys at once, and folds columns into the groups'
 * states. Each stage runs over all keys before the next begins, so many cache misses overlap.
 * The loops are exported so that they stay functions, which keep their variables in registers. They
 * read the entry 0 like any other: the first bytes of the memory are 0, which is no short length.
 *
 *     table     [end of the entries][address of the slots][shift][count][bytes of states]   u32
 *     entry     [u32 hash][u32 length of the key][states, as f64][key, padded to 8 bytes]
 *     slot      [u32 hash][u32 address of its entry, or 0]      linear probing, by the top bits
 *     entries   for each row of a batch, the address of its entry                           u32
 */

import { copyBytes } from "./parts/copy-bytes";
import { hashOfKey, hashOfShort, isShort, lanesBy, maskOf } from "./parts/key-bytes";

const END = 0;
const SLOTS = 4;
const SHIFT = 8;
const COUNT = 12;
const STATES_BYTES = 16;
const HEAD_BYTES: usize = 8;
/** With more slots than 2^(32 - this), the table does not fit the processor's caches. */
const SHIFT_OF_LARGE: u32 = 18;

/** Stores what is read ahead, so that the compiler does not remove the loads. */
export let touched: u32 = 0;

function hasKey(entry: usize, statesBytes: usize, key: usize, length: usize): bool {
  if (load<u32>(entry, 4) !== length) return false;
  const known = entry + HEAD_BYTES + statesBytes;
  let at: usize = 0;
  let differs = i8x16.bitmask(i8x16.ne(v128.load(known), v128.load(key)));
  while (differs === 0 && at + 16 < length) {
    at += 16;
    differs = i8x16.bitmask(i8x16.ne(v128.load(known + at), v128.load(key + at)));
  }
  return at + (ctz(differs | 0x10000) as usize) >= length;
}

/**
 * Finds the entry of each key in [starts[i], ends[i]). A new one gets the states at `initial`, and
 * its index is added to `added`. Returns how many are new. The caller has made room for all.
 */
export function lookUp(
  table: usize,
  count: usize,
  starts: usize,
  ends: usize,
  hashes: usize,
  entries: usize,
  initial: usize,
  added: usize,
): u32 {
  const stop = count << 2;
  const isLarge = load<u32>(table, SHIFT) < SHIFT_OF_LARGE;
  const lanes = lanesBy(hashes);
  if (isLarge) readAhead(table, stop, starts, ends, hashes, entries);
  const statesBytes = load<u32>(table, STATES_BYTES) as usize;
  let news: u32 = 0;
  for (let i: usize = 0; i < stop; i += 4) {
    if (isShort(load<u32>(ends + i) - load<u32>(starts + i))) {
      i = isLarge
        ? checkShort(HEAD_BYTES + statesBytes, i, stop, starts, ends, entries)
        : findShort(table, i, stop, starts, ends, entries, hashes);
      if (i === stop) break;
    }
    const key = load<u32>(starts + i);
    const length = load<u32>(ends + i) - key;
    const hash = isLarge ? load<u32>(hashes + i) : inline.always(hashOfKey(key, length, lanes));
    let entry = inline.always(likelyEntry(load<u32>(table, SLOTS), load<u32>(table, SHIFT), hash));
    if (entry === 0 || !inline.always(hasKey(entry, statesBytes, key, length))) {
      const end = load<u32>(table, END);
      entry = probe(table, hash, key, length, initial);
      if (entry === end) store<u32>(added + (news++ << 2), i >> 2);
    }
    store<u32>(entries + i, entry);
  }
  store<u32>(table, load<u32>(table, COUNT) + news, COUNT);
  return news;
}

/** Writes the hash and the likely entry of each key, and brings the entries into the caches. */
export function readAhead(
  table: usize,
  stop: usize,
  starts: usize,
  ends: usize,
  hashes: usize,
  entries: usize,
): void {
  const lanes = lanesBy(hashes);
  for (let i: usize = 0; i < stop; i += 4) {
    const start = load<u32>(starts + i);
    store<u32>(hashes + i, inline.always(hashOfKey(start, load<u32>(ends + i) - start, lanes)));
  }
  const slots = load<u32>(table, SLOTS) as usize;
  const shift = load<u32>(table, SHIFT);
  const statesBytes = load<u32>(table, STATES_BYTES) as usize;
  let all: u32 = 0;
  for (let i: usize = 0; i < stop; i += 4)
    all ^= load<u32>(slots + ((load<u32>(hashes + i) >> shift) << 3));
  for (let i: usize = 0; i < stop; i += 4)
    store<u32>(entries + i, inline.always(likelyEntry(slots, shift, load<u32>(hashes + i))));
  for (let i: usize = 0; i < stop; i += 4) {
    const entry = load<u32>(entries + i);
    all ^= load<u32>(entry) ^ load<u32>(entry + statesBytes, 16);
  }
  touched = all;
}

/** Returns the first index from `i` on whose key is not short, or not that of its likely entry. */
export function checkShort(
  before: usize,
  i: usize,
  stop: usize,
  starts: usize,
  ends: usize,
  entries: usize,
): usize {
  for (; i < stop; i += 4) {
    const key = load<u32>(starts + i);
    const length = load<u32>(ends + i) - key;
    const entry = load<u32>(entries + i);
    const differs = i8x16.bitmask(i8x16.eq(v128.load(entry + before), v128.load(key))) + 1;
    if ((load<u32>(entry, 4) ^ length) | ((length - 1) >> 4) | (differs << (32 - length))) break;
  }
  return i;
}

/** The entry in one of the first two slots that has this hash, or 0. */
function likelyEntry(slots: usize, shift: u32, hash: u32): u32 {
  const slot = slots + ((hash >> shift) << 3);
  const second = load<u32>(slot, 12) & -u32(load<u32>(slot, 8) === hash);
  return select<u32>(load<u32>(slot, 4), second, load<u32>(slot) === hash);
}

/** Finds known short keys from the index `i` on. Returns the index of the first other key. */
export function findShort(
  table: usize,
  i: usize,
  stop: usize,
  starts: usize,
  ends: usize,
  entries: usize,
  room: usize,
): usize {
  const lanes = v128.load(room);
  for (; i < stop; i += 4) {
    const key = load<u32>(starts + i);
    const length = load<u32>(ends + i) - key;
    const bytes = v128.load(key);
    const hash = inline.always(hashOfShort(v128.and(bytes, maskOf(length, lanes)), length));
    const slot = load<u32>(table, SLOTS) + ((hash >> load<u32>(table, SHIFT)) << 3);
    const entry = select<u32>(load<u32>(slot, 4), load<u32>(slot, 12), load<u32>(slot) === hash);
    const known = v128.load(entry + load<u32>(table, STATES_BYTES), HEAD_BYTES);
    const differs = i8x16.bitmask(i8x16.eq(known, bytes)) + 1;
    if ((load<u32>(entry, 4) ^ length) | ((length - 1) >> 4) | (differs << (32 - length))) break;
    store<u32>(entries + i, entry);
  }
  return i;
}

function probe(table: usize, hash: u32, key: usize, length: usize, initial: usize): u32 {
  const slots = load<u32>(table, SLOTS) as usize;
  const shift = load<u32>(table, SHIFT);
  const statesBytes = load<u32>(table, STATES_BYTES) as usize;
  let index = hash >> shift;
  for (; load<u32>(slots + (index << 3), 4) !== 0; index = (index + 1) & (u32.MAX_VALUE >> shift)) {
    const slot = slots + (index << 3);
    const known = load<u32>(slot, 4);
    if (load<u32>(slot) === hash && hasKey(known, statesBytes, key, length)) return known;
  }
  const entry = load<u32>(table, END);
  store<u32>(slots + (index << 3), hash);
  store<u32>(slots + (index << 3), entry, 4);
  store<u32>(entry, hash);
  store<u32>(entry, length, 4);
  const end = copyBytes(key, length, copyBytes(initial, statesBytes, entry + HEAD_BYTES));
  store<u32>(table, (end + 7) & ~7, END);
  return entry;
}

/** Enters the entries from `first` on into the slots, which are all free. */
export function fillSlots(table: usize, first: usize): void {
  const slots = load<u32>(table, SLOTS) as usize;
  const shift = load<u32>(table, SHIFT);
  const before = HEAD_BYTES + load<u32>(table, STATES_BYTES);
  const end = load<u32>(table, END);
  for (let entry = first; entry < end; entry += (before + load<u32>(entry, 4) + 7) & ~7) {
    let index = load<u32>(entry) >> shift;
    while (load<u32>(slots + (index << 3), 4) !== 0) index = (index + 1) & (u32.MAX_VALUE >> shift);
    store<u32>(slots + (index << 3), load<u32>(entry));
    store<u32>(slots + (index << 3), entry, 4);
  }
}
