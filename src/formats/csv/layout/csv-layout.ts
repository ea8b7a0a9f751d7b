/**
 * The layout of a CSV file: its grammar, its header, where the columns of the job are, and how it
 * spells values. The layout depends only on the head of the file (`csv-head.ts`) and on that of the
 * input's first file, so all splits of a file are read in the same way on any machine.
 */

import type { InputFile } from "../../../api/input.ts";
import type { LineCounter } from "../../../api/results/counters.ts";
import { withCommas } from "../../../base/wording/numbers.ts";
import { sizeInWords } from "../../../base/wording/size.ts";
import { isWebPage, PAGE_ADVICE } from "../../../files/read/web-page.ts";
import { columnIndexes } from "../../rows/columns.ts";
import type { Spelling } from "../cells/cell-values.ts";
import { type CsvGrammar, LF, TAB } from "../csv-grammar.ts";
import { isClearComment } from "../lines/line-forms.ts";
import { type LineOptions, misfitKind, namedKind, OtherLines } from "../lines/other-lines.ts";
import type { RowSchema } from "../rows/schema-rows.ts";
import { type TableFile, termsOf, unreadableCsv } from "../unreadable-csv.ts";
import { columnsNamed, type WantedColumn, WantedNames } from "./csv-columns.ts";
import { type CsvEncoding, csvEncoding } from "./csv-encoding.ts";
import type { CsvHead } from "./csv-head.ts";
import { detectGrammar } from "./detect-grammar.ts";
import { hasRowNames, linesOfHeader, rowNamesDoubt } from "./detect-header.ts";
import { swallowedRowsTest } from "./detect-quotes.ts";
import { dateWarning, detectSpelling } from "./detect-spelling.ts";
import {
  checkOrder,
  type FoundColumn,
  findColumns,
  folderColumns,
  type TextColumn,
} from "./find-columns.ts";
import {
  COLUMNS_MAX,
  type GrammarOptions,
  type HeadRow,
  headRows,
  usedWidth,
  usualWidth,
  valueColumns,
} from "./head-rows.ts";
import { placeTable, type TablePlace } from "./place-table.ts";
import { spellingInTable, type TableSpelling } from "./table-spelling.ts";
import { areUsualRows, firstLines } from "./usual-rows.ts";

/**
 * The beginning of a JSON object, or of an array of objects. A table may begin with a JSON object
 * too, as PostgreSQL exports columns of JSON; then a separator follows the object.
 */
