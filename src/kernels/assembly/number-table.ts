/**
 * Looks up keys in the combiner's hash table, which holds a running total (f64) for each key. The
 * layout and the hash functions are the same as in `shuffle/collect/number-table.ts`. Many keys are
 * looked up at once, so that their cache misses overlap.
 *
 *     state    [slots - 1][address of slot 0][address of the arena][bytes of added keys]     u32
 *     slot     [key bytes 0..6, length + 1][f64]     or, for a longer key     [start][tag][f64]
 *     found    [start][end][index of the total]                               u32, for each key
 */

import { findWords } from "./words";

export { endOfAscii } from "./words";

const TOP: usize = 4;
const ARENA: usize = 8;
const ADDED_BYTES: usize = 12;

const MULTIPLIER: i32 = 0x9e3779b1;
const MIXER: i32 = 0x85ebca6b;
const SHORT_KEY_BYTES_MAX: usize = 7;
/**
 * This bit marks the slot of a longer key. The lowest 30 bits of the slot's tag come from the hash.
 */
const LONG: u32 = 0x80000000;
const HASH_BITS: u32 = 0x3fffffff;
/** The number of keys that are looked up together. */
const BATCH_KEYS: usize = 512;
/** The size of an entry in `work`, for a short key and for a long key; see `lookUp`. */
const SHORT_BYTES: usize = 16;
const LONG_BYTES: usize = 16;
/** Where `work` holds the start and end addresses (*edges*) of all keys: after both lists. */
const EDGES: usize = BATCH_KEYS * (SHORT_BYTES + LONG_BYTES);

/** Keeps the compiler from removing the loop that only loads slots into the cache. */
export let touched: u64 = 0;

/** The bytes of a short key and its length, as a slot stores them. */
function shortKey(start: usize, length: usize): u64 {
  const bytes = load<u64>(start) & (((1 as u64) << ((length as u64) << 3)) - 1);
  return bytes | (((length + 1) as u64) << 56);
}

function hashOfShort(key: u64): u32 {
  const hash = (((key as i32) * MULTIPLIER) ^ ((key >> 32) as i32)) * MIXER;
  return (hash as u32) ^ ((hash as u32) >> 15);
}

function hashOfLong(start: usize, length: usize): u32 {
  const last = start + length - 4;
  let hash = length as u32;
  for (let at = start; at < last; at += 4) {
    hash = (hash ^ load<u32>(at)) * (MULTIPLIER as u32);
    hash = (hash << 13) | (hash >> 19);
  }
  hash = (hash ^ load<u32>(last)) * (MULTIPLIER as u32);
  hash = (hash ^ (hash >> 16)) * (MIXER as u32);
  return hash ^ (hash >> 15);
}

/** Returns the slot that holds a short key, or the free slot for it. `first` is an address. */
function slotOfShort(key: u64, first: usize, top: usize, mask: usize): usize {
  let slot = (top - first) >> 4;
  while (true) {
    const at = top - (slot << 4);
    const found = load<u64>(at);
    if (found === key || found >> 32 === 0) return at;
    slot = (slot + 1) & mask;
  }
}

/** Returns the slot that holds a longer key, or the free slot for it. `first` is an index. */
function slotOfLong(start: usize, length: usize, tag: u32, state: usize, first: usize): usize {
  const mask = load<u32>(state) as usize;
  const top = load<u32>(state, TOP) as usize;
  const arena = load<u32>(state, ARENA) as usize;
  let slot = first;
  while (true) {
    const at = top - (slot << 4);
    const found = load<u32>(at, 4);
    if (found === 0) return at;
    if (found === tag && isKey(arena + (load<u32>(at) as usize), start, length)) return at;
    slot = (slot + 1) & mask;
  }
}

/** Whether the key of a record equals the bytes at `start`. `sort.ts` describes a record. */
function isKey(key: usize, start: usize, length: usize): bool {
  if ((load<u32>(key - 8) as usize) !== length) return false;
  // The last load may overlap the previous load.
  const last = length - 8;
  for (let i: usize = 0; i < last; i += 8) {
    if (load<u64>(key + i) !== load<u64>(start + i)) return false;
  }
  return load<u64>(key + last) === load<u64>(start + last);
}

