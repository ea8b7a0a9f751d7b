/** Read the usual numbers and times, and tell invalid JSON, without a call into V8's runtime. */

import { DAY_MS, epochDay } from "../../../../types/times.ts";

const [SPACE, PLUS, MINUS, POINT, ZERO, COLON, T, Z] = [32, 43, 45, 46, 48, 58, 84, 90] as const;
/** So many digits and their power of ten are exact, so one division rounds correctly. */
const CHARS_MAX = 15;
const [COMMA, SLASH] = [44, 47] as const;
const CLOCK_UNITS_MS = [3_600_000, 60_000, 1000, 1];

/** NaN unless it is a plain decimal. */
function decimalOf(text: unknown): number {
  if (typeof text !== "string" || text.length < 1 || text.length > CHARS_MAX) return Number.NaN;
  const first = text.length > 1 && text.charCodeAt(0) === MINUS ? 1 : 0;
  let digits = 0;
  let scale = 0;
  for (let i = first; i < text.length; i++) {
    const digit = text.charCodeAt(i) - ZERO;
    if (digit >= 0 && digit <= 9) {
      digits = digits * 10 + digit;
      scale *= 10;
    } else if (digit === POINT - ZERO && scale === 0 && i > first) scale = 1;
    else return Number.NaN;
  }
  return (first === 1 ? -digits : digits) / (scale || 1);
}

export function quickNumber(value: unknown): number {
  const number = decimalOf(value);
  return Number.isNaN(number) ? Number(value) : number;
}

export function quickFloat(value: unknown): number {
  const number = decimalOf(value);
  return Number.isNaN(number) ? Number.parseFloat(value as string) : number;
}

export function quickInteger(value: unknown, radix?: number): number {
  const isDecimal = typeof value === "string" && (radix === undefined || radix === 10);
  const number = isDecimal ? leadingInteger(value) : -1;
  return number < 0 ? Number.parseInt(value as string, radix) : number;
}

/** -1 unless a few digits begin the text. "0x" begins a hexadecimal number. */
function leadingInteger(text: string): number {
  let number = 0;
  let i = 0;
  for (; i < text.length && (text.charCodeAt(i) - ZERO) >>> 0 <= 9; i++)
    number = number * 10 + text.charCodeAt(i) - ZERO;
  return i === 0 || i > CHARS_MAX || (number === 0 && i < text.length) ? -1 : number;
}

/** `Date.parse`, which is quick for what `timeAt` reads. */
export function quickTime(value: unknown, clock?: Clock): number {
  const time = typeof value === "string" ? timeOfText(value, clock) : Number.NaN;
  return Number.isNaN(time) ? Date.parse(value as string) : time;
}

export function quickDate(value: unknown): Date {
  return new Date(typeof value === "string" ? quickTime(value) : (value as number));
}

/** `Date.UTC`, for at least a year, a month and a day. */
export function quickUtc(year: number, month: number, day: number, ...clock: number[]): number {
  let time = 0;
  for (let i = 0; i < clock.length; i++) time += CLOCK_UNITS_MS[i]! * smallInteger(clock[i], 999);
  const fullYear = smallInteger(year, 9999);
  time += DAY_MS * dayNumber(fullYear, smallInteger(month, 11) + 1, smallInteger(day, 31));
  return fullYear < 100 || Number.isNaN(time) ? Date.UTC(year, month, day, ...clock) : time;
}

/** NaN unless it is an integer from 0 to `most`. */
function smallInteger(value: unknown, most: number): number {
  return typeof value === "number" && value >>> 0 === value && value <= most ? value : Number.NaN;
}

/** Gives the instant at which local clocks show a time, or NaN. */
interface Clock {
  timeAt(wall: number): number;
}

/** Has room for the longest time. */
const spelt = new Uint8Array(36);

function timeOfText(text: string, clock: Clock | undefined): number {
  if (text.length > spelt.length) return Number.NaN;
  for (let i = 0; i < text.length; i++) spelt[i] = Math.min(0xff, text.charCodeAt(i));
  return timeAt(spelt, 0, text.length, clock);
}

/** Stands for no number, and makes any sum with it negative. Unlike NaN, it is a small integer. */
const NO_PAIR = -100_000;

/**
 * `Date.parse` of a day as ISO 8601 writes it, or of a time with seconds as that, SQL and logs do.
 * Otherwise NaN. A time without an offset is that of `clock`.
 */
export function timeAt(bytes: Uint8Array, start: number, length: number, clock?: Clock): number {
  if (length < 10) return Number.NaN;
  const separator = bytes[start + 4];
  if ((separator !== MINUS && separator !== SLASH) || bytes[start + 7] !== separator)
    return namedTimeAt(bytes, start, start + length, clock);
  const year = yearAt(bytes, start);
  const day = dayNumber(year, pairAt(bytes, start + 5, 12), pairAt(bytes, start + 8, 31));
  if (length === 10) return separator === MINUS ? day * DAY_MS : Number.NaN;
  const isSpaced = bytes[start + 10] === SPACE && year >= PLAIN_YEAR_MIN;
  if (!isSpaced && (bytes[start + 10] !== T || separator !== MINUS)) return Number.NaN;
  return timeOn(day, bytes, start + 11, start + length, isSpaced, clock);
}

