/**
 * Reads numbers and dates in any spelling, by the templates that `cell-templates.ts` of CSV derives.
 * The shape of a cell is its bytes with "0" for each digit. The template of a shape moves these
 * digits to their places in a standard text, which is then parsed.
 *
 *     table      [for each entry: its kind, a byte][entries][the standard text]
 *     entry      [shape, 44 bytes][length, 1 if the first digit is 0, column: u16][template]
 *     template   [48 bytes: an index into the cell, or 128 + a character][flags][size]
 *
 * The standard text of a date is ISO 8601, of `size` bytes. That of a number has 24 digits, `size`
 * of them after the point, and then 8 of its exponent.
 */

import { EXACT_END, nearestDouble } from "./parts/decimal";
import { timeIn } from "./parts/time";

const ENTRIES: u32 = 1024;
const ENTRY_BYTES: u32 = 112;
const PROBES_MAX = 8;
const CELL_BYTES_MAX: u32 = 44;
const TEMPLATE = 48;
const FLAGS = 96;
const SIZE = 97;
const ZERO = 0x30;
const FLOAT32_MAX = 3.4e38;

/** The kinds of entries, and their flags. Any other kind leaves its cells to JavaScript. */
const VACANT = 0;
const MISSING = 1;
const NUMBER = 2;
const DATE = 3;
const IS_NEGATIVE = 1;
const HAS_NEGATIVE_EXPONENT = 2;
const IS_INTEGER = 4;
const MAY_BE_LONG = 8;
const KEEPS_DIGITS = 16;
const HAS_SHORT_YEAR = 1;
const IS_AM = 2;
const IS_PM = 4;
const IS_LOCAL = 8;
const KEEPS_NANOS = 16;

/** The vacant entry that has the shape of the cell at which `readCells` has stopped, or -1. */
export let vacancy: i32 = -1;

/**
 * Reads the cells of the rows in odd[index, count), and returns the index of the first that it
 * cannot read. It inverts the bits of each row whose time has no zone. `csv-columns.ts` explains the
 * other parameters.
 */
export function readCells(
  block: usize,
  start: u32,
  ends: usize,
  nexts: usize,
  skip: u32,
  stride: usize,
  table: usize,
  column: u32,
  values: usize,
  odd: usize,
  index: u32,
  count: u32,
): u32 {
  const text = entryAt(table, ENTRIES);
  vacancy = -1;
  for (; index < count; index++) {
    const row = load<u32>(odd + (index << 2));
    const from = row === 0 ? start : load<u32>(nexts + (row - 1) * stride) + skip;
    const length = load<u32>(ends + row * stride) - from;
    const slot = length > CELL_BYTES_MAX ? -1 : find(table, block + from, length, column);
    if (slot < 0) break;
    const kind = load<u8>(table + slot) as i32;
    if (kind > DATE) break;
    let value: f64 = NaN;
    if (kind !== MISSING) {
      const entry = entryAt(table, slot);
      const flags = load<u8>(entry, FLAGS);
      const size = load<u8>(entry, SIZE);
      fill(entry + TEMPLATE, block + from, text);
      value = kind === NUMBER ? numberIn(text, size, flags) : dateIn(text, size, flags);
      if (Number.isNaN(value)) break;
      if (kind === DATE && (flags & IS_LOCAL) !== 0) store<u32>(odd + (index << 2), ~row);
    }
    store<f64>(values + (row << 3), value);
  }
  return index;
}

function entryAt(table: usize, slot: u32): usize {
  return table + ENTRIES + slot * ENTRY_BYTES;
}

function digitsOf(bytes: v128): v128 {
  return i8x16.le_u(i8x16.sub(bytes, i8x16.splat(ZERO as i8)), i8x16.splat(9));
}

/** Of 16 bytes, with zeros from `length` on. */
function shapeOf(from: usize, length: i32): v128 {
  const bytes = v128.load(from);
  const lanes = i8x16(0, 1, 2, 3, 4, 5, 6, 7, 8, 9, 10, 11, 12, 13, 14, 15);
  const shape = v128.bitselect(i8x16.splat(ZERO as i8), bytes, inline.always(digitsOf(bytes)));
  return v128.and(shape, i8x16.lt_s(lanes, i8x16.splat(length as i8)));
}

function zeroBits(shape: v128): u64 {
  return i8x16.bitmask(i8x16.eq(shape, i8x16.splat(ZERO as i8)));
}

