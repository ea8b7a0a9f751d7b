/**
 * Turns columns into the bytes of rows, one column at a time. Each row has a slot of the same size,
 * to which each call appends. A slot has 16 bytes to spare, which may be overwritten.
 *
 *     starts, ends   the address of each row's slot, and of its next byte                 u32
 *     rows           for each slot, the index of its row in the columns                   i32
 *     places         [start][length] for each text; the length -1 means "missing"         i32
 *     codes          for each row, the index of its place; the address 0 means "none"     i32
 */

import { copyBytes } from "./parts/copy-bytes";
import { hashAll } from "./parts/hash";
import {
  KEY_DATE,
  KEY_MISSING,
  writeBigintKey,
  writeNanosKey,
  writeNumberKey,
  writeTextKey,
} from "./parts/keys";
import {
  DATE,
  INT64,
  SHORT_TEXT,
  UNDEFINED,
  writeNanos,
  writeNumber,
  writeText,
} from "./parts/values";

/** The forms in which a column is written. Any other number means a key in ascending order. */
const VALUE = 0;
const DESCENDING = 2;
const RAW = 3;
const UNDO = 4;

export function begin(count: usize, starts: usize, ends: usize, first: u32, stride: u32): void {
  const step = i32x4.splat(4 * stride);
  let four = i32x4.add(i32x4.splat(first), i32x4.mul(i32x4(0, 1, 2, 3), i32x4.splat(stride)));
  // The lists have room for a multiple of four.
  for (let i: usize = 0; i < count << 2; i += 16, four = i32x4.add(four, step)) {
    v128.store(starts + i, four);
    v128.store(ends + i, four);
  }
}

/** Appends the same bytes to each row. */
export function putBytes(count: usize, ends: usize, from: usize, length: usize): void {
  for (const stop = ends + (count << 2); ends < stop; ends += 4)
    store<u32>(ends, inline.always(copyBytes(from, length, load<u32>(ends))));
}

export function putNumbers(
  count: usize,
  ends: usize,
  rows: usize,
  values: usize,
  isDate: bool,
  form: i32,
): void {
  for (let i: usize = 0; i < count << 2; i += 4) {
    const value = load<f64>(values + (load<u32>(rows + i) << 3));
    const start = load<u32>(ends + i) as usize;
    let end = start + 1;
    if (Number.isNaN(value)) {
      store<u8>(start, form === VALUE ? UNDEFINED : KEY_MISSING);
    } else if (form === VALUE) {
      store<u8>(start, DATE);
      end = inline.always(writeNumber(start + (isDate as usize), value));
    } else {
      store<u8>(start, KEY_DATE);
      end = inline.always(writeNumberKey(start + (isDate as usize), value));
      if (form === DESCENDING) invert(start, end);
    }
    store<u32>(ends + i, end);
  }
}

/** With `mayLack`, the least integer stands for a missing value. Dates are nanoseconds. */
export function putLongs(
  count: usize,
  ends: usize,
  rows: usize,
  values: usize,
  isDate: bool,
  mayLack: bool,
  form: i32,
): void {
  for (let i: usize = 0; i < count << 2; i += 4) {
    const value = load<i64>(values + (load<u32>(rows + i) << 3));
    const start = load<u32>(ends + i) as usize;
    let end = start + 1;
    if (value === i64.MIN_VALUE && mayLack) {
      store<u8>(start, form === VALUE ? UNDEFINED : KEY_MISSING);
    } else if (form !== VALUE) {
      end = isDate ? writeNanosKey(start, value) : writeBigintKey(start, value);
      if (form === DESCENDING) invert(start, end);
    } else if (isDate) {
      end = writeNanos(start, value);
    } else {
      store<u8>(start, INT64);
      store<i64>(start, value, 1);
      end += 8;
    }
    store<u32>(ends + i, end);
  }
}

function placeOf(row: u32, places: usize, codes: usize): usize {
  return places + ((codes === 0 ? row : load<u32>(codes + (row << 2))) << 3);
}

