/** The pairs of a join as a batch: a list of two columns. */

import { type Batch, type Column, valueAt } from "../../../../api/batch.ts";
import { asBatch, columnOf, fieldsOf, listOf } from "../batches/columns.ts";

export function pairsOf(left: Column, right: Column, rows: Int32Array): Batch {
  return asBatch(columnOf(listOf([left, right])), rows);
}

/** The column that is `undefined` in the rows in which `present` is negative. */
export function onlyIn(present: Int32Array, column: Column): Column {
  const fields = fieldsOf(column);
  if (fields !== undefined) return columnOf({ ...fields, present });
  return { kind: "values", at: (row) => (present[row]! < 0 ? undefined : valueAt(column, row)) };
}