/** The entry of a cell's shape; -1 if there is none. */
function find(table: usize, from: usize, length: u32, column: u32): i32 {
  const a = inline.always(shapeOf(from, length));
  const b = inline.always(shapeOf(from + 16, length - 16));
  let c = inline.always(shapeOf(from + 32, length - 32));
  const digits = zeroBits(a) | (zeroBits(b) << 16) | (zeroBits(c) << 32);
  const hasZero = u32(digits !== 0) & u32(load<u8>(from + (ctz(digits) as u32)) === ZERO);
  c = i32x4.replace_lane(c, 3, length | (hasZero << 8) | (column << 16));
  const sum = i64x2.add(a, i64x2.add(i64x2.shl(b, 1), c));
  const factor = ((0x9e3779b9 as u64) << 32) | 0x7f4a7c15;
  const first = rotl<u64>(i64x2.extract_lane(sum, 0) * factor, 29);
  const hash = ((((first + i64x2.extract_lane(sum, 1)) * factor) as u64) >> 54) as u32;
  for (let probe = 0; probe < PROBES_MAX; probe++) {
    const slot = (hash + probe) & (ENTRIES - 1);
    const entry = entryAt(table, slot);
    if (load<u8>(table + slot) === VACANT) {
      v128.store(entry, a);
      v128.store(entry, b, 16);
      v128.store(entry, c, 32);
      vacancy = slot;
      break;
    }
    const rest = v128.or(v128.xor(b, v128.load(entry, 16)), v128.xor(c, v128.load(entry, 32)));
    if (!v128.any_true(v128.or(v128.xor(a, v128.load(entry)), rest))) return slot;
  }
  return -1;
}

function fill(template: usize, cell: usize, text: usize): void {
  for (let at = 0; at < 48; at += 16) {
    const indices = v128.load(template + at);
    const a = i8x16.swizzle(v128.load(cell), indices);
    const b = i8x16.swizzle(v128.load(cell, 16), i8x16.sub(indices, i8x16.splat(16)));
    const c = i8x16.swizzle(v128.load(cell, 32), i8x16.sub(indices, i8x16.splat(32)));
    const characters = i8x16.sub_sat_u(indices, i8x16.splat(-128));
    v128.store(text + at, v128.or(v128.or(a, b), v128.or(c, characters)));
  }
}

/** The numbers of each four of 16 digits. */
function foursAt(text: usize): v128 {
  const digits = i8x16.sub(v128.load(text), i8x16.splat(ZERO as i8));
  const pairs = i16x8.shr_u(i16x8.mul(digits, i16x8.splat(0x0a01)), 8);
  return i32x4.dot_i16x8_s(pairs, i32x4.splat(0x00010064));
}

function numberIn(text: usize, places: i32, flags: i32): f64 {
  const fours = i16x8.narrow_i32x4_s(foursAt(text), foursAt(text + 16));
  const eights = i32x4.dot_i16x8_s(fours, i32x4.splat(0x00012710));
  let units = i32x4.extract_lane(eights, 0) as u64;
  if (units >= 1000) return NaN;
  units = units * 100000000 + i32x4.extract_lane(eights, 1);
  units = units * 100000000 + i32x4.extract_lane(eights, 2);
  if (units === 0) return 0;
  const exponent = i32x4.extract_lane(eights, 3);
  places += (flags & HAS_NEGATIVE_EXPONENT) !== 0 ? exponent : -exponent;
  for (; units >= EXACT_END && places > 0 && units % 10 === 0; places--) units /= 10;
  if (units >= EXACT_END && (flags & MAY_BE_LONG) === 0) return NaN;
  const size = nearestDouble(units, places, (flags & KEEPS_DIGITS) !== 0);
  if (size > FLOAT32_MAX) return NaN;
  if ((flags & IS_INTEGER) !== 0 && floor(size) !== size) return NaN;
  return (flags & IS_NEGATIVE) !== 0 ? -size : size;
}

function pairAt(at: usize): u32 {
  return (load<u8>(at) as u32) * 10 + load<u8>(at, 1) - 11 * ZERO;
}

function setPair(at: usize, number: u32): void {
  store<u16>(at, (number / 10) | ((number % 10) << 8) | 0x3030);
}

/** Short years and the hours of AM and PM are read as by `timeOf`. */
function dateIn(text: usize, length: i32, flags: i32): f64 {
  if ((flags & HAS_SHORT_YEAR) !== 0) {
    const year = pairAt(text + 2);
    if (year >= 30 && year <= 68) return NaN;
    setPair(text, year < 30 ? 20 : 19);
  }
  if ((flags & (IS_AM | IS_PM)) !== 0) {
    const hour = pairAt(text + 11);
    if (hour < 1 || hour > 12) return NaN;
    setPair(text + 11, (hour % 12) + ((flags & IS_PM) !== 0 ? 12 : 0));
  }
  return timeIn(text, length, (flags & KEEPS_NANOS) !== 0);
}
