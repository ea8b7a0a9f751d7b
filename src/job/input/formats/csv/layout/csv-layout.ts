/**
 * The layout of a CSV file: its grammar, its header, where the columns of the job are, and how it
 * spells values. The layout depends only on the head of the file (its first 64 KiB), so all splits
 * of a file are read in the same way on any machine.
 */

import { sizeInWords } from "../../../../../base/wording/size.ts";
import { columnIndexes } from "../../../columns.ts";
import type { InputFile } from "../../../input.ts";
import { HEAD_BYTES } from "../../../read/file-head.ts";
import type { Spelling } from "../cells/cell-values.ts";
import { type CsvGrammar, DRAWN_LINE } from "../csv-grammar.ts";
import type { RowSchema } from "../rows/schema-rows.ts";
import { unreadableCsv } from "../unreadable-csv.ts";
import { columnsNamed, type WantedColumn, WantedNames } from "./csv-columns.ts";
import { type CsvEncoding, csvEncoding } from "./csv-encoding.ts";
import { detectGrammar, type GrammarOptions, type ParsedHead } from "./detect-grammar.ts";
import { findHeader, firstFullRow, type HeaderPlace, hasRowNames } from "./detect-header.ts";
import { isPadded } from "./detect-padding.ts";
import { detectSpelling } from "./detect-spelling.ts";
import { type FoundColumn, findColumns } from "./find-columns.ts";
import { type HeadRow, usualWidth } from "./head-rows.ts";

/**
 * The beginning of a JSON object, or of an array of objects. A table may begin with a JSON object
 * too, as PostgreSQL exports columns of JSON; then a separator follows the object.
 */