function tagOf(hash: u32): u32 {
  return (hash & HASH_BITS) | LONG;
}

/** Finds the words in [from, to) and looks them up, as `lookUp` does. Returns the word count. */
export function lookUpWords(
  state: usize,
  from: usize,
  to: usize,
  base: usize,
  byteClass: usize,
  found: usize,
  work: usize,
): i32 {
  const edges = work + EDGES;
  const end = findWords(from, to, byteClass, edges);
  if (load<u32>(state) !== 0) lookUp(state, edges, end, base, found, work);
  else listMissing(edges, end, base, found);
  return ((end - edges) >> 3) as i32;
}

/** As `lookUp`, for the mask 0 of a detached table. One u64 holds a word's start and its end. */
function listMissing(edges: usize, end: usize, base: usize, found: usize): void {
  for (let edge = edges, out = found; edge < end; edge += 8, out += 12) {
    store<u64>(out, load<u64>(edge) - (base as u64) * 0x100000001);
    store<u32>(out, 0, 8);
  }
}

/** Looks up keys that are stored one after the other, from `text` on, with these lengths (u32). */
export function lookUpKeys(
  state: usize,
  text: usize,
  lengths: usize,
  count: i32,
  base: usize,
  found: usize,
  work: usize,
): void {
  const edges = work + EDGES;
  const end = edges + ((count as usize) << 3);
  let start = text as u32;
  let length = lengths;
  for (let edge = edges; edge < end; edge += 8, length += 4) {
    store<u32>(edge, start);
    start += load<u32>(length);
    store<u32>(edge, start, 4);
  }
  lookUp(state, edges, end, base, found, work);
}

/**
 * Writes an entry to `found` for each key: its start and end, as offsets from `base`, and the index
 * of its total, or 0 if the table lacks the key. The index treats the arena as an array of f64.
 * `work` holds two lists, for the short keys and the long keys of a batch:
 *
 *     short    [key][address of the first slot to probe, u32][address for the result, u32]
 *     long     [start, u32][end, u32][address for the result, u32][tag, u32]
 */
function lookUp(
  state: usize,
  edges: usize,
  end: usize,
  base: usize,
  found: usize,
  work: usize,
): void {
  const mask = load<u32>(state) as usize;
  const top = load<u32>(state, TOP) as usize;
  const shorts = work;
  const longs = work + BATCH_KEYS * SHORT_BYTES;
  let out = found;
  for (let edge = edges; edge < end;) {
    const batchEnd = min(end, edge + BATCH_KEYS * 8);
    let short = shorts;
    let long = longs;
    for (; edge < batchEnd; edge += 8, out += 12) {
      const start = load<u32>(edge) as usize;
      const wordEnd = load<u32>(edge, 4) as usize;
      const length = wordEnd - start;
      store<u32>(out, (start - base) as u32);
      store<u32>(out, (wordEnd - base) as u32, 4);
      // Each key is written to both lists, but only one list advances, because the processor would
      // mispredict a branch.
      const key = shortKey(start, length);
      store<u64>(short, key);
      store<u32>(short, (top - (((hashOfShort(key) as usize) & mask) << 4)) as u32, 8);
      store<u32>(short, (out + 8) as u32, 12);
      store<u64>(long, load<u64>(edge));
      store<u32>(long, (out + 8) as u32, 8);
      const isShort: usize = length <= SHORT_KEY_BYTES_MAX ? 1 : 0;
      short += isShort << 4;
      long += (1 - isShort) << 4;
    }
    lookUpShorts(state, shorts, short);
    lookUpLongs(state, longs, long);
  }
}

