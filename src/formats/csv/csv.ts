/**
 * `csv()`: rows of CSV files and of similar ones.
 *
 * - `layout/` detects a file's layout from its first bytes: its grammar (`csv-grammar.ts`), its
 *   encoding, its header and its columns.
 * - `rows/` finds the rows of a split and makes an object of each.
 * - `lines/` recognizes the lines that are no rows, such as comments and totals.
 * - `cells/` converts the text of a cell to a value.
 */

import { checkArity } from "../../api/arity.ts";
import type { InputFormat, Position } from "../../api/input.ts";
import { isSchema, type Schema } from "../../api/params.ts";
import { HEAD_BYTES } from "../../files/read/file-head.ts";
import { READING } from "../../files/read/open-source.ts";
import { typesOf } from "../rows/columns.ts";
import { certainValue } from "../rows/partition-values.ts";
import { csvSettings } from "./csv-options.ts";
import type { CsvColumnTypes, CsvOptions, CsvValue } from "./csv-types.ts";
import type { CsvSettings } from "./layout/csv-layout.ts";
import { describeCsv } from "./layout/describe-csv.ts";
import { folderValueOf, readFirst } from "./layout/first-file.ts";
import { csvSchema } from "./layout/read-columns.ts";
import { CsvReader } from "./rows/csv-reader.ts";
import { hasSameCuts } from "./rows/same-cuts.ts";
import { rowSchema } from "./rows/schema-rows.ts";

/**
 * Reads CSV, TSV and the like: one record for each row. The key is the position of the row, and the
 * value an object with its columns.
 *
 * - `csv({ columns })` names the columns that the job needs, with their types, and gives them as
 *   values of these types. Other columns are not decoded.
 * - `csv(schema)` gives each row to a schema (any Standard Schema that validates synchronously:
 *   valibot, zod, arktype, ...) as strings by column name, and `map` gets what the schema returns.
 * - `csv()` gives all columns as strings. A column without a name has its number, from 1.
 *
 * | type | cells |
 * | --- | --- |
 * | `"string"` | any text |
 * | `"int"` | integers up to 2^53; larger ones are `"bigint"` or `"string"` |
 * | `"number"` | `1234.5`, `1,234.50`, `1.234,5`, `-1`, `12-`, `(12)`, `1e5`, `$5`, `5,00 €` |
 * | `"float"` | the same |
 * | `"bigint"` | integers of any size |
 * | `"boolean"` | `true`/`false`, `yes`/`no`, `1`/`0`, `ja`/`nein`, `oui`/`non`, ... |
 * | `"date"` | `2024-03-15`, `15.03.2024`, `3/15/2024`, `15 Mar 2024`, `20240315` |
 * | any other {@link TypeName} | `"decimal(18,2)"` as numbers, `"day"` as dates, `"bytes"` as base64 |
 *
 * A number that would lose digits is a bad record; only `"float"` rounds it, as JavaScript does. A
 * date may have a time, and is in `timeZone` or UTC unless it names a zone: `+01:00`, `CET`, `PDT`.
 * A word before it must be a weekday or an article. In `3/15/2024 09:00-10:00`, the second time is
 * an offset; from `-13:00` on, it is the end of a span, and the record is bad.
 *
 * With a question mark, as in `"int?"`, a cell may be empty and is then `undefined`. In other
 * columns an empty cell is a bad record. `NULL`, `NA`, `n/a`, `NaN` and the like are empty cells
 * too; in a string column, only unquoted `NULL` and `\N` are, and `NA` in a file that quotes all
 * texts, as R does. Amounts with a currency are numbers if the whole column has the same
 * currency.
 *
 * A column is found by its name, ignoring case, spaces and underscores: `orderDate` is `Order
 * Date`. `{ column: "Total (EUR)", type: "number" }` reads a column with another name in the file,
 * and `{ column: 3, type: "number" }` reads the third. The files of an input may have their columns
 * in different orders. A column without a name gets its number, and a repeated name gets that as a
 * suffix: the header `,id,id` gives `1`, `id` and `id_3`. `__proto__` gets a suffix too. To declare
 * `id`, give the column's number, or declare `id_3` as well if the header has no such name.
 *
 * The separator, the quote, the line end, the header line, the encoding, and the number and date
 * formats are detected from the first 64 KiB of each file, or from its first three rows if these
 * are longer. The run prints what it found in the first file. Options override the detection. If a
 * value is ambiguous, such as 01/02/2024, the run ends with a message that names the option. If
 * a file begins with ASCII only, its first non-ASCII text determines the encoding. That text must
 * be in the first 1 GiB of an uncompressed file (64 MiB if it is remote); otherwise the file counts
 * as UTF-8.
 *
 * A file without a header has the columns of the first file, if it has as many. A Hive partition
 * folder such as `day=2026-01-31` adds that column to files that lack it.
 *
 * Line breaks and separators within quotes belong to their field, and a file may still be cut into
 * splits of any size. Empty lines are skipped. So are titles, comments, repeated headers, units,
 * lines of dashes, footers, rows of empty cells and a row of totals; the run counts these
 * (`CSV_TITLE_LINES` and others), and its summary names the option that reads them.
 *
 * Bad records: `RECORD_INVALID` for a row with too many or too few fields, for a cell that is not
 * of its type, for a quote that is not closed, for a later header with other columns, and for a row
 * that the schema rejects;
 * `RECORD_TOO_LARGE` for a row longer than `rowBytesMax`.
 *
 * @throws SheafError `JOB_INVALID` for unknown or invalid options.
 * @example
 * ```ts
 * import { csv, defineJob, float, string, sum } from "sheaf";
 *
 * // Revenue by customer and month.
 * export default defineJob({
 *   input: csv({ columns: { customer: "string", date: "date", amount: "number" } }),
 *   intermediate: { key: string(), value: float() },
 *   map(_position, { customer, date, amount }, emit) {
 *     emit(`${customer} ${date.toISOString().slice(0, 7)}`, amount);
 *   },
 *   combine: sum,
 *   reduce: sum,
 * });
 * ```
 */
