/**
 * Finds the row that names the columns. Above it, there may be a title and other lines. If the job
 * names columns, the header is the row that has their names. Otherwise it is the first full row,
 * unless its cells look like those below.
 */

import { isEmptyWord, isNumberOrDate } from "../cells/cell-values.ts";
import type { WantedNames } from "./csv-columns.ts";
import { HEADER_ROWS_MAX, type HeadRow, mostFrequent, usualWidth } from "./head-rows.ts";

/** How many rows are compared with the first one. */
const ROWS_MAX = 500;
/** Patterns of data, such as addresses. Names of columns seldom match them. */
const MARKS = [/^\d/, /:\/\//, /\w@\w/, /^\//];
const LOWER_CASE = /^[\p{Ll}\d_ -]+$/u;
/** A column holds numbers or dates if more than this share of its cells are numbers or dates. */
const VALUES_SHARE_MIN = 0.8;

/** Where the rows of a file begin. */
export interface HeaderPlace {
  /** The index of the header; undefined if there is none. */
  readonly header: number | undefined;
  /** The index of the first row with values. */
  readonly first: number;
  /** Whether the header looks like the rows below, so that it may be one of them. */
  readonly isDoubtful?: boolean;
}

/** Finds the header; "unclear" if the first row may be a header or data. */
export function findHeader(rows: readonly HeadRow[], wanted: WantedNames): HeaderPlace | "unclear" {
  const { index, count } = wanted.find(rows.slice(0, HEADER_ROWS_MAX));
  const first = firstFullRow(rows);
  if (count > 0 && (index <= first || !hasValues(rows[index]!))) return below(rows, index);
  const above = rows[first - 1];
  if (above !== undefined) {
    const others = rows.slice(first);
    if (hasRowNames(above, others) || hasRowNumbers(above, others)) return below(rows, first - 1);
  }
  const isHeader = isHeaderByContent(rows, first);
  if (isHeader === undefined) return "unclear";
  if (isHeader === "likely") return { ...below(rows, first), isDoubtful: true };
  return isHeader ? below(rows, first) : { header: undefined, first };
}

/**
 * Whether a row has numbers or dates, as a row of totals does. Such a row is not a header, even if
 * it contains a column name.
 */
function hasValues({ cells }: HeadRow): boolean {
  return cells.some((cell) => isNumberOrDate(cell) && !isYear(cell));
}

function isYear(name: string): boolean {
  return /^(?:19|20)\d\d$/.test(name.trim());
}

/** The data begins below the header, or below its underline, which `sqlcmd` writes. */
function below(rows: readonly HeadRow[], header: number): HeaderPlace {
  const next = rows[header + 1]?.cells ?? [];
  const isUnderlined = next.length > 0 && next.every((cell) => /^ *-{2,} *$/.test(cell));
  return { header, first: header + (isUnderlined ? 2 : 1) };
}

/** Whether the first column has row numbers and no header cell, as R writes it. */
export function hasRowNames(header: HeadRow, rows: readonly HeadRow[]): boolean {
  const width = header.cells.length + 1;
  return (
    rows.length > 0 &&
    rows.every(({ cells }, index) => cells.length === width && cells[0] === String(index + 1))
  );
}

/** Whether the first column has row numbers and an empty header cell, as pandas writes it. */
function hasRowNumbers({ cells: [corner, ...names] }: HeadRow, rows: readonly HeadRow[]): boolean {
  return (
    corner === "" && names.every(isFull) && rows.every(({ cells }, row) => cells[0] === String(row))
  );
}

/**
 * The index of the first row that has text in most of the columns. A title fills only a few cells.
 * Rows may end with separators that the header does not have.
 */
export function firstFullRow(rows: readonly HeadRow[]): number {
  const width = usualWidth(rows);
  const usual = rows.filter(({ cells }) => cells.length === width);
  const used = Math.max(...usual.map(({ cells }) => 1 + cells.findLastIndex(isFull)));
  const filled = mostFrequent(usual.map(({ cells }) => cells.filter(isFull).length));
  const index = rows.findIndex(
    ({ cells }) => cells.length >= used && cells.filter(isFull).length * 2 > filled,
  );
  return Math.max(0, index);
}

function isFull(cell: string): boolean {
  return cell.trim() !== "";
}

/**
 * Whether a row names the columns; undefined if that is unclear. Each cell is compared with the
 * column below it. Text above numbers or dates is a name, and so is a lower-case word above cells
 * that are not lower case. A number above numbers is data, and so is a text that occurs again
 * below. Without any such evidence, the result is "likely".
 */
function isHeaderByContent(
  rows: readonly HeadRow[],
  first: number,
): boolean | "likely" | undefined {
  const header = rows[first];
  if (header === undefined) return true;
  // If files were joined, the header occurs again further below.
  const names = header.cells.join("\n");
  const others = rows
    .slice(first + 1, first + 1 + ROWS_MAX)
    .filter(({ cells }) => cells.join("\n") !== names);
  let hasTextAboveValues = false;
  let looksLikeData = false;
  let hasYears = false;
  let hasLowerCaseName = false;
  for (const [index, name] of header.cells.entries()) {
    const values = others
      .map(({ cells }) => cells[index] ?? "")
      .filter((cell) => !isEmptyWord(cell));
    if (isEmptyWord(name) || values.length === 0) continue;
    const isMost = (test: (cell: string) => boolean): boolean =>
      values.filter(test).length > values.length * VALUES_SHARE_MIN;
    if (isMost(isNumberOrDate)) {
      if (!isNumberOrDate(name)) hasTextAboveValues = true;
      else if (isYear(name)) hasYears = true;
      else looksLikeData = true;
    } else if (
      values.includes(name) ||
      MARKS.some((mark) => mark.test(name) && isMost((cell) => mark.test(cell)))
    ) {
      looksLikeData = true;
    } else if (LOWER_CASE.test(name) && !isMost((cell) => LOWER_CASE.test(cell))) {
      hasLowerCaseName = true;
    }
  }
  if (hasTextAboveValues && !looksLikeData) return true;
  if (looksLikeData && !hasTextAboveValues) return false;
  if (hasTextAboveValues || hasYears) return undefined;
  return hasLowerCaseName || others.length === 0 || "likely";
}
