/**
 * Buffers records in a vector, and flushes it when it is full.
 *
 * What always holds: where it flushes depends on the records alone, although the sizes of batches
 * depend on timing. The planner relies on the sizes of stored results, and an audit on their bytes.
 */

import { BATCH_ROWS_MAX, type Column } from "../../../../api/batch.ts";
import type { Site } from "../../../../api/dataset/nodes.ts";
import { SheafError } from "../../../../base/error.ts";
import { VALUE_BYTES_MAX } from "../../../../base/limits.ts";
import { valueTooLarge } from "../../../task/emit/emitted-size.ts";
import { unfitRecord } from "../encoding/record-format.ts";
import { Budget, ReusingBudget } from "./store.ts";
import { Vector } from "./vector.ts";

const FIRST_ROWS = 256;
/** If records are larger than expected, a vector ends at this multiple of its size. */
const OVERSHOOT_MAX = 2;

export interface BufferSize {
  /** If these fit a batch, the items of their lists should too. */
  readonly rowsMax: number;
  readonly bytes: number;
}

export class RowBuffer {
  readonly #size: BufferSize;
  readonly #onFull: (vector: Vector) => void;
  /** The length at which the vector is expected to be full. */
  #rows = FIRST_ROWS;
  /** That of the flushed vectors. One that is given up may have seen later records. */
  #varied: Budget["varied"] = new Set();
  #vector = new Vector(new Budget(FIRST_ROWS));

  /** A vector is valid only while `onFull` runs. */
  constructor(size: BufferSize, onFull: (vector: Vector) => void) {
    this.#size = size;
    this.#onFull = onFull;
  }

  /** @throws SheafError at the line `site`, if `record`, which the value holds, is refused. */
  add(value: unknown, site: Site, record: unknown = value): void {
    const { budget } = this.#vector;
    const before = budget.bytes;
    try {
      this.#vector.add(value);
    } catch (error) {
      throw error instanceof SheafError ? unfitRecord(record, site) : error;
    }
    if (budget.bytes - before > VALUE_BYTES_MAX) throw valueTooLarge(budget.bytes - before);
    if (budget.bytes > OVERSHOOT_MAX * this.#size.bytes) this.flush();
    else if (this.#vector.length === this.#rows) this.#review();
  }

  /** Returns the rows that the caller must add one by one, as one is large or cannot be encoded. */
  append(column: Column, rows: Int32Array): Int32Array {
    let left = rows;
    while (left.length > 0) {
      const vector = this.#vector;
      const { length, budget } = vector;
      const taken = left.subarray(0, this.#rows - length);
      try {
        budget.bytesMax = OVERSHOOT_MAX * this.#size.bytes;
        vector.append(column, taken);
        budget.bytesMax = Number.POSITIVE_INFINITY;
      } catch {
        this.#restart(length, budget.capacity);
        break;
      }
      if (vector.length === this.#rows) this.#review();
      left = left.subarray(taken.length);
    }
    return left;
  }

  #review(): void {
    const { length, budget } = this.#vector;
    const { rowsMax, bytes } = this.#size;
    const most =
      rowsMax > BATCH_ROWS_MAX ? rowsMax : Math.min(rowsMax, budget.rowsForItems(length));
    this.#rows = Math.min(most, Math.ceil((length * bytes) / budget.bytes));
    if (this.#rows < 1.25 * length) this.flush();
    else if (length === FIRST_ROWS) this.#restart(length, this.#rows);
  }

  /** Moves the first values to a vector with this capacity. */
  #restart(length: number, capacity: number): void {
    const old = this.#vector;
    this.#vector = new Vector(new ReusingBudget(capacity, this.#varied));
    for (let i = 0; i < length; i++) this.#vector.add(old.at(i));
  }

  flush(): void {
    const vector = this.#vector;
    if (vector.length === 0) return;
    if (vector.budget.bytes > OVERSHOOT_MAX * this.#size.bytes)
      this.#rows = Math.ceil(vector.length / OVERSHOOT_MAX);
    this.#varied = vector.budget.varied;
    this.#vector = new Vector(new ReusingBudget(this.#rows, this.#varied));
    this.#onFull(vector);
    if (vector.budget instanceof ReusingBudget) vector.budget.release();
  }
}
