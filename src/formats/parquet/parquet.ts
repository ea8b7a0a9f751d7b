/** `parquet()`: the rows of Parquet files. */

import { checkArity } from "../../api/arity.ts";
import { checkNames } from "../../api/format-options.ts";
import type { InputFile, InputFormat, Position } from "../../api/input.ts";
import { counted } from "../../base/wording/numbers.ts";
import { excerptOf } from "../../files/encodings/decode-text.ts";
import { READING } from "../../files/read/open-source.ts";
import { type ColumnValues, typesOf } from "../rows/columns.ts";
import { certainValue } from "../rows/partition-values.ts";
import { fieldsOf, type WantedField, wantedField } from "./parquet-fields.ts";
import type { ParquetField } from "./parquet-file.ts";
import type { ParquetKind } from "./parquet-kinds.ts";
import { ParquetReader } from "./parquet-reader.ts";

/**
 * The type of a column. With a question mark it may have no value in some rows, and is `undefined`
 * there.
 */
export type ParquetColumnType = ParquetKind | `${ParquetKind}?`;

/** A column of `parquet({ columns })` that has a different name in the file. */
export interface ParquetColumn {
  /** Its name in the file. */
  readonly column: string;
  readonly type: ParquetColumnType;
}

/** The columns that a job reads, with their types. */
export type ParquetColumns = Readonly<Record<string, ParquetColumnType | ParquetColumn>>;

const FACTS_CHARS_MAX = 200;

/** Options of `parquet()`. */
export interface ParquetOptions<C extends ParquetColumns> {
  /** The columns to read; all by default. */
  readonly columns?: C;
}

/** The value of a column that is declared as T. */
export type ParquetValue<T> = T extends { readonly type: infer U }
  ? ParquetValue<U>
  : T extends `${infer K extends ParquetKind}?`
    ? ColumnValues[K] | undefined
    : T extends ParquetKind
      ? ColumnValues[T]
      : never;

/**
 * Reads Parquet files: one record for each row. Only the columns that are named are read. The key
 * is the position of the row, whose `offset` is the number of the row in its file, from 0.
 *
 * A column is read as `"string"`, `"int"` (a whole number), `"number"`, `"float"` (a number that
 * may lose digits), `"bigint"`, `"boolean"`, `"date"`, `"bytes"`, or `"json"` for JSON, lists, maps
 * and structures. `"string"` keeps all digits of decimals and times, while `"date"` gives the
 * millisecond in which a time lies. A time without a zone is taken as UTC.
 *
 * Without `columns`, a row has all columns, as `unknown`. There, and within lists, maps and
 * structures, no value is rounded: whole numbers beyond 2^53 - 1 come as `bigint`, and decimal
 * numbers with more than 15 digits as texts. A time is a Date whose `toJSON()` has all its digits,
 * or a text such as `"infinity"` if no Date can hold it. A time of day is the stored number of
 * milli-, micro- or nanoseconds. Within lists, maps and structures, every integer of 64 bits is a
 * `bigint`. A map is an object, or a Map if its keys have no text.
 *
 * A folder is a table. A column may be in the names of folders, as in `day=2026-01-31/`. Without
 * `columns`, rows get those below the input folder, as texts. A column with a question mark may be
 * missing in some files. Of a Delta table the current version is read; Iceberg and Hudi tables are
 * refused. A file that is compressed as a whole, or in an archive, must be unpacked first.
 *
 * Files of any size are cut into splits. For each column that it reads, a slot holds one page and
 * the dictionary in memory. Checksums of pages are checked.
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
}): InputFormat<Position, Record<string, unknown>>;
export function parquet<C extends ParquetColumns>(
  options: ParquetOptions<C>,
): InputFormat<Position, { [Name in keyof C]: ParquetValue<C[Name]> }>;
export function parquet(
  options: { readonly columns?: ParquetColumns | undefined } = {},
): InputFormat<Position, unknown> {
  checkArity("parquet()", arguments, 1);
  checkNames("parquet()", options, ["columns"]);
  const { columns } = options;
  const wanted =
    columns && Object.entries(columns).map(([name, given]) => wantedField(name, given));
  return parquetFormat(wanted);
}

function parquetFormat(
  wanted: readonly WantedField[] | undefined,
  only?: readonly string[],
): InputFormat<Position, unknown> {
  return {
    name: "parquet()",
    columns: wanted && typesOf(wanted),
    only: (fields) => parquetFormat(wanted, fields),
    folderValue: (file, field) =>
      certainValue(file, async () => {
        const { ParquetFile } = await import("./parquet-file.ts");
        const fields = await fieldsOf(file, await ParquetFile.open(file, READING), wanted);
        const found = fields.find(({ name }) => name === field);
        const isInFolder = found !== undefined && found.column === undefined && found.isInFolder;
        return isInFolder ? { value: found.value } : undefined;
      }),
    splittable: true,
    async cutPoints(file) {
      const { ParquetFile } = await import("./parquet-file.ts");
      return (await ParquetFile.open(file, READING)).groups.slice(1).map(({ start }) => start);
    },
    takesStored: true,
    offsetUnit: "row",
    open: (split) => new ParquetReader(split, wanted, READING, only),
    inspect: (file) => describeParquet(file, wanted),
  };
}

/** `sales.parquet: 5,000 rows, country (texts), amount (numbers)`. */
async function describeParquet(
  file: InputFile,
  wanted: readonly WantedField[] | undefined,
): Promise<string> {
  const { ParquetFile } = await import("./parquet-file.ts");
  const opened = await ParquetFile.open(file, READING);
  const rows = `${file.name}: ${counted(opened.rows, "row")}`;
  if (opened.rows === 0) return rows;
  const fields = await fieldsOf(file, opened, wanted);
  const placeOf = ({ column }: ParquetField) => column?.node.firstLeaf ?? Number.MAX_SAFE_INTEGER;
  const facts = fields
    .sort((a, b) => placeOf(a) - placeOf(b))
    .map((field) => {
      if (field.column !== undefined) return `${field.column.name} (${field.column.type.words})`;
      return `${field.name} (${field.isInFolder ? "from the folder's name" : "not in this file"})`;
    });
  return `${rows}, ${excerptOf(facts.join(", "), FACTS_CHARS_MAX)}`;
}
