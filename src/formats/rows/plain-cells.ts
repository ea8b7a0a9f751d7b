/**
 * Reads numbers and dates in their most common spellings directly from the bytes, which is fast.
 * For any other cell the result is NaN, and the reader takes its general way.
 */

import { DAY_MS, epochDay } from "../../types/times.ts";

const ZERO = 0x30;
const NINE = 0x39;
const MINUS = 0x2d;
const POINT = 0x2e;
const SLASH = 0x2f;
const COLON = 0x3a;
const BLANK = 0x20;
const LETTER_A = 0x41;
const LETTER_M = 0x4d;
const LETTER_P = 0x50;
const LETTER_T = 0x54;
const LETTER_Z = 0x5a;
/** A number with at most this many digits is exact, and so is its division by a power of ten. */
const DIGITS_MAX = 15;
const POWERS = Array.from({ length: DIGITS_MAX + 1 }, (_, exponent) => 10 ** exponent);
const HOUR_MS = 3_600_000;
const MONTH_DAYS = [31, 28, 31, 30, 31, 30, 31, 31, 30, 31, 30, 31];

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
  return bytes[start] === ZERO && isDigit(bytes[start + 1]);
}

/**
 * Parses the date in bytes[start, end) to milliseconds since 1970. It accepts `2024-03-15`, with an
 * `order` also `15.03.2024` or `3/15/2024`, and after these ` 9:34`, ` 12:34:56` or
 * `T12:34:56.789`. ` AM` or ` PM` may follow, and with `mayBeUtc` a `Z`.
 */
export function plainTime(
  bytes: Uint8Array,
  start: number,
  end: number,
  order: string | undefined,
  mayBeUtc: boolean,
): number {
  let at = start;
  let day = Number.NaN;
  let month = Number.NaN;
  if (bytes[at + 4] === MINUS && bytes[at + 7] === MINUS) {
    month = digitsIn(bytes, at + 5, at + 7);
    day = digitsIn(bytes, at + 8, at + 10);
  } else {
    const first = start + (isDigit(bytes[start + 1]) ? 2 : 1);
    const sign = bytes[first]!;
    const second = first + (isDigit(bytes[first + 2]) ? 3 : 2);
    const isDayFirst =
      order === "dmy" || (sign === POINT && (order === undefined || order === "m/d/y"));
    if (sign < MINUS || sign > SLASH || bytes[second] !== sign) return Number.NaN;
    if (!isDayFirst && order !== "mdy" && order !== "m/d/y") return Number.NaN;
    day = isDayFirst ? digitsIn(bytes, start, first) : digitsIn(bytes, first + 1, second);
    month = isDayFirst ? digitsIn(bytes, first + 1, second) : digitsIn(bytes, start, first);
    at = second + 1;
  }
  const year = digitsIn(bytes, at, at + 4);
  // The general way reads the 29th of February, because it knows the leap years.
  if (!(year > 0 && month >= 1 && month <= 12 && day >= 1 && day <= MONTH_DAYS[month - 1]!))
    return Number.NaN;
  at += at === start ? 10 : 4;
  const midnight = epochDay(year, month, day) * DAY_MS;
  if (bytes[end - 1] === LETTER_M) return midnight + twelveHourClockIn(bytes, at, end);
  const last = mayBeUtc && bytes[end - 1] === LETTER_Z ? end - 1 : end;
  return at === end ? midnight : midnight + clockIn(bytes, at, last);
}

/** The milliseconds of the time after a date. */
function clockIn(bytes: Uint8Array, start: number, end: number): number {
  const colon = start + (bytes[start + 2] === COLON ? 2 : 3);
  const hasSeconds = end > colon + 3 && bytes[colon + 3] === COLON;
  const hasMs = hasSeconds && end > colon + 6 && bytes[colon + 6] === POINT;
  const hour = digitsIn(bytes, start + 1, colon);
  const minute = digitsIn(bytes, colon + 1, colon + 3);
  const second = hasSeconds ? digitsIn(bytes, colon + 4, colon + 6) : 0;
  const isTime =
    (bytes[start] === BLANK || bytes[start] === LETTER_T) &&
    bytes[colon] === COLON &&
    end === colon + (hasMs ? 10 : hasSeconds ? 6 : 3);
  if (!(isTime && hour < 24 && minute < 60 && second < 60)) return Number.NaN;
  return ((hour * 60 + minute) * 60 + second) * 1000 + (hasMs ? digitsIn(bytes, end - 3, end) : 0);
}

function twelveHourClockIn(bytes: Uint8Array, start: number, end: number): number {
  const ms = bytes[end - 3] === BLANK ? clockIn(bytes, start, end - 3) : Number.NaN;
  const isAfternoon = bytes[end - 2] === LETTER_P;
  const isTime = ms >= HOUR_MS && ms < 13 * HOUR_MS && (isAfternoon || bytes[end - 2] === LETTER_A);
  return isTime ? (ms % (12 * HOUR_MS)) + (isAfternoon ? 12 * HOUR_MS : 0) : Number.NaN;
}

export function isDigit(byte: number | undefined): boolean {
  return byte! >= ZERO && byte! <= NINE;
}

/** NaN if a byte is not a digit. */
function digitsIn(bytes: Uint8Array, start: number, end: number): number {
  let number = 0;
  for (let at = start; at < end; at++)
    number = isDigit(bytes[at]) ? 10 * number + bytes[at]! - ZERO : Number.NaN;
  return number;
}
