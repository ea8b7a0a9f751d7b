/** Gives the rows of a reducer's batches one by one, or all that are left of a batch. */

import { type Batch, NO_COLUMN, rowRange, valueAt } from "../../../../api/batch.ts";
import { asBatch, asColumn } from "../batches/columns.ts";
import { gathered } from "../batches/gathered.ts";

export class BatchedResults implements Iterator<unknown> {
  readonly #batches: Iterator<Batch>;
  #column = NO_COLUMN;
  #row = 0;
  #end = 0;

  constructor(batches: Iterator<Batch>) {
    this.#batches = batches;
  }

  #hasRows(): boolean {
    while (this.#row === this.#end) {
      const { done, value: batch } = this.#batches.next();
      if (done) return false;
      // Results are counted by their rows, so these may have no gaps.
      const isDense = batch.rows.at(-1) === batch.rows.length - 1;
      this.#column = isDense ? asColumn(batch) : gathered(asColumn(batch), batch.rows);
      [this.#row, this.#end] = [0, batch.rows.length];
    }
    return true;
  }

  next(): IteratorResult<unknown> {
    if (!this.#hasRows()) return { done: true, value: undefined };
    return { done: false, value: valueAt(this.#column, this.#row++) };
  }

  nextBatch(): Batch | undefined {
    if (!this.#hasRows()) return undefined;
    const rows = rowRange(this.#row, this.#end);
    this.#row = this.#end;
    return asBatch(this.#column, rows);
  }
}
