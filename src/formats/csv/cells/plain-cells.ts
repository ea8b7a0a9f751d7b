/**
 * Reads numbers and dates in their most common spellings directly from the bytes, which is fast.
 * For any other cell the result is NaN, and `cell-values.ts` reads the cell.
 */

const ZERO = 0x30;
const NINE = 0x39;
const MINUS = 0x2d;
const POINT = 0x2e;
const COLON = 0x3a;
const BLANK = 0x20;
const LETTER_T = 0x54;
const LETTER_Z = 0x5a;
/** A number with at most this many digits is exact, and so is its division by a power of ten. */
const DIGITS_MAX = 15;
const POWERS = Array.from({ length: DIGITS_MAX + 1 }, (_, exponent) => 10 ** exponent);
const MONTH_DAYS = [31, 28, 31, 30, 31, 30, 31, 31, 30, 31, 30, 31];
const DAY_MS = 86_400_000;

/** Parses the number in bytes[start, end). `decimal` is the decimal sign; -1 allows none. */
export function plainNumber(
  bytes: Uint8Array,
  start: number,
  end: number,
  decimal: number,
): number {
  const isNegative = start < end && bytes[start] === MINUS;
  let at = isNegative ? start + 1 : start;
  if (at >= end || end - at > DIGITS_MAX + 1) return Number.NaN;
  const first = at;
  let value = 0;
  let fractionStart = -1;
  for (; at < end; at++) {
    const byte = bytes[at]!;
    if (byte >= ZERO && byte <= NINE) value = value * 10 + byte - ZERO;
    else if (byte === decimal && fractionStart === -1 && at > first) fractionStart = at + 1;
    else return Number.NaN;
  }
  if (fractionStart === -1) {
    if (end - first > DIGITS_MAX) return Number.NaN;
  } else {
    value /= POWERS[end - fractionStart]!;
  }
  return isNegative && value !== 0 ? -value : value;
}

/** Whether the cell at bytes[start] begins with a zero and another digit. */
export function hasLeadingZero(bytes: Uint8Array, start: number): boolean {
  return bytes[start] === ZERO && bytes[start + 1]! >= ZERO && bytes[start + 1]! <= NINE;
}

/**
 * Parses the date in bytes[start, end) to milliseconds since 1970. It accepts the forms
 * `2024-03-15`, `2024-03-15 12:34:56` and `2024-03-15T12:34:56.789Z`.
 */
export function plainTime(bytes: Uint8Array, start: number, end: number): number {
  const length = end - start;
  if (length < 10 || bytes[start + 4] !== MINUS || bytes[start + 7] !== MINUS) return Number.NaN;
  const year = twoDigits(bytes, start) * 100 + twoDigits(bytes, start + 2);
  const month = twoDigits(bytes, start + 5);
  const day = twoDigits(bytes, start + 8);
  // `cell-values.ts` reads the 29th of February, because it knows the leap years.
  if (!(year > 0 && month >= 1 && month <= 12 && day >= 1 && day <= MONTH_DAYS[month - 1]!))
    return Number.NaN;
  const midnight = daysBefore(year, month, day) * DAY_MS;
  if (length === 10) return midnight;
  const isTime =
    (bytes[start + 10] === BLANK || bytes[start + 10] === LETTER_T) &&
    length >= 19 &&
    bytes[start + 13] === COLON &&
    bytes[start + 16] === COLON;
  if (!isTime) return Number.NaN;
  const hour = twoDigits(bytes, start + 11);
  const minute = twoDigits(bytes, start + 14);
  const second = twoDigits(bytes, start + 17);
  if (!(hour < 24 && minute < 60 && second < 60)) return Number.NaN;
  const seconds = midnight + ((hour * 60 + minute) * 60 + second) * 1000;
  let at = start + 19;
  let ms = 0;
  if (at + 4 <= end && bytes[at] === POINT) {
    const last = bytes[at + 3]! - ZERO;
    if (!(last >= 0 && last <= 9)) return Number.NaN;
    ms = twoDigits(bytes, at + 1) * 10 + last;
    at += 4;
  }
  if (at < end && bytes[at] === LETTER_Z) at++;
  return at === end ? seconds + ms : Number.NaN;
}

/** Parses two digits; NaN if either byte is not a digit. */
function twoDigits(bytes: Uint8Array, at: number): number {
  const tens = bytes[at]! - ZERO;
  const ones = bytes[at + 1]! - ZERO;
  return tens >= 0 && tens <= 9 && ones >= 0 && ones <= 9 ? tens * 10 + ones : Number.NaN;
}

/**
 * Days from 1970 to a day of the Gregorian calendar. Years begin in March here, so that the leap
 * day is the last day of a year.
 */
function daysBefore(year: number, month: number, day: number): number {
  const years = month > 2 ? year : year - 1;
  const months = month > 2 ? month - 3 : month + 9;
  const leapDays = Math.floor(years / 4) - Math.floor(years / 100) + Math.floor(years / 400);
  return years * 365 + leapDays + Math.floor((153 * months + 2) / 5) + day - 719_469;
}
