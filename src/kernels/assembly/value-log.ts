/**
 * Holds the values of `quantile`, `countDistinct` or `list` for a table of groups (`groups.ts`).
 * They are appended as they come, and ordered by group once, before the states are written.
 *
 *     log      [u32 end of the bytes][u32 latest note][recent texts][bytes ...        ... notes]
 *     note     [u32 address of its group's state][word]
 *     word     a number; a text, as [u32 address of [u8 length][bytes]][u32 hash];
 *              an item, as [u32 address][u32 length], or if it is short as [bytes][u8 length]
 *     state    [u32 0][u32 size of its words]; once ordered, where these begin and end
 */

import { copyBytes } from "./parts/copy-bytes";
import { areEqual, hashOfKey, lanesBy, MIXER } from "./parts/key-bytes";
import { BYTES_SECTION, NUMBERS, SHORT_ITEM_BYTES_MAX, TEXTS } from "./parts/value-pieces";

const BYTES_END = 0;
const LATEST = 4;
const SPARE = 16;
const RECENT = 32;
const RECENT_BITS = 12;
const NOTE_BYTES: usize = 12;
const TEXT_BYTES_MAX = 250;
/** The slots of so many bytes of words are read ahead, so that their cache misses overlap. */
const BLOCK_BYTES: usize = 1024;
const CACHED_BYTES: usize = 128 * 1024;

/** Stores what is read ahead, so that the compiler does not remove the loads. */
export let touched: u32 = 0;

function note(log: usize, state: usize, word: u64): void {
  const at = load<u32>(log, LATEST) - NOTE_BYTES;
  store<u32>(log, at, LATEST);
  store<u32>(at, state);
  store<u64>(at, word, 4);
  store<u32>(state, load<u32>(state, 4) + 8, 4);
}

/** NaN is a missing value, and -0 is 0. */
export function addNumbers(
  log: usize,
  count: usize,
  entries: usize,
  offset: u32,
  rows: usize,
  values: usize,
): void {
  for (let i: usize = 0; i < count << 2; i += 4) {
    const value = load<f64>(values + (load<u32>(rows + i) << 3));
    const word = select<u64>(0, reinterpret<u64>(value), value === 0);
    if (!Number.isNaN(value)) inline.always(note(log, load<u32>(entries + i) + offset, word));
  }
}

export function addLongs(
  log: usize,
  count: usize,
  entries: usize,
  offset: u32,
  rows: usize,
  values: usize,
  mayLack: bool,
): void {
  for (let i: usize = 0; i < count << 2; i += 4) {
    const value = load<i64>(values + (load<u32>(rows + i) << 3));
    if (!mayLack || value !== i64.MIN_VALUE)
      inline.always(note(log, load<u32>(entries + i) + offset, value));
  }
}

export function addItems(
  log: usize,
  count: usize,
  entries: usize,
  offset: u32,
  starts: usize,
  ends: usize,
): void {
  for (let i: usize = 0; i < count << 2; i += 4) {
    const item = load<u32>(starts + i);
    const length = load<u32>(ends + i) - item;
    let word = ((load<u64>(item) << 8) >> 8) | ((length as u64) << 56);
    if (length > SHORT_ITEM_BYTES_MAX) {
      word = pair(load<u32>(log, BYTES_END), length);
      store<u32>(log, inline.always(copyBytes(item, length, word as u32)), BYTES_END);
    }
    inline.always(note(log, load<u32>(entries + i) + offset, word));
  }
}

function pair(low: usize, high: u32): u64 {
  return (low as u64) | ((high as u64) << 32);
}

/** Lists where the texts of a column begin and end. A missing one ends before it begins. */
export function findTexts(
  count: usize,
  rows: usize,
  starts: usize,
  ends: usize,
  bytes: usize,
  places: usize,
  codes: usize,
): void {
  for (let i: usize = 0; i < count << 2; i += 4) {
    const row = load<u32>(rows + i);
    const place = places + 8 * (codes === 0 ? row : load<u32>(codes + 4 * row));
    store<u32>(starts + i, bytes + load<u32>(place));
    store<u32>(ends + i, bytes + load<u32>(place) + load<u32>(place, 4));
  }
}