const JSON_START = /^(?!.*\}[\t;|])\s*(?:\[\s*)?\{\s*(?:"(?:[^"\\]|\\.)*"\s*:|\})/;
const START_BYTES = 1000;

/** The options of `csv()`. Those that are undefined are detected from the head of each file. */
export interface CsvSettings extends LineOptions {
  /** Empty if the job names no columns. Rows then have all columns, as text. */
  readonly columns: readonly WantedColumn[];
  /** Whether rows also have the columns that the job does not name. */
  readonly hasOthers: boolean;
  readonly keepsText: boolean;
  /** The columns that get a twin with the text of their cells. */
  readonly twins?: readonly string[];
  /** If set, rows get only these fields. The layout does not depend on it. */
  readonly only?: readonly string[];
  /** Checks and converts the rows; only for a job that names no columns. */
  readonly schema: RowSchema | undefined;
  readonly grammar: GrammarOptions;
  /** Whether the files have a header, or the number of its line, from 1. */
  readonly header: boolean | number | "first" | undefined;
  readonly rowNames: boolean | undefined;
  readonly isRagged: boolean;
  readonly encoding: string | undefined;
  readonly spelling: Spelling;
}

export interface CsvLayout extends TableSpelling {
  readonly grammar: CsvGrammar;
  readonly encoding: CsvEncoding;
  /** The line of the header, from 1; undefined if there is none. */
  readonly headerLine: number | undefined;
  /** Whether the header looks like data, so that it may really be the first data row. */
  readonly isHeaderDoubtful: boolean;
  /** For each line above the table, the counter that it gets. */
  readonly above: readonly LineCounter[];
  readonly otherLines: OtherLines;
  /** Where the first row after the header begins. */
  readonly start: number;
  /** How many lines end before `start`. */
  readonly lines: number;
  /** The names of the columns as the header has them; empty texts where it has none. */
  readonly named: readonly string[];
  /** Whether the header has no cell for the first column. */
  readonly hasRowNames: boolean;
  /** The names of all columns. A column without a name has its number. */
  readonly names: readonly string[];
  /**
   * The minimum number of fields in a row. The last columns may have no names, and rows may lack
   * their cells.
   */
  readonly fieldsMin: number;
  readonly isRagged: boolean;
  readonly columns: readonly FoundColumn[];
  /** The columns in the names of folders, for a job that names no columns. */
  readonly folderColumns: readonly TextColumn[];
  /** For each column, whether it holds numbers or dates. */
  readonly valueColumns: () => boolean[];
  /** Whether the file may be a dump whose head has not shown its escapes. */
  readonly mayHaveEscapes: boolean;
  /** Whether a row is several rows between stray quotes; undefined if the job names the quote. */
  readonly swallowsRows: ((text: string) => boolean) | undefined;
  /** Whether blanks around fields are padding, which is trimmed. */
  readonly isPadded: boolean;
  /** Undefined if the head has no row. */
  readonly firstRow: HeadRow | undefined;
}

/** Finds out the layout of a file. `firstLayout` gives that of the first file, for another one. */
export async function detectLayout(
  file: TableFile,
  head: CsvHead,
  settings: CsvSettings,
  firstLayout: () => Promise<CsvLayout | undefined> = async () => undefined,
): Promise<CsvLayout> {
  const encoding = await csvEncoding(file, head.bytes, settings.encoding, head.converted);
  if (settings.header !== false && isWebPage(head.bytes)) {
    throw unreadableCsv(
      file,
      "it is an HTML page",
      `${PAGE_ADVICE}. If it is a table, use ${termsOf(file).format}({ header: false }).`,
    );
  }
  const about = { file, head, settings, encoding, firstLayout };
  return (await usualLayout(about)) ?? (await layoutBy(head, about));
}

interface About {
  readonly file: TableFile;
  readonly head: CsvHead;
  readonly settings: CsvSettings;
  readonly encoding: CsvEncoding;
  readonly firstLayout: () => Promise<CsvLayout | undefined>;
}

/** The layout that the first lines of the head give, if the others cannot change it. */
async function usualLayout(about: About): Promise<CsvLayout | undefined> {
  const { head, settings, encoding } = about;
  const { bytes, isWhole } = head;
  const [lines, wanted] = [firstLines(head), wantedBy(settings)];
  const isUtf8 = encoding.name === "utf-8" || encoding.isConverted;
  if (lines === undefined || !isUtf8 || !wanted.areSeveral) return undefined;
  const { comment, skip, grammar } = settings;
  if (comment || skip || bytes.length > grammar.rowBytesMax) return undefined;
  // The whole head gives the message of a failure.
  const layout = await layoutBy(lines, about).catch(() => undefined);
  if (layout?.headerLine !== 1 || layout.firstRow?.line !== 2) return undefined;
  if (layout.hasRowNames || layout.isPadded || !wanted.areAllIn(layout.named)) return undefined;
  const end = isWhole ? bytes.length : bytes.lastIndexOf(LF);
  return areUsualRows(`${encoding.decodeAny(bytes.subarray(layout.start, end))}\n`, layout)
    ? layout
    : undefined;
}

/** The header is the row that has the names of the schema's fields, or of the job's columns. */
function wantedBy({ schema, columns }: CsvSettings): WantedNames {
  return new WantedNames(schema?.fields?.length ? columnsNamed(schema.fields) : columns);
}

/** Looks at the rows in `part`, which is the head or its first lines. */
async function layoutBy(part: CsvHead, about: About): Promise<CsvLayout> {
  const { file, head: whole, settings, encoding, firstLayout } = about;
  const [{ bytes, isWhole }, { markBytes, decodeAny }] = [part, encoding];
  const isNamed = settings.grammar.separator !== undefined || settings.header !== undefined;
  if (!isNamed && JSON_START.test(bytes.toString("latin1", markBytes, markBytes + START_BYTES))) {
    throw unreadableCsv(file, "it holds JSON", "Read it with ndjson().");
  }
  const fields = settings.schema?.fields ?? [];
  const wanted = wantedBy(settings);
  const start = { bytes, start: markBytes, lines: 0, isWhole };
  const { grammar, head, all, rows: likely } = detectGrammar(start, settings, decodeAny, wanted);
  if (all.length === 0 && !isWhole) {
    const why = `its first row is longer than ${sizeInWords(bytes.length)}`;
    throw unreadableCsv(file, why, "Raise the limit with csv({ rowBytesMax }).");
  }
  if (all.some(({ cells }) => cells.length > COLUMNS_MAX)) {
    const why = `it has more than ${withCommas(COLUMNS_MAX)} columns`;
    throw unreadableCsv(file, why, "Read its lines with text(), and split them in map.");
  }
  const usual = usualWidth(likely);
  const kindOf = (row: HeadRow) =>
    namedKind(row.text, settings) ?? misfitKind(row, usual, settings);
  // A header may begin like a comment, and lack the separators with which the rows end.
  const used = usedWidth(likely);
  const mayBeHeader = ({ line, text, cells }: HeadRow) =>
    line === settings.header ||
    (line + 1 === likely[0]!.line &&
      cells.length === used &&
      used > 1 &&
      isClearComment(text) &&
      settings.comment === undefined);
  const namesLines = typeof settings.comment === "string" || typeof settings.skip === "object";
  const rows = all.filter(
    (row) =>
      (!namesLines && row.cells.length === usual) || kindOf(row) === undefined || mayBeHeader(row),
  );
  const place: TablePlace =
    rows.length === 0
      ? { header: undefined, first: 0 }
      : await placeTable(file, rows, settings.header, wanted, firstLayout);
  const header = place.header === undefined ? undefined : rows[place.header]!;
  const firstLine = (header ?? rows[place.first])?.line ?? 0;
  const above = all.slice(
    0,
    all.findIndex(({ line }) => line >= firstLine),
  );
  const before = header ?? above.at(-1);
  const more = header && settings.skip !== false ? linesOfHeader(rows.slice(place.first)) : 0;
  const top = rows.slice(0, place.first + more);
  const below = rows.slice(top.length);
  const isShifted = header !== undefined && (settings.rowNames ?? hasRowNames(header, below));
  const named = place.continues?.named ?? columnNames(header, below, isShifted, settings);
  const hasNames = header !== undefined || place.continues !== undefined;
  const names = distinctNames(asFields(file, named, fields));
  // An empty file has no columns, and no rows either.
  const columns = findColumns(
    file,
    rows.length === 0 ? [] : settings.columns,
    named,
    hasNames,
    names,
  );
  if (header !== undefined) await checkOrder(file, columns, names.length, firstLayout);
  const hasComments =
    bytes.includes("#") && all.some((row) => isClearComment(row.text) && kindOf(row) !== undefined);
  const allRows = () =>
    part === whole ? below : headRows({ ...head, ...whole }, grammar, decodeAny).slice(top.length);
  const table = { ...whole, grammar, top, rows: below, allRows, hasComments };
  const given = settings.grammar;
  const spell = (options: Spelling) =>
    detectSpelling(file, below, columns, options, grammar, header);
  const spelt = await spellingInTable(file, settings.spelling, grammar, spell, firstLayout);
  const doubt = header && settings.rowNames === undefined && rowNamesDoubt(header, below);
  return {
    grammar,
    encoding,
    headerLine: header?.line,
    isHeaderDoubtful: place.isDoubtful === true,
    above: above.map((row) => kindOf(row) ?? "CSV_TITLE_LINES"),
    otherLines: new OtherLines(
      { ...table, width: names.length, names: header?.cells ?? (hasNames ? named : []) },
      settings,
    ),
    start: before?.next ?? head.start,
    lines: before?.linesAfter ?? head.lines,
    named,
    hasRowNames: isShifted,
    names,
    fieldsMin: hasNames ? 1 + named.findLastIndex((name) => name !== "") : named.length,
    isRagged: settings.isRagged,
    columns,
    folderColumns: settings.hasOthers ? folderColumns(file, names, fields) : [],
    valueColumns: () => valueColumns(below.length > 2 ? below.slice(1) : below),
    mayHaveEscapes:
      grammar.separator === TAB && grammar.escaping === -1 && given.escaping === undefined,
    swallowsRows: given.quote === undefined ? swallowedRowsTest(grammar, below) : undefined,
    isPadded: grammar.isAligned === true || isPadded(header ? [header].concat(below) : below),
    spelling: spelt.spelling,
    warning: doubt
      ? `${file.name}: ${doubt}`
      : (place.warning ?? spelt.warning ?? dateWarning(file, spelt.spelling)),
    firstRow: below[0],
  };
}

/** The names of the columns; empty texts if there is no header. */
function columnNames(
  header: HeadRow | undefined,
  below: readonly HeadRow[],
  isShifted: boolean,
  { isRagged }: CsvSettings,
): string[] {
  if (header !== undefined) {
    return [...(isShifted ? [""] : []), ...header.cells.map((name) => name.trim())];
  }
  const widest = below.reduce((most, { cells }) => Math.max(most, cells.length), 0);
  return Array.from({ length: isRagged ? widest : usualWidth(below) }, () => "");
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
  const names = new Set<string>();
  for (const [index, name] of named.entries()) {
    const own = name === "" ? String(index + 1) : name;
    // An object cannot have a field with the name `__proto__`.
    let distinct = own;
    while (names.has(distinct) || distinct === "__proto__") distinct += `_${index + 1}`;
    names.add(distinct);
  }
  return [...names];
}

/**
 * Finds out whether the blanks around fields are padding rather than data. People type a blank
 * after each separator. Programs such as `sqlcmd` fill up all cells of a column to the same width.
 */
function isPadded(rows: readonly HeadRow[]): boolean {
  return rows.length > 1 && (rows.every(hasBlanksBefore) || isOfFixedWidth(rows));
}

/** Whether each field but the first begins with a blank. Blanks before quotes do not count. */
function hasBlanksBefore({ cells, quoted }: HeadRow): boolean {
  const others = cells.slice(1).filter((_, index) => quoted[index + 1] !== true);
  return others.length > 0 && others.every((cell) => cell === "" || cell.startsWith(" "));
}

function isOfFixedWidth(rows: readonly HeadRow[]): boolean {
  const widths = rows[0]!.cells.map(({ length }) => length);
  return (
    widths.length > 1 &&
    rows.every(
      ({ cells }) =>
        cells.length === widths.length &&
        cells.every((cell, index) => cell.length === widths[index] || index === widths.length - 1),
    ) &&
    rows.some(({ cells }) => cells.some((cell) => cell.endsWith(" ")))
  );
}
