/**
 * Finds the columns of the job in a file, by their names or numbers. A column that is missing, or
 * whose name fits two columns, is an error that lists the columns of the file.
 */

import type { SheafError } from "../../../../../base/error.ts";
import { counted } from "../../../../../base/wording/numbers.ts";
import { nearest } from "../../../../../base/wording/suggest.ts";
import { columnIndexes } from "../../../columns.ts";
import type { InputFile } from "../../../input.ts";
import { unreadableCsv } from "../unreadable-csv.ts";
import type { WantedColumn } from "./csv-columns.ts";

/** A column of the job in a file. */
export interface FoundColumn extends WantedColumn {
  /** The index of its field; -1 if the file does not have the column, and it is optional. */
  readonly field: number;
}

/** How many names a message lists. */
const NAMES_SHOWN_MAX = 30;

/**
 * `names` are the header's names, or empty strings without a header. `distinct` are the same names
 * made unique.
 */
export function findColumns(
  file: InputFile,
  wanted: readonly WantedColumn[],
  names: readonly string[],
  hasHeader: boolean,
  distinct: readonly string[],
): FoundColumn[] {
  const isByOrder = !hasHeader && wanted.every(({ column }) => typeof column === "string");
  if (isByOrder && wanted.length > 0) return columnsInOrder(file, wanted, names.length);
  return wanted.map((column) => ({
    ...column,
    field: fieldOf(file, column, names, hasHeader, distinct),
  }));
}

function fieldOf(
  file: InputFile,
  { column, kind, isOptional }: WantedColumn,
  names: readonly string[],
  hasHeader: boolean,
  distinct: readonly string[],
): number {
  const { length } = names;
  if (typeof column === "number") {
    if (column <= length) return column - 1;
    if (isOptional) return -1;
    const why = `it has ${counted(length, "column")}, and the job wants column ${column}`;
    throw unreadableCsv(file, why, "Correct the number in csv({ columns }).");
  }
  if (!hasHeader) {
    const why = `it has no header, and the job wants the column "${column}"`;
    throw unreadableCsv(file, why, `Give its number instead: { column: 1, type: "string" }.`);
  }
  const indexes = columnIndexes(column, names);
  if (indexes.length === 1) return indexes[0]!;
  if (indexes.length > 1) {
    const found = indexes.map((index) => `"${names[index]!}" (column ${index + 1})`).join(" and ");
    const why = `the column "${column}" may be ${found}`;
    const advice = `Say which by its number: { column: ${indexes[0]! + 1}, type: "${kind}" }.`;
    throw unreadableCsv(file, why, advice);
  }
  if (distinct.includes(column)) return distinct.indexOf(column);
  if (isOptional && nearest(column, names) === undefined) return -1;
  throw noSuchColumn(file, column, names);
}

/** The error for a column that a file does not have. */
export function noSuchColumn(
  file: InputFile,
  column: string,
  names: readonly string[],
): SheafError {
  const meant = nearest(column, names);
  const question = meant === undefined ? "" : `Did you mean "${meant}"? `;
  const way = names.length === 1 ? " If it is no table, leave it out of the input." : "";
  return unreadableCsv(file, `it has no column "${column}"`, `${question}${listed(names)}${way}`);
}

/** For a file without a header: the job must name all of its columns, in their order. */
function columnsInOrder(
  file: InputFile,
  wanted: readonly WantedColumn[],
  width: number,
): FoundColumn[] {
  // JavaScript puts properties whose names are numbers first, so the order of the job is lost.
  const isOrdered = !wanted.some(({ name }) => /^\d+$/.test(name));
  if (wanted.length === width && isOrdered) {
    return wanted.map((column, field) => ({ ...column, field }));
  }
  const why = `it has no header and ${counted(width, "column")}, and the job names ${wanted.length}`;
  const advice =
    'Name all columns in their order, or give numbers: { column: 1, type: "string" }. ' +
    "If a line names the columns, say which: csv({ header: 1 }).";
  throw unreadableCsv(file, why, advice);
}

function listed(names: readonly string[]): string {
  const shown = names.filter((name) => name !== "").slice(0, NAMES_SHOWN_MAX);
  const more = names.length > NAMES_SHOWN_MAX ? ", ..." : "";
  return `Its columns are ${shown.map((name) => `"${name}"`).join(", ")}${more}.`;
}
