/** Finds the rows in which a column has a value, and those in which it has null. */

import { type Column, FLAGS, type ValueColumn } from "../../../../api/batch.ts";
import { lacksLong, wordsOf } from "../../../../base/longs.ts";
import { fieldsOf, knownFieldsOf } from "./columns.ts";

/** For each of these rows, 1 if its value is null. The column has none, or has `nonNull`. */
export function nullsIn(column: Column, rows: Int32Array): Int32Array {
  const nulls = new Int32Array((rows.at(-1) ?? 0) + 1);
  if (column.kind !== "values" || column.nonNull === undefined) return nulls;
  markNulls(column.at, missingRows(column.nonNull, rows), nulls);
  return nulls;
}

function markNulls(at: ValueColumn["at"], rows: Int32Array, nulls: Int32Array): void {
  for (let i = 0; i < rows.length; i++) if (at(rows[i]!) === null) nulls[rows[i]!] = 1;
}

/** At least those whose value is missing. */
function missingRows(column: Column, rows: Int32Array): Int32Array {
  if (column.kind === "bigint") return rows;
  if (column.kind === "values") {
    const [present, places] = [knownFieldsOf(column)?.present, column.items?.places];
    if (present) return rowsWhere(rows, (row) => present[row]! < 0);
    if (places) return rowsWhere(rows, (row) => places[2 * row + 1]! < 0);
    return column.decimals ? missingRows(column.decimals.unscaled, rows) : rows;
  }
  if (column.kind !== "text") return rowsWhere(rows, (row) => Number.isNaN(column.values[row]));
  const { places, codes } = column;
  return rowsWhere(rows, (row) => places[2 * (codes === undefined ? row : codes[row]!) + 1]! < 0);
}

/** The rows in which neither the value nor one of its columns is missing. */
export function presentRows(column: Column, rows: Int32Array): Int32Array {
  if (column.kind === "bigint") return rows;
  if (column.kind === "values") {
    const { flags, nonNull } = column;
    if (nonNull) return presentRows(nonNull, rows);
    if (column.decimals) return presentRows(column.decimals.unscaled, rows);
    if (flags) return rowsWhere(rows, (row) => FLAGS[flags[row]!] !== undefined);
    const words = column.longs && wordsOf(column.longs.values);
    if (words) return rowsWhere(rows, (row) => !lacksLong(words, row));
    const present = column.inner?.present;
    if (present && !column.inner!.isList) return rowsWhere(rows, (row) => present[row]! >= 0);
    const columns = fieldsOf(column)?.columns;
    if (columns === undefined) return rowsWhere(rows, (row) => column.at(row) != null);
    return columns.reduce((left, each) => presentRows(each, left), rows);
  }
  if (column.kind !== "text")
    return column.mayLack ? rowsWhere(rows, (row) => !Number.isNaN(column.values[row])) : rows;
  const { places, codes } = column;
  if (hasAllTexts(places, codes, rows)) return rows;
  return rowsWhere(rows, (row) => places[2 * (codes === undefined ? row : codes[row]!) + 1]! >= 0);
}

/** The `filter` of a typed array takes 60 ns for each row. */
function rowsWhere(rows: Int32Array, isKept: (row: number) => boolean): Int32Array {
  const kept = new Int32Array(rows.length);
  let count = 0;
  for (let i = 0; i < rows.length; i++) if (isKept(rows[i]!)) kept[count++] = rows[i]!;
  return kept.subarray(0, count);
}

/** The loop stands alone, since V8 compiles all around it. */
function hasAllTexts(places: Int32Array, codes: Int32Array | undefined, rows: Int32Array): boolean {
  for (let i = 0; i < rows.length; i++)
    if (places[2 * (codes === undefined ? rows[i]! : codes[rows[i]!]!) + 1]! < 0) return false;
  return true;
}
