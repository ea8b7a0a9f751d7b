/**
 * What loops compute in the place of `Temporal`, on times in milliseconds since 1970. Each number
 * is NaN where `Temporal` itself must be asked, and a NaN that it gets gives NaN.
 */

import { civilOf, DAY_MS, epochDay } from "../../../../../types/times.ts";
import { isoText } from "../../../expressions/quick/iso-string.ts";
import { timeAt } from "../../../expressions/quick/parsers.ts";

export const NANOS_PER_MS = 1_000_000;
/** The years from 1 to 9999. */
const [TIME_MIN, TIME_END] = [epochDay(1, 1, 1) * DAY_MS, epochDay(10_000, 1, 1) * DAY_MS];
const [PLUS, MINUS, POINT, ZERO, Z] = [43, 45, 46, 48, 90] as const;
/** Where these parts of `2026-01-31T12:00:00.000000000` end. */
const [DATE_END, MINUTES_END, SECONDS_END, MS_END, NANOS_END] = [10, 16, 19, 23, 29] as const;

export function wholeTime(value: unknown): number {
  const isInRange = typeof value === "number" && value >= TIME_MIN && value < TIME_END;
  return isInRange && Math.floor(value) === value ? value + 0 : Number.NaN;
}

/** Any that is too large for a `Duration` also gives a time that is out of range. */
export function wholeNumber(value: unknown): number {
  return Number.isSafeInteger(value) ? (value as number) : Number.NaN;
}

/** Where the seconds or their fraction end, if the text begins as ISO 8601 has it. */
function clockEnd(bytes: Uint8Array, start: number, length: number): number {
  if (length < SECONDS_END || bytes[start + 4] !== MINUS || bytes[start + 7] !== MINUS) return -1;
  if (length === SECONDS_END || bytes[start + SECONDS_END] !== POINT) return SECONDS_END;
  let end = SECONDS_END + 1;
  while (end < length && (bytes[start + end]! - ZERO) >>> 0 <= 9) end++;
  return end <= NANOS_END ? end : -1;
}

function lacksSeconds(bytes: Uint8Array, start: number, length: number): boolean {
  const mayLack = length >= MINUTES_END && length <= MINUTES_END + "+00:00".length;
  return mayLack && (length === MINUTES_END || beginsOffset(bytes[start + MINUTES_END]));
}

function beginsOffset(byte: number | undefined): boolean {
  return byte === Z || byte === PLUS || byte === MINUS;
}

const padded = Uint8Array.from("2026-01-31T12:00:00+00:00", (it) => it.charCodeAt(0));
const PADDING = SECONDS_END - MINUTES_END;

/** A copy with the seconds 0. */
function withSeconds(bytes: Uint8Array, start: number, length: number): Uint8Array {
  for (let i = 0; i < length; i++) padded[i < MINUTES_END ? i : i + PADDING] = bytes[start + i]!;
  return padded;
}

/** `Temporal.Instant.from` of a text with at least minutes, and with `Z` or an offset. */
export function instantAt(bytes: Uint8Array, start: number, length: number): number {
  if (lacksSeconds(bytes, start, length))
    return instantAt(withSeconds(bytes, start, length), 0, length + PADDING);
  const end = clockEnd(bytes, start, length);
  const hasOffset = end >= 0 && beginsOffset(bytes[start + end]);
  return hasOffset ? wholeTime(timeAt(bytes, start, length)) : Number.NaN;
}

const UTC = { timeAt: (wall: number) => wall };

/** `Temporal.PlainDateTime.from` of a day, or of a time with minutes and without an offset. */
export function plainTimeAt(bytes: Uint8Array, start: number, length: number): number {
  if (lacksSeconds(bytes, start, length))
    return plainTimeAt(withSeconds(bytes, start, length), 0, length + PADDING);
  const isPlain =
    length === DATE_END ? bytes[start + 4] === MINUS : clockEnd(bytes, start, length) === length;
  return isPlain && length > 0 ? timeAt(bytes, start, length, UTC) : Number.NaN;
}

/** The nanoseconds after the millisecond, for a text that one of those two has read. */
export function nanosAt(bytes: Uint8Array, start: number, length: number): number {
  if (length <= MS_END) return 0;
  const end = clockEnd(bytes, start, length);
  let nanos = 0;
  for (let at = MS_END; at < NANOS_END && end > MS_END; at++)
    nanos = 10 * nanos + (at < end ? bytes[start + at]! - ZERO : 0);
  return nanos;
}

const spelt = new Uint8Array(NANOS_END + "+00:00".length);

/** Such a function for a string. */
export function ofString(read: typeof instantAt): (text: unknown) => number {
  return (text) => {
    if (typeof text !== "string" || text.length > spelt.length) return Number.NaN;
    for (let i = 0; i < text.length; i++) spelt[i] = Math.min(0xff, text.charCodeAt(i));
    return read(spelt, 0, text.length);
  };
}

function daysInMonth(year: number, month: number): number {
  return epochDay(year + Number(month === 12), (month % 12) + 1, 1) - epochDay(year, month, 1);
}

/** That of a day that the calendar has. */
export function timeOfDate(year: unknown, month: unknown, day: unknown): number {
  const [y, m, d] = [wholeNumber(year), wholeNumber(month), wholeNumber(day)];
  const exists = y >= 1 && y <= 9999 && m >= 1 && m <= 12 && d >= 1 && d <= daysInMonth(y, m);
  return exists ? epochDay(y, m, d) * DAY_MS : Number.NaN;
}

/** The year, the month from 0, and the day. */
const [one, other] = [new Int32Array(3), new Int32Array(3)];

/** A day that the month lacks becomes its last. */
export function addMonths(time: number, months: number): number {
  if (Number.isNaN(time)) return time;
  const day = Math.floor(time / DAY_MS);
  civilOf(day, one);
  const all = 12 * one[0]! + one[1]! + months;
  const [year, month] = [Math.floor(all / 12), (all % 12) + 1];
  const date = timeOfDate(year, month, Math.min(one[2]!, daysInMonth(year, month)));
  return date + (time - day * DAY_MS);
}

/** The whole months from one day to another. */
export function monthsBetween(from: number, to: number): number {
  if (Number.isNaN(from + to)) return Number.NaN;
  civilOf(from / DAY_MS, one);
  civilOf(to / DAY_MS, other);
  const [months, sign] = [12 * (other[0]! - one[0]!) + other[1]! - one[1]!, Math.sign(to - from)];
  return sign * (one[2]! - other[2]!) > 0 ? months - sign : months;
}

/** A span in a unit. Only one division rounds, as the standard asks. */
export function totalOf(ms: number, nanos: number, unitMs: number): number {
  if (nanos === 0) return ms / unitMs + 0;
  const all = ms * NANOS_PER_MS + nanos;
  return Math.abs(all) < 2 ** 52 ? all / (unitMs * NANOS_PER_MS) : Number.NaN;
}

/** `toString()` of a `PlainDateTime`, whose fraction ends with no 0. */
export function plainText(time: number, nanos: number): string {
  const text = isoText(time);
  if (nanos === 0 && time % 1000 === 0) return text.slice(0, SECONDS_END);
  const whole = text.slice(0, MS_END) + (nanos === 0 ? "" : String(NANOS_PER_MS + nanos).slice(1));
  let end = whole.length;
  while (whole.charCodeAt(end - 1) === ZERO) end--;
  return whole.slice(0, end);
}
