/** Parses the spellings of ISO 8601 on which `timeOf` of CSV and `dateOf` of JSON agree. */

import { FRACTIONS_END_MS, timeWith } from "./time-values";

const ONES: u64 = u64.MAX_VALUE / 0xff;
/** For each month, two bits: its days beyond 28. */
const EXTRA_DAYS: u32 = 0x3bbeecc;
const LETTERS_UTC: u32 = 0x435455;
const NO_OFFSET = i32.MIN_VALUE;

/** Of the last fraction of a second that was read. */
let fractionNanos: u32 = 0;

/** Not 0 if one of the bytes, from which "0" was taken, is no digit. */
function aboveNine(digits: u64): u64 {
  return ((digits + ONES * 0x76) | digits) & (ONES * 0x80);
}

/** The number of the two digits that begin at this byte of `pairs`. */
function pairAt(pairs: u64, byte: u64): u32 {
  return ((pairs >> (byte << 3)) as u32) & 0xff;
}

/**
 * The `timeValue` of a text; NaN for any other text, and if that number would lack digits. Without
 * `keepsNanos`, those after the microsecond are dropped.
 */
export function timeIn(from: usize, length: i32, keepsNanos: bool): f64 {
  if (length < 10) return NaN;
  // "0000-00-" leaves 0 at the signs.
  const head = load<u64>(from) ^ (ONES * 0x30) ^ 0x1d00001d00000000;
  const tail = (load<u16>(from, 8) as u64) ^ 0x3030;
  if ((aboveNine(head) | aboveNine(tail) | (head & 0xff0000ff00000000)) !== 0) return NaN;
  const pairs = head * 10 + (head >> 8);
  const year = pairAt(pairs, 0) * 100 + pairAt(pairs, 2);
  const month = pairAt(pairs, 5);
  const day = pairAt(tail * 10 + (tail >> 8), 0);
  if (year === 0 || month - 1 > 11) return NaN;
  if (day - 1 > 27 + ((EXTRA_DAYS >> (month << 1)) & 3)) {
    const isLeapYear = (year % 100 === 0 ? year / 100 : year) % 4 === 0;
    if (day !== 29 || !isLeapYear) return NaN;
  }
  // Years begin in March here, so that the leap day is the last day of a year.
  const isEarly = u32(month <= 2);
  const years = year - isEarly;
  const inYear = (153 * (month + 12 * isEarly - 3) + 2) / 5 + day;
  const days = years * 365 + (years >> 2) - years / 100 + years / 400 + inYear - 719469;
  const midnight = (days as i32 as i64) * 86400000;
  return length === 10
    ? (midnight as f64)
    : withClock(midnight, from + 10, from + length, keepsNanos);
}

/** The nanoseconds since 1970 of a text, as `base/longs.ts` holds them; else -1. */
export function nanosIn(from: usize, length: i32): i64 {
  fractionNanos = 0;
  const time = timeIn(from, length, false);
  if (!(time >= 0 && time < (FRACTIONS_END_MS as f64))) return -1;
  return (time as i64) * 1000000 + (fractionNanos % 1000000);
}

/** Adds a time such as ` 12:34`, `T12:34:56.789Z` or ` 12:34:56.78901 +02`. */
function withClock(midnight: i64, from: usize, end: usize, keepsNanos: bool): f64 {
  const hasSeconds = end >= from + 9 && load<u8>(from, 6) === 0x3a;
  let clock = load<u64>(from, 1) ^ (ONES * 0x30) ^ 0x00000a00000a0000;
  if (!hasSeconds) clock &= 0xffffffffff;
  const isTime = end >= from + 6 && (load<u8>(from) === 0x20 || load<u8>(from) === 0x54);
  if (!isTime || (aboveNine(clock) | (clock & 0x0000ff0000ff0000)) !== 0) return NaN;
  const pairs = clock * 10 + (clock >> 8);
  if (pairAt(pairs, 0) > 23 || pairAt(pairs, 3) > 59 || pairAt(pairs, 6) > 59) return NaN;
  const seconds = (pairAt(pairs, 0) * 60 + pairAt(pairs, 3)) * 60 + pairAt(pairs, 6);
  let at = from + (hasSeconds ? 9 : 6);
  let nanos: u32 = 0;
  if (hasSeconds && at < end && load<u8>(at) === 0x2e) {
    let unit: u32 = 1000000000;
    for (at++; at < end && unit > 1 && digitAt(at) < 10; at++) {
      unit /= 10;
      nanos += unit * digitAt(at);
    }
    if (at === from + 10 || (keepsNanos && nanos % 1000 !== 0)) return NaN;
    fractionNanos = nanos;
  }
  const east = at === end || (at + 1 === end && load<u8>(at) === 0x5a) ? 0 : offsetIn(at, end);
  if (east === NO_OFFSET) return NaN;
  const ms = midnight + (((seconds as i32) - 60 * east) as i64) * 1000 + nanos / 1000000;
  const micros = (nanos / 1000) % 1000;
  return micros === 0 ? (ms as f64) : inline.always(timeWith(ms, micros));
}

/** The minutes of `+02`, `-0230`, `+02:30` or `UTC`, which may follow a blank. */
function offsetIn(from: usize, end: usize): i32 {
  if (load<u8>(from) === 0x20) from++;
  if (end === from + 3 && (load<u32>(from) & 0xffffff) === LETTERS_UTC) return 0;
  const sign = load<u8>(from);
  const length = end - from;
  const isOffset = length === 3 || length === 5 || (length === 6 && load<u8>(from, 3) === 0x3a);
  if (!isOffset || (sign !== 0x2b && sign !== 0x2d)) return NO_OFFSET;
  const hours = twoDigitsAt(from + 1);
  const minutes = length === 3 ? 0 : twoDigitsAt(end - 2);
  if (hours > 23 || minutes > 59) return NO_OFFSET;
  return (sign === 0x2d ? -1 : 1) * ((hours * 60 + minutes) as i32);
}

/** More than 9 for any other byte. */
function digitAt(at: usize): u32 {
  return (load<u8>(at) as u32) ^ 0x30;
}

function twoDigitsAt(at: usize): u32 {
  return digitAt(at + 1) > 9 ? 100 : digitAt(at) * 10 + digitAt(at + 1);
}