/** Begins at the index `first`. Returns that of a text that is too long, or else `count`. */
export function addTexts(
  log: usize,
  count: usize,
  entries: usize,
  offset: u32,
  starts: usize,
  ends: usize,
  first: usize,
): usize {
  const lanes = lanesBy(log + SPARE);
  for (let i = first << 2; i < count << 2; i += 4) {
    const text = load<u32>(starts + i);
    const length = (load<u32>(ends + i) - text) as i32;
    if (length > TEXT_BYTES_MAX) return i >> 2;
    if (length < 0) continue;
    const hash = inline.always(hashOfKey(text, length, lanes));
    const recent = log + RECENT + 8 * (hash >> (32 - RECENT_BITS));
    const known = load<u32>(recent);
    if (
      load<u32>(recent, 4) !== hash ||
      known === 0 ||
      !inline.always(isText(known, text, length))
    ) {
      const to = load<u32>(log, BYTES_END);
      store<u8>(to, length);
      store<u32>(log, inline.always(copyBytes(text, length, to + 1)), BYTES_END);
      store<u64>(recent, pair(to, hash));
    }
    inline.always(note(log, load<u32>(entries + i) + offset, load<u64>(recent)));
  }
  return count;
}

function isText(known: usize, text: usize, length: usize): bool {
  return (load<u8>(known) as usize) === length && inline.always(areEqual(known + 1, text, length));
}

/**
 * Puts the words of the entries [first, last) after the bytes, those of each in their order. The
 * notes end at `end`, and are overwritten.
 */
export function order(
  log: usize,
  end: usize,
  kind: i32,
  first: usize,
  last: usize,
  offset: u32,
  statesBytes: usize,
): void {
  let to = (load<u32>(log, BYTES_END) + 7) & ~7;
  for (let entry = first; entry < last; entry = entryAfter(entry, statesBytes)) {
    const bytes = load<u32>(entry + offset, 4);
    store<u64>(entry + offset, pair(to, to));
    to += bytes;
  }
  const notes = load<u32>(log, LATEST) as usize;
  for (; end > notes; end -= 64 * NOTE_BYTES)
    scatter(max(notes, end - 64 * NOTE_BYTES), end, last - first > CACHED_BYTES);
  if (kind < NUMBERS) return;
  for (let entry = first; entry < last; entry = entryAfter(entry, statesBytes)) {
    const state = entry + offset;
    store<u32>(state, dropRepeats(load<u32>(state), load<u32>(state, 4), kind === TEXTS, notes), 4);
  }
}

export function scatter(latest: usize, end: usize, readsAhead: bool): void {
  let all: u32 = 0;
  for (let at = latest; readsAhead && at < end; at += NOTE_BYTES) all ^= load<u32>(load<u32>(at));
  for (let at = latest; readsAhead && at < end; at += NOTE_BYTES)
    all ^= load<u32>(load<u32>(load<u32>(at), 4));
  touched = all;
  for (let at = end - NOTE_BYTES; at >= latest; at -= NOTE_BYTES) {
    const state = load<u32>(at);
    const place = load<u32>(state, 4);
    store<u32>(state, place + 8, 4);
    store<u64>(place, load<u64>(at, 4));
  }
}

function entryAfter(entry: usize, statesBytes: usize): usize {
  return (entry + statesBytes + load<u32>(entry, 4) + 15) & ~7;
}

function slotOf(key: u64, bits: u32): u32 {
  return ((((key ^ (key >> 32)) * (MIXER * MIXER)) >> (64 - bits)) as u32) << 2;
}

/**
 * Moves the different words of [first, end) to its front, and returns their end. At `slots` it
 * needs 12 bytes for each word, and at least 256.
 */
