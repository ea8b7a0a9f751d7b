/**
 * Decides where the table in a file begins and what names its columns: by the job's `header`, by
 * the content of the file (`detect-header.ts`), and by the input's first file.
 *
 * What always holds: rows that look like the data below them are never taken for titles.
 */

import { looseName } from "../../rows/columns.ts";
import { isNumberOrDate } from "../cells/cell-values.ts";
import type { CsvOptions } from "../csv-types.ts";
import { isFull } from "../lines/line-forms.ts";
import { type TableFile, termsOf, unreadableCsv } from "../unreadable-csv.ts";
import type { WantedNames } from "./csv-columns.ts";
import { findHeader, firstDataRow, firstFullRow, type HeaderPlace } from "./detect-header.ts";
import type { FirstTable } from "./find-columns.ts";
import { type HeadRow, hasValuesIn, usualWidth, valueColumns } from "./head-rows.ts";

/** So many full rows above a header are more than the lines of a title, whatever they hold. */
const TITLE_ROWS_MAX = 5;

export interface TablePlace extends HeaderPlace {
  /** The layout of the first file, if this file has its columns and no header of its own. */
  readonly continues?: FirstTable;
  readonly warning?: string;
}

/** `rows` are not empty, and hold a `header` that the job names by its line. */
export async function placeTable(
  file: TableFile,
  rows: readonly HeadRow[],
  option: CsvOptions["header"],
  wanted: WantedNames,
  firstLayout: () => Promise<FirstTable | undefined>,
): Promise<TablePlace> {
  const { format, line } = termsOf(file);
  if (option === false) return { header: undefined, first: 0 };
  if (typeof option === "number") {
    const index = rows.findIndex((row) => row.line === option);
    if (index !== -1) return { header: index, first: index + 1 };
    const why = `${line} ${option}, which should be the header, is empty or far below`;
    throw unreadableCsv(file, why, `Correct ${format}({ header }).`);
  }
  const continues = option === "first" ? await firstLayout() : undefined;
  if (continues !== undefined) return { header: undefined, first: 0, continues };
  const place = findHeader(rows, wanted);
  if (option !== undefined) {
    if (place !== "unclear" && place.header !== undefined) {
      return checked(file, rows, { ...place, isDoubtful: false });
    }
    const header = Math.min(firstFullRow(rows), firstDataRow(rows));
    return { header, first: header + 1 };
  }
  const isSure = place !== "unclear" && place.header !== undefined && place.isWeak !== true;
  const first = isSure ? undefined : await firstLayout();
  const compared = first && byFirstFile(file, rows, place, first);
  if (compared !== undefined) return compared;
  if (place !== "unclear") {
    const other = place.mayBeChance ? await firstLayout() : undefined;
    return {
      ...checked(file, rows, place),
      ...(other && doubtOf(file, rows[place.header!]!, other)),
    };
  }
  const why = `${shown(file, rows[firstFullRow(rows)]!)} may name the columns, or be the first row`;
  const advice = `Say which: ${format}({ header: true }) or ${format}({ header: false }).`;
  throw unreadableCsv(file, why, advice);
}

/** A warning if the header of a later file would also be a row of the first one. */
function doubtOf(file: TableFile, header: HeadRow, first: FirstTable): { warning?: string } {
  const isRow = hasValuesIn(header.cells, first.valueColumns());
  if (!isRow || first.named.some(isNumberOrDate)) return {};
  const advice = `if it is a row, use ${termsOf(file).format}({ header: "first" })`;
  return { warning: `${file.name}: ${shown(file, header)} is read as a header; ${advice}` };
}

/** Places a table that shows no clear header; undefined if the first file does not help. */
function byFirstFile(
  file: TableFile,
  rows: readonly HeadRow[],
  place: HeaderPlace | "unclear",
  first: FirstTable,
): TablePlace | undefined {
  const hasNone = place !== "unclear" && place.header === undefined;
  const index = place === "unclear" ? firstFullRow(rows) : (place.header ?? place.first);
  const row = rows[index]!;
  const names = new Set(first.named.filter(isFull).map(looseName));
  if (!hasNone && row.cells.some((cell) => names.has(looseName(cell)))) return undefined;
  const width = usualWidth(rows.slice(index));
  if (width < first.fieldsMin || width > first.named.length) return undefined;
  if (first.headerLine === undefined) return { header: undefined, first: index };
  const isData = hasNone || hasValuesIn(row.cells, first.valueColumns());
  if (isData && !first.isHeaderDoubtful) {
    return { header: undefined, first: index, continues: first };
  }
  throw unreadableCsv(
    file,
    `${shown(file, row)} is not the header of the first file, and may be a row`,
    'Say which files have a header: csv({ header: "first" }), true for all, or false for none.',
  );
}

/** Refuses a header that has rows of the table above it, as in a file that was sorted. */
function checked(file: TableFile, rows: readonly HeadRow[], place: HeaderPlace): HeaderPlace {
  if (!hasRowsAbove(rows, place)) return place;
  const header = rows[place.header!]!;
  const [{ line, cells }] = rows as [HeadRow];
  const terms = termsOf(file);
  const other =
    cells.length === header.cells.length
      ? "Otherwise, move the header to the top."
      : "If the rows differ in their fields, split the file there, or use csv({ ragged: true " +
        `}) with header: ${line} or header: false.`;
  throw unreadableCsv(
    file,
    `${shown(file, header)} seems to name the columns, but the ${terms.line}s above it look like ${file.sheet === undefined ? "rows" : "data"}`,
    `To leave them out, use ${terms.format}({ header: ${header.line} }). ${other}`,
  );
}

function hasRowsAbove(
  rows: readonly HeadRow[],
  { header = 0, first, isDoubtful }: HeaderPlace,
): boolean {
  const above = rows.slice(0, header);
  if (header === 0) return false;
  const { cells: names } = rows[header]!;
  const columns = valueColumns(first < rows.length ? rows.slice(first) : above);
  const isData = above.map(({ cells }) => hasValuesIn(cells, columns));
  // A program has added a column, and has written a new header.
  const hasOlderHeader = above.some(
    ({ cells }, index) =>
      isData[index + 1] === true &&
      cells.filter((cell) => isFull(cell) && names.includes(cell)).length > 1,
  );
  if (hasOlderHeader) return true;
  const width = above[0]!.cells.length;
  const isBlock = above.every(
    ({ cells, linesAfter }, index) =>
      cells.length === width &&
      cells.filter(isFull).length > Math.max(1, width / 2) &&
      rows[index + 1]!.line === linesAfter + 1,
  );
  // Pairs of a name and a value are the usual lines above a table.
  const isWide = width > 2 && width === names.length;
  return (
    isBlock &&
    ((isDoubtful === true && header > 1) ||
      (!isData.includes(false) && (header > 1 || isWide)) ||
      (isWide && header > TITLE_ROWS_MAX))
  );
}

function shown(file: TableFile, { line, cells }: HeadRow): string {
  return `${termsOf(file).line} ${line} (${cells.join(" | ").slice(0, 100)})`;
}
