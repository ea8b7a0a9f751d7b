/**
 * Finds the columns of the job in a file, by their names or numbers. A column that is missing, or
 * whose name fits two columns, is an error that lists the columns of the file.
 */

import type { SheafError } from "../../../base/error.ts";
import { FineDate, needsNanos } from "../../../base/fine-date.ts";
import { counted } from "../../../base/wording/numbers.ts";
import { nearest } from "../../../base/wording/suggest.ts";
import { columnIndexes, exactName } from "../../rows/columns.ts";
import { namesFor, partitionTexts, partitionValue } from "../../rows/partition-values.ts";
import { type TableFile, termsOf, unreadableCsv } from "../unreadable-csv.ts";
import type { WantedColumn } from "./csv-columns.ts";

/** A column of the job in a file. */
export interface FoundColumn extends WantedColumn {
  /** The index of its field; -1 if the file does not have the column. */
  readonly field: number;
  /** Set if the name of a folder gives the value of all rows. */
  readonly folder?: { readonly value: unknown } | undefined;
  /** That value as the folder spells it. */
  readonly folderText?: unknown;
}

/** A column whose cells are all returned as text, even the empty ones. */
export interface TextColumn {
  readonly name: string;
  readonly field: number;
  readonly kind: "text";
  readonly folder?: FoundColumn["folder"];
}

/** The part of the first file's `CsvLayout` with which other files are compared. */
export interface FirstTable {
  readonly headerLine: number | undefined;
  readonly isHeaderDoubtful: boolean;
  readonly named: readonly string[];
  readonly fieldsMin: number;
  readonly columns: readonly FoundColumn[];
  readonly valueColumns: () => boolean[];
}

/** How many names a message lists. */
const NAMES_SHOWN_MAX = 30;
const SEPARATOR = 'If it has several, name their separator: csv({ separator: ":" }), or "blanks". ';

function oneColumnAdvice({ sheet }: TableFile): string {
  return `${sheet === undefined ? SEPARATOR : ""}If it is not a table, leave it out of the input.`;
}

/**
 * `names` are the header's names, or empty strings without a header. `distinct` are the same names
 * made unique.
 */
export function findColumns(
  file: TableFile,
  wanted: readonly WantedColumn[],
  names: readonly string[],
  hasHeader: boolean,
  distinct: readonly string[],
): FoundColumn[] {
  const free = wanted.map((it) => namesFor(file, it, names, wanted));
  const folders = wanted.map(({ column, ...type }, index) => {
    if (typeof column === "number" || (hasHeader && columnIndexes(column, free[index]!).length > 0))
      return undefined;
    // Without a header, a job that names as many columns as the file has means those of the file.
    const isOwn = !hasHeader && wanted.length === names.length;
    const found = isOwn ? undefined : partitionValue(file, { column, ...type });
    const date = found?.value;
    if (type.kind !== "date" || !needsNanos(date)) return found;
    // As in a cell, the type "date" has microseconds.
    return { value: new FineDate(date.getTime(), date.nanos - (date.nanos % 1000)) };
  });
  const own = wanted.filter((_, index) => folders[index] === undefined);
  const isByOrder = !hasHeader && own.every(({ column }) => typeof column === "string");
  if (isByOrder && own.length > 0) checkCount(file, own, names.length);
  let nextField = 0;
  return wanted.map((column, index) => {
    const folder = folders[index];
    if (folder !== undefined) {
      const asText = { column: String(column.column), kind: "string", isOptional: true } as const;
      return { ...column, field: -1, folder, folderText: partitionValue(file, asText)?.value };
    }
    const field = isByOrder
      ? nextField++
      : fieldOf(file, column, free[index]!, { hasHeader, distinct, wanted });
    return { ...column, field };
  });
}

/** The columns of folders that a row gets besides `names`. `fields` are those of the schema. */
export function folderColumns(
  file: TableFile,
  names: readonly string[],
  fields: readonly string[],
): TextColumn[] {
  const own = new Set(names.map(exactName));
  const texts = new Map<string, unknown>(partitionTexts(file));
  for (const column of fields.filter((it) => columnIndexes(it, names).length === 0)) {
    const found = partitionValue(file, { column, kind: "string", isOptional: true });
    if (found !== undefined) texts.set(column, found.value);
  }
  return [...texts]
    .filter(([name]) => !own.has(exactName(name)))
    .map(([name, value]) => ({ name, field: -1, kind: "text", folder: { value: value ?? "" } }));
}

