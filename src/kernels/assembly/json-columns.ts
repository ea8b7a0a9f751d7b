/**
 * Makes columns of the cells that `json.ts` has written. `cells` is the address of a column's first
 * cell, and `stride` the distance to that of the next line.
 */

import { integerIn, NO_INTEGER } from "./parts/decimal";
import { ESCAPED, NUMBER, OTHER, TEXT, WORD } from "./parts/json-cells";
import { BACKSLASH, LETTER_U, plainEnd } from "./parts/json-values";
import { nanosIn, timeIn } from "./parts/time";

/** In a mask of kinds, asks for integers: safe ones as numbers, and others of 64 bits. */
const WHOLE: u32 = 1 << 16;
const SAFE_MAX: f64 = 9007199254740991;

/** How many of the first lines have only cells of the kinds in `masks`, a u32 for each column. */
export function countKnown(cells: usize, width: u32, lines: u32, masks: usize): u32 {
  for (let line: u32 = 0; line < lines; line++) {
    for (let column: u32 = 0; column < width; column++, cells += 16) {
      const mask = load<u32>(masks + (column << 2));
      const kind = load<u32>(cells);
      if (((mask >> kind) & 1) === 0) return line;
      if (mask < WHOLE) continue;
      if (kind === OTHER && bigintAt(cells) === NO_INTEGER) return line;
      if (kind !== NUMBER) continue;
      const number = load<f64>(cells, 8);
      if (trunc(number) !== number || abs(number) > SAFE_MAX) return line;
    }
  }
  return lines;
}

/** Whether a number has 16 digits and points, so that its double may not stand for its text. */
export function hasLongNumber(cells: usize, stride: usize, rows: u32): bool {
  for (const stop = cells + rows * stride; cells < stop; cells += stride) {
    if (load<u32>(cells) !== NUMBER) continue;
    const start = load<u32>(cells, 4);
    const bytes = i8x16.sub(v128.load(start + u32(load<u8>(start) === 0x2d)), i8x16.splat(0x2e));
    if (i8x16.all_true(i8x16.lt_u(bytes, i8x16.splat(12)))) return true;
  }
  return false;
}

/** A bit for each kind that the cells have. */
export function kindsOf(cells: usize, stride: usize, rows: u32): u32 {
  let kinds: u32 = 0;
  for (const stop = cells + rows * stride; cells < stop; cells += stride)
    kinds |= 1 << load<u32>(cells);
  return kinds;
}

export function toNumbers(cells: usize, stride: usize, rows: u32, values: usize): void {
  for (const stop = cells + rows * stride; cells < stop; cells += stride, values += 8) {
    const kind = load<u32>(cells);
    store<f64>(values, kind === NUMBER || kind === WORD ? load<f64>(cells, 8) : NaN);
  }
}

/** False unless `timeIn` reads each text. The other cells stand for missing values. */
export function toTimes(cells: usize, stride: usize, rows: u32, values: usize): bool {
  for (const stop = cells + rows * stride; cells < stop; cells += stride, values += 8) {
    const start = load<u32>(cells, 4) + 1;
    const isText = load<u32>(cells) === TEXT;
    const time = isText ? timeIn(start, load<u32>(cells, 8) - 1 - start, true) : NaN;
    if (isText && Number.isNaN(time)) return false;
    store<f64>(values, time);
  }
  return true;
}

/** The same with `nanosIn`. */
export function toNanos(cells: usize, stride: usize, rows: u32, values: usize): bool {
  for (const stop = cells + rows * stride; cells < stop; cells += stride, values += 8) {
    const start = load<u32>(cells, 4) + 1;
    const isText = load<u32>(cells) === TEXT;
    const nanos = isText ? nanosIn(start, load<u32>(cells, 8) - 1 - start) : NO_INTEGER;
    if (nanos === -1) return false;
    store<i64>(values, nanos);
  }
  return true;
}

function bigintAt(cell: usize): i64 {
  if (load<u32>(cell) === NUMBER) return load<f64>(cell, 8) as i64;
  return load<u32>(cell) === OTHER ? integerIn(load<u32>(cell, 4), load<u32>(cell, 8)) : NO_INTEGER;
}

export function toBigints(cells: usize, stride: usize, rows: u32, values: usize): void {
  for (const stop = cells + rows * stride; cells < stop; cells += stride, values += 8)
    store<i64>(values, bigintAt(cells));
}

/**
 * Writes the address and the length of each text. Those with escapes are decoded, after the places.
 * Returns the end of it all; 0 if that may pass `limit`, or if a text has a lone surrogate.
 */
export function toPlaces(
  cells: usize,
  stride: usize,
  rows: u32,
  places: usize,
  limit: usize,
): usize {
  let out = places + (rows << 3);
  for (const stop = cells + rows * stride; cells < stop; cells += stride, places += 8) {
    const kind = load<u32>(cells);
    let start = load<u32>(cells, 4) + 1;
    let length = select<i32>(load<u32>(cells, 8) - 1 - start, -1, kind === TEXT);
    if (kind === ESCAPED) {
      if (out + load<u32>(cells, 8) - start + 32 > limit) return 0;
      const end = decode(start, out);
      if (end === 0) return 0;
      start = out;
      length = end - out;
      out = end;
    }
    store<u32>(places, start);
    store<i32>(places, length, 4);
  }
  return out;
}

/** Writes the rest of a valid string as UTF-8, and returns its end. */
function decode(from: usize, to: usize): usize {
  while (true) {
    const length = inline.always(plainEnd(from)) - from;
    for (let i: usize = 0; i < length; i += 16) v128.store(to + i, v128.load(from + i));
    from += length;
    to += length;
    if (load<u8>(from) !== BACKSLASH) return to;
    if (load<u8>(from, 1) !== LETTER_U) {
      store<u8>(to++, byteOfLetter(load<u8>(from, 1)));
      from += 2;
      continue;
    }
    let point = unitAt(from);
    from += 6;
    if (point >> 11 === 0x1b) {
      const isPair =
        point < 0xdc00 && load<u8>(from) === BACKSLASH && load<u8>(from, 1) === LETTER_U;
      if (!isPair || unitAt(from) >> 10 !== 0x37) return 0;
      point = 0x10000 + ((point & 0x3ff) << 10) + (unitAt(from) & 0x3ff);
      from += 6;
    }
    const more = u32(point >= 0x80) + u32(point >= 0x800) + u32(point >= 0x10000);
    store<u8>(to++, more === 0 ? point : (0xff80 >> more) | (point >> (6 * more)));
    for (let rest = more; rest > 0; rest--)
      store<u8>(to++, 0x80 | ((point >> (6 * rest - 6)) & 0x3f));
  }
}

/** The byte that a backslash and this letter stand for: n, t, r, b and f, or the sign itself. */
function byteOfLetter(letter: u32): u32 {
  if (letter === 0x6e) return 10;
  if (letter === 0x74) return 9;
  if (letter === 0x72) return 13;
  if (letter === 0x62) return 8;
  return letter === 0x66 ? 12 : letter;
}

/** The number in the escape `\uXXXX`. */
function unitAt(at: usize): u32 {
  let unit: u32 = 0;
  for (let i: usize = 2; i < 6; i++) {
    const digit = load<u8>(at + i) as u32;
    unit = (unit << 4) | ((digit & 15) + 9 * (digit >> 6));
  }
  return unit;
}
