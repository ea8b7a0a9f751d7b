/**
 * For a `sortBy().take()` or a `sample` of too many records to keep in memory. It keeps only the
 * first keys of the best rows that a task has sent, and rules out the rows that sort after them.
 */

import { BATCH_ROWS_MAX, type Column, type NumberColumn } from "../../../../api/batch.ts";
import { grown } from "../../../../base/bytes/key-table.ts";
import { noteFastPath } from "../../../../base/fast-paths.ts";
import { selectRank } from "../../aggregates/values/select-rank.ts";
import { asKeyColumn, nearestOfLongs } from "../batches/columns.ts";
import { selectUpTo } from "./beaten-rows.ts";

/** The bound is lowered when there are so many times as many keys as wanted. */
const GROWTH = 1.25;
/** What a wanted record takes at most, in an array that doubles. */
export const BOUND_BYTES_PER_RECORD = 2 * GROWTH * Float64Array.BYTES_PER_ELEMENT;

export class KeyBound {
  readonly #count: number;
  readonly #sign: number;
  readonly #passed = new Int32Array(BATCH_ROWS_MAX);
  /** Times the sign. */
  #keys = new Float64Array(0);
  #length = 0;
  #bound = Number.POSITIVE_INFINITY;
  /** Numbers sort before all dates, so only keys of one kind compare by their values. */
  #kind: NumberColumn["kind"] | undefined;

  constructor(count: number, isDescending: boolean) {
    this.#count = count;
    this.#sign = isDescending ? -1 : 1;
  }

  /** Gives `send` the rows that may be wanted. They count as sent if it returns true. */
  sendBest(given: Column, all: Int32Array, send: (rows: Int32Array) => boolean): boolean {
    const key = nearestOfLongs(given, all) ?? asKeyColumn(given, all);
    if (key.kind !== "number" && key.kind !== "date") return send(all);
    this.#kind ??= key.kind;
    if (key.kind !== this.#kind) return send(all);
    // Rounding makes ties at worst, and a row that ties is kept.
    const rows = selectUpTo(key.values, all, this.#sign, this.#bound, true, this.#passed);
    if (rows.length > 0 && !send(rows)) return false;
    noteFastPath("bounded rows", all.length - rows.length);
    this.#add(key.values, rows);
    return true;
  }

  #add(values: Float64Array, rows: Int32Array): void {
    const keys = grown(this.#keys, this.#length + rows.length);
    let length = this.#length;
    for (let i = 0; i < rows.length; i++)
      if (!Number.isNaN(values[rows[i]!])) keys[length++] = this.#sign * values[rows[i]!]!;
    if (length >= GROWTH * this.#count) {
      this.#bound = selectRank(keys, length, this.#count - 1);
      length = this.#count;
    }
    [this.#keys, this.#length] = [keys, length];
  }
}
