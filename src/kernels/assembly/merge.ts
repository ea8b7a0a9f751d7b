/**
 * Merges sorted runs. The current block of each run is in memory (`shuffle/run-file/run-format.ts`
 * describes blocks). Records are not copied: the result is a batch of *places*, which hold the
 * addresses of the records in merged order.
 *
 *     scratch   [runs | nodes | places]
 *     run       the run's current block, and its next record
 *     node      [code u64][run u32][-]    the loser at an inner node of the loser tree
 *     place     [start of the key][its end][start of the value][its end][same key]      all u32
 *
 * The record with the smallest key comes next. If keys are equal, the earliest run wins. Keys are
 * compared by their **codes**, which are relative to the key that was merged last (offset-value
 * coding: W. M. Conner, 1977, https://priorart.ip.com/IPCOM/000089804). A key is divided into
 * chunks of five bytes. Its code says in which chunk it first differs from the last key, and holds
 * the bytes of that chunk. No key is less than the last key. So the later a key differs from the
 * last key, the smaller that key is, and codes sort like their keys. Only keys with equal codes are
 * compared further, from the next chunk on. So a common prefix is read once per record, and not at
 * each node.
 */

const RUN_BYTES: usize = 64;
/** Fields of a run, all u32. */
const NEXT: usize = 0;
const BLOCK_END: usize = 4;
const KEY: usize = 8;
const KEY_END: usize = 12;
const VALUE: usize = 16;
const VALUE_END: usize = 20;
/** How many records of the block were read. */
const RECORDS: usize = 24;

const NODE_BYTES: usize = 16;
const PLACE_BYTES: usize = 20;
const CHUNK_BYTES: usize = 5;
/** No key has this many chunks. */
const CHUNKS_MAX: u64 = 1 << 18;
const KEY_BYTES_MAX: u64 = 1 << 20;

/** The code of a key that equals the last one. */
const SAME: u64 = 0;
/** The code of a run that has ended. */
const ENDED: u64 = u64.MAX_VALUE;

let runs: usize = 0;
let runCount: usize = 0;
let nodes: usize = 0;
let places: usize = 0;
let placesEnd: usize = 0;
let lastKey: usize = 0;
let lastKeyEnd: usize = 0;
/** The run with the next record, and the code of its key. */
let winner: usize = 0;
let winnerCode: u64 = ENDED;

/** The index of the run at which `merge` has stopped; -1 if there is none. */
export let stoppedAt: i32 = -1;
/** Whether that run's block is damaged. If not, the run needs its next block. */
export let isDamaged: bool = false;

/** How many records of the last batch have a different key than the previous record. */
export let keys: u32 = 0;

/**
 * Begins a merge of `count` runs in batches of at most `recordsMax` records. `keyRoom` is a buffer
 * for a copy of the last key, and must fit the longest key.
 */
export function open(scratch: usize, count: usize, recordsMax: usize, keyRoom: usize): void {
  runs = scratch;
  runCount = count;
  nodes = runs + count * RUN_BYTES;
  places = nodes + count * NODE_BYTES;
  placesEnd = places + recordsMax * PLACE_BYTES;
  lastKey = keyRoom;
  winnerCode = ENDED;
  stoppedAt = -1;
  isDamaged = false;
  memory.fill(runs, 0, count * RUN_BYTES);
}

/** The address of the first place. */
export function firstPlace(): usize {
  return places;
}

/** Sets the block of a run to [from, to). Returns how many records its previous block had. */
export function setBlock(index: usize, from: usize, to: usize): u32 {
  const run = runs + index * RUN_BYTES;
  const records = load<u32>(run, RECORDS);
  store<u32>(run, from as u32, NEXT);
  store<u32>(run, to as u32, BLOCK_END);
  store<u32>(run, 0, RECORDS);
  return records;
}

/** Reads the first record of each run, and builds the tree. Every run must have a block. */
export function start(): void {
  for (let i: usize = 0; i < runCount; i++) {
    if (!nextRecord(runs + i * RUN_BYTES, true)) return stopAt(runs + i * RUN_BYTES, true);
  }
  winner = playAll(1);
}

/** Resumes the run at which `merge` has stopped. The run has a new block, or has ended. */
export function resume(hasEnded: bool): void {
  const run = runs + (stoppedAt as usize) * RUN_BYTES;
  stoppedAt = -1;
  if (hasEnded) return replay(run, ENDED);
  if (!nextRecord(run, true)) return stopAt(run, true);
  replay(run, codeAfter(lastKey, lastKeyEnd, run));
}

