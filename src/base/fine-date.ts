/** A time with more digits than a Date has, as Parquet files hold them. */

/** A Date whose JSON also has the digits after the millisecond, until it is set to another time. */
export class FineDate extends Date {
  readonly #ms: number;
  readonly #nanos: number;

  /** Libraries copy a date with `new date.constructor(ms)`. */
  constructor(ms: number, nanos = 0) {
    super(ms);
    this.#ms = ms;
    this.#nanos = nanos;
  }

  /** The nanoseconds after the millisecond. */
  get nanos(): number {
    return this.getTime() === this.#ms ? this.#nanos : 0;
  }

  override toJSON(): string {
    const { nanos } = this;
    return nanos === 0 ? super.toJSON() : `${super.toJSON().slice(0, -1)}${finerDigits(nanos)}Z`;
  }
}

/** No digits, or three or six, for the nanoseconds after a millisecond. */
export function finerDigits(nanos: number): string {
  return nanos === 0 ? "" : String(nanos).padStart(6, "0").replace(/000$/, "");
}

/** The nanoseconds after the millisecond of any Date. */
export function nanosOf(date: Date): number {
  return date instanceof FineDate ? date.nanos : 0;
}

/** Whether a value is a Date that microseconds cannot hold. */
export function needsNanos(value: unknown): value is FineDate {
  return value instanceof FineDate && value.nanos % 1000 !== 0;
}

export function copyDate(date: Date): Date {
  return date instanceof FineDate ? new FineDate(date.getTime(), date.nanos) : new Date(date);
}

/** Up to the year 2109, a double tells the microseconds of a millisecond apart. */
export const FRACTIONS_END_MS: number = 2 ** 42;

/**
 * Tables mark "no end" with `9999-12-31 23:59:59.999999`. So from 2109 to 10889, the last
 * microsecond of a millisecond has a fraction too. It is small, so that no division rounds it up.
 */
const LAST_MICROS_END_MS = 2 ** 48;
const LAST_MICRO_FRACTION = 0.25;

/**
 * A date as batches, keys and records hold it: milliseconds, with a fraction for the microseconds
 * if `timeWith` has one. `restNanos` gives what this number lacks.
 */
export function timeValue(date: Date): number {
  return timeWith(date.getTime(), (nanosOf(date) - restNanos(date)) / 1000);
}

export function restNanos(date: Date): number {
  if (!(date instanceof FineDate)) return 0;
  const { nanos } = date;
  return Number.isNaN(timeWith(date.getTime(), Math.floor(nanos / 1000))) ? nanos : nanos % 1000;
}

/** The `timeValue` of a millisecond and the microseconds after it; NaN if no number holds it. */
export function timeWith(ms: number, micros: number): number {
  if (micros === 0) return ms;
  if (ms >= 0 && ms < FRACTIONS_END_MS) return (ms * 1000 + micros) / 1000;
  const isLast = micros === 999 && ms > 0 && ms < LAST_MICROS_END_MS;
  return isLast ? ms + LAST_MICRO_FRACTION : Number.NaN;
}

/** The microseconds after the millisecond of a `timeValue`. */
export function microsOf(time: number): number {
  const micros = Math.round((time - Math.floor(time)) * 1000);
  return micros > 0 && time >= FRACTIONS_END_MS ? 999 : micros;
}

/** False if the fraction of a `timeValue` is only a mark, which gives wrong distances. */
export function isExactTime(time: number): boolean {
  return time < FRACTIONS_END_MS || Number.isInteger(time);
}

/** The inverse of `timeValue`. */
export function dateAt(time: number): Date {
  const ms = Math.floor(time);
  return time > ms ? new FineDate(ms, microsOf(time) * 1000) : new Date(time);
}
