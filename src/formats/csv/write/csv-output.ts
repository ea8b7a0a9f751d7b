/**
 * CSV output: a header, and one row for each record. The cells are the fields of the key and the
 * value, or the result of the job's `row` function.
 */

import { checkNames, flag, oneOf, optionInvalid } from "../../../api/format-options.ts";
import {
  type BuiltinOutput,
  builtinOutput,
  gzipOption,
  type OutputFormat,
} from "../../../api/output.ts";
import { ByteWriter } from "../../../base/bytes/bytes.ts";
import { SheafError } from "../../../base/error.ts";
import { counted } from "../../../base/wording/numbers.ts";
import { show } from "../../../base/wording/show.ts";
import { type Cell, checkColumns, fieldsOf, type TableFormat } from "../../rows/table.ts";
import { cellWriter } from "./csv-cell.ts";

const NAME = "csvOutput()";
const BYTE_ORDER_MARK = "\uFEFF";
const SEPARATOR = /^[^"\r\n\p{L}\p{N}]$/u;
const OPTIONS = [
  "columns",
  "row",
  "header",
  "separator",
  "lineEnd",
  "decimalComma",
  "spreadsheet",
  "gzip",
];

/** How `csvOutput` writes its rows. */
export interface CsvStyle {
  /** Whether each file begins with the names of the columns; true by default. */
  readonly header?: boolean;
  /** One character; `","` by default, or `";"` with `decimalComma`. */
  readonly separator?: string;
  /** `"\n"` by default, or `"\r\n"` with `spreadsheet`, as RFC 4180 has it. */
  readonly lineEnd?: "\n" | "\r\n";
  /** Writes 1,5 and not 1.5, as spreadsheets in many languages expect it. */
  readonly decimalComma?: boolean;
  /**
   * Writes for Excel, LibreOffice and Google Sheets, which read a cell as if it had been typed.
   * With `true`, text stays text:
   *
   * - Text that would become a formula, a number or a date gets an apostrophe before it:
   *   `'=HYPERLINK(...)`, `'007`, `'2024-03`. Most spreadsheets show the apostrophe, and other
   *   programs that read the file get it, too.
   * - Whole numbers of more than 15 digits become such text, because spreadsheets round them.
   *
   * With `"formulas"`, only formulas get the apostrophe: `007` becomes 7, and `2024-03` a date.
   *
   * In both cases the file begins with a byte order mark, so that Excel shows umlauts. Some
   * programs take the mark for a part of the first column's name. Dates are written without the
   * letters of ISO 8601, in UTC: `2024-03-01 12:30:00`.
   */
  readonly spreadsheet?: boolean | "formulas";
  /** Compress the parts with gzip: `part-00000.gz`. */
  readonly gzip?: boolean;
}

/** Names the fields of the key and the value. */
export interface CsvColumns<Names extends readonly string[]> extends CsvStyle {
  /**
   * A name for each field: those of the key, then those of the value. A `tuple()` has several
   * fields, and every other codec one.
   */
  readonly columns: Names;
  readonly row?: undefined;
}

/** Writes rows that a function of the job returns. */
export interface CsvRows<K, V, Names extends readonly string[]> extends CsvStyle {
  readonly columns: Names;
  /** Returns a cell for each column. */
  readonly row: (key: K, value: V) => { readonly [Index in keyof Names]: Cell };
}

/**
 * Writes a CSV: a header, then each record as a row (RFC 4180, in UTF-8). The columns are the
 * fields of the key and the value, or the cells that `row` returns. TypeScript checks that there
 * are as many names as cells.
 *
 * A cell is text, a number, a boolean, a Date (ISO 8601, in UTC) or null, which leaves it empty.
 * With `spreadsheet: true`, the file can be opened in Excel, and no text in it becomes a formula.
 *
 * @throws SheafError `JOB_INVALID` for wrong options.
 * @example
 * ```ts
 * import { csvOutput, defineJob, int, string, sum, text, tuple, words } from "sheaf";
 *
 * // file,word,count
 * // notes/a.txt,the,25
 * export default defineJob({
 *   input: text(),
 *   intermediate: { key: tuple(string(), string()), value: int() },
 *   map({ path }, line, emit) {
 *     for (const word of words(line)) emit([path, word], 1);
 *   },
 *   combine: sum,
 *   reduce: sum,
 *   output: csvOutput({ columns: ["file", "word", "count"] }),
 * });
 * ```
 */
export function csvOutput<K, V, const Names extends readonly string[]>(
  options: CsvRows<K, V, Names>,
): BuiltinOutput<K, V>;
/** Writes the fields of the key and the value as they are. */
export function csvOutput<const Names extends readonly string[]>(
  options: CsvColumns<Names>,
): TableFormat<Names>;
export function csvOutput(
  options: CsvRows<unknown, unknown, readonly string[]> | CsvColumns<readonly string[]>,
): OutputFormat<unknown, unknown> {
  checkNames(NAME, options ?? {}, OPTIONS);
  const columns = checkColumns(NAME, options?.columns);
  const { row } = options;
  if (row !== undefined && typeof row !== "function") {
    throw optionInvalid(
      NAME,
      '"row" must be a function of (key, value) that returns a list of cells.',
    );
  }
  const spreadsheet = spreadsheetOf(options.spreadsheet);
  const decimalComma = flag(NAME, "decimalComma", options.decimalComma);
  const separator = options.separator ?? (decimalComma ? ";" : ",");
  if (!SEPARATOR.test(separator)) {
    throw optionInvalid(
      NAME,
      `separator ${show(separator)} cannot be used: it is one character, such as ";", and no quote, ` +
        "line break, letter or digit.",
    );
  }
  const lineEnds = spreadsheet !== false ? (["\r\n", "\n"] as const) : (["\n", "\r\n"] as const);
  const lineEnd = oneOf<"\n" | "\r\n">(NAME, "lineEnd", options.lineEnd, lineEnds);
  const writeCell = cellWriter({ separator, decimalComma, spreadsheet });
  const writeRow = (part: ByteWriter, cells: readonly unknown[]): void => {
    checkLength(cells, columns);
    for (let i = 0; i < cells.length; i++) {
      if (i > 0) part.writeText(separator);
      writeCell(part, cells[i] as Cell, cells.length === 1);
    }
    part.writeText(lineEnd);
  };
  const head = new ByteWriter();
  if (spreadsheet !== false) head.writeText(BYTE_ORDER_MARK);
  if (options.header === undefined || flag(NAME, "header", options.header)) writeRow(head, columns);
  return builtinOutput({
    name: NAME,
    compression: gzipOption(NAME, options),
    frame: { head: Buffer.from(head.written()).toString() },
    isFile: true,
    formatter: ({ key, value }) => ({
      write(part, keyReader, valueReader) {
        const [k, v] = [key.readLast(keyReader), value.readLast(valueReader)];
        writeRow(part, row === undefined ? fieldsOf(k, v) : row(k, v));
      },
    }),
  });
}

function spreadsheetOf(value: CsvStyle["spreadsheet"]): boolean | "formulas" {
  if (value === undefined || typeof value === "boolean" || value === "formulas") {
    return value ?? false;
  }
  throw optionInvalid(NAME, `spreadsheet ${show(value)} must be true, false or "formulas".`);
}

function checkLength(cells: unknown, columns: readonly string[]): void {
  if (Array.isArray(cells) && cells.length === columns.length) return;
  const found = Array.isArray(cells) ? `${cells.length} cells` : show(cells);
  throw new SheafError(
    "VALUE_INVALID",
    `csvOutput() has ${counted(columns.length, "column")} (${columns.join(", ")}), and a record has ` +
      `${found}. Name each field of the key and the value, or return a list with a cell for each ` +
      'column from "row".',
  );
}