/** Adds to `count` places until the batch is full or a run needs a block; returns their number. */
export function merge(count: usize): u32 {
  let place = places + count * PLACE_BYTES;
  if (count === 0) keys = 0;
  while (place < placesEnd && winnerCode !== ENDED) {
    const run = winner;
    const key = load<u32>(run, KEY) as usize;
    const keyEnd = load<u32>(run, KEY_END) as usize;
    v128.store(place, v128.load(run, KEY));
    const isSame = winnerCode === SAME;
    store<u32>(place, u32(isSame), 16);
    keys += u32(!isSame);
    place += PLACE_BYTES;
    if (load<u32>(run, NEXT) === load<u32>(run, BLOCK_END)) {
      keepLastKey(key, keyEnd);
      stopAt(run, false);
      break;
    }
    if (!nextRecord(run, false)) {
      stopAt(run, true);
      break;
    }
    // If the key repeats, this run wins again: earlier runs have no more records with this key.
    if (load<u32>(run, KEY) === (key as u32)) winnerCode = SAME;
    else replay(run, codeAfter(key, keyEnd, run));
  }
  return ((place - places) / PLACE_BYTES) as u32;
}

function stopAt(run: usize, damaged: bool): void {
  stoppedAt = ((run - runs) / RUN_BYTES) as i32;
  isDamaged = damaged;
}

/** Copies the key that was merged last, because its block will be overwritten. */
function keepLastKey(key: usize, end: usize): void {
  memory.copy(lastKey, key, end - key);
  lastKeyEnd = lastKey + (end - key);
}

/**
 * Moves a run to its next record, which must be in the current block. Returns false if the block is
 * damaged. `isFirst` is true for the first record of a block.
 */
function nextRecord(run: usize, isFirst: bool): bool {
  const end = load<u32>(run, BLOCK_END) as usize;
  let at = load<u32>(run, NEXT) as usize;
  let keyField = load<u8>(at++) as u64;
  if (keyField >= 0x80) {
    keyField = restOfVarint(at, keyField);
    at = varintEnd;
  }
  let valueBytes = load<u8>(at++) as u64;
  if (valueBytes >= 0x80) {
    valueBytes = restOfVarint(at, valueBytes);
    at = varintEnd;
  }
  if (at > end || keyField + valueBytes > ((end - at) as u64) + 1) return false;
  if (keyField === 0) {
    if (isFirst || valueBytes > ((end - at) as u64)) return false;
  } else {
    if (keyField > KEY_BYTES_MAX + 1) return false;
    store<u32>(run, at as u32, KEY);
    at += (keyField as usize) - 1;
    store<u32>(run, at as u32, KEY_END);
  }
  store<u32>(run, at as u32, VALUE);
  at += valueBytes as usize;
  store<u32>(run, at as u32, VALUE_END);
  store<u32>(run, at as u32, NEXT);
  store<u32>(run, load<u32>(run, RECORDS) + 1, RECORDS);
  return true;
}

let varintEnd: usize = 0;

/** Reads the bytes of a varint after its first, at most four; sets `varintEnd`. */
function restOfVarint(from: usize, first: u64): u64 {
  let value = first & 0x7f;
  let at = from;
  for (let shift: u64 = 7; shift <= 28; shift += 7) {
    const byte = load<u8>(at++) as u64;
    value |= (byte & 0x7f) << shift;
    if (byte < 0x80) {
      varintEnd = at;
      return value;
    }
  }
  varintEnd = at;
  // Longer than any block.
  return u32.MAX_VALUE;
}

/** Plays all matches below a node, and keeps their losers; returns the run that won. */
function playAll(node: usize): usize {
  if (node >= runCount) {
    const run = runs + (node - runCount) * RUN_BYTES;
    winnerCode = codeAt(load<u32>(run, KEY), load<u32>(run, KEY_END), 0);
    return run;
  }
  const at = nodes + node * NODE_BYTES;
  const loser = playAll(2 * node);
  store<u64>(at, winnerCode);
  store<u32>(at, loser as u32, 8);
  const challenger = playAll(2 * node + 1);
  return playAt(at, challenger);
}

