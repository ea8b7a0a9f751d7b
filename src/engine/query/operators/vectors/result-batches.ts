/** Collects the results of a reducer as columns. They are copies, so no two share an object. */

import { type Batch, type Column, type Fields, rowRange } from "../../../../api/batch.ts";
import { MIB } from "../../../../base/limits.ts";
import { asBatch, columnOf } from "../batches/columns.ts";
import { Budget } from "./store.ts";
import { Vector } from "./vector.ts";

const ROWS_MAX = 4096;

export class ResultBatches {
  /** A result adds one value to each. */
  vectors: readonly Vector[];
  readonly #fieldsOf: (columns: Column[]) => Fields;

  constructor(width: number, fieldsOf: (columns: Column[]) => Fields) {
    this.vectors = emptyVectors(width);
    this.#fieldsOf = fieldsOf;
  }

  get isFull(): boolean {
    const first = this.vectors[0]!;
    return first.length === ROWS_MAX || first.budget.bytes > MIB;
  }

  /** The results so far, if there are any. */
  take(): Batch[] {
    const [{ vectors }, { length }] = [this, this.vectors[0]!];
    if (length === 0) return [];
    this.vectors = emptyVectors(vectors.length);
    const fields = this.#fieldsOf(vectors.map((vector) => vector.slice(0, length)));
    return [asBatch(columnOf(fields), rowRange(0, length))];
  }
}

function emptyVectors(length: number): Vector[] {
  const budget = new Budget();
  return Array.from({ length }, () => new Vector(budget));
}
