/**
 * Reads a column of numbers or dates for `csv-columns.ts`, which explains the parameters. V8 would
 * compute a vector again in each turn of a loop, so all are loaded from memory.
 *
 *     constants   [vectors][for each place of the point: the divisor, f64]     see `prepare`
 */

import { integerIn, longDecimalIn, NO_INTEGER } from "./decimal";
import { timeIn } from "./time";

const MINUS = 0x2d;
const ZERO = 0x30;
const VECTORS = 0;
const POINTS = 96;
/** The lanes that may have a point, as bits. */
const POINT_LANES = 112;
const POWERS = 128;
/** 16 bytes of 0, and 16 of 0xff. */
const WINDOW = 288;
/** For each place of the point: the shuffle that drops it. */
const SHUFFLES = 320;

/** Set when an empty cell stands for a missing number or date. The caller clears it. */
export let lacks = false;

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
 * Reads integers of up to eight digits without a sign, four at a time. False, with no valid result,
 * if there is any other cell. It may overwrite three more values.
 */
export function readDigits(
  block: usize,
  start: u32,
  ends: usize,
  nexts: usize,
  skip: u32,
  stride: usize,
  count: u32,
  constants: usize,
  values: usize,
): bool {
  const stop = values + (count << 3);
  const zeros = v128.load(constants, VECTORS);
  const zero = i64x2.extract_lane(zeros, 0);
  let gaps: u32 = 0;
  for (let at = values; at < stop; at += 8, ends += stride, nexts += stride) {
    const gap = start + 8 - load<u32>(ends);
    gaps |= gap;
    store<u64>(at, (load<u64>(block + start) ^ zero) << ((gap << 3) as u64));
    start = load<u32>(nexts) + skip;
  }
  if (gaps > 7) return false;
  memory.fill(stop, 0, 24);
  const tens = v128.load(constants, VECTORS + 32);
  const hundreds = v128.load(constants, VECTORS + 48);
  const myriads = v128.load(constants, VECTORS + 64);
  let most = i8x16.splat(0);
  for (let at = values; at < stop; at += 32) {
    const one = v128.load(at);
    const other = v128.load(at, 16);
    most = i8x16.max_u(most, i8x16.max_u(one, other));
    const fours = i16x8.narrow_i32x4_s(
      i32x4.dot_i16x8_s(i16x8.shr_u(i16x8.mul(one, tens), 8), hundreds),
      i32x4.dot_i16x8_s(i16x8.shr_u(i16x8.mul(other, tens), 8), hundreds),
    );
    const eights = i32x4.dot_i16x8_s(fours, myriads);
    v128.store(at, f64x2.convert_low_i32x4_s(eights));
    v128.store(at, f64x2.convert_low_i32x4_s(v128.shuffle<u64>(eights, eights, 1, 1)), 16);
  }
  return !v128.any_true(i8x16.sub_sat_u(most, v128.load(constants, VECTORS + 16)));
}

/**
 * Reads decimals of up to 15 bytes after their sign, without a branch. False, with no valid result,
 * if there is any other cell.
 */
export function readDecimals(
  block: usize,
  start: u32,
  ends: usize,
  nexts: usize,
  skip: u32,
  stride: usize,
  count: u32,
  constants: usize,
  values: usize,
): bool {
  const zeros = v128.load(constants, VECTORS);
  const tens = v128.load(constants, VECTORS + 32);
  const hundreds = v128.load(constants, VECTORS + 48);
  const myriads = v128.load(constants, VECTORS + 64);
  const points = v128.load(constants, POINTS);
  const lanes = load<i32>(constants, POINT_LANES);
  let most = i8x16.splat(0);
  // It gets more than four bits from a wrong length, and from a point at the end.
  let faults: u32 = 0;
  for (const stop = values + (count << 3); values < stop; values += 8) {
    const end = load<u32>(ends);
    const sign = u32(load<u8>(block + start) === MINUS);
    const length = end - start - sign;
    const window = v128.load(constants + (length & 15), WINDOW);
    const bytes = v128.and(i8x16.sub(v128.load(block + end - 16), zeros), window);
    const pointBits = i8x16.bitmask(i8x16.eq(bytes, points)) & lanes;
    faults |= length | (length - 1) | (pointBits & 0x8000);
    const point = ctz(pointBits | 0x10000);
    const digits = i8x16.swizzle(bytes, v128.load(constants + (point << 4), SHUFFLES));
    most = i8x16.max_u(most, digits);
    const fours = i32x4.dot_i16x8_s(i16x8.shr_u(i16x8.mul(digits, tens), 8), hundreds);
    const both = i64x2.extract_lane(
      i32x4.dot_i16x8_s(i16x8.narrow_i32x4_s(fours, fours), myriads),
      0,
    );
    const whole = (both as u32 as i64) * 100000000 + (both >> 32);
    const divisor = load<f64>(constants + (point << 3), POWERS);
    store<f64>(values, (select<i64>(-whole, whole, sign) as f64) / divisor);
    start = load<u32>(nexts) + skip;
    ends += stride;
    nexts += stride;
  }
  return faults <= 15 && !v128.any_true(i8x16.sub_sat_u(most, v128.load(constants, VECTORS + 16)));
}

/** Sets the decimal sign for the next calls; -1 for none. */
export function setDecimal(constants: usize, decimal: i32): void {
  // In an encoding of single bytes, a cell may have any.
  store<i32>(constants, decimal < 0 ? 0 : 0xffff, POINT_LANES);
  v128.store(constants, i8x16.splat((decimal - ZERO) as i8), POINTS);
}

