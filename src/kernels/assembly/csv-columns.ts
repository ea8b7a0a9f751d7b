/**
 * Reads a field of all rows that `csv.ts` has found, as a column of a batch. A cell that needs a
 * closer look is left to JavaScript: its row is added to `odd`, and each function returns how many
 * rows that are. A row that lacks the field must have any offset of the block in its place.
 *
 *     ends        the field's end in the first row of the table of `csv.ts`
 *     constants   [vectors][for each place of the point: the divisor, f64]     see `prepare`
 */

import { decimalIn } from "./_decimal";

const MINUS = 0x2d;
const ZERO = 0x30;
/** As in `line-filter.ts`. */
const BY_HASH: u32 = 1;
const VECTORS = 0;
const POWERS = 128;
/** 16 bytes of 0, and 16 of 0xff. */
const WINDOW = 288;
/** For each place of the point: the shuffle that drops it. */
const SHUFFLES = 320;

export function prepare(constants: usize): void {
  v128.store(constants, i8x16.splat(ZERO as i8), VECTORS);
  v128.store(constants, i8x16.splat(9), VECTORS + 16);
  v128.store(constants, i16x8.splat(0x0a01), VECTORS + 32);
  v128.store(constants, i32x4.splat(0x00010064), VECTORS + 48);
  v128.store(constants, i32x4.splat(0x00012710), VECTORS + 64);
  memory.fill(constants + WINDOW, 0, 16);
  memory.fill(constants + WINDOW + 16, 0xff, 16);
  let power: f64 = 1;
  for (let point = 16; point >= 0; point--) {
    for (let lane = 0; lane < 16; lane++) {
      const from = point === 16 || lane > point ? lane : lane - 1;
      store<i8>(constants + point * 16 + lane, from, SHUFFLES);
    }
    store<f64>(constants + point * 8, power, POWERS);
    if (point < 16) power *= 10;
  }
}

/**
 * Lists the rows that have another width, or that `LineFilter.passes` does not rule out by their
 * first four bytes. `filter` has its `tables`. `row` is the first row of the table of `csv.ts`.
 */
export function findDoubtful(
  block: usize,
  start: u32,
  row: usize,
  stride: usize,
  count: u32,
  width: i32,
  quote: i32,
  filter: usize,
  odd: usize,
): u32 {
  let odds: u32 = 0;
  for (let index: u32 = 0; index < count; index++, row += stride) {
    const text = load<u32>(block + start + u32((load<u8>(block + start) as i32) === quote));
    const way = load<u8>(filter + (text & 0xff)) as u32;
    const prefix = ((text & 31) << 10) | ((text >> 3) & 0x3e0) | ((text >> 16) & 31);
    const hasPrefix = ((load<u8>(filter + prefix, 256) as u32) >> ((text >> 24) & 7)) & 1;
    store<u32>(odd + (odds << 2), index);
    odds += u32(load<i32>(row, 4) !== width) | u32(way > BY_HASH) | (way & hasPrefix);
    start = load<u32>(row);
  }
  return odds;
}

/** Where the cell of a row begins. The first field begins where the row before has ended. */
function startOf(ends: usize, stride: usize, field: i32, row: u32, start: u32): u32 {
  if (field !== 0) return load<u32>(ends - 4) + 1;
  return row === 0 ? start : load<u32>(ends - stride - 12);
}

/** Reads what `plainNumber` reads, also within quotes. Up to 15 bytes need no branch. */
export function readNumbers(
  block: usize,
  start: u32,
  ends: usize,
  stride: usize,
  count: u32,
  field: i32,
  quote: i32,
  decimal: i32,
  constants: usize,
  values: usize,
  odd: usize,
): u32 {
  const zeros = v128.load(constants, VECTORS);
  const nines = v128.load(constants, VECTORS + 16);
  const tens = v128.load(constants, VECTORS + 32);
  const hundreds = v128.load(constants, VECTORS + 48);
  const myriads = v128.load(constants, VECTORS + 64);
  const points = i8x16.splat((decimal - ZERO) as i8);
  const hasPoints = decimal < 0 ? 0 : 0xffff;
  let odds: u32 = 0;
  for (let row: u32 = 0; row < count; row++, ends += stride, values += 8) {
    let from = block + inline.always(startOf(ends, stride, field, row, start));
    let end = block + load<u32>(ends);
    if ((load<u8>(from) as i32) === quote && (load<u8>(end - 1) as i32) === quote) {
      from++;
      end--;
    }
    const sign = i32(load<u8>(from) === MINUS);
    const length = ((end - from) as i32) - sign;
    const window = v128.load(constants + (length & 15), WINDOW);
    let digits = v128.and(i8x16.sub(v128.load(end - 16), zeros), window);
    const point = ctz((i8x16.bitmask(i8x16.eq(digits, points)) & hasPoints) | 0x10000);
    digits = i8x16.swizzle(digits, v128.load(constants + (point << 4), SHUFFLES));
    const isOther = v128.any_true(i8x16.sub_sat_u(digits, nines));
    if (((length - 1) as u32) > 14 || point + length === 16 || isOther) {
      const number = decimalIn(from + sign, length, decimal);
      store<f64>(values, sign === 1 && number !== 0 ? -number : number);
      if (Number.isNaN(number)) store<u32>(odd + (odds++ << 2), row);
      continue;
    }
    const fours = i32x4.dot_i16x8_s(i16x8.shr_u(i16x8.mul(digits, tens), 8), hundreds);
    const eights = i32x4.dot_i16x8_s(i16x8.narrow_i32x4_s(fours, fours), myriads);
    const both = i64x2.extract_lane(eights, 0);
    const whole = (((both as u32 as i64) * 100000000 + (both >> 32)) ^ -(sign as i64)) + sign;
    store<f64>(values, (whole as f64) / load<f64>(constants + (point << 3), POWERS));
  }
  return odds;
}

/**
 * Writes the address and the length of each text, without its quotes. `marks` has a byte for each
 * byte: not 0 if a text that begins with it may not stand for itself, and has up to so many bytes.
 */
export function findTexts(
  block: usize,
  start: u32,
  ends: usize,
  stride: usize,
  count: u32,
  field: i32,
  quote: i32,
  marks: usize,
  places: usize,
  odd: usize,
): u32 {
  let odds: u32 = 0;
  for (let row: u32 = 0; row < count; row++, ends += stride, places += 8) {
    const offset = inline.always(startOf(ends, stride, field, row, start));
    let from = block + offset;
    let length = load<u32>(ends) - offset;
    if ((length as i32) < 0) length = 0;
    const first = load<u8>(from) as i32;
    let isOdd = min(length, 255) <= (load<u8>(marks + first) as u32);
    if (first === quote) {
      isOdd = length < 3 || firstOf(quote, from + 1, length - 1) !== length - 2;
      from++;
      length -= 2;
    }
    store<u32>(places, from);
    store<u32>(places, length, 4);
    if (isOdd) store<u32>(odd + (odds++ << 2), row);
  }
  return odds;
}

/** The index of a byte; at least `length` if there is none. */
function firstOf(byte: i32, from: usize, length: u32): u32 {
  for (let at: u32 = 0; at < length; at += 16) {
    const found = i8x16.bitmask(i8x16.eq(v128.load(from + at), i8x16.splat(byte as i8)));
    if (found !== 0) return at + (ctz(found) as u32);
  }
  return length;
}
