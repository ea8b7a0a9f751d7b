/**
 * CSV output: a header, and one row for each record. The cells are the fields of the key and the
 * value, or the result of the job's `row` function.
 */

import { checkArity } from "../../../api/arity.ts";
import { CSV_STYLE, type CsvStyle, csvDialect } from "../../../api/csv-style.ts";
import { checkNames, optionInvalid } from "../../../api/format-options.ts";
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
import { cellSpeller } from "./csv-cell.ts";

const NAME = "csvOutput()";
const OPTIONS = ["columns", "row", ...CSV_STYLE];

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
 * @throws SheafError `JOB_INVALID` for invalid options.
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
  checkArity("csvOutput()", arguments, 1);
  checkNames(NAME, options ?? {}, OPTIONS);
  const columns = checkColumns(NAME, options?.columns);
  const { row } = options;
  if (row !== undefined && typeof row !== "function") {
    throw optionInvalid(
      NAME,
      '"row" must be a function of (key, value) that returns a list of cells.',
    );
  }
  const dialect = csvDialect(NAME, options);
  const { separator, lineEnd } = dialect;
  const spell = cellSpeller(dialect);
  const writeRow = (part: ByteWriter, cells: readonly unknown[]): void => {
    checkLength(cells, columns);
    for (let i = 0; i < cells.length; i++) {
      if (i > 0) part.writeText(separator);
      part.writeText(spell(cells[i] as Cell, cells.length === 1));
    }
    part.writeText(lineEnd);
  };
  const head = new ByteWriter();
  head.writeText(dialect.mark);
  if (dialect.header) writeRow(head, columns);
  return builtinOutput({
    name: NAME,
    compression: gzipOption(NAME, options),
    frame: { head: Buffer.from(head.written()).toString() },
    isFile: true,
    ending: "csv",
    formatter: ({ key, value }) => ({
      write(part, keyReader, valueReader) {
        const [k, v] = [key.readLast(keyReader), value.readLast(valueReader)];
        writeRow(part, row === undefined ? fieldsOf(k, v) : row(k, v));
      },
    }),
  });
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
