/**
 * Converts Parquet's dates and times. They count *ticks* since 1970: milli-, micro- or nanoseconds.
 * A Date has only milliseconds and 275,000 years, so it is the text that keeps every value.
 */

import { FineDate, finerDigits } from "../../../base/fine-date.ts";
import { UnfitValue } from "./unfit-value.ts";

export const TICKS_PER_MS = { MILLIS: 1n, MICROS: 1000n, NANOS: 1_000_000n } as const;
export const DAY_MS = 86_400_000n;
export const DATE_DAYS_MAX = 100_000_000;

const DATE_MS_MAX = BigInt(DATE_DAYS_MAX) * DAY_MS;
/** The calendar repeats itself after 400 years. */
const CYCLE_MS = 146_097n * DAY_MS;
/** The Julian day of 1970-01-01. */
export const EPOCH_DAY = 2_440_588n;

const NO_DATE = new UnfitValue(
  "is infinity, or outside the range of a Date",
  'Read the column as "string".',
);

/** The unit of a column's ticks. */
export interface Clock {
  readonly perMs: bigint;
  /** DuckDB and PostgreSQL store infinity as this many ticks, and -infinity as the negative. */
  readonly infinity: bigint | undefined;
}

/** The millisecond in which the time lies, also before 1970. */
export function dateOf(ticks: bigint, clock: Clock): Date | UnfitValue {
  const ms = floorOf(ticks, clock.perMs);
  const isDate = ms <= DATE_MS_MAX && ms >= -DATE_MS_MAX && !isInfinite(ticks, clock);
  return isDate ? new Date(Number(ms)) : NO_DATE;
}

/** `2026-01-31` at midnight, or `2026-01-31T10:00:00.000Z` with as many digits as it needs. */
export function timeText(ticks: bigint, clock: Clock): string {
  if (isInfinite(ticks, clock)) return ticks < 0n ? "-infinity" : "infinity";
  const ms = floorOf(ticks, clock.perMs);
  const cycles = ms <= DATE_MS_MAX && ms >= -DATE_MS_MAX ? 0n : ms / CYCLE_MS;
  const date = new Date(Number(ms - cycles * CYCLE_MS));
  let text = date.toISOString();
  if (cycles !== 0n) {
    const year = BigInt(date.getUTCFullYear()) + 400n * cycles;
    text = text.replace(/^\d+/, `${year < 0n ? "" : "+"}${year}`);
  }
  text = `${text.slice(0, -1)}${finerDigits(nanosOf(ticks, ms, clock))}Z`;
  return text.replace("T00:00:00.000Z", "");
}

/** `10:00:00.000`, for ticks since midnight. The day may end with 24:00:00. */
export function timeOfDayText(ticks: bigint, clock: Clock): string {
  const ms = floorOf(ticks, clock.perMs);
  const hours = String(ms / 3_600_000n).padStart(2, "0");
  const rest = new Date(Number(ms % 3_600_000n)).toISOString().slice(13, -1);
  return hours + rest + finerDigits(nanosOf(ticks, ms, clock));
}

/** The value of a time whose type the job does not name: a Date, or the text if there is none. */
export function usualTime(ticks: bigint, clock: Clock): Date | string {
  const [count, perMs] = [Number(ticks), Number(clock.perMs)];
  if (perMs > 1 && count >= 0 && Number.isSafeInteger(count)) {
    const rest = count % perMs;
    const ms = (count - rest) / perMs;
    return rest === 0 ? new Date(ms) : new FineDate(ms, rest * (1e6 / perMs));
  }
  const date = dateOf(ticks, clock);
  if (date instanceof UnfitValue) return timeText(ticks, clock);
  if (ticks % clock.perMs === 0n) return date;
  return new FineDate(date.getTime(), nanosOf(ticks, BigInt(date.getTime()), clock));
}

/** The nanoseconds of an INT96, which has those of its day and then the Julian day. */
export function int96Ticks(bytes: Buffer): bigint {
  const nanos = bytes.readBigInt64LE();
  const dayMicros = (BigInt(bytes.readInt32LE(8)) - EPOCH_DAY) * DAY_MS * 1000n;
  // Spark's microseconds overflow when it writes a late time, and again when it reads it.
  return BigInt.asIntN(64, dayMicros + nanos / 1000n) * 1000n + (nanos % 1000n);
}

export function int96Bytes(nanos: bigint): Uint8Array {
  const dayNanos = DAY_MS * TICKS_PER_MS.NANOS;
  const [days, bytes] = [floorOf(nanos, dayNanos), Buffer.alloc(12)];
  bytes.writeBigInt64LE(nanos - days * dayNanos);
  bytes.writeInt32LE(Number(days + EPOCH_DAY), 8);
  return bytes;
}

function isInfinite(ticks: bigint, { infinity }: Clock): boolean {
  return infinity !== undefined && (ticks >= infinity || ticks <= -infinity);
}

function floorOf(ticks: bigint, perMs: bigint): bigint {
  return (ticks < 0n ? ticks - perMs + 1n : ticks) / perMs;
}

/** The nanoseconds after the millisecond `ms`, in which the time lies. */
function nanosOf(ticks: bigint, ms: bigint, { perMs }: Clock): number {
  return Number(((ticks - ms * perMs) * TICKS_PER_MS.NANOS) / perMs);
}
