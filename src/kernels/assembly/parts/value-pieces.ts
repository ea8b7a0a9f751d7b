/**
 * Writes the values that `value-log.ts` has ordered as the state of `quantile`, `list` or
 * `countDistinct`. Their files in `engine/query/aggregates/` define these states.
 */

import { copyBytes } from "./copy-bytes";
import { writeNumber } from "./values";

/** What the words of a log are. From `NUMBERS` on, repeats are dropped. */
const DOUBLES = 0;
const ITEMS = 1;
export const NUMBERS = 2;
const TIMES = 3;
export const TEXTS = 5;

/** The first byte of a section of distinct values. */
const INTEGER_SECTION = 1;
const DOUBLE_SECTION = 2;
const TIME_SECTION = 3;
export const BYTES_SECTION = 4;
const SECTION_TEXTS_MAX = 256;
const LONGS_END: f64 = 4294967296.0 * 2147483648.0;

/** The first word that the latest piece has left out. */
export let unwritten: usize = 0;

/** The bytes of the 64 words from this address on were read ahead. */
let fetched: usize = 0;

/**
 * Lets the cache misses of the next words overlap, also across groups. What follows the last word
 * is no address, but bytes lie before their words. What it reads goes to `spare`.
 */
function readAhead(at: usize, spare: usize, areItems: bool): void {
  if (at - fetched < 512) return;
  let all: u32 = 0;
  for (let word = at; word < at + 512; word += 8) {
    const isShort = areItems && load<u8>(word, 7) !== 0;
    const bytes = select<usize>(0, min<usize>(load<u32>(word), at), isShort);
    all ^= load<u8>(bytes) ^ load<u8>(bytes, 40);
  }
  fetched = at;
  store<u32>(spare, all);
}

/** Writes as many of the words [at, end) as fit `room` bytes, and 16 more. Returns their end. */
export function writePiece(kind: i32, at: usize, end: usize, room: usize, to: usize): usize {
  if (kind === ITEMS) return writeItems(at, end, room, to);
  const bytes = min(end - at, room & ~7);
  unwritten = at + bytes;
  if (kind === DOUBLES)
    return copyBytes(at, bytes, writeNumber(writeNumber(to, 0), (bytes >> 3) as f64));
  if (kind === TEXTS) to = writeTexts(at, end, to + room, to);
  else if (kind === NUMBERS) to = writeNumbers(at, at + bytes, to);
  else
    to = endSection(
      to,
      kind === TIMES ? TIME_SECTION : INTEGER_SECTION,
      copyBytes(at, bytes, to + 3),
    );
  store<u8>(to, 0);
  return to + 1;
}

/** Writes the head before the words that end at `end`, unless there are none. */
function endSection(head: usize, section: i32, end: usize): usize {
  store<u8>(head, section);
  store<u16>(head, (end - head) >> 3, 1);
  return end === head + 3 ? head : end;
}

function isLong(value: f64): bool {
  return value === floor(value) && value >= -LONGS_END && value < LONGS_END;
}

function writeNumbers(first: usize, end: usize, head: usize): usize {
  let to = head + 3;
  for (let at = first; at < end; at += 8) {
    if (!inline.always(isLong(load<f64>(at)))) continue;
    store<i64>(to, load<f64>(at) as i64);
    to += 8;
  }
  const areAll = to - head - 3 === end - first;
  head = endSection(head, INTEGER_SECTION, to);
  if (areAll) return head;
  to = head + 3;
  for (let at = first; at < end; at += 8) {
    store<u64>(to, load<u64>(at));
    to += 8 * u32(!inline.always(isLong(load<f64>(at))));
  }
  return endSection(head, DOUBLE_SECTION, to);
}

function writeTexts(at: usize, end: usize, limit: usize, to: usize): usize {
  for (let count = 0, head = to; at < end; at += 8) {
    const text = load<u32>(at);
    const bytes = 1 + (load<u8>(text) as usize);
    if (to + bytes > limit) break;
    // Short texts are mostly labels, which the caches hold.
    if (bytes > 12) inline.always(readAhead(at, to, false));
    if (count === 0) {
      head = to;
      store<u8>(head, BYTES_SECTION);
      to += 3;
    }
    to = inline.always(copyBytes(text, bytes, to));
    store<u16>(head, count + 1, 1);
    count = (count + 1) % SECTION_TEXTS_MAX;
  }
  unwritten = at;
  return to;
}

/** An item of up to so many bytes is in its word, before a byte with its length. */
export const SHORT_ITEM_BYTES_MAX: u32 = 7;

function writeItems(first: usize, end: usize, room: usize, to: usize): usize {
  let stop = first;
  for (let bytes: usize = 0; stop < end; stop += 8) {
    bytes += (load<u8>(stop, 7) as u32) || load<u32>(stop, 4);
    if (bytes > room) break;
  }
  unwritten = stop;
  to = inline.always(writeNumber(to, ((stop - first) >> 3) as f64));
  for (let at = first; at < stop; at += 8) {
    store<u64>(to, load<u64>(at));
    if (load<u8>(at, 7) !== 0) to += load<u8>(at, 7);
    else {
      inline.always(readAhead(at, to, true));
      to = inline.always(copyBytes(load<u32>(at), load<u32>(at, 4), to));
    }
  }
  return to;
}
