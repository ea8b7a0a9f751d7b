/**
 * Finds the row that names the columns. Above it, there may be a title and other lines. If the job
 * names columns, the header is the row that has their names. Otherwise it is the first full row,
 * unless its cells look like those below.
 */

import { isEmptyWord, isNumberOrDate } from "../cells/cell-values.ts";
import { isClearComment, isDrawn, isFull, isUnit } from "../lines/line-forms.ts";
import type { WantedNames } from "./csv-columns.ts";
import {
  HEADER_ROWS_MAX,
  type HeadRow,
  hasValuesIn,
  mostFrequent,
  usedWidth,
  usualWidth,
  VALUES_SHARE_MIN,
  valueColumns,
} from "./head-rows.ts";

/** How many rows are compared with the first one. */
const ROWS_MAX = 500;
/** Patterns of data, such as addresses. Names of columns seldom match them. */
const MARKS = [/^\d/, /:\/\//, /\w@\w/, /^\//];
const LOWER_CASE = /^[\p{Ll}\d_ -]+$/u;

/** Where the rows of a file begin. */
export interface HeaderPlace {
  /** The index of the header; undefined if there is none. */
  readonly header: number | undefined;
  /** The index of the first row with values. */
  readonly first: number;
  /** Whether the header looks like the rows below, so that it may be one of them. */
  readonly isDoubtful?: boolean;
  /** Whether neither the job's names nor numbers below it show that it is the header. */
  readonly isWeak?: boolean;
  /** Whether it has values beside one name, which a cell of data may equal. */
  readonly mayBeChance?: boolean;
}

/** Finds the header; "unclear" if the first row may be a header or data. */
export function findHeader(rows: readonly HeadRow[], wanted: WantedNames): HeaderPlace | "unclear" {
  const { index, count } = wanted.find(rows.slice(0, HEADER_ROWS_MAX));
  let first = firstFullRow(rows);
  if (count > 0 && !hasValues(rows[index]!)) return below(index);
  if (count > 0 && index <= first) return { ...below(index), mayBeChance: count === 1 };
  const above = rows[first - 1];
  if (above !== undefined) {
    const others = rows.slice(first);
    if (hasRowNames(above, others) || hasRowNumbers(above, others)) return below(first - 1);
  }
  first = afterTitles(rows, first);
  const isHeader = isHeaderByContent(rows, first);
  if (isHeader === undefined) return "unclear";
  if (isHeader === true) return below(first);
  if (isHeader !== false)
    return { ...below(first), isWeak: true, isDoubtful: isHeader === "likely" };
  // Rows may have more fields than their header, and the first rows fewer than the others.
  first = firstDataRow(rows);
  const before = rows[first - 1];
  const isNames =
    before !== undefined &&
    before.linesAfter + 1 === rows[first]!.line &&
    before.cells.length > 1 &&
    before.cells.every((cell) => isFull(cell) && !cell.startsWith(" ")) &&
    !hasValues(before);
  return isNames ? below(first - 1) : { header: undefined, first };
}

/**
 * Moves on from a full row to a header below it, if the full rows before that header are comments,
 * or titles with more separators than the table has.
 */
function afterTitles(rows: readonly HeadRow[], first: number): number {
  const width = usualWidth(rows);
  const isTitle = ({ text, cells }: HeadRow) =>
    isClearComment(text) || (cells.length !== width && !hasValuesIn(cells, [true]));
  let next = first;
  while (next < Math.min(HEADER_ROWS_MAX, rows.length - 1) && isTitle(rows[next]!)) next++;
  if (next === first) return first;
  // Units are the header only below a line that cannot be one.
  const isHeader = rows[next - 1]!.cells.length > width || linesOfHeader(rows.slice(next)) === 0;
  return isHeader && isHeaderByContent(rows, next) === true ? next : first;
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

function below(header: number): HeaderPlace {
  return { header, first: header + 1 };
}

/** How many of the rows below a header belong to it: its underline, and its units. */
export function linesOfHeader(rows: readonly HeadRow[]): number {
  let count = 0;
  for (const { text, cells } of rows.slice(0, 2)) {
    const isUnderline = isDrawn(text) || cells.every((cell) => /^ *-{2,} *$/.test(cell));
    if (!isUnderline && !areUnits(cells, rows.slice(count + 1))) break;
    count++;
  }
  return count;
}

/** Whether a row has no number or date, and mostly units, some of them above numbers or dates. */
function areUnits(cells: readonly string[], below: readonly HeadRow[]): boolean {
  if (cells.some((cell) => /^[\d.]+$/.test(cell))) return false;
  const full = cells.filter((cell) => !isEmptyWord(cell) && cell.trim() !== "-");
  const units = full.filter(isUnit).length;
  if (units === 0 || full.some(isNumberOrDate)) return false;
  const columns = valueColumns(below);
  const aboveValues = cells.filter((cell, field) => columns[field] && isUnit(cell)).length;
  return aboveValues > 1 || (aboveValues === 1 && units === full.length);
}

/**
 * Whether the first column names the rows and has no header cell, as R writes it. The names are the
 * numbers of the rows, or they all differ and the header is in quotes like them, or indented.
 */
export function hasRowNames(header: HeadRow, rows: readonly HeadRow[]): boolean {
  const width = header.cells.length + 1;
  if (rows.length === 0 || rows.some(({ cells }) => cells.length !== width)) return false;
  // The numbers are the column `id`, and the rows have a field too many.
  if (/^id$/i.test(header.cells[0]!) && !header.quoted[0] && !isNumberOrDate(rows[0]!.cells[1]!))
    return false;
  const isQuoted = !header.quoted.includes(false) && rows.every(({ quoted }) => quoted[0]);
  // Otherwise each row may just end with a separator.
  const hasLast = rows.some(({ cells }) => isFull(cells.at(-1)!));
  if (areNumbered(rows)) return hasLast || isQuoted;
  return (
    (isQuoted || header.text.startsWith("  ")) &&
    hasLast &&
    new Set(rows.map(({ cells }) => cells[0])).size === rows.length
  );
}

/** A warning if rows that begin with 1, 2, 3 may mean something else than `hasRowNames` says. */
export function rowNamesDoubt(header: HeadRow, rows: readonly HeadRow[]): string | undefined {
  const isLonger = ({ cells }: HeadRow) => cells.length === header.cells.length + 1;
  const isPlain = rows.length > 0 && !header.quoted[0] && !/^id$/i.test(header.cells[0]!);
  if (!isPlain || !rows.every(isLonger) || !areNumbered(rows)) return undefined;
  if (!hasRowNames(header, rows))
    return "its rows end with a separator; say whether 1, 2, 3 are their names with csv({ rowNames })";
  if (!rows.every(({ text }) => /^\d+,\d+\s*$/.test(text))) return undefined;
  return `${rows[0]!.text.trim()} is read as a row's name and value; use csv({ decimal: "," }) or csv({ rowNames: true })`;
}

function areNumbered(rows: readonly HeadRow[]): boolean {
  return rows.every(({ cells }, index) => cells[0]!.trim() === String(index + 1));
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
  if (rows[0]?.cells.length === width && rows[0].cells.every(isFull)) return 0;
  const usual = rows.filter(({ cells }) => cells.length === width);
  const used = usedWidth(rows);
  const filled = mostFrequent(usual.map(({ cells }) => cells.filter(isFull).length));
  const index = rows.findIndex(
    ({ cells }) => cells.length >= used && cells.filter(isFull).length * 2 > filled,
  );
  return Math.max(0, index);
}

/**
 * The index of the first row that has the numbers or dates of the table, although it may have too
 * few cells to be a full row. A line with a single date is a title.
 */
export function firstDataRow(rows: readonly HeadRow[]): number {
  const full = firstFullRow(rows);
  const columns = full === 0 ? [] : valueColumns(rows.slice(full));
  const isData = ({ cells }: HeadRow) => cells.length > 1 && hasValuesIn(cells, columns);
  const index = rows.slice(0, full).findIndex(isData);
  return index === -1 ? full : index;
}

/**
 * Whether a row names the columns; undefined if that is unclear. Each cell is compared with the
 * column below it. Text above numbers or dates is a name, and so is a lower-case word above cells
 * that are not lower case. A number above numbers is data, and so is a text that occurs again
 * below. Without any such evidence, the result is "likely"; it is "weak" if only the case speaks
 * for a header, or if no row follows.
 */
function isHeaderByContent(
  rows: readonly HeadRow[],
  first: number,
): boolean | "weak" | "likely" | undefined {
  const header = rows[first];
  if (header === undefined) return true;
  // If files were joined, the header occurs again further below, perhaps in another order.
  const names = new Set(header.cells.map((cell) => cell.toLowerCase()));
  const isName = (cell: string) => names.has(cell.toLowerCase());
  const others = rows
    .slice(first + 1, first + 1 + ROWS_MAX)
    .filter(
      ({ cells }) => !cells.every(isName) || new Set(cells).size < names.size || hasValues(header),
    );
  let hasTextAboveValues = false;
  let looksLikeData = false;
  let hasYears = false;
  let hasNull = false;
  let hasLowerCaseName = false;
  for (const [index, name] of header.cells.entries()) {
    const mayBeData = () =>
      isNumberOrDate(name) ||
      MARKS.some((mark) => mark.test(name)) ||
      others.some(({ cells }) => cells[index] === name);
    // Once there is text above values, only a cell that looks like data changes the answer.
    if (hasTextAboveValues && !mayBeData()) continue;
    const values = others
      .map(({ cells }) => cells[index] ?? "")
      .filter((cell) => !isEmptyWord(cell));
    if (!isFull(name) || values.length === 0) continue;
    const isMost = (test: (cell: string) => boolean): boolean => {
      let left = values.length;
      return values.every((cell) => test(cell) || --left > values.length * VALUES_SHARE_MIN);
    };
    if (isEmptyWord(name)) {
      hasNull ||= isMost(isNumberOrDate);
    } else if (isMost(isNumberOrDate)) {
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
  if ((looksLikeData || hasNull) && !hasTextAboveValues) return false;
  if (hasTextAboveValues || hasYears) return undefined;
  if (others.length === 0) return hasValues(header) ? false : "weak";
  return hasLowerCaseName ? "weak" : "likely";
}
