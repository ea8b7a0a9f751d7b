/** `parquet()`: the rows of Parquet files. */

import { checkArity } from "../../api/arity.ts";
import type { InputFile, InputFormat, Position } from "../../api/input.ts";
import { counted } from "../../base/wording/numbers.ts";
import { READING } from "../../files/read/open-source.ts";
import { someType } from "../../types/data-type.ts";
import type { ColumnValue, TypeName } from "../../types/type-names.ts";
import { typesOf } from "../rows/columns.ts";
import { certainValue } from "../rows/partition-values.ts";
import { isVerbatimInArrow } from "../rows/twins.ts";
import type { ParquetField } from "./parquet-file.ts";
import { ParquetReader } from "./parquet-reader.ts";
import { type Selection, selectionOf } from "./selection.ts";

/**
 * The type of a column. With a question mark it may have no value in some rows, and is `undefined`
 * there.
 */
export type ParquetColumnType = TypeName | `${TypeName}?`;

/** A column of `parquet({ columns })` that has a different name in the file. */
export interface ParquetColumn {
  /** Its name in the file. */
  readonly column: string;
  readonly type: ParquetColumnType;
}

/** The columns that a job reads, with their types. */
export type ParquetColumns = Readonly<Record<string, ParquetColumnType | ParquetColumn>>;

const FACTS_CHARS_MAX = 60;

/** Options of `parquet()`. */
export interface ParquetOptions<C extends ParquetColumns> {
  /** The columns to read; all by default. */
  readonly columns?: C;
  /** If true, rows also have the columns that `columns` does not name, in the file's order. */
  readonly others?: boolean;
  /**
   * The zone of timestamps that have none, such as `"Europe/Berlin"`; UTC by default. It does not
   * apply to variants or the keys of maps.
   */
  readonly timeZone?: string;
}

/** The value of a column that is declared as T. */
export type ParquetValue<T> = ColumnValue<T>;

/**
 * Reads Parquet files: one record for each row. Only the columns that are named are read. The key
 * is the position of the row, whose `offset` is the number of the row in its file, from 0.
 *
 * A column is read as `"string"`, `"int"` (an integer), `"number"`, `"float"` (a number that
 * may lose digits), `"bigint"`, `"boolean"`, `"date"`, `"bytes"`, or `"json"` for JSON, lists, maps
 * and structs, or as any other {@link TypeName}, such as `"decimal(18,2)"`. In a dataset,
 * `"date"` keeps micro- and nanoseconds; in a job, it gives the millisecond in which a time lies. A
 * time without a zone is taken as UTC, unless `timeZone` is set.
 *
 * Without `columns`, a row has all columns, as `unknown`. There, and within lists, maps and
 * structs, no value is rounded: integers beyond 2^53 - 1 are `bigint`s, and decimals with more
 * than 15 digits are strings. A time is a Date whose `toJSON()` has all its digits,
 * or a string such as `"infinity"` if no Date can hold it. A time of day is the stored number of
 * milli-, micro- or nanoseconds. Within lists, maps and structs, every integer of 64 bits is a
 * `bigint`. A map is an object, or a Map if its keys have no text.
 *
 * A folder is a table. A column may be in the names of folders, as in `day=2026-01-31/`. Without
 * `columns`, rows get those below the input folder, as strings. A column with a question mark may be
 * missing in some files. Of a Delta table the current version is read; Iceberg and Hudi tables are
 * refused. A file that is compressed as a whole, or in an archive, must be unpacked first.
 *
 * Files of any size are cut into splits. For each column that it reads, a slot holds one page and
 * the dictionary in memory. Checksums of pages are checked.
 *
 * `parquet<Row>()` gives nested columns a type in TypeScript. Like a cast, it checks and converts
 * nothing: declare `columns` where you can.
 *
 * Bad records: `RECORD_INVALID` for a row without a value where the type has no question mark, and
 * for a value that its type cannot hold, such as a number with too many digits.
 *
 * @throws SheafError `JOB_INVALID` for unknown or invalid options.
 * @example
 * ```ts
 * import { defineJob, float, parquet, string, sum } from "sheaf";
 *
 * export default defineJob({
 *   input: parquet({ columns: { country: "string", amount: "number" } }),
 *   intermediate: { key: string(), value: float() },
 *   map(_position, { country, amount }, emit) {
 *     emit(country, amount);
 *   },
 *   combine: sum,
 *   reduce: sum,
 * });
 * ```
 */
