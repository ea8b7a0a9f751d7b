/** A time with more digits than a Date has, as Parquet files hold them. */

/** A Date whose JSON also has the digits after the millisecond, until it is set to another time. */
export class FineDate extends Date {
  readonly #ms: number;
  readonly #nanos: number;

  constructor(ms: number, nanos: number) {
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
