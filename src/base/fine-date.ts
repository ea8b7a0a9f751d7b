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

export function copyDate(date: Date): Date {
  return date instanceof FineDate ? new FineDate(date.getTime(), date.nanos) : new Date(date);
}

/** Up to the year 2109, a double tells the microseconds of a millisecond apart. */
export const FRACTIONS_END_MS: number = 2 ** 42;

/**
 * A date as batches, keys and records hold it: milliseconds, with the microseconds as a fraction if
 * the date lies between 1970 and 2109. `restNanos` gives what this number lacks.
 */
export function timeValue(date: Date): number {
  const ms = date.getTime();
  const nanos = nanosOf(date) - restNanos(date);
  return nanos === 0 ? ms : (ms * 1000 + nanos / 1000) / 1000;
}

export function restNanos(date: Date): number {
  if (!(date instanceof FineDate)) return 0;
  const ms = date.getTime();
  return ms >= 0 && ms < FRACTIONS_END_MS ? date.nanos % 1000 : date.nanos;
}

/** The inverse of `timeValue`. */
export function dateAt(time: number): Date {
  const ms = Math.floor(time);
  return time > ms ? new FineDate(ms, Math.round((time - ms) * 1000) * 1000) : new Date(time);
}