export function parquet(options?: {
  readonly columns?: undefined;
  readonly timeZone?: string;
}): InputFormat<Position, Record<string, unknown>>;
export function parquet<T extends object>(options?: {
  readonly columns?: undefined;
  readonly timeZone?: string;
}): InputFormat<Position, T>;
export function parquet<C extends ParquetColumns>(
  options: ParquetOptions<C> & { readonly others: true },
): InputFormat<Position, { [Name in keyof C]: ParquetValue<C[Name]> } & Record<string, unknown>>;
export function parquet<C extends ParquetColumns>(
  options: ParquetOptions<C>,
): InputFormat<Position, { [Name in keyof C]: ParquetValue<C[Name]> }>;
export function parquet(
  options: Omit<ParquetOptions<never>, "columns"> & {
    readonly columns?: ParquetColumns | undefined;
  } = {},
): InputFormat<Position, unknown> {
  checkArity("parquet()", arguments, 1);
  return parquetFormat(selectionOf("parquet()", options));
}

function parquetFormat(selection: Selection): InputFormat<Position, unknown> {
  const { wanted, hasOthers } = selection;
  return {
    name: "parquet()",
    columns: hasOthers ? undefined : typesOf(wanted),
    guarantee: { columns: typesOf(wanted), others: hasOthers ? "stored" : undefined },
    async loadAhead(file) {
      await Promise.all([import("./parquet-fields.ts"), import("./pruning/pruner.ts")]);
      await (await import("./parquet-file.ts")).ParquetFile.open(file, READING);
    },
    statisticsOf: async (file) =>
      (await import("./table-schema.ts")).fileStatistics(file, selection),
    schemaOf: async (files, logs, needsArrow = true) =>
      (await import("./table-schema.ts")).tableSchema(files, { ...selection, needsArrow }, logs),
    loggedSchemaOf: async (table) =>
      (await import("./table-schema.ts")).loggedSchema(table, selection),
    only: (only, inner) => parquetFormat({ ...selection, only, inner }),
    prunesItems: true,
    withScales: (scales) => parquetFormat({ ...selection, scales }),
    pruning: (filter) => parquetFormat({ ...selection, filter }),
    async skippedIn(file) {
      const { ParquetFile } = await import("./parquet-file.ts");
      const { selectedFields } = await import("./parquet-fields.ts");
      const { Pruner } = await import("./pruning/pruner.ts");
      const opened = await ParquetFile.open(file, READING);
      const fields = await selectedFields(file, opened, selection);
      return selection.filter ? new Pruner(opened, fields, selection.filter).skippedEnds() : [];
    },
    withFineTimes: (fine = wanted.map(({ name }) => name)) => parquetFormat({ ...selection, fine }),
    verbatim: {
      isNeeded: (type, output) =>
        output === "parquet"
          ? someType(type, ({ kind }) => /^(map|json|encoded)$/.test(kind))
          : isVerbatimInArrow(type, output),
      withTwins: (twins) => parquetFormat({ ...selection, twins }),
    },
    folderValue: (file, field) =>
      certainValue(file, async () => {
        const { folderFields } = await import("./table-schema.ts");
        const found = (await folderFields(file, selection)).find(({ name }) => name === field);
        return found && { value: found.value };
      }),
    splittable: true,
    async cutPoints(file) {
      const { ParquetFile } = await import("./parquet-file.ts");
      return (await ParquetFile.open(file, READING)).groups.slice(1).map(({ start }) => start);
    },
    takesStored: true,
    offsetUnit: "row",
    open: (split) => new ParquetReader(split, selection, READING),
    inspect: (file) => describeParquet(file, selection),
  };
}

/** `sales.parquet: 5,000 rows, country (strings), amount (numbers)`. */
async function describeParquet(file: InputFile, selection: Selection): Promise<string> {
  const { ParquetFile } = await import("./parquet-file.ts");
  const { fieldsOf } = await import("./parquet-fields.ts");
  const opened = await ParquetFile.open(file, READING);
  const rows = `${file.name}: ${counted(opened.rows, "row")}`;
  if (opened.rows === 0) return rows;
  const fields = await fieldsOf(file, opened, { ...selection, twins: [] });
  // The line may be cut, so the columns that the file lacks come first.
  const placeOf = (it: ParquetField) =>
    it.column ? it.column.node.firstLeaf : it.isInFolder ? Number.MAX_SAFE_INTEGER : -1;
  const facts = fields
    .sort((a, b) => placeOf(a) - placeOf(b))
    .map((field) => {
      const { column, kind } = field;
      if (column !== undefined)
        return `${column.name} (${kind?.startsWith("decimal") ? "decimals" : column.type.words})`;
      return `${field.name} (${field.isInFolder ? "from the folder's name" : "not in this file"})`;
    });
  let chars = 0;
  const shown = facts.filter((it, at) => {
    chars += it.length + 2;
    return at === 0 || chars <= FACTS_CHARS_MAX;
  });
  const more = facts.length - shown.length;
  return [rows, ...shown, ...(more > 0 ? [`and ${counted(more, "more column")}`] : [])].join(", ");
}
