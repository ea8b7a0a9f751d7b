/** Read the usual spellings of numbers and times without a call into V8's runtime. */

import { DAY_MS, epochDay } from "../../../../types/times.ts";

const [MINUS, POINT, ZERO, COLON, T, Z] = [45, 46, 48, 58, 84, 90] as const;
/** So many digits and their power of ten are exact, so one division rounds correctly. */
const CHARS_MAX = 15;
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

/** `Date.parse`, which is quick for a day, and for a time in UTC as `toISOString` writes it. */
export function quickTime(value: unknown): number {
  const time = typeof value === "string" ? isoTime(value) : Number.NaN;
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

function isoTime(text: string): number {
  const { length } = text;
  if (length !== 10 && length !== 20 && length !== 24) return Number.NaN;
  if (text.charCodeAt(4) !== MINUS || text.charCodeAt(7) !== MINUS) return Number.NaN;
  const year = 100 * pairAt(text, 0, 99) + pairAt(text, 2, 99);
  const day = dayNumber(year, pairAt(text, 5, 12), pairAt(text, 8, 31));
  if (length === 10) return day * DAY_MS;
  const isSpelt =
    text.charCodeAt(10) === T &&
    text.charCodeAt(13) === COLON &&
    text.charCodeAt(16) === COLON &&
    (length === 20 || text.charCodeAt(19) === POINT) &&
    text.charCodeAt(length - 1) === Z;
  if (!isSpelt) return Number.NaN;
  const seconds = 60 * (60 * pairAt(text, 11, 23) + pairAt(text, 14, 59)) + pairAt(text, 17, 59);
  const ms = length === 20 ? 0 : 10 * pairAt(text, 20, 99) + (pairAt(text, 21, 99) % 10);
  return day * DAY_MS + 1000 * seconds + ms;
}

/** The number in two digits; NaN if there is none, or it is above `most`. */
function pairAt(text: string, at: number, most: number): number {
  const tens = text.charCodeAt(at) - ZERO;
  const ones = text.charCodeAt(at + 1) - ZERO;
  return tens >>> 0 <= 9 && ones >>> 0 <= 9 && 10 * tens + ones <= most ? 10 * tens + ones : NaN;
}

/** NaN for a day that a month may lack, on which engines differ. */
export function dayNumber(year: number, month: number, day: number): number {
  if (!(year >= 1 && month >= 1 && day >= 1)) return Number.NaN;
  if (day > (month === 2 ? 28 : 30 + ((month + (month >> 3)) & 1))) return Number.NaN;
  return epochDay(year, month, day);
}
