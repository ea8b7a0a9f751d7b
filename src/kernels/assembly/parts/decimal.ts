/**
 * Parses decimal numbers. It reads the digits as an integer, and scales that by a power of ten.
 * Numbers with too many digits for this are left to JavaScript.
 */

const ZERO: u32 = 0x30;
/** Up to this many digits, the integer is exact, so the division gives the nearest double. */
const DIGITS_MAX: i32 = 15;

/** The greatest power of ten that is exact as a double. */
const EXACT_PLACES_MAX = 22;
/** Within it, no product or rounding error leaves the range of normal doubles. */
const PLACES_MAX = 250;
/** The integers below it have at most `DIGITS_MAX` digits. */
export const EXACT_END: u64 = 1000000000000000;
const SAFE_END: f64 = 9007199254740992;

/** Masks: a 1 in each byte; 0xff in every second byte; 0xffff in every second pair of bytes. */
const ONES: u64 = u64.MAX_VALUE / 0xff;
const EVEN_BYTES: u64 = u64.MAX_VALUE / 0x101;
const EVEN_PAIRS: u64 = u64.MAX_VALUE / 0x10001;

/**
 * Parses `length` bytes as a number. `point` is the byte of the decimal point; -1 allows only
 * integers. Returns NaN if the bytes are not such a number, or have too many digits.
 */
export function decimalIn(from: usize, length: i32, point: i32): f64 {
  if (length <= 0 || length > 8) return digitByDigit(from, length, point);
  // Eight digits at once, because the processor would often mispredict the end of a loop.
  let digits = (load<u64>(from) ^ (ONES * (ZERO as u64))) << ((64 - 8 * length) as u64);
  const aboveNine = ((digits + ONES * 0x76) | digits) & (ONES * 0x80);
  if (aboveNine !== 0) return digitByDigit(from, length, point);
  digits = (digits * 10 + (digits >> 8)) & EVEN_BYTES;
  digits = (digits * 100 + (digits >> 16)) & EVEN_PAIRS;
  return (digits * 10000 + (digits >> 32)) as i32 as f64;
}

function digitByDigit(from: usize, length: i32, point: i32): f64 {
  if (length <= 0 || length > DIGITS_MAX + 1) return NaN;
  const end = from + (length as usize);
  let value: i64 = 0;
  // 0 before the decimal point; after it, 10 to the power of the number of decimal places.
  let divisor: f64 = 0;
  for (let at = from; at < end; at++) {
    const byte = load<u8>(at) as u32;
    const digit = byte - ZERO;
    if (digit < 10) {
      value = value * 10 + (digit as i64);
      divisor *= 10;
    } else if ((byte as i32) === point && divisor === 0 && at > from) {
      divisor = 1;
    } else {
      return NaN;
    }
  }
  if (divisor !== 0) return (value as f64) / divisor;
  return length > DIGITS_MAX ? NaN : (value as f64);
}

/**
 * Parses a number with up to 19 digits and a decimal point or an exponent, as programs write their
 * doubles. Returns NaN for any other text, for 0 and from 2^53 on, and where `nearestDouble` does.
 */
export function longDecimalIn(from: usize, length: i32, point: i32, keepsDigits: bool): f64 {
  if (point < 0) return NaN;
  const end = from + max(length, 0);
  let units: u64 = 0;
  let fraction: usize = 0;
  let at = from;
  for (; at < end; at++) {
    const digit = (load<u8>(at) as u32) - ZERO;
    if (digit < 10 && units < 1000000000000000000) units = units * 10 + digit;
    else if ((load<u8>(at) as i32) === point && fraction === 0 && at > from) fraction = at + 1;
    else break;
  }
  let places = fraction === 0 ? 0 : ((at - fraction) as i32);
  if (units === 0 || (at === end && places === 0)) return NaN;
  if (at < end) {
    if ((load<u8>(at) | 0x20) !== 0x65 || end - at > 5) return NaN;
    const isNegative = load<u8>(++at) === 0x2d;
    if (isNegative || load<u8>(at) === 0x2b) at++;
    const exponent = digitByDigit(at, (end - at) as i32, -1);
    if (Number.isNaN(exponent)) return NaN;
    places += (isNegative ? exponent : -exponent) as i32;
  }
  const value = nearestDouble(units, places, keepsDigits);
  return value < SAFE_END ? value : NaN;
}

/**
 * The double nearest to `units / 10^places`, for `units` below 10^19. It computes with the sum of
 * two doubles (Dekker 1971), whose relative error stays below 2^-96. Returns NaN if that is too
 * near to a tie, and with `keepsDigits` also if the double may round to other digits.
 */
export function nearestDouble(units: u64, places: i32, keepsDigits: bool): f64 {
  let high = units as f64;
  if (units < EXACT_END && abs(places) <= EXACT_PLACES_MAX)
    return places < 0 ? high * powerOfTen(-places) : high / powerOfTen(places);
  if (abs(places) > PLACES_MAX) return NaN;
  let low = (units - (high as u64)) as i64 as f64;
  for (let left = abs(places); left > 0; left -= EXACT_PLACES_MAX) {
    const power = inline.always(powerOfTen(min(left, EXACT_PLACES_MAX)));
    const rough = places < 0 ? high * power : high / power;
    const error = inline.always(productError(places < 0 ? high : rough, power));
    const rest = places < 0 ? error + low * power : (high - rough * power - error + low) / power;
    high = rough + rest;
    low = rest - (high - rough);
  }
  if (keepsDigits && abs(low) * (units as f64) > 0.499999 * high) return NaN;
  return high + low * 1.000001 === high ? high : NaN;
}

/** Up to `EXACT_PLACES_MAX`. */
function powerOfTen(exponent: i32): f64 {
  let fives: i64 = 1;
  for (let rest = exponent, square: i64 = 5; rest > 0; rest >>= 1, square *= square)
    fives *= select<i64>(square, 1, rest & 1);
  return (fives as f64) * ((1 << exponent) as f64);
}

/** The exact product less the rounded one. */
function productError(one: f64, other: f64): f64 {
  const a = inline.always(upperHalf(one));
  const b = inline.always(upperHalf(other));
  return a * b - one * other + a * (other - b) + (one - a) * b + (one - a) * (other - b);
}

/** Rounds to 26 bits. */
function upperHalf(value: f64): f64 {
  const shifted = value * 134217729;
  return shifted - (shifted - value);
}

/** What `integerIn` gives for anything but an integer whose size has 63 bits. */
export const NO_INTEGER: i64 = i64.MIN_VALUE;

/** Parses the digits in [from, end), which may follow a minus sign. */
export function integerIn(from: usize, end: usize): i64 {
  const sign = u32(load<u8>(from) === 0x2d);
  if (end - from - sign - 1 >= 19) return NO_INTEGER;
  let size: u64 = 0;
  for (let at = from + sign; at < end; at++) {
    const digit = (load<u8>(at) as u32) - ZERO;
    if (digit > 9) return NO_INTEGER;
    size = size * 10 + digit;
  }
  if (size >> 63 !== 0) return NO_INTEGER;
  return sign === 1 ? -(size as i64) : (size as i64);
}

/** For digits without a sign; NaN unless they are a safe integer, as times in microseconds are. */
export function safeIntegerIn(from: usize, end: usize): f64 {
  const integer = integerIn(from, end);
  return (integer as u64) >> 53 === 0 ? (integer as f64) : NaN;
}
