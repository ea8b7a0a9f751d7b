/**
 * A function that must run as written, and whose result follows from some dictionary columns alone,
 * is called once for each combination of their codes in a batch.
 */

import {
  BATCH_ROWS_MAX,
  type Batch,
  type Column,
  type Fields,
  FLAGS,
} from "../../../../api/batch.ts";
import { noteFastPath } from "../../../../base/fast-paths.ts";
import { AS_LIST, type FieldUses } from "../../expressions/uses.ts";
import { fieldsOf } from "./columns.ts";

const COMBINATIONS_MAX = 2 ** 18;

/** By combination: its first row, plus 1. All are 0 between two calls. */
let firstRows: Int32Array | undefined;

export class DistinctRows {
  /** By row: the first one with the same codes. */
  readonly firsts: Int32Array = new Int32Array(BATCH_ROWS_MAX);
  readonly #combinations = new Int32Array(BATCH_ROWS_MAX);
  readonly #rows = new Int32Array(BATCH_ROWS_MAX);

  /** The first row of each combination. Undefined if that would spare few calls. */
  of(batch: Batch, uses: FieldUses): Int32Array | undefined {
    const [{ rows }, combinations] = [batch, this.#combinations];
    const columns = usedColumns(batch, uses).map(codesOf);
    const all = columns.reduce((product, it) => product * (it?.size ?? Infinity), 1);
    if (columns.length === 0 || all > COMBINATIONS_MAX || rows.length === 0) return undefined;
    combinations.fill(0, 0, rows.length);
    for (const it of columns) combine(it!.codes, it!.size, rows, combinations);
    firstRows ??= new Int32Array(COMBINATIONS_MAX);
    const count = this.#list(rows, firstRows);
    if (2 * count > rows.length) return undefined;
    noteFastPath("distinct rows", rows.length);
    return this.#rows.subarray(0, count);
  }

  /** Those of `rows` that equal one of these first rows. `to` may hold the latter. */
  withEqual(chosen: Int32Array, rows: Int32Array, to: Int32Array): Int32Array {
    const [isChosen, { firsts }] = [new Uint8Array(rows.at(-1)! + 1), this];
    for (const row of chosen) isChosen[row] = 1;
    let count = 0;
    for (let i = 0; i < rows.length; i++) {
      to[count] = rows[i]!;
      count += isChosen[firsts[rows[i]!]!]!;
    }
    return to.subarray(0, count);
  }

  #list(rows: Int32Array, known: Int32Array): number {
    const [combinations, { firsts }, listed] = [this.#combinations, this, this.#rows];
    let count = 0;
    for (let i = 0; i < rows.length; i++) {
      if (known[combinations[i]!] === 0) {
        known[combinations[i]!] = rows[i]! + 1;
        listed[count++] = rows[i]!;
      }
      firsts[rows[i]!] = known[combinations[i]!]! - 1;
    }
    for (let i = 0; i < rows.length; i++) known[combinations[i]!] = 0;
    return count;
  }
}

/** A field that has no column is undefined. */
function usedColumns({ names, columns }: Fields, uses: FieldUses): (Column | undefined)[] {
  return Array.from(uses).flatMap(([name, use]) => {
    if (name === AS_LIST) return [];
    const column = columns[names.indexOf(name)];
    const fields = column && fieldsOf(column);
    return fields && typeof use === "object" ? usedColumns(fields, use) : [column];
  });
}

function codesOf(column: Column | undefined): { codes: Int32Array; size: number } | undefined {
  if (column?.kind === "values") return column.flags && { codes: column.flags, size: FLAGS.length };
  if (column?.kind !== "text") return undefined;
  return column.codes && { codes: column.codes, size: column.places.length / 2 };
}

function combine(codes: Int32Array, size: number, rows: Int32Array, to: Int32Array): void {
  for (let i = 0; i < rows.length; i++) to[i] = to[i]! * size + codes[rows[i]!]!;
}