export function csv(
  options?: CsvOptions & { readonly columns?: undefined },
): InputFormat<Position, Record<string, string>>;
export function csv<Out>(
  schema: Schema<unknown, Out>,
  options?: CsvOptions,
): InputFormat<Position, Out>;
export function csv<C extends CsvColumnTypes>(
  options: CsvOptions & { readonly columns: C; readonly others: true },
): InputFormat<Position, { [Name in keyof C]: CsvValue<C[Name]> } & Record<string, unknown>>;
export function csv<C extends CsvColumnTypes>(
  options: CsvOptions & { readonly columns: C },
): InputFormat<Position, { [Name in keyof C]: CsvValue<C[Name]> }>;
export function csv(
  schemaOrOptions: Schema<unknown, unknown> | (CsvOptions & { readonly columns?: unknown }) = {},
  optionsAfterSchema: CsvOptions = {},
): InputFormat<Position, unknown> {
  checkArity("csv()", arguments, isSchema(schemaOrOptions) ? 2 : 1);
  const schema = isSchema(schemaOrOptions) ? schemaOrOptions : undefined;
  const options = schema === undefined ? (schemaOrOptions as CsvOptions) : optionsAfterSchema;
  return csvFormat(csvSettings(options, schema && rowSchema(schema)));
}

function csvFormat(settings: CsvSettings): InputFormat<Position, unknown> {
  const { schema, columns, spelling } = settings;
  return {
    name: schema === undefined ? "csv()" : "csv(schema)",
    columns: !settings.hasOthers && schema === undefined ? typesOf(columns) : undefined,
    // A schema may compute its fields from any column.
    ...(schema === undefined && {
      guarantee: { columns: typesOf(columns), others: settings.hasOthers ? "texts" : undefined },
      schemaOf: (files) => csvSchema(files, settings),
      withFineTimes: (fields) => {
        const keepsFineTimes = columns.some(
          ({ name, kind }) => kind === "date" && (fields?.includes(name) ?? true),
        );
        return csvFormat({ ...settings, spelling: { ...spelling, keepsFineTimes } });
      },
      verbatim: {
        // A table on a terminal aligns numbers, so it needs their values.
        isNeeded: ({ kind }, output) =>
          settings.keepsText &&
          kind !== "string" &&
          (output === "table" ? kind === "boolean" : /^(csv|tsv|piped)$/.test(output)),
        withTwins: (twins) => csvFormat({ ...settings, twins }),
      },
      only: (only) => csvFormat({ ...settings, only }),
      folderValue: (file, field) => certainValue(file, () => folderValueOf(file, field, settings)),
    }),
    splittable: true,
    needsFirst: true,
    takenFromFirst: async (first) => (await readFirst(first, settings))?.layout,
    mayGrow: (file, before) => hasSameCuts(file, before, settings),
    open: (split, counts) => new CsvReader(split, settings, READING, counts),
    inspect: (file, head, readHead) => {
      const read = (bytes: number) =>
        bytes > HEAD_BYTES && readHead !== undefined
          ? readHead(bytes).then((longer) => Buffer.from(longer))
          : Buffer.from(head);
      return describeCsv(file, read, settings);
    },
  };
}