export function putTexts(
  count: usize,
  ends: usize,
  rows: usize,
  bytes: usize,
  places: usize,
  codes: usize,
  form: i32,
): void {
  let i = form === VALUE ? putShortTexts(count, ends, rows, bytes, places, codes) : 0;
  for (; i < count << 2; i += 4) {
    const place = inline.always(placeOf(load<u32>(rows + i), places, codes));
    const from = bytes + load<u32>(place);
    const length = load<i32>(place, 4);
    const start = load<u32>(ends + i) as usize;
    let end = start + 1;
    if (length < 0) {
      store<u8>(start, form === VALUE ? UNDEFINED : KEY_MISSING);
    } else if (form === VALUE) {
      end = inline.always(writeText(start, from, length));
    } else if (form === RAW) {
      end = copyBytes(from, length, start);
    } else if (form === UNDO) {
      end = start - length;
    } else {
      end = inline.always(writeTextKey(start, from, length));
      if (form === DESCENDING) invert(start, end);
    }
    store<u32>(ends + i, end);
  }
}

/** A loop without calls keeps all in registers. Returns where a longer text has stopped it. */
function putShortTexts(
  count: usize,
  ends: usize,
  rows: usize,
  bytes: usize,
  places: usize,
  codes: usize,
): usize {
  let i: usize = 0;
  for (; i < count << 2; i += 4) {
    const place = load<u64>(inline.always(placeOf(load<u32>(rows + i), places, codes)));
    const length = (place >> 32) as i32;
    if (length > 32) break;
    const from = bytes + (place as u32);
    const start = load<u32>(ends + i);
    store<u16>(start, select<i32>(UNDEFINED, SHORT_TEXT | (length << 8), length < 0));
    v128.store(start, v128.load(from), 2);
    if (length > 16) v128.store(start, v128.load(from, 16), 18);
    store<u32>(ends + i, start + 2 + length);
  }
  return i;
}

function invert(start: usize, end: usize): void {
  for (let at = start; at < end; at += 16) v128.store(at, v128.not(v128.load(at)));
}

/** The length of the longest text. */
export function longest(count: usize, rows: usize, places: usize, codes: usize): i32 {
  let most = 0;
  // Rows ascend, so these follow each other.
  if (codes === 0 && count > 0 && load<u32>(rows + 4 * count - 4) - load<u32>(rows) === count - 1) {
    let pairs = i32x4.splat(0);
    const first = places + (load<u32>(rows) << 3);
    for (let i: usize = 0; i + 8 < count << 3; i += 16)
      pairs = i32x4.max_s(pairs, v128.load(first + i));
    most = max(i32x4.extract_lane(pairs, 1), i32x4.extract_lane(pairs, 3));
    return max(most, load<i32>(first + (count << 3) - 4));
  }
  for (const stop = rows + (count << 2); rows < stop; rows += 4)
    most = max(most, load<i32>(inline.always(placeOf(load<u32>(rows), places, codes)), 4));
  return most;
}

/**
 * Completes records of a shuffle (`shuffle-writer.ts`): writes the length of each group into the
 * last byte of its key, and finds its partition. Returns the length of the longest group.
 */
export function endRecords(
  count: usize,
  starts: usize,
  groupEnds: usize,
  keyEnds: usize,
  partitions: u32,
  results: usize,
): u32 {
  let longest: u32 = 0;
  if (partitions > 1) hashAll(count, starts, groupEnds, results);
  for (let i: usize = 0; i < count << 2; i += 4) {
    const start = load<u32>(starts + i);
    const length = load<u32>(groupEnds + i) - start;
    longest = max(longest, length);
    store<u8>(load<u32>(keyEnds + i) - 1, length);
    store<u32>(results + i, partitions > 1 ? load<u32>(results + i) % partitions : 0);
  }
  return longest;
}

/** The size of all records together. */
export function sizeOf(count: usize, starts: usize, ends: usize): u32 {
  let size: u32 = 0;
  for (let i: usize = 0; i < count << 2; i += 4)
    size += load<u32>(ends + i) - load<u32>(starts + i);
  return size;
}

/** Writes where the texts of these rows begin and end. Returns the sum of their lengths. */
export function findSpan(count: usize, rows: usize, places: usize, to: usize): f64 {
  let start = i32.MAX_VALUE;
  let end = 0;
  let sum: i64 = 0;
  for (const last = rows + 4 * count; rows < last; rows += 4) {
    const place = places + 8 * load<u32>(rows);
    if (load<i32>(place, 4) < 0) continue;
    start = min(start, load<i32>(place));
    end = max(end, load<i32>(place) + load<i32>(place, 4));
    sum += load<i32>(place, 4);
  }
  store<i32>(to, min(start, end));
  store<i32>(to, end, 4);
  return sum as f64;
}