/**
 * Refuses a header that contradicts the first file, which has none and was read in the order of the
 * job's columns.
 */
export async function checkOrder(
  file: TableFile,
  columns: readonly FoundColumn[],
  width: number,
  firstLayout: () => Promise<FirstTable | undefined>,
): Promise<void> {
  const own = columns.filter(({ field }) => field !== -1);
  if (own.length !== width || own.every(({ field }, index) => field === index)) return;
  const first = await firstLayout();
  if (first === undefined || first.headerLine !== undefined) return;
  if (!first.columns.some(({ column }) => typeof column === "string")) return;
  throw unreadableCsv(
    file,
    "its header has the columns in another order than the job, and the first file has no header",
    "Name the columns in the order of the files, or give the first file a header.",
  );
}

interface Table {
  readonly hasHeader: boolean;
  readonly distinct: readonly string[];
  readonly wanted: readonly WantedColumn[];
}

function fieldOf(
  file: TableFile,
  { column, kind, isOptional }: WantedColumn,
  names: readonly string[],
  { hasHeader, distinct, wanted }: Table,
): number {
  const { length } = names;
  if (typeof column === "number") {
    if (column <= length) return column - 1;
    if (isOptional) return -1;
    const why = `it has ${counted(length, "column")}, and the job wants column ${column}`;
    throw unreadableCsv(file, why, `Correct the number in ${termsOf(file).format}({ columns }).`);
  }
  if (!hasHeader) {
    const why = `it has no header, and the job wants the column "${column}"`;
    throw unreadableCsv(file, why, `Give its number instead: { column: 1, type: "string" }.`);
  }
  const indexes = columnIndexes(column, names);
  // A job that reads `id_3` too means the first of two columns `id`.
  const isReadApart = (at: number) =>
    columnIndexes(distinct[at]!, names).length === 0 &&
    wanted.some((it) => it.column === distinct[at]);
  if (indexes.length > 0 && indexes.slice(1).every(isReadApart)) return indexes[0]!;
  if (indexes.length > 1) {
    const found = indexes.map((index) => `"${names[index]!}" (column ${index + 1})`).join(" and ");
    const why = `the column "${column}" may be ${found}`;
    const advice = `Say which by its number: { column: ${indexes[0]! + 1}, type: "${kind}" }.`;
    throw unreadableCsv(file, why, `${advice} Or rename one in the file.`);
  }
  if (distinct.includes(column)) return distinct.indexOf(column);
  // numpy and VCF write their headers as comments.
  if (columnIndexes(column, [names[0]?.replace(/^#/, "") ?? ""]).length > 0) return 0;
  // A similar name is no typo if the job reads that column too.
  const taken = new Set(wanted.flatMap((it) => columnIndexes(String(it.column), names)));
  const others = names.filter((_, index) => !taken.has(index));
  if (isOptional && nearest(column, others) === undefined) return -1;
  throw noSuchColumn(file, column, names);
}

/** The error for a column that a file does not have. */
export function noSuchColumn(
  file: TableFile,
  column: string,
  names: readonly string[],
): SheafError {
  const meant = nearest(column, names);
  const question = meant === undefined ? "" : `Did you mean "${meant}"? `;
  const way = names.length === 1 ? ` ${oneColumnAdvice(file)}` : "";
  return unreadableCsv(file, `it has no column "${column}"`, `${question}${listed(names)}${way}`);
}

/** For a file without a header: the job must name all of its columns, in their order. */
function checkCount(file: TableFile, wanted: readonly WantedColumn[], width: number): void {
  // JavaScript puts properties whose names are numbers first, so the order of the job is lost.
  const isOrdered = !wanted.some(({ name }) => /^\d+$/.test(name));
  if (wanted.length === width && isOrdered) return;
  const why = `it has no header and ${counted(width, "column")}, and the job names ${wanted.length}`;
  if (width === 1) throw unreadableCsv(file, why, oneColumnAdvice(file));
  const { format, line } = termsOf(file);
  const advice =
    'Name all columns in their order, or give numbers: { column: 1, type: "string" }. ' +
    `If a ${line} names the columns, say which: ${format}({ header: 1 }).`;
  throw unreadableCsv(file, why, advice);
}

function listed(names: readonly string[]): string {
  const shown = names.filter((name) => name !== "").slice(0, NAMES_SHOWN_MAX);
  const more = names.length > NAMES_SHOWN_MAX ? ", ..." : "";
  return `Its columns are ${shown.map((name) => `"${name}"`).join(", ")}${more}.`;
}
