/**
 * A column of numbers has no place for NaN, nor for a string such as "N/A". A column with such
 * values is taken apart: kernels get its `numbers`, and its *odd rows* are handled one by one.
 */

import {
  type Column,
  columnOfNumbersOr,
  type NumberColumn,
  type ValueColumn,
} from "../../api/batch.ts";
import { noteFastPath } from "../../base/fast-paths.ts";

export interface NumbersAndOdd {
  /** The odd rows are missing in it. */
  readonly numbers: NumberColumn;
  readonly odd: Int32Array;
}

/** Where more than half of the rows so far are odd, and so many more, the split does not pay. */
const ODD_SURPLUS_MAX = 64;

/** Undefined unless the column has `numbers`, and few enough odd rows. */
export function splitNumbers(column: Column, rows: Int32Array): NumbersAndOdd | undefined {
  if (column.kind !== "values" || column.numbers === undefined) return undefined;
  const values = column.numbers;
  const odd: number[] = [];
  let mayLack = false;
  for (let i = 0; i < rows.length; i++) {
    if (!Number.isNaN(values[rows[i]!])) continue;
    mayLack = true;
    if (column.at(rows[i]!) === undefined) continue;
    if (odd.push(rows[i]!) > i / 2 + ODD_SURPLUS_MAX) return undefined;
  }
  noteFastPath("odd numbers", rows.length);
  return { numbers: { kind: "number", values, mayLack }, odd: new Int32Array(odd) };
}

/** By row, for all of `rows`: 1 in the odd ones. */
export function oddFlags(rows: Int32Array, odd: ArrayLike<number>): Int32Array {
  const flags = new Int32Array((rows.at(-1) ?? 0) + 1);
  for (let i = 0; i < odd.length; i++) flags[odd[i]!] = 1;
  return flags;
}

/** These numbers, in which NaN is a value where `flags` has 1, and else a missing one. */
export function withNaNsAt(numbers: Float64Array, flags: Int32Array): ValueColumn {
  return columnOfNumbersOr(numbers, (row) => (flags[row] === 1 ? Number.NaN : undefined));
}
