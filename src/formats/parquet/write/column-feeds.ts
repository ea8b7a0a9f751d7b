/** Says how a column of a batch gets into the cells of a column of Parquet, if it can. */

import { BATCH_ROWS_MAX, type Column, type NumberColumn, valueAt } from "../../../api/batch.ts";
import type { ColumnType } from "../../records/column-types.ts";
import { NumberCells, TextCells, textBytesOf } from "./cells.ts";
import type { ColumnCells, ColumnFeed } from "./record-groups.ts";

/** A column of the output. */
export interface FedColumn {
  readonly type: ColumnType;
  readonly cells: ColumnCells;
  /** Converts a value of a record, or throws. */
  readonly store: (value: unknown) => unknown;
}

/** For numbers that become whole cells: the factor, and the greatest result. */
const WHOLES: Readonly<Record<string, readonly [factor: number, most: number]>> = {
  "number int": [1, Number.MAX_SAFE_INTEGER],
  "number int32": [1, 2 ** 31 - 1],
  "date date": [1000, Number.MAX_SAFE_INTEGER],
};

/**
 * Undefined if the rows must come as records, as if one is refused. `source` is undefined if the
 * records lack the field.
 */
export function feedOf(
  { type: { kind }, cells, store }: FedColumn,
  source: Column | undefined,
  all: Int32Array,
): ColumnFeed | undefined {
  if (!(cells instanceof NumberCells || cells instanceof TextCells)) return undefined;
  if (source === undefined) return { add: (rows) => cells.addNulls(rows.length) };
  if (cells instanceof TextCells) {
    if (source.kind !== "text" || kind !== "string") return undefined;
    return {
      bytesOf: (rows) => textBytesOf(source, rows),
      add: (rows, bytes) => cells.addTexts(source, rows, bytes),
    };
  }
  if (source.kind === "bigint" && kind === "int") {
    return { add: (rows) => cells.addBigints(source, rows) };
  }
  if (source.kind === "number" || source.kind === "date") {
    const [factor = 1, most] = WHOLES[`${source.kind} ${kind}`] ?? [];
    const areFloats = source.kind === "number" && kind === "float";
    if (areFloats || (most !== undefined && areWhole(source, all, most / factor - 1))) {
      return { add: (rows) => cells.addNumbers(source, rows, factor) };
    }
  }
  const stored = new Array<unknown>(BATCH_ROWS_MAX);
  try {
    for (const row of all) stored[row] = store(valueAt(source, row));
  } catch {
    // The record is refused again when it comes alone, and then its place is known.
    return undefined;
  }
  return {
    add(rows) {
      for (const row of rows) cells.add(stored[row]);
    },
  };
}

/** Whether each number is missing, or whole and no further from zero than `most`. */
function areWhole({ values }: NumberColumn, rows: Int32Array, most: number): boolean {
  for (let i = 0; i < rows.length; i++) {
    const value = values[rows[i]!]!;
    if (Math.floor(value) < value || Math.abs(value) > most) return false;
  }
  return true;
}
