/**
 * Appends rows of a batch to the cells of a column that is written, and encodes the cells. `rows`
 * has `count` indexes into the batch's column. Each row gets a byte in `levels`, 0 for a null.
 *
 *     numbers   [8 bytes: an integer, or a double]...
 *     texts     [length (4 bytes) | bytes]...
 */

import { copyBytes } from "../parts/copy-bytes";
import { microsOf } from "../parts/time-values";

/** Whether each number is missing, or at most `most` from zero and exact in `addNumbers`. */
export function areFit(values: usize, rows: usize, count: u32, most: f64, factor: i32): bool {
  for (const stop = rows + 4 * count; rows < stop; rows += 4) {
    const value = load<f64>(values + 8 * load<u32>(rows));
    if ((floor(value) < value && factor < 1000) || abs(value) > most) return false;
  }
  return true;
}

/**
 * Returns the end of the cells. Doubles become integers, times `factor`, unless that is 0. With 1000
 * or more, they are `timeValue`s. NaN is a null.
 */
export function addNumbers(
  values: usize,
  rows: usize,
  count: u32,
  levels: usize,
  to: usize,
  factor: i32,
): usize {
  for (let i: u32 = 0; i < count; i++) {
    const value = load<f64>(values + 8 * load<u32>(rows + 4 * i));
    const level = u32(!Number.isNaN(value));
    let cell = factor === 0 ? reinterpret<i64>(value) : <i64>value * factor;
    if (factor >= 1000 && floor(value) < value)
      cell += inline.always(microsOf(value)) * (factor / 1000);
    store<i64>(to, cell);
    store<u8>(levels + i, level);
    to += 8 * level;
  }
  return to;
}

/** The address of a row's place: where its text begins, and its length. `codes` may be 0. */
function placeOf(places: usize, codes: usize, row: u32): usize {
  return places + 8 * (codes === 0 ? row : load<u32>(codes + 4 * row));
}

/** The number of bytes of these texts. */
export function measureTexts(places: usize, codes: usize, rows: usize, count: u32): f64 {
  let sum: i64 = 0;
  for (const stop = rows + 4 * count; rows < stop; rows += 4) {
    sum += max(load<i32>(placeOf(places, codes, load<u32>(rows)), 4), 0);
  }
  return <f64>sum;
}

/** The same without codes. It writes where the first begins and the last ends to `range`. */
export function spanOfTexts(places: usize, rows: usize, count: u32, range: usize): f64 {
  let start = i32.MAX_VALUE;
  let end = 0;
  for (let i: u32 = 0; i < count; i++) {
    const place = placeOf(places, 0, load<u32>(rows + 4 * i));
    if (load<i32>(place, 4) <= 0) continue;
    start = min(start, load<i32>(place));
    end = max(end, load<i32>(place) + load<i32>(place, 4));
  }
  store<i32>(range, min(start, end));
  store<i32>(range, end, 4);
  return measureTexts(places, 0, rows, count);
}

/** Returns the number of texts that are not null. */
export function addTexts(
  bytes: usize,
  places: usize,
  codes: usize,
  rows: usize,
  count: u32,
  levels: usize,
  to: usize,
): u32 {
  let added: u32 = 0;
  for (let i: u32 = 0; i < count; i++) {
    const place = placeOf(places, codes, load<u32>(rows + 4 * i));
    const length = load<i32>(place, 4);
    store<u8>(levels + i, u32(length >= 0));
    if (length < 0) continue;
    store<u32>(to, length);
    // An empty text may have any place.
    to = length === 0 ? to + 4 : copyBytes(bytes + load<u32>(place), length, to + 4);
    added++;
  }
  return added;
}

/** Packs `count` numbers of at most 16 bits, from the lowest bit on. Returns the end. */
export function pack(numbers: usize, count: u32, bits: u32, to: usize): usize {
  // The last of an odd count gets a partner.
  store<u32>(numbers + 4 * count, 0);
  const end = to + ((count * bits + 7) >> 3);
  let held: u64 = 0;
  let heldBits: u32 = 0;
  for (const stop = numbers + 4 * count; numbers < stop; numbers += 8) {
    held |= (<u64>(load<u32>(numbers) | (load<u32>(numbers, 4) << bits))) << heldBits;
    heldBits += 2 * bits;
    store<u64>(to, held);
    to += heldBits >> 3;
    held >>= heldBits & ~7;
    heldBits &= 7;
  }
  return end;
}