/** Outside of ISO 8601, a smaller year may count as a month, or as one of two digits. */
const PLAIN_YEAR_MIN = 1000;

const MONTHS = namesIn("Jan Feb Mar Apr May Jun Jul Aug Sep Oct Nov Dec");
const WEEKDAYS = namesIn("Mon Tue Wed Thu Fri Sat Sun");
const ZONES = namesIn("UTC GMT");

function namesIn(words: string): number[] {
  return words.split(" ").map((it) => nameAt(new TextEncoder().encode(it), 0));
}

/** The three bytes of a name, as one number. */
function nameAt(bytes: Uint8Array, at: number): number {
  return (bytes[at]! << 16) | (bytes[at + 1]! << 8) | bytes[at + 2]!;
}

/**
 * Of `Mon, 05 Jan 2026 12:00:00 GMT` in HTTP, or of `05/Jan/2026 12:00:00 +0000`, which an access
 * log has once its first colon is replaced.
 */
function namedTimeAt(bytes: Uint8Array, start: number, end: number, clock?: Clock): number {
  const hasWeekday = bytes[start + 3] === COMMA && bytes[start + 4] === SPACE;
  const at = hasWeekday && WEEKDAYS.includes(nameAt(bytes, start)) ? start + 5 : start;
  const separator = bytes[at + 2];
  if (at + 12 > end || (separator !== SPACE && separator !== SLASH)) return Number.NaN;
  const year = yearAt(bytes, at + 7);
  if (bytes[at + 6] !== separator || bytes[at + 11] !== SPACE || year < PLAIN_YEAR_MIN)
    return Number.NaN;
  const day = dayNumber(year, MONTHS.indexOf(nameAt(bytes, at + 3)) + 1, pairAt(bytes, at, 31));
  return timeOn(day, bytes, at + 12, end, true, clock);
}

/** The hours begin at `start`. With a space before them, more spellings of a zone are valid. */
function timeOn(
  day: number,
  bytes: Uint8Array,
  start: number,
  end: number,
  isSpaced: boolean,
  clock: Clock | undefined,
): number {
  if (start + 8 > end || bytes[start + 5] !== COLON) return Number.NaN;
  const seconds = 60 * minutesAt(bytes, start) + pairAt(bytes, start + 6, 59);
  if (seconds < 0 || Number.isNaN(day)) return Number.NaN;
  let at = start + 8;
  let ms = 0;
  if (at + 1 < end && bytes[at] === POINT && isDigit(bytes[at + 1]!))
    for (let unit = 100; ++at < Math.min(end, start + 18) && isDigit(bytes[at]!);) {
      ms += unit * (bytes[at]! - ZERO);
      unit = (unit / 10) | 0;
    }
  const time = day * DAY_MS + 1000 * seconds + ms;
  if (at + 1 === end && bytes[at] === Z) return time;
  if (at === end) return clock ? clock.timeAt(time) : Number.NaN;
  if (isSpaced && bytes[at] === SPACE && ++at + 3 === end && ZONES.includes(nameAt(bytes, at)))
    return time;
  const hours = pairAt(bytes, at + 1, 23);
  let minutes = isSpaced && at + 3 === end ? 60 * hours : NO_PAIR;
  if (at + 5 === end) minutes = 60 * hours + pairAt(bytes, at + 3, 59);
  else if (at + 6 === end) minutes = minutesAt(bytes, at + 1);
  if (minutes < 0 || (bytes[at] !== PLUS && bytes[at] !== MINUS)) return Number.NaN;
  return time + (bytes[at] === PLUS ? -60_000 : 60_000) * minutes;
}

function yearAt(bytes: Uint8Array, at: number): number {
  return 100 * pairAt(bytes, at, 99) + pairAt(bytes, at + 2, 99);
}

/** Those of `12:34`. */
function minutesAt(bytes: Uint8Array, at: number): number {
  return bytes[at + 2] === COLON ? 60 * pairAt(bytes, at, 23) + pairAt(bytes, at + 3, 59) : NO_PAIR;
}

function pairAt(bytes: Uint8Array, at: number, most: number): number {
  const tens = bytes[at]! - ZERO;
  const ones = bytes[at + 1]! - ZERO;
  return tens >= 0 && ones >>> 0 <= 9 && 10 * tens + ones <= most ? 10 * tens + ones : NO_PAIR;
}

function isDigit(byte: number): boolean {
  return (byte - ZERO) >>> 0 <= 9;
}

/** NaN for a day that a month may lack, on which engines differ. */
function dayNumber(year: number, month: number, day: number): number {
  if (!(year >= 1 && month >= 1 && day >= 1)) return Number.NaN;
  if (day > (month === 2 ? 28 : 30 + ((month + (month >> 3)) & 1))) return Number.NaN;
  return epochDay(year, month, day);
}

const JSON_SCALAR = /^(true|false|null|-?\d+(\.\d+)?([eE][-+]?\d+)?)$/;

/** True only if `JSON.parse` would throw. It looks at the ends, which shows most such texts. */
export function isNoJson(value: unknown): boolean {
  if (typeof value !== "string") return value === undefined;
  const text = value.trim();
  const closing = text[0] === "{" ? "}" : text[0] === "[" ? "]" : text[0] === '"' ? '"' : "";
  return closing === "" ? !JSON_SCALAR.test(text) : !text.endsWith(closing);
}