/** Nearly all keys are in their first slot. The others are collected, and searched afterwards. */
function lookUpShorts(state: usize, shorts: usize, end: usize): void {
  const mask = load<u32>(state) as usize;
  const top = load<u32>(state, TOP) as usize;
  const arena = load<u32>(state, ARENA) as usize;
  let bits: u64 = 0;
  for (let at = shorts; at < end; at += SHORT_BYTES) bits ^= load<u64>(load<u32>(at, 8) as usize);
  touched = bits;
  let missed = shorts;
  for (let at = shorts; at < end; at += SHORT_BYTES) {
    const slot = load<u32>(at, 8) as usize;
    const isMissed: usize = load<u64>(slot) !== load<u64>(at) ? 1 : 0;
    store<u32>(load<u32>(at, 12) as usize, totalIndexOf(arena, slot));
    v128.store(missed, v128.load(at));
    missed += isMissed << 4;
  }
  for (let at = shorts; at < missed; at += SHORT_BYTES) {
    const key = load<u64>(at);
    const slot = slotOfShort(key, load<u32>(at, 8) as usize, top, mask);
    store<u32>(load<u32>(at, 12) as usize, load<u64>(slot) === key ? totalIndexOf(arena, slot) : 0);
  }
}

/** A long key causes two cache misses, for its slot and its bytes. One loop prefetches both. */
function lookUpLongs(state: usize, longs: usize, end: usize): void {
  const mask = load<u32>(state) as usize;
  const top = load<u32>(state, TOP) as usize;
  const arena = load<u32>(state, ARENA) as usize;
  for (let at = longs; at < end; at += LONG_BYTES) {
    const start = load<u32>(at) as usize;
    store<u32>(at, tagOf(hashOfLong(start, (load<u32>(at, 4) as usize) - start)), 12);
  }
  let bits: u64 = 0;
  for (let at = longs; at < end; at += LONG_BYTES) {
    const tag = load<u32>(at, 12);
    const slot = top - (((tag as usize) & mask) << 4);
    const key = select<u32>(load<u32>(slot), 0, load<u32>(slot, 4) === tag);
    bits ^= load<u64>(arena + (key as usize));
  }
  touched = bits;
  for (let at = longs; at < end; at += LONG_BYTES) {
    const start = load<u32>(at) as usize;
    const tag = load<u32>(at, 12);
    const length = (load<u32>(at, 4) as usize) - start;
    const slot = slotOfLong(start, length, tag, state, (tag as usize) & mask);
    store<u32>(load<u32>(at, 8) as usize, load<u32>(slot, 4) !== 0 ? totalIndexOf(arena, slot) : 0);
  }
}

/** The index of a slot's total, with the arena as an array of f64. */
function totalIndexOf(arena: usize, slot: usize): u32 {
  return ((slot + 8 - arena) as u32) >> 3;
}

/**
 * Adds `amount` to the totals of the found words that begin before the offset `end`. Stops early at
 * a word that is not in the table. Returns the address of the first entry that was not added.
 */
export function addFound(state: usize, found: usize, end: u32, amount: f64): usize {
  const arena = load<u32>(state, ARENA) as usize;
  let bytes: u32 = 0;
  let at = found;
  for (; load<u32>(at) < end; at += 12) {
    const totalIndex = load<u32>(at, 8) as usize;
    if (totalIndex === 0) break;
    const number = arena + (totalIndex << 3);
    store<f64>(number, load<f64>(number) + amount);
    bytes += load<u32>(at, 4) - load<u32>(at);
  }
  store<u32>(state, bytes, ADDED_BYTES);
  return at;
}

/** As `addFound`, for the found keys before the address `end`, with an amount (f64) for each. */
export function addAmounts(state: usize, found: usize, end: usize, amounts: usize): usize {
  const arena = load<u32>(state, ARENA) as usize;
  let bytes: u32 = 0;
  let at = found;
  let amount = amounts;
  for (; at < end; at += 12, amount += 8) {
    const totalIndex = load<u32>(at, 8) as usize;
    if (totalIndex === 0) break;
    const number = arena + (totalIndex << 3);
    store<f64>(number, load<f64>(number) + load<f64>(amount));
    bytes += load<u32>(at, 4) - load<u32>(at);
  }
  store<u32>(state, bytes, ADDED_BYTES);
  return at;
}
