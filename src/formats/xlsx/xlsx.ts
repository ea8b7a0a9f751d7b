/**
 * `xlsx()`: the rows of Excel workbooks. The code that reads them is loaded on first use.
 *
 * - `workbook.ts` opens the zip archive, and `sheet-rows.ts` streams the cells of a sheet.
 * - `sheet-table.ts` finds the table in a sheet, with the rules of `csv()`.
 * - `xlsx-reader.ts` makes a record of each row.
 */

import { checkArity } from "../../api/arity.ts";
import type { InputFormat, Position } from "../../api/input.ts";
import type { CsvColumnTypes, CsvOptions, CsvValue } from "../csv/csv-types.ts";
import { typesOf } from "../rows/columns.ts";
import { LazyReader } from "../rows/lazy-reader.ts";
import { xlsxSettings } from "./xlsx-options.ts";
import type { XlsxSettings } from "./xlsx-settings.ts";

/** Options of `xlsx()`. `decimal` and `dates` apply to numbers and dates that are stored as text. */
export interface XlsxOptions
  extends Pick<
    CsvOptions,
    "totals" | "skip" | "decimal" | "leadingZeros" | "dates" | "timeZone" | "booleans" | "empty"
  > {
  /** The name of the sheet, or a pattern for several. By default, the only one with the table. */
  readonly sheet?: string | RegExp;
  /** Whether the table has a header, or its row number, from 1. */
  readonly header?: boolean | number;
  /** Whether cells that are merged across rows give their value to each row, or only the first. */
  readonly merged?: "repeat" | "first";
  /** If true, rows also have the columns that `columns` does not name. */
  readonly others?: boolean;
}

/**
 * Reads Excel workbooks (.xlsx, .xlsm): one record for each row of a sheet. The key is the position
 * of the row, whose `offset` is its number in the sheet.
 *
 * `columns` declares columns as in `csv()`, and the header, titles and totals are found in the same
 * way. Without it, a cell is a string, a number, a boolean, a Date or `undefined`. A time of day is
 * a string such as `"10:30:00"`, and so is a number that is formatted with leading zeros. A formula
 * gives the result that was saved with it. Text that is merged across rows is repeated in each.
 *
 * One task reads a workbook. It streams the rows, and holds the shared strings in memory: 256 MB at
 * most. Old (.xls), binary (.xlsb), OpenDocument (.ods) and encrypted workbooks are refused.
 *
 * Bad records: `RECORD_INVALID` for a cell that is not of its column's type, an error such as
 * `#DIV/0!` (`#N/A` is an empty cell), a formula without a saved result, and a number that is
 * merged across rows unless `merged` is set.
 *
 * @throws SheafError `JOB_INVALID` for unknown or invalid options.
 * @example
 * ```ts
 * import { from, xlsx } from "sheaf";
 *
 * export default from(xlsx({ sheet: "Sheet1", columns: { region: "string", amount: "number" } }))
 *   .groupBy("region")
 *   .aggregate((of) => ({ total: of.sum("amount") }));
 * ```
 */
export function xlsx(
  options?: XlsxOptions & { readonly columns?: undefined },
): InputFormat<Position, Record<string, unknown>>;
export function xlsx<C extends CsvColumnTypes>(
  options: XlsxOptions & { readonly columns: C; readonly others: true },
): InputFormat<Position, { [Name in keyof C]: CsvValue<C[Name]> } & Record<string, unknown>>;
export function xlsx<C extends CsvColumnTypes>(
  options: XlsxOptions & { readonly columns: C },
): InputFormat<Position, { [Name in keyof C]: CsvValue<C[Name]> }>;
export function xlsx(
  options: XlsxOptions & { readonly columns?: unknown } = {},
): InputFormat<Position, unknown> {
  checkArity("xlsx()", arguments, 1);
  return xlsxFormat(xlsxSettings(options));
}

function xlsxFormat(settings: XlsxSettings): InputFormat<Position, unknown> {
  const { columns, hasOthers } = settings;
  const load = () => import("./xlsx-reader.ts");
  return {
    name: "xlsx()",
    columns: hasOthers ? undefined : typesOf(columns),
    guarantee: { columns: typesOf(columns), others: hasOthers ? "any" : undefined },
    schemaOf: async (files) => await (await load()).xlsxSchema(files, settings),
    only: (only) => xlsxFormat({ ...settings, only }),
    splittable: false,
    takesStored: true,
    offsetUnit: "row",
    open: (split) =>
      new LazyReader(split, async (segment, warn) =>
        (await load()).readSheets(segment, settings, warn),
      ),
    inspect: async (file) => await (await load()).describeXlsx(file, settings),
  };
}
