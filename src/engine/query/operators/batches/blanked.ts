/**
 * Where an outer join has no match, the columns of the other side hold anything. This makes them
 * `undefined` there without copying a text, so that a dictionary keeps its codes.
 */

import {
  type Column,
  columnOfDecimals,
  NO_COLUMN,
  type NumberColumn,
  type TextColumn,
} from "../../../../api/batch.ts";
import { noteFastPath } from "../../../../base/fast-paths.ts";
import { type Origin, origins } from "./columns.ts";
import { type Buffers, NEW_BUFFERS } from "./gathered.ts";

export function canBlank(column: Column): boolean {
  if (column.kind !== "values") return column.kind !== "bigint";
  return column === NO_COLUMN || column.decimals !== undefined;
}

/** The column with `undefined` in those of these rows in which `present` is negative. */
export function blanked(
  column: Column,
  present: Int32Array,
  rows: Int32Array,
  buffers: Buffers = NEW_BUFFERS,
): Column {
  const length = (rows.at(-1) ?? 0) + 1;
  if (column.kind === "values") {
    if (column.decimals === undefined) return NO_COLUMN;
    const { unscaled, scale } = column.decimals;
    return columnOfDecimals(blanked(unscaled, present, rows, buffers) as NumberColumn, scale);
  }
  noteFastPath("blanked columns", rows.length);
  if (column.kind !== "text") {
    const { kind, values: given } = column as NumberColumn;
    const values = new Float64Array(buffers.takeBuffer(8 * length), 0, length);
    blankNumbers(given, present, rows, values);
    return { kind, values, mayLack: true };
  }
  const { bytes, places, codes } = column;
  const at = (row: number) => (present[row]! < 0 ? undefined : column.at(row));
  const missing = codes && [0, places.length / 2 - 1].find((code) => places[2 * code + 1]! < 0);
  const size = missing === undefined ? 2 * length : length;
  const own = new Int32Array(buffers.takeBuffer(4 * size), 0, size);
  if (missing === undefined) {
    blankPlaces(column, present, rows, own);
    return { kind: "text", bytes, places: own, codes: undefined, at };
  }
  blankCodes(codes!, missing, present, rows, own);
  const coded: Column = { kind: "text", bytes, places, codes: own, at };
  // Such a dictionary is a column of the join's table.
  if (codes === present) origins.set(coded, { table: tableOf(places), indices: own, path: "" });
  return coded;
}

const tables = new WeakMap<Int32Array, Origin["table"]>();

function tableOf(places: Int32Array): Origin["table"] {
  if (!tables.has(places)) tables.set(places, { length: places.length / 2 });
  return tables.get(places)!;
}

function blankNumbers(from: Float64Array, present: Int32Array, rows: Int32Array, to: Float64Array) {
  for (let i = 0; i < rows.length; i++) {
    const row = rows[i]!;
    to[row] = present[row]! < 0 ? Number.NaN : from[row]!;
  }
}

/** It has no branch, which would often be mispredicted. */
function blankCodes(
  codes: Int32Array,
  missing: number,
  present: Int32Array,
  rows: Int32Array,
  to: Int32Array,
): void {
  for (let i = 0; i < rows.length; i++) {
    const row = rows[i]!;
    const absent = present[row]! >> 31;
    to[row] = (codes[row]! & ~absent) | (missing & absent);
  }
}

function blankPlaces(
  { places, codes }: TextColumn,
  present: Int32Array,
  rows: Int32Array,
  to: Int32Array,
): void {
  for (let i = 0; i < rows.length; i++) {
    const row = rows[i]!;
    const at = 2 * (codes === undefined ? row : codes[row]!);
    to[2 * row] = present[row]! < 0 ? 0 : places[at]!;
    to[2 * row + 1] = present[row]! < 0 ? -1 : places[at + 1]!;
  }
}
