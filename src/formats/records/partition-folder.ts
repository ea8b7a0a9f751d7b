/**
 * Names the folder of a record for `partitionBy`, as Hive and Spark do: `day=2026-01-31/kind=a`.
 *
 * What always holds: each name has a "=" and no separator of paths, so it stays inside the output.
 */

import { type Batch, type Column, valueAt } from "../../api/batch.ts";
import { jobInvalid } from "../../base/error.ts";
import { copyDate, nanosOf } from "../../base/fine-date.ts";
import { show } from "../../base/wording/show.ts";
import { nearest } from "../../base/wording/suggest.ts";
import { Decimal } from "../../types/decimal.ts";
import type { Row } from "../rows/make-row.ts";
import { HIVE_NULL } from "../rows/partition-values.ts";
import { isNested, kindOf, unwritable } from "./record-values.ts";

/** The longest name of a folder on common file systems and on HDFS. */
const NAME_BYTES_MAX = 255;
/** A key on S3 has at most 1,024 bytes, with the output's prefix and the name of the part. */
const PATH_BYTES_MAX = 700;

/** What Hive escapes, and what Windows refuses in a name or removes from its end. */
// biome-ignore lint/suspicious/noControlCharactersInRegex: these are what Hive escapes
const ESCAPED = /[\x00-\x1f"#%'*/:=?\\\x7f{[\]^<>|]|[ .]$/g;

export class PartitionFolders {
  readonly #fields: readonly string[];
  /** The values of the last record, and their folder. Most records have the same. */
  #values: unknown[] | undefined;
  #folder = "";

  constructor(fields: readonly string[]) {
    this.#fields = fields;
  }

  /** Throws `VALUE_INVALID` for a value that cannot be in the name of a folder. */
  of(row: Row): string {
    const fields = this.#fields;
    let index = 0;
    while (index < fields.length && isSame(row[fields[index]!], this.#values?.[index])) index++;
    if (index === fields.length && this.#values !== undefined) return this.#folder;
    const values = fields.map((field) => fieldOf(row, field));
    const folder = values.map((value, at) => folderName(fields[at]!, value)).join("/");
    if (Buffer.byteLength(folder) > PATH_BYTES_MAX) {
      throw tooLong(
        values,
        "",
        `a partition's folders have at most ${PATH_BYTES_MAX} bytes together`,
      );
    }
    this.#values = values.map((value) => (value instanceof Date ? copyDate(value) : value));
    this.#folder = folder;
    return folder;
  }

  /** How many of a batch's first rows have one folder, as far as its columns show. */
  rowsInFolder({ names, columns, rows }: Batch): number {
    const own = columns
      .filter((_, at) => this.#fields.includes(names[at]!))
      // The times of dates tell as much as they do.
      .map(
        (it): Column =>
          it.kind === "date" ? { kind: "number", values: it.values, mayLack: true } : it,
      );
    const firsts = own.map((it) => valueAt(it, rows[0]!));
    for (let length = 1; length < rows.length; length++)
      for (let at = 0; at < own.length; at++)
        if (!isSame(firsts[at], valueAt(own[at]!, rows[length]!))) return length;
    return rows.length;
  }

  /** The folder of such rows, and them without these fields. Undefined if records must tell. */
  ofBatch({ names, columns, rows, recordAt }: Batch): [folder: string, rest: Batch] | undefined {
    if (recordAt !== undefined || !this.#fields.every((it) => names.includes(it))) return undefined;
    const values = this.#fields.map((it) => [it, valueAt(columns[names.indexOf(it)]!, rows[0]!)]);
    const isKept = (_: unknown, at: number) => !this.#fields.includes(names[at]!);
    try {
      const rest = { names: names.filter(isKept), columns: columns.filter(isKept), rows };
      return [this.of(Object.fromEntries(values)), rest];
    } catch {
      return undefined;
    }
  }
}

/** A record may lack a field, but a field that is misspelt must not pass for a missing one. */
function fieldOf(row: Row, field: string): unknown {
  if (Object.hasOwn(row, field)) return row[field];
  const meant = nearest(field, Object.keys(row));
  if (meant === undefined) return undefined;
  throw jobInvalid(
    `write() cannot take ${show(field)} in partitionBy: a record has no such field. Did you mean ` +
      `${show(meant)}? If not, give each record the field, if only as undefined.`,
  );
}

/** Decimals of two scales are one key of the shuffle, so they share the folder of the first. */
function isSame(a: unknown, b: unknown): boolean {
  if (a instanceof Decimal && b instanceof Decimal) return a.equals(b);
  return (
    a === b ||
    (a instanceof Date &&
      b instanceof Date &&
      a.getTime() === b.getTime() &&
      nanosOf(a) === nanosOf(b))
  );
}

function folderName(field: string, value: unknown): string {
  const name = `${escaped(field)}=${valueText(field, value)}`;
  if (Buffer.byteLength(name) <= NAME_BYTES_MAX) return name;
  throw tooLong(value, field, `the name of a folder has at most ${NAME_BYTES_MAX} bytes`);
}

function valueText(field: string, value: unknown): string {
  const kind = kindOf(value, field);
  // Spark cannot open a folder without a value, and writes an empty text as null too.
  if (kind === "null" || value === "") return HIVE_NULL;
  if (isNested(kind) || kind === "bytes") {
    throw unwritable(value, field, "partitionBy takes strings, numbers, booleans and dates.");
  }
  if (value instanceof Date) {
    return escaped(
      value
        .toJSON()
        .replace(/T00:00:00\.000Z$|\.000Z$|Z$/, "")
        .replace("T", " "),
    );
  }
  // The round trip makes a lone surrogate U+FFFD, as the file system would.
  const text = escaped(Buffer.from(String(value)).toString());
  // Readers take these for null before they decode a name.
  return text === HIVE_NULL || /^null$/i.test(text) ? text.replace(/^./, percent) : text;
}

function escaped(text: string): string {
  return text.replace(ESCAPED, percent);
}

function percent(character: string): string {
  return `%${character.charCodeAt(0).toString(16).toUpperCase().padStart(2, "0")}`;
}

function tooLong(value: unknown, field: string, limit: string): Error {
  const advice = "Partition by a shorter field, such as its beginning, which map() can add.";
  return unwritable(value, field, `${limit}. ${advice}`);
}