export function dropRepeats(first: usize, end: usize, areTexts: bool, slots: usize): usize {
  if (end - first <= 8) return end;
  const bits = max<u32>(6, 32 - clz<u32>((3 * (end - first)) >> 4));
  const mask: u32 = (4 << bits) - 4;
  const compared: u64 = u64.MAX_VALUE << (areTexts ? 32 : 0);
  for (let at = slots; at < slots + mask; at += 16) v128.store(at, i32x4.splat(0));
  let kept = first;
  for (let at = first; at < end; at += 8) {
    if (mask > CACHED_BYTES && (at & (BLOCK_BYTES - 8)) === 0) {
      let all: u32 = 0;
      for (let next = at; next < min(end, at + BLOCK_BYTES); next += 8)
        all ^= load<u32>(
          load<u32>(slots + inline.always(slotOf(load<u64>(next) & compared, bits))),
        );
      touched = all;
    }
    const word = load<u64>(at);
    let slot = inline.always(slotOf(word & compared, bits));
    for (; load<u32>(slots + slot) !== 0; slot = (slot + 4) & mask) {
      const other = load<u64>(load<u32>(slots + slot));
      if (other === word) break;
      if (((other ^ word) & compared) !== 0) continue;
      if (inline.always(isText(other as u32, (word as u32) + 1, load<u8>(word as u32)))) break;
    }
    if (load<u32>(slots + slot) !== 0) continue;
    store<u32>(slots + slot, kept);
    store<u64>(kept, word);
    kept += 8;
  }
  return kept;
}

/** A bit for each kind of section that `gather` has met. */
let sections = 0;

/**
 * Lists the words in one kind of section, for the states at the cursors [cursor, end). Their ends
 * go to `ends`. Returns the end of the words, or 0 if they would pass `limit`.
 */
export function gather(
  cursor: usize,
  end: usize,
  ends: usize,
  section: i32,
  to: usize,
  limit: usize,
): usize {
  const lanes = lanesBy(to);
  for (; cursor < end; cursor += 4, ends += 4) {
    let at = load<u32>(cursor) as usize;
    for (let own = load<u8>(at) as i32; own !== 0; own = load<u8>(at)) {
      const stop = to + 8 * (load<u16>(at, 1) as usize);
      if (stop > limit) return 0;
      sections |= 1 << own;
      at += 3;
      if (own === BYTES_SECTION)
        for (let word = to; word < stop; word += 8, at += 1 + (load<u8>(at) as usize))
          store<u64>(word, pair(at, inline.always(hashOfKey(at + 1, load<u8>(at), lanes))));
      else at += inline.always(copyBytes(at, stop - to, to)) - to;
      if (own === section) to = stop;
    }
    store<u32>(ends, at + 1);
  }
  return to;
}

/**
 * Merges states of `countDistinct`, with the lists of `merged-states.ts`. The cursors stay, and
 * `ends` gets their next places. False if the room is too small for a group.
 */
export function countDistinct(
  groups: usize,
  starts: usize,
  cursors: usize,
  totals: usize,
  ends: usize,
  room: usize,
  roomBytes: usize,
): bool {
  for (let group: usize = 0, section = BYTES_SECTION; group < groups; group++) {
    const first = 4 * load<u32>(starts + 4 * group);
    const last = cursors + 4 * load<u32>(starts + 4 * group, 4);
    let bytes: usize = 0;
    sections = 0;
    // Most groups have only the kind of section that the one before had.
    for (let done = 1 << section; ; section = ctz(sections & ~done), done |= 1 << section) {
      const end = gather(cursors + first, last, ends + first, section, room, room + roomBytes / 3);
      if (end === 0) return false;
      bytes += dropRepeats(room, end, section === BYTES_SECTION, end) - room;
      if ((sections & ~done) === 0) break;
    }
    store<f64>(totals + 8 * group, (bytes >> 3) as f64);
  }
  return true;
}
