/**
 * Indexes the attempts of a step by slot and time, and adds up their times for each column of
 * pixels. So drawing 200,000 attempts takes only one pass over them.
 */

import { type AttemptRow, endMsOf } from "../../../history/attempt-table.ts";
import { forEachPart, KINDS } from "./kinds.ts";

/** A span of time, counted from the start of the step. */
export interface TimeSpan {
  readonly fromMs: number;
  readonly toMs: number;
}

/** Slots `first` to `last - 1`. */
export interface SlotRange {
  readonly first: number;
  readonly last: number;
}

export class SlotTimes {
  readonly rows: readonly AttemptRow[];
  readonly slots: number;
  readonly wholeMs: number;
  /** The total time of all slots for each kind of activity, in the order of `KINDS`. */
  readonly sums: Float64Array;
  /** The number of attempts, including those that `mergeAttempts` has merged into other rows. */
  readonly attempts: number;
  /** The index of the first row of each slot, followed by the number of rows. */
  readonly #first: Uint32Array;
  readonly #ends: Float64Array;

  /** `rows` are sorted by slot, then by start, as `unpackAttempts` gives them. */
  constructor(rows: readonly AttemptRow[], slots: number, elapsedMs: number) {
    this.rows = rows;
    this.slots = Math.max(slots, (rows.at(-1)?.slot ?? 0) + 1);
    this.#first = new Uint32Array(this.slots + 1);
    this.#ends = new Float64Array(rows.length);
    this.sums = new Float64Array(KINDS.length);
    let wholeMs = Math.max(1, elapsedMs);
    const add = (kind: number, from: number, to: number): void => {
      this.sums[kind]! += to - from;
    };
    let attempts = rows.length;
    rows.forEach((row, at) => {
      attempts += row.others ?? 0;
      const end = endMsOf(row);
      this.#ends[at] = end;
      this.#first[row.slot + 1]!++;
      if (end > wholeMs) wholeMs = end;
      forEachPart(row, end, add);
    });
    for (let slot = 0; slot < this.slots; slot++) this.#first[slot + 1]! += this.#first[slot]!;
    this.wholeMs = wholeMs;
    this.attempts = attempts;
  }

  /** The share of time for which the slots were busy. */
  get busyShare(): number {
    return this.sums.reduce((sum, ms) => sum + ms, 0) / (this.slots * this.wholeMs);
  }

  firstOf(slot: number): number {
    return this.#first[slot]!;
  }

  endMsAt(at: number): number {
    return this.#ends[at]!;
  }

  /**
   * Returns the index of the slot's first attempt that ends after `ms`. If there is none, returns
   * the index at which the next slot begins.
   */
  after(slot: number, ms: number): number {
    let low = this.#first[slot]!;
    let high = this.#first[slot + 1]!;
    while (low < high) {
      const middle = (low + high) >> 1;
      if (this.#ends[middle]! > ms) high = middle;
      else low = middle + 1;
    }
    return low;
  }

  /** How many of the slots ran an attempt at this time. */
  busyAt({ first, last }: SlotRange, ms: number): number {
    let busy = 0;
    for (let slot = first; slot < last; slot++) {
      const at = this.after(slot, ms);
      if (at < this.#first[slot + 1]! && this.rows[at]!.startMs <= ms) busy++;
    }
    return busy;
  }

  /**
   * `bins` has a number for each of `width` columns and each kind. This adds the share of the
   * column's time that each slot spent on the kind: 1 if the slot did nothing else. Wide attempts
   * end `gap` pixels early, so that the reader can tell them apart.
   */
  addUp(
    bins: Float32Array,
    width: number,
    { first, last }: SlotRange,
    { fromMs, toMs }: TimeSpan,
    gap: number,
  ): void {
    const perMs = width / (toMs - fromMs);
    const kinds = KINDS.length;
    let until = 0;
    const add = (kind: number, start: number, end: number): void => {
      const a = Math.max(0, (start - fromMs) * perMs);
      const b = Math.min(width - 1e-6, (Math.min(end, until) - fromMs) * perMs);
      if (b <= a) return;
      const x = Math.trunc(a);
      const y = Math.trunc(b);
      if (x === y) {
        bins[x * kinds + kind]! += b - a;
        return;
      }
      bins[x * kinds + kind]! += x + 1 - a;
      for (let at = (x + 1) * kinds + kind; at < y * kinds; at += kinds) bins[at]! += 1;
      bins[y * kinds + kind]! += b - y;
    };
    for (let slot = first; slot < last; slot++) {
      const end = this.#first[slot + 1]!;
      for (let at = this.after(slot, fromMs); at < end; at++) {
        const row = this.rows[at]!;
        if (row.startMs >= toMs) break;
        const endMs = this.#ends[at]!;
        const isWide = (endMs - row.startMs) * perMs > 8 * gap;
        until = isWide ? endMs - gap / perMs : Number.POSITIVE_INFINITY;
        forEachPart(row, endMs, add);
      }
    }
  }
}
