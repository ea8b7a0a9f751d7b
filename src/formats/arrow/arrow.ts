/**
 * `arrow()`: the rows of Arrow IPC files and streams. The code that reads them is loaded on first
 * use. It presents their columns as those of Parquet, so both formats give the same values.
 */

import { checkArity } from "../../api/arity.ts";
import type { InputFormat, Position } from "../../api/input.ts";
import type { ParquetColumns, ParquetOptions, ParquetValue } from "../parquet/parquet.ts";
import { type Selection, selectionOf } from "../parquet/selection.ts";
import { typesOf } from "../rows/columns.ts";
import { LazyReader } from "../rows/lazy-reader.ts";
import { isVerbatimInArrow } from "../rows/twins.ts";

/**
 * Reads Arrow IPC files (.arrow, .ipc, Feather version 2) and streams (.arrows): one record for
 * each row. The options, the values and the bad records are those of `parquet()`. Buffers may be
 * compressed with LZ4 or Zstandard. A duration is a count of its unit, and an interval is `{
 * months, days, nanoseconds }`. Columns of unions cannot be read.
 *
 * A file is split between its record batches, and a stream is read by one task. A slot holds the
 * dictionaries and one record batch in memory, each of at most 1 GB.
 *
 * @throws SheafError `JOB_INVALID` for unknown or invalid options.
 * @example
 * ```ts
 * import { arrow, from } from "sheaf";
 *
 * export default from(arrow({ columns: { country: "string" } })).groupBy("country").count();
 * ```
 */
export function arrow(options?: {
  readonly columns?: undefined;
  readonly timeZone?: string;
}): InputFormat<Position, Record<string, unknown>>;
export function arrow<T extends object>(options?: {
  readonly columns?: undefined;
  readonly timeZone?: string;
}): InputFormat<Position, T>;
export function arrow<C extends ParquetColumns>(
  options: ParquetOptions<C> & { readonly others: true },
): InputFormat<Position, { [Name in keyof C]: ParquetValue<C[Name]> } & Record<string, unknown>>;
export function arrow<C extends ParquetColumns>(
  options: ParquetOptions<C>,
): InputFormat<Position, { [Name in keyof C]: ParquetValue<C[Name]> }>;
export function arrow(
  options: Parameters<typeof selectionOf>[1] = {},
): InputFormat<Position, unknown> {
  checkArity("arrow()", arguments, 1);
  return arrowFormat(selectionOf("arrow()", options));
}

function arrowFormat(selection: Selection): InputFormat<Position, unknown> {
  const { wanted, hasOthers } = selection;
  const load = () => import("./arrow-reader.ts");
  return {
    name: "arrow()",
    columns: hasOthers ? undefined : typesOf(wanted),
    guarantee: { columns: typesOf(wanted), others: hasOthers ? "stored" : undefined },
    schemaOf: async (files) => await (await load()).arrowSchema(files, selection),
    only: (only) => arrowFormat({ ...selection, only }),
    withScales: (scales) => arrowFormat({ ...selection, scales }),
    withFineTimes: (fine = wanted.map(({ name }) => name)) => arrowFormat({ ...selection, fine }),
    verbatim: {
      isNeeded: isVerbatimInArrow,
      withTwins: (twins) => arrowFormat({ ...selection, twins }),
    },
    splittable: true,
    takesStored: true,
    offsetUnit: "row",
    open: (split) =>
      new LazyReader(split, async (it) => (await load()).readRows(it, selection), {
        hasColumns: true,
      }),
    inspect: async (file) => await (await load()).describeArrow(file, selection),
  };
}