const JSON_START = /^(?!.*\}[\t;|])\s*(?:\[\s*)?\{\s*(?:"(?:[^"\\]|\\.)*"\s*:|\})/;
const START_BYTES = 1000;

/** The options of `csv()`. Those that are undefined are detected from the head of each file. */
export interface CsvSettings {
  /** Empty if the job names no columns. Rows then have all columns, as text. */
  readonly columns: readonly WantedColumn[];
  /** Checks and converts the rows; only for a job that names no columns. */
  readonly schema: RowSchema | undefined;
  readonly grammar: GrammarOptions;
  /** Whether the files have a header, or the number of its line, from 1. */
  readonly header: boolean | number | undefined;
  readonly encoding: string | undefined;
  readonly spelling: Spelling;
}

export interface CsvLayout {
  readonly grammar: CsvGrammar;
  readonly encoding: CsvEncoding;
  /** The line of the header, from 1; undefined if there is none. */
  readonly headerLine: number | undefined;
  /** Whether the header looks like data, so that it may really be the first data row. */
  readonly isHeaderDoubtful: boolean;
  /** The bytes of the header; empty without a header. */
  readonly header: Buffer;
  /** Where the first row after the header begins. */
  readonly start: number;
  /** How many lines end before `start`. */
  readonly lines: number;
  /** The names of all columns. A column without a name has its number. */
  readonly names: readonly string[];
  /**
   * The minimum number of fields in a row. The last columns may have no names, and rows may lack
   * their cells.
   */
  readonly fieldsMin: number;
  readonly columns: readonly FoundColumn[];
  /** Whether blanks around fields are padding, which is trimmed. */
  readonly isPadded: boolean;
  readonly spelling: Spelling;
  /** The cells of the first row; undefined if the head has none. */
  readonly firstRow: readonly string[] | undefined;
}

/**
 * Finds out the layout of a file from its head, as `readHead` gives it. If the head was converted
 * to UTF-8, `converted` is the encoding of the file.
 */
export async function detectLayout(
  file: InputFile,
  head: Buffer,
  settings: CsvSettings,
  converted?: string,
): Promise<CsvLayout> {
  const encoding = await csvEncoding(file, head, settings.encoding, converted);
  const { markBytes, decodeAny } = encoding;
  const isNamed = settings.grammar.separator !== undefined || settings.header !== undefined;
  if (!isNamed && JSON_START.test(head.toString("latin1", markBytes, markBytes + START_BYTES))) {
    throw unreadableCsv(file, "it holds JSON", "Read it with ndjson().");
  }
  const fields = settings.schema?.fields ?? [];
  // The header is the row that has the names of the schema's fields, or of the job's columns.
  const wanted = new WantedNames(fields.length > 0 ? columnsNamed(fields) : settings.columns);
  const parsed = detectGrammar(
    { bytes: head, start: markBytes, lines: 0, isWhole: head.length < HEAD_BYTES },
    settings.grammar,
    decodeAny,
    wanted,
  );
  const { rows, grammar } = parsed;
  const place = placeOfHeader(file, parsed, settings.header, wanted);
  const header = place.header === undefined ? undefined : rows[place.header]!;
  const below = rows
    .slice(place.first)
    .filter(({ cells }) => cells.length > 1 || !DRAWN_LINE.test(cells[0] ?? ""));
  const headerStart = rows[(place.header ?? 0) - 1]?.next ?? parsed.head.start;
  const before = rows[place.first - 1];
  const named = columnNames(header, below);
  const names = distinctNames(asFields(file, named, fields));
  const columns = findColumns(
    file,
    // An empty file has no columns, and no rows either.
    rows.length === 0 ? [] : settings.columns,
    named,
    header !== undefined,
    names,
  );
  return {
    grammar,
    encoding,
    headerLine: header?.line,
    isHeaderDoubtful: place.isDoubtful === true,
    header: Buffer.from(head.subarray(headerStart, header?.next ?? headerStart)),
    start: before?.next ?? parsed.head.start,
    lines: before?.linesAfter ?? parsed.head.lines,
    names,
    fieldsMin: header === undefined ? named.length : 1 + named.findLastIndex((name) => name !== ""),
    columns,
    isPadded: isPadded(header === undefined ? below : [header, ...below]),
    spelling: detectSpelling(file, below, columns, settings.spelling),
    firstRow: below[0]?.cells,
  };
}

function placeOfHeader(
  file: InputFile,
  { rows, head }: ParsedHead,
  option: boolean | number | undefined,
  wanted: WantedNames,
): HeaderPlace {
  if (rows.length === 0 && !head.isWhole) {
    const why = `its first row is longer than ${sizeInWords(HEAD_BYTES)}`;
    throw unreadableCsv(file, why, "Cut the row.");
  }
  if (rows.length === 0 || option === false) return { header: undefined, first: 0 };
  if (typeof option === "number") {
    const index = rows.findIndex(({ line }) => line === option);
    if (index !== -1) return { header: index, first: index + 1 };
    const why = `line ${option}, which is to name the columns, is empty or far below`;
    throw unreadableCsv(file, why, "Correct csv({ header }).");
  }
  const place = findHeader(rows, wanted);
  if (place !== "unclear" && (option === undefined || place.header !== undefined)) {
    return option === undefined ? place : { ...place, isDoubtful: false };
  }
  const first = firstFullRow(rows);
  if (option === true) return { header: first, first: first + 1 };
  const { line, cells } = rows[first]!;
  const row = cells.join(" | ").slice(0, 100);
  const why = `line ${line} (${row}) may name the columns, or be the first row`;
  throw unreadableCsv(file, why, "Say which: csv({ header: true }) or csv({ header: false }).");
}

/** The names of the columns; empty texts if there is no header. */
function columnNames(header: HeadRow | undefined, below: readonly HeadRow[]): string[] {
  if (header === undefined) return Array.from({ length: usualWidth(below) }, () => "");
  const names = header.cells.map((name) => name.trim());
  return hasRowNames(header, below) ? ["", ...names] : names;
}

/** Renames each column that loosely matches a schema field to the name of that field. */
function asFields(file: InputFile, names: readonly string[], fields: readonly string[]): string[] {
  const renamed = [...names];
  for (const field of fields) {
    const indexes = columnIndexes(field, names);
    if (indexes.length === 1) renamed[indexes[0]!] = field;
    if (indexes.length < 2) continue;
    const found = indexes.map((index) => `"${names[index]!}"`).join(" and ");
    throw unreadableCsv(
      file,
      `"${field}" may be ${found}`,
      "Write it in the schema as in the file.",
    );
  }
  return renamed;
}

/** Makes column names unique: a repeated name gets its column number as a suffix. */
function distinctNames(named: readonly string[]): string[] {
  const names: string[] = [];
  for (const [index, name] of named.entries()) {
    const own = name === "" ? String(index + 1) : name;
    // An object cannot have a field with the name `__proto__`.
    const isTaken = names.includes(own) || own === "__proto__";
    names.push(isTaken ? `${own}_${index + 1}` : own);
  }
  return names;
}