/** Replays the matches from a run's leaf to the root, after the run has got a new key. */
function replay(run: usize, code: u64): void {
  let best = run;
  let bestCode = code;
  let node = ((run - runs) / RUN_BYTES + runCount) >> 1;
  for (; node > 0; node >>= 1) {
    const at = nodes + node * NODE_BYTES;
    const loserCode = load<u64>(at);
    if (loserCode === bestCode) {
      winnerCode = bestCode;
      best = playAt(at, best);
      continue;
    }
    // Without a branch, because both outcomes are equally likely.
    const loser = load<u32>(at, 8) as usize;
    const loses = loserCode > bestCode;
    store<u64>(at, select(loserCode, bestCode, loses));
    store<u32>(at, select(loser, best, loses) as u32, 8);
    best = select(best, loser, loses);
    bestCode = select(bestCode, loserCode, loses);
  }
  winner = best;
  winnerCode = bestCode;
}

/**
 * Plays the match at a node between its loser and a challenger, whose code is `winnerCode`. Stores
 * the new loser in the node; returns the winner and sets `winnerCode`.
 */
function playAt(at: usize, challenger: usize): usize {
  const loserCode = load<u64>(at);
  const loser = load<u32>(at, 8) as usize;
  let loses = loserCode > winnerCode;
  let code = max(loserCode, winnerCode);
  if (loserCode === winnerCode) {
    const order = compare(loser, challenger, code);
    loses = order > 0 || (order === 0 && loser > challenger);
    // Both codes were relative to the last key. The loser's code becomes relative to the winner.
    if (code !== ENDED) code = order === 0 ? SAME : codeOfLoser;
  }
  if (!loses) {
    store<u32>(at, challenger as u32, 8);
    winnerCode = loserCode;
  }
  store<u64>(at, code);
  return loses ? challenger : loser;
}

/** Set by `compare`: the code of the greater key, relative to the smaller key. */
let codeOfLoser: u64 = 0;

/** Compares the keys of two runs with the same code: negative, zero or positive. */
function compare(a: usize, b: usize, code: u64): i32 {
  if (code === SAME || code === ENDED) return 0;
  const aKey = load<u32>(a, KEY) as usize;
  const bKey = load<u32>(b, KEY) as usize;
  const aEnd = load<u32>(a, KEY_END) as usize;
  const bEnd = load<u32>(b, KEY_END) as usize;
  const shorter = min(aEnd - aKey, bEnd - bKey);
  const equalBytes = ((CHUNKS_MAX - (code >> 43) + 1) as usize) * CHUNK_BYTES;
  const at = firstDifference(aKey, bKey, min(equalBytes, shorter), shorter);
  if (aKey + at === aEnd && bKey + at === bEnd) return 0;
  const isLess =
    aKey + at === aEnd || (bKey + at !== bEnd && load<u8>(aKey + at) < load<u8>(bKey + at));
  codeOfLoser = isLess ? codeAt(bKey, bEnd, at) : codeAt(aKey, aEnd, at);
  return isLess ? -1 : 1;
}

/** The code of a run's key relative to the key [last, lastEnd), which is not greater. */
function codeAfter(last: usize, lastEnd: usize, run: usize): u64 {
  const key = load<u32>(run, KEY) as usize;
  const end = load<u32>(run, KEY_END) as usize;
  const shorter = min(end - key, lastEnd - last);
  const at = firstDifference(key, last, 0, shorter);
  return key + at === end && last + at === lastEnd ? SAME : codeAt(key, end, at);
}

/**
 * The code of a key whose first difference is at `offset`:
 *
 *     [CHUNKS_MAX - index of the chunk][chunk, padded with zeros: 40 bits][its length: 3 bits]
 */
function codeAt(key: usize, end: usize, offset: usize): u64 {
  const index = offset / CHUNK_BYTES;
  const at = key + index * CHUNK_BYTES;
  const length = min(end - at, CHUNK_BYTES);
  const zeros = ((8 - length) << 3) as u64;
  const chunk = length === 0 ? 0 : (bswap(load<u64>(at)) >> zeros) << (zeros - 24);
  return ((CHUNKS_MAX - (index as u64)) << 43) | (chunk << 3) | (length as u64);
}

/** The first offset in [from, to) at which two keys differ; `to` if there is none. */
function firstDifference(a: usize, b: usize, from: usize, to: usize): usize {
  for (let at = from; at < to; at += 16) {
    const differences = i8x16.bitmask(i8x16.ne(v128.load(a + at), v128.load(b + at)));
    if (differences !== 0) return min(at + (ctz(differences) as usize), to);
  }
  return to;
}