/** Reads what `plainNumber` reads, also within quotes. Up to 15 bytes need no branch. */
export function readNumbers(
  block: usize,
  start: u32,
  ends: usize,
  nexts: usize,
  skip: u32,
  stride: usize,
  count: u32,
  constants: usize,
  values: usize,
  odd: usize,
  quote: i32,
  mayLack: bool,
  decimal: i32,
  keepsDigits: bool,
): u32 {
  const zeros = v128.load(constants, VECTORS);
  const nines = v128.load(constants, VECTORS + 16);
  const tens = v128.load(constants, VECTORS + 32);
  const hundreds = v128.load(constants, VECTORS + 48);
  const myriads = v128.load(constants, VECTORS + 64);
  const points = v128.load(constants, POINTS);
  const lanes = load<i32>(constants, POINT_LANES);
  const stop = values + (count << 3);
  let odds: u32 = 0;
  for (let at = values; at < stop; at += 8, ends += stride, nexts += stride) {
    let from = block + start;
    let end = block + load<u32>(ends);
    start = load<u32>(nexts) + skip;
    let first = load<u8>(from) as i32;
    if (first === quote && (load<u8>(end - 1) as i32) === quote) {
      first = load<u8>(++from);
      end--;
    }
    const sign = i32(first === MINUS);
    const length = ((end - from) as i32) - sign;
    const window = v128.load(constants + (length & 15), WINDOW);
    let digits = v128.and(i8x16.sub(v128.load(end - 16), zeros), window);
    const point = ctz((i8x16.bitmask(i8x16.eq(digits, points)) & lanes) | 0x10000);
    digits = i8x16.swizzle(digits, v128.load(constants + (point << 4), SHUFFLES));
    const isOther = v128.any_true(i8x16.sub_sat_u(digits, nines));
    if (u32(((length - 1) as u32) > 14) | u32(point + length === 16) | u32(isOther)) {
      const isMissing = mayLack && end === from;
      if (isMissing) lacks = true;
      else store<u32>(odd + (odds++ << 2), (at - values) >> 3);
      store<u64>(at, isMissing ? reinterpret<u64>(NaN) : (from as u64) | ((end as u64) << 32));
      continue;
    }
    const fours = i32x4.dot_i16x8_s(i16x8.shr_u(i16x8.mul(digits, tens), 8), hundreds);
    const eights = i32x4.dot_i16x8_s(i16x8.narrow_i32x4_s(fours, fours), myriads);
    const both = i64x2.extract_lane(eights, 0);
    const whole = (((both as u32 as i64) * 100000000 + (both >> 32)) ^ -(sign as i64)) + sign;
    store<f64>(at, (whole as f64) / load<f64>(constants + (point << 3), POWERS));
  }
  return readLong(values, odd, odds, decimal, keepsDigits);
}

/** Each of these rows has its cell's start and end as its value. Returns how many are still odd. */
function readLong(values: usize, odd: usize, count: u32, decimal: i32, keepsDigits: bool): u32 {
  let odds: u32 = 0;
  for (let i: u32 = 0; i < count; i++) {
    const row = load<u32>(odd + (i << 2));
    const at = values + (row << 3);
    const sign = u32(load<u8>(load<u32>(at)) === MINUS);
    const from = load<u32>(at) + sign;
    const number = longDecimalIn(from, load<u32>(at, 4) - from, decimal, keepsDigits);
    store<f64>(at, sign === 1 ? -number : number);
    if (Number.isNaN(number)) store<u32>(odd + (odds++ << 2), row);
  }
  return odds;
}

/** Reads integers of 64 bits, also within quotes. A missing or odd one becomes `NO_INTEGER`. */
export function readBigints(
  block: usize,
  start: u32,
  ends: usize,
  nexts: usize,
  skip: u32,
  stride: usize,
  count: u32,
  _constants: usize,
  values: usize,
  odd: usize,
  quote: i32,
  mayLack: bool,
): u32 {
  let odds: u32 = 0;
  for (let row: u32 = 0; row < count; row++, ends += stride, nexts += stride, values += 8) {
    const from = block + start;
    const end = block + load<u32>(ends);
    start = load<u32>(nexts) + skip;
    const quotes = u32((load<u8>(from) as i32) === quote && (load<u8>(end - 1) as i32) === quote);
    const value = integerIn(from + quotes, end - quotes);
    store<i64>(values, value);
    if (mayLack && from + quotes === end - quotes) lacks = true;
    else if (value === NO_INTEGER) store<u32>(odd + (odds++ << 2), row);
  }
  return odds;
}

/** Reads what `timeIn` reads, also within quotes. */
export function readTimes(
  block: usize,
  start: u32,
  ends: usize,
  nexts: usize,
  skip: u32,
  stride: usize,
  count: u32,
  _constants: usize,
  values: usize,
  odd: usize,
  quote: i32,
  mayLack: bool,
  _decimal: i32,
  keepsDigits: bool,
): u32 {
  let odds: u32 = 0;
  for (let row: u32 = 0; row < count; row++, ends += stride, nexts += stride, values += 8) {
    let from = block + start;
    let end = block + load<u32>(ends);
    start = load<u32>(nexts) + skip;
    if ((load<u8>(from) as i32) === quote && (load<u8>(end - 1) as i32) === quote) {
      from++;
      end--;
    }
    const time = inline.always(timeIn(from, (end - from) as i32, keepsDigits));
    store<f64>(values, time);
    if (mayLack && end === from) lacks = true;
    else if (Number.isNaN(time)) store<u32>(odd + (odds++ << 2), row);
  }
  return odds;
}
