/**
 * Shared by `csvOutput()` and `parquetOutput()`: maps the fields of a record to table columns. The
 * types let TypeScript check that there are as many names as the key and the value have fields.
 */

import type { OutputFormat, RecordFormatter } from "../../api/output.ts";
import { jobInvalid } from "../../base/error.ts";
import { show } from "../../base/wording/show.ts";
import type { Decimal } from "../../types/decimal.ts";

/** A value that fits into a cell of a table. `null` and `undefined` leave it empty. */
export type Cell = string | number | bigint | Decimal | boolean | Date | null | undefined;

/**
 * An output format for any job whose key and value have, together, as many fields as there are
 * names. Each field must fit into a cell.
 */
export interface TableFormat<Names extends readonly string[], AnyCell = Cell>
  extends Omit<OutputFormat<unknown, unknown>, "formatter"> {
  formatter(codecs: CodecsOf<KeysAndValues<Names, AnyCell>, AnyCell>): RecordFormatter;
}

/** All ways to divide the columns between the key and the value. */
type KeysAndValues<Rest extends readonly unknown[], AnyCell, Key extends readonly AnyCell[] = []> =
  | [Key, { [Index in keyof Rest]: AnyCell }]
  | (Rest extends readonly [unknown, ...infer Others]
      ? KeysAndValues<Others, AnyCell, [...Key, AnyCell]>
      : never);

/** The codecs of records with such a key and value. */
type CodecsOf<Record, AnyCell> = Record extends [
  infer Key extends readonly AnyCell[],
  infer Value extends readonly AnyCell[],
]
  ? Parameters<OutputFormat<Fields<Key>, Fields<Value>>["formatter"]>[0]
  : never;

/** The type of a key or value with these fields. A single field need not be in a tuple. */
type Fields<Cells extends readonly unknown[]> = Cells extends readonly [infer Only]
  ? Only | Readonly<Cells>
  : Readonly<Cells>;

/** Checks the names of columns, for jobs that were not type-checked. */
export function checkColumns(call: string, columns: unknown): readonly string[] {
  const isList = Array.isArray(columns) && columns.length > 0;
  if (!isList || !columns.every((name) => typeof name === "string")) {
    throw jobInvalid(
      `${call} takes the names of its columns, such as columns: ["customer", "revenue"], not ` +
        `${show(columns)}.`,
    );
  }
  const twice = columns.find((name, index) => columns.indexOf(name) !== index);
  if (twice === undefined) return [...columns];
  throw jobInvalid(`${call} has two columns with the name "${twice}".`);
}

/** The fields of a key and a value. A tuple has several fields. Any other value is one field. */
export function fieldsOf(key: unknown, value: unknown): readonly unknown[] {
  if (Array.isArray(key)) return Array.isArray(value) ? [...key, ...value] : [...key, value];
  return Array.isArray(value) ? [key, ...value] : [key, value];
}
