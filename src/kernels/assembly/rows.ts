/**
 * Turns columns into the bytes of rows, one column at a time. Each row has a slot of the same size,
 * to which each call appends. A slot has 16 bytes to spare, which may be overwritten.
 *
 *     starts, ends   the address of each row's slot, and of its next byte                 u32
 *     rows           for each slot, the index of its row in the columns                   i32
 *     places         [start][length] for each text; the length -1 means "missing"         i32
 *     codes          for each row, the index of its place; the address 0 means "none"     i32
 */

import { copyBytes } from "./_copy-bytes";
import { hashOf } from "./_hash";
import { KEY_DATE, KEY_MISSING, writeBigintKey, writeNumberKey, writeTextKey } from "./_keys";
import { DATE, INT64, UNDEFINED, writeNumber, writeText } from "./_values";

/** The forms in which a column is written. Any other number means a key in ascending order. */
const VALUE = 0;
const DESCENDING = 2;

export function begin(count: usize, starts: usize, ends: usize, first: u32, stride: u32): void {
  for (let i: usize = 0; i < count << 2; i += 4, first += stride) {
    store<u32>(starts + i, first);
    store<u32>(ends + i, first);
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

export function putBigints(count: usize, ends: usize, rows: usize, values: usize, form: i32): void {
  for (let i: usize = 0; i < count << 2; i += 4) {
    const value = load<i64>(values + (load<u32>(rows + i) << 3));
    const start = load<u32>(ends + i) as usize;
    let end = start + 9;
    if (form === VALUE) {
      store<u8>(start, INT64);
      store<i64>(start, value, 1);
    } else {
      end = writeBigintKey(start, value);
      if (form === DESCENDING) invert(start, end);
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
  for (let i: usize = 0; i < count << 2; i += 4) {
    const place = inline.always(placeOf(load<u32>(rows + i), places, codes));
    const from = bytes + load<u32>(place);
    const length = load<i32>(place, 4);
    const start = load<u32>(ends + i) as usize;
    let end = start + 1;
    if (length < 0) {
      store<u8>(start, form === VALUE ? UNDEFINED : KEY_MISSING);
    } else if (form === VALUE) {
      end = inline.always(writeText(start, from, length));
    } else {
      end = inline.always(writeTextKey(start, from, length));
      if (form === DESCENDING) invert(start, end);
    }
    store<u32>(ends + i, end);
  }
}

function invert(start: usize, end: usize): void {
  for (let at = start; at < end; at += 16) v128.store(at, v128.not(v128.load(at)));
}

/** The length of the longest text. */
export function longest(count: usize, rows: usize, places: usize, codes: usize): i32 {
  let most = 0;
  for (const stop = rows + (count << 2); rows < stop; rows += 4)
    most = max(most, load<i32>(inline.always(placeOf(load<u32>(rows), places, codes)), 4));
  return most;
}

/**
 * Completes records of a shuffle (`shuffle-writer.ts`): writes the length of each group into the
 * last byte of its key, and finds its partition.
 */
export function endRecords(
  count: usize,
  starts: usize,
  groupEnds: usize,
  keyEnds: usize,
  partitions: u32,
  results: usize,
): void {
  for (let i: usize = 0; i < count << 2; i += 4) {
    const start = load<u32>(starts + i);
    const length = load<u32>(groupEnds + i) - start;
    store<u8>(load<u32>(keyEnds + i) - 1, length);
    store<u32>(results + i, partitions > 1 ? inline.always(hashOf(start, length)) % partitions : 0);
  }
}
