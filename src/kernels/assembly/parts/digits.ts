/**
 * Writes numbers as `String` does, and dates as `toISOString` does. Each function returns the address
 * after its text, and may overwrite 32 more bytes.
 */

import { microsOf } from "./time-values";

const ZERO = 0x30;
const MINUS = 0x2d;
const POINT = 0x2e;
const ONES: u64 = u64.MAX_VALUE / 0xff;
const ZEROS: u64 = ONES * 0x30;
const EIGHT_DIGITS: u64 = 100000000;
/** `String` writes a smaller number with an exponent. */
const FRACTION_MIN: f64 = 1e-6;
const SAFE_MAX: f64 = 9007199254740991;
/** Below this, eight decimal places make at most 15 digits, which are the shortest if they fit. */
const SHORT_LIMIT: f64 = 1e7;
/** Added to a double below 2^51, it leaves the nearest integer in the low bits. */
const SHIFTER: f64 = 6755399441055744;
const DAY_MS: u64 = 86400000;
/** 0000-03-01, and the first time after the year 9999. */
const TIME_MIN: f64 = -62162035200000;
const TIME_LIMIT: f64 = 253402300800000;

/** The eight digits of a number below 10^8, each in a byte. The first is in the lowest. */
function eightDigits(value: u32): u64 {
  const upper = ((value as u64) * 109951163) >> 40;
  const fours = upper | (((value as u64) - upper * 10000) << 32);
  const hundreds = ((fours * 10486) >> 20) & 0x7f0000007f;
  const twos = hundreds | ((fours - hundreds * 100) << 16);
  const tens = ((twos * 103) >> 10) & 0x000f000f000f000f;
  return tens | ((twos - tens * 10) << 8);
}

function writeShort(at: usize, value: u32): usize {
  const digits = inline.always(eightDigits(value));
  const zeroBits = ctz(digits | (1 << 56)) & 56;
  store<u64>(at, (digits | ZEROS) >> zeroBits);
  return at + 8 - ((zeroBits >> 3) as usize);
}

function writeEight(at: usize, value: u64): usize {
  store<u64>(at, eightDigits(value as u32) | ZEROS);
  return at + 8;
}

function writeWhole(at: usize, value: u64): usize {
  if (value < EIGHT_DIGITS) return inline.always(writeShort(at, value as u32));
  return writeEight(writeWhole(at, value / EIGHT_DIGITS), value % EIGHT_DIGITS);
}

export function writeInteger(at: usize, value: i64): usize {
  store<u8>(at, MINUS);
  return writeWhole(at + u32(value < 0), (value < 0 ? -value : value) as u64);
}

/** Returns 0 for NaN, for a number beyond 2^53, and for one that needs an exponent. */
export function writeDecimal(start: usize, value: f64): usize {
  const size = abs(value);
  store<u8>(start, MINUS);
  const at = start + u32(value < 0);
  if (!(size < SHORT_LIMIT)) return size <= SAFE_MAX ? writeShortest(at, size) : 0;
  const whole = trunc(size);
  const end = inline.always(writeShort(at, reinterpret<u64>(whole + SHIFTER) as u32));
  if (whole === size) return end;
  if (size < FRACTION_MIN) return 0;
  const units = nearest(size * 1e8);
  if (units / 1e8 !== size) return writeShortest(at, size);
  const digits = inline.always(eightDigits(reinterpret<u64>(units - whole * 1e8 + SHIFTER) as u32));
  store<u8>(end, POINT);
  store<u64>(end, digits | ZEROS, 1);
  return end + 9 - ((clz(digits) >> 3) as usize);
}

/** `one * other / 2^shift`, rounded to an odd number unless it is whole. Both are below 2^56. */
function scaled(one: u64, other: u64, shift: u64): u64 {
  const crossed = (one >> 32) * (other as u32 as u64) + (other >> 32) * (one as u32 as u64);
  const lows = (one as u32 as u64) * (other as u32 as u64);
  const high = (one >> 32) * (other >> 32) + ((crossed + (lows >> 32)) >> 32);
  const low = one * other;
  const isInexact = (low >> shift) << shift !== low;
  return ((high << 1) << (63 - shift)) | (low >> shift) | u64(isInexact);
}

/**
 * The shortest decimal that reads as this double, by Giulietti's Schubfach. Between 10^-6 and 2^53
 * its power of ten is a power of five below 2^52 and a shift, so it needs no table.
 */
