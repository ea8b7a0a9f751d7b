/**
 * Holds the rows of a top-k as columns while each batch beats the one before, as in a log that is
 * asked for its latest rows. Most are then beaten before they become records.
 *
 * What always holds: rows leave in the order in which they came, which decides ties.
 */

import { BATCH_ROWS_MAX, type Batch, rowRange } from "../../../../api/batch.ts";
import { noteFastPath } from "../../../../base/fast-paths.ts";
import { MIB } from "../../../../base/limits.ts";
import { asColumn } from "../batches/columns.ts";
import type { Push } from "../flow-task.ts";
import { batchOf } from "../vectors/chunks.ts";
import { Vector } from "../vectors/vector.ts";

const HELD_BYTES_MAX = 8 * MIB;
/** Rows that fill more of their room, even without the beaten ones, would be copied too often. */
const LEFT_SHARE = 3 / 4;

export class HeldRows {
  readonly #contendersOf: (batch: Batch) => Int32Array;
  readonly #keep: Push;
  #vector = new Vector();
  #hasFailed = false;

  /** `contendersOf` gives the rows that may be among the best. */
  constructor(contendersOf: (batch: Batch) => Int32Array, keep: Push) {
    this.#contendersOf = contendersOf;
    this.#keep = keep;
  }

  /** False if the rows are too large or cannot be encoded. Then none are held any more. */
  add(batch: Batch): boolean {
    if (this.#hasFailed) return false;
    const rowsMax = BATCH_ROWS_MAX - batch.rows.length;
    if (this.#exceeds(rowsMax, HELD_BYTES_MAX / 2)) {
      this.#dropBeaten();
      if (this.#exceeds(LEFT_SHARE * rowsMax, (LEFT_SHARE * HELD_BYTES_MAX) / 2)) this.release();
    }
    const vector = this.#vector;
    const { length } = vector;
    try {
      vector.budget.bytesMax = HELD_BYTES_MAX;
      vector.append(asColumn(batch), batch.rows);
      noteFastPath("held rows", batch.rows.length);
      return true;
    } catch {
      this.#hasFailed = true;
      this.#pass(rowRange(0, length));
      return false;
    }
  }

  release(): void {
    if (this.#vector.length > 0) this.#pass(this.#contendersOf(batchOf(this.#vector)));
  }

  #exceeds(rows: number, bytes: number): boolean {
    return this.#vector.length > rows || this.#vector.budget.bytes > bytes;
  }

  #dropBeaten(): void {
    const batch = batchOf(this.#vector);
    this.#vector = new Vector();
    this.#vector.append(asColumn(batch), this.#contendersOf(batch));
  }

  #pass(rows: Int32Array): void {
    const vector = this.#vector;
    this.#vector = new Vector();
    for (const row of rows) this.#keep(vector.at(row));
  }
}
