/** Converts Dates and ISO 8601 strings to *ticks*: milli-, micro- or nanoseconds since 1970. */

import { FineDate, nanosOf } from "../base/fine-date.ts";
import type { TimeUnit } from "./data-type.ts";

export const DATE_MS_MAX = 8.64e15;
export const DAY_MS = 86_400_000;
export const TICKS_PER_MS: Readonly<Record<TimeUnit, number>> = { ms: 1, us: 1000, ns: 1_000_000 };
export const UNIT_NAMES = { ms: "milliseconds", us: "microseconds", ns: "nanoseconds" } as const;
const NANOS_PER_MS = 1_000_000n;
/** The calendar repeats itself after 400 years. */
const CYCLE_MS = 146_097 * DAY_MS;

const TIMESTAMP =
  /^(\d{4}|[-+]\d{6,12})-(\d\d)-(\d\d)(?:[T ]([\d:.]+) ?(?:(Z|UTC)|([-+])(\d\d):?([0-5]\d)?)?)?$/;
const CLOCK = /^\d\d?:[0-5]\d(?::[0-5]\d(?:\.\d+)?)?$/;

/** The number of a day in the years from 1, where 1970-01-01 is 0. */
export function epochDay(year: number, month: number, day: number): number {
  // Years begin in March here, so that the leap day is the last day of a year.
  const years = month > 2 ? year : year - 1;
  const leapDays = (years >> 2) - ((years / 100) | 0) + ((years / 400) | 0);
  const daysBefore = ((153 * ((month + 9) % 12) + 2) / 5) | 0;
  return 365 * years + leapDays + daysBefore + day - 719_469;
}

/** The inverse. Stores the year, the month from 0, and the day of the month. */
export function civilOf(day: number, parts: Int32Array): void {
  const days = (day + 719_468) | 0;
  const centuries = ((4 * days + 3) / 146_097) | 0;
  const inCentury = (4 * days + 3 - 146_097 * centuries) | 3;
  const years = (inCentury / 1461) | 0;
  const inYear = (inCentury - 1461 * years) >> 2;
  const fromMarch = ((5 * inYear + 2) / 153) | 0;
  parts[0] = 100 * centuries + years + Number(fromMarch >= 10);
  parts[1] = (fromMarch + 2) % 12;
  parts[2] = inYear - (((153 * fromMarch + 2) / 5) | 0) + 1;
}

/** The nanoseconds since midnight of `10:30` or `10:30:00.123456`. */
export function clockNanos(text: string): number | undefined {
  if (!CLOCK.test(text)) return undefined;
  const colon = text.indexOf(":");
  const minutes = digitsAt(text, 0, colon) * 60 + digitsAt(text, colon + 1, 2);
  const nanos = (minutes * 60 + digitsAt(text, colon + 4, 2)) * 1e9 + digitsAt(text, colon + 7, 9);
  return nanos <= DAY_MS * 1e6 ? nanos : undefined;
}

/** The number that so many digits spell. Those beyond the end of the text are zeros. */
function digitsAt(text: string, start: number, count: number): number {
  let number = 0;
  for (let at = start; at < start + count; at++)
    number = 10 * number + (at < text.length ? text.charCodeAt(at) - 0x30 : 0);
  return number;
}

const TWO_DIGITS = Array.from({ length: 60 }, (_, it) => String(it).padStart(2, "0"));

/** `10:30:00.000`, with all digits of the unit, so that the strings sort by time. */
export function clockText(ticks: number, unit: TimeUnit): string {
  const perSecond = 1000 * TICKS_PER_MS[unit];
  const seconds = Math.floor(ticks / perSecond);
  const clock = `${TWO_DIGITS[(seconds / 3600) | 0]}:${TWO_DIGITS[((seconds / 60) | 0) % 60]}`;
  const fraction = String(perSecond + ticks - seconds * perSecond).slice(1);
  return `${clock}:${TWO_DIGITS[seconds % 60]}.${fraction}`;
}

/** Whether an ISO 8601 timestamp ends with `Z` or an offset. */
export function namesZone(text: string): boolean {
  const match = TIMESTAMP.exec(text);
  return (match?.[5] ?? match?.[6]) !== undefined;
}

/** The nanoseconds since 1970 of a Date or a string. A string without an offset is in UTC. */
export function epochNanos(value: unknown): bigint | undefined {
  if (value instanceof Date) {
    const ms = value.getTime();
    return Number.isNaN(ms) ? undefined : BigInt(ms) * NANOS_PER_MS + BigInt(nanosOf(value));
  }
  const parts = partsOf(value);
  if (parts === undefined) return undefined;
  const ms = BigInt(parts.ms) + BigInt(parts.cycles) * BigInt(CYCLE_MS);
  return ms * NANOS_PER_MS + BigInt(parts.nanos);
}

/** The Date of a Date or a string, with all of its digits. */
export function dateOf(value: unknown): Date | undefined {
  const parts =
    value instanceof Date
      ? { cycles: 0, ms: value.getTime(), nanos: nanosOf(value) }
      : partsOf(value);
  if (parts === undefined) return undefined;
  const ms = parts.ms + parts.cycles * CYCLE_MS;
  const date = parts.nanos === 0 ? new Date(ms) : new FineDate(ms, parts.nanos);
  return Number.isNaN(date.getTime()) ? undefined : date;
}

/** A year may be beyond those of a Date, so whole cycles of the calendar stand apart. */
function partsOf(text: unknown): { cycles: number; ms: number; nanos: number } | undefined {
  const match = typeof text === "string" ? TIMESTAMP.exec(text) : null;
  if (match === null) return undefined;
  const [, year, month, day, clock = "00:00", , sign, hours = "0", minutes = "0"] = match;
  const cycles = Math.floor((Number(year) - 2000) / 400);
  const date = new Date(Date.UTC(Number(year) - 400 * cycles, Number(month) - 1, Number(day)));
  const nanos = clockNanos(clock);
  if (nanos === undefined || date.getUTCMonth() !== Number(month) - 1) return undefined;
  const eastMs = (sign === "-" ? -60_000 : 60_000) * (Number(hours) * 60 + Number(minutes));
  return { cycles, ms: date.getTime() - eastMs + Math.floor(nanos / 1e6), nanos: nanos % 1e6 };
}

/**
 * Returns the function that counts ticks of this length in a signed integer of so many bits. As in
 * DuckDB and PostgreSQL, the greatest count stands for `"infinity"`.
 */
export function tickCounter(
  tickNanos: number,
  bits: number,
): (value: unknown) => number | bigint | undefined {
  const [tick, most] = [BigInt(tickNanos), 2n ** BigInt(bits - 1) - 1n];
  const [factor, divisor] = [Math.max(1, 1e6 / tickNanos), Math.max(1, tickNanos / 1e6)];
  return (value) => {
    if (value instanceof Date) {
      const [ms, finer] = [value.getTime(), nanosOf(value)];
      const ticks = (ms * factor) / divisor + finer / tickNanos;
      if (Math.abs(ticks) < 2 ** 52 && ms % divisor === 0 && finer % tickNanos === 0) return ticks;
    }
    if (value === "infinity" || value === "-infinity") return value === "infinity" ? most : -most;
    const nanos = epochNanos(value);
    if (nanos === undefined || nanos % tick !== 0n) return undefined;
    return BigInt.asIntN(bits, nanos / tick) === nanos / tick ? nanos / tick : undefined;
  };
}