function writeShortest(at: usize, size: f64): usize {
  const end = writeWhole(at, size as u64);
  if (trunc(size) === size) return end;
  const bits = reinterpret<u64>(size);
  const exponent = ((bits >> 52) as i32) - 1075;
  const isPower = bits << 12 === 0;
  const middle = (((bits << 12) >> 12) | (1 << 52)) << 2;
  const places = -((exponent * 1262611 - (isPower ? 524031 : 0)) >> 22);
  let fives: u64 = 1;
  for (let rest = places, square: u64 = 5; rest > 0; rest >>= 1, square *= square)
    fives *= select<u64>(square, 1, rest & 1);
  const shift = -(exponent + places) as u64;
  const lower = inline.always(scaled(middle - 2 + u64(isPower), fives, shift)) + (bits & 1);
  const upper = inline.always(scaled(middle + 2, fives, shift)) - (bits & 1);
  const exact = inline.always(scaled(middle, fives, shift));
  let units = exact >> 2;
  const tens = (units / 10) * 10;
  if (lower <= 4 * tens !== 4 * tens + 40 <= upper) units = lower <= 4 * tens ? tens : tens + 10;
  else if (lower <= 4 * units !== 4 * units + 4 <= upper) units += u64(lower > 4 * units);
  else units += u64(exact + (units & 1) > 4 * units + 2);
  // All 24 digits are written, and the last `places` of them are moved behind the point.
  const upperHalf = units / EIGHT_DIGITS;
  store<u64>(end, ZEROS | ((upperHalf / EIGHT_DIGITS) << 56));
  writeEight(writeEight(end + 8, upperHalf % EIGHT_DIGITS), units % EIGHT_DIGITS);
  const first = v128.load(end + 24 - places);
  store<u64>(end, load<u64>(end + 40 - places), 17);
  v128.store(end, first, 1);
  store<u8>(end, POINT);
  let last = end + places;
  while (load<u8>(last) === ZERO) last--;
  return last + 1;
}

/** Returns 0 for a year that has other than four digits. Years begin in March here. */
export function writeTime(at: usize, time: f64): usize {
  if (!(time >= TIME_MIN && time < TIME_LIMIT)) return 0;
  const since = ((time as i64) - (TIME_MIN as i64)) as u64;
  const days = (since / DAY_MS) as u32;
  const ms = (since - (days as u64) * DAY_MS) as u32;
  const centuries = (4 * days + 3) / 146097;
  const inCentury = ((4 * days + 3) % 146097) | 3;
  const inYear = (inCentury % 1461) >> 2;
  const months = (5 * inYear + 2) / 153;
  const day = inYear - (153 * months + 2) / 5 + 1;
  const year = 100 * centuries + inCentury / 1461 + u32(months >= 10);
  const month = months >= 10 ? months - 9 : months + 3;
  const date = eightDigits(year * 10000 + month * 100 + day) | ZEROS;
  const seconds = ms / 1000;
  const hhmmss = (seconds / 3600) * 10000 + ((seconds / 60) % 60) * 100 + (seconds % 60);
  const clock = eightDigits(hhmmss) | ZEROS;
  store<u32>(at, date as u32);
  writePair(at + 4, MINUS, date >> 32);
  writePair(at + 7, MINUS, date >> 48);
  writePair(at + 10, 0x54, clock >> 16);
  writePair(at + 13, 0x3a, clock >> 32);
  writePair(at + 16, 0x3a, clock >> 48);
  store<u8>(at, POINT, 19);
  store<u32>(at, ((eightDigits(ms % 1000) >> 40) as u32) | 0x5a303030, 20);
  const micros = inline.always(microsOf(time));
  if (micros === 0) return at + 24;
  store<u32>(at, ((eightDigits(micros) >> 40) as u32) | 0x5a303030, 23);
  return at + 27;
}

/** As `writeTime`, for the nanoseconds since 1970. */
export function writeNanos(at: usize, nanos: u64): usize {
  const ms = nanos / 1_000_000;
  const rest = (nanos - ms * 1_000_000) as u32;
  const end = writeTime(at, ms as f64);
  if (rest === 0) return end;
  store<u64>(end - 1, (eightDigits(rest) | ZEROS) >> 16);
  const last = end + (rest % 1000 === 0 ? 2 : 5);
  store<u8>(last, 0x5a);
  return last + 1;
}

function writePair(at: usize, before: u32, digits: u64): void {
  store<u32>(at, before | ((digits as u32) << 8));
}
