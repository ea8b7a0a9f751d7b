/**
 * `ndjson()`: NDJSON (also called JSON Lines), and JSON files that hold their records in another
 * way, such as an array. `layout-finder.ts` finds out where a file holds its records,
 * `json-source.ts` puts each record on one line, and `json-reader.ts` parses the lines.
 */

import { checkArity } from "../../api/arity.ts";
import type { LookedAt } from "../../api/batch.ts";
import { byteCount, checkNames, flag, oneOf, timeZoneOption } from "../../api/format-options.ts";
import type { InputFile, InputFormat, Position } from "../../api/input.ts";
import { isSchema, type Schema } from "../../api/params.ts";
import { jobInvalid } from "../../base/error.ts";
import { LINE_BYTES_MAX } from "../../base/limits.ts";
import { show } from "../../base/wording/show.ts";
import { nearest } from "../../base/wording/suggest.ts";
import { openHead } from "../../files/read/open-head.ts";
import { READING } from "../../files/read/open-source.ts";
import { columnIndexes, typesOf } from "../rows/columns.ts";
import { certainValue, partitionTexts, partitionValue } from "../rows/partition-values.ts";
import type { TextSettings } from "../text/lines/text-settings.ts";
import { WRAPPED } from "./extended-json.ts";
import {
  type ColumnOptions,
  JsonColumns,
  type NdjsonColumns,
  type NdjsonValue,
} from "./json-columns.ts";
import { JsonReader } from "./json-reader.ts";
import { hasDates, jsonSchema } from "./json-schema.ts";
import { BIG_INTEGERS } from "./json-settings.ts";
import { LayoutFinder, type LayoutOptions } from "./layout-finder.ts";
import { unitsOf } from "./units.ts";

/** Options of `ndjson()`. */
export interface NdjsonOptions {
  /**
   * What a record is: `"line"` for the JSON value on a line, `"value"` for a JSON value on any
   * number of lines, or `"element"` for an element of an array. By default, it is detected.
   */
  readonly each?: "line" | "value" | "element";
  /**
   * The array that holds the records, if a file is an object: its name, or its path, such as
   * `["response", "docs"]`. Not needed if there is only one such array.
   */
  readonly array?: string | readonly string[];
  /**
   * How to read an integer beyond 2^53 - 1, which a number would round: `"bigint"` (the default),
   * `"string"` for its digits, `"number"` for the nearest number, or `"error"` to make its record a
   * bad one. Numbers with a fraction or an exponent are always numbers.
   */
  readonly bigIntegers?: "bigint" | "string" | "number" | "error";
  /**
   * The maximum length of a record in bytes, without its line ending; 16 MB by default, at most 256
   * MB.
   */
  readonly lineBytesMax?: number;
}

type AnyOptions = NdjsonOptions & ColumnOptions & { readonly columns?: unknown };

/**
 * Reads JSON: NDJSON, which has a record on each line, and other files of records. The key is the
 * position of the record, and the value its JSON value. Blank lines are skipped.
 *
 * The beginning of each file decides how it is read:
 *
 * - A JSON value on each line: this is NDJSON. The file is cut into splits and read in parallel.
 * - An array of objects: each element is a record, on one line or on many.
 * - An object with such an array, as in `{"data": [...], "total": 5}`: each element of the array is
 *   a record. If it is not clear which array is meant, or whether the object itself is a record,
 *   the job fails. The options `array` and `each` then make it clear.
 * - Values that follow each other on any number of lines, as `jq` prints them, or with nothing
 *   between them, as Firehose writes them: each is a record.
 *
 * A file that is not NDJSON is read by one map task, as a stream, so it may have any size. A file
 * with a single line is NDJSON, unless its value is an array of objects and the file is not named
 * `.ndjson`, `.jsonl` or `part-...`. So an object on one line is one record, even if it contains an
 * array: `ndjson({ array: "data" })` reads the elements.
 *
 * Integers beyond 2^53 - 1, such as ids, are returned as bigint, because a number would round them;
 * see `bigIntegers`. `NaN`, `Infinity` and `-Infinity`, which Python writes, are numbers.
 *
 * With a schema (any Standard Schema that validates synchronously: valibot, zod, arktype, ...) each
 * value is checked, and `map` gets the value that the schema returns. Without a schema,
 * `ndjson<T>()` gives the values the type `T` and checks nothing.
 *
 * `ndjson({ columns })` names the properties that the job needs, with their types, and gives an
 * object with these. It is several times as fast, because the others are not decoded. Types are
 * `"string"`, `"int"` (an integer), `"number"`, `"float"` (a number that may lose digits),
 * `"bigint"`, `"boolean"`, and `"json"` for any value. With a question mark, as in `"int?"`, a
 * property that is missing or `null` is `undefined`, and so is `NaN` for a type that cannot hold
 * it. If a record lacks `userId`, it falls back to another spelling, such as `user_id` or
 * `User ID`, or else a folder of the path, such as `user_id=7/`. `{ column: "uid", type: "int" }`
 * reads exactly this property, under another name. Values of `mongoexport` such as
 * `{"$numberLong": "7"}`, `$oid` and `$date` are read as the type says: a date is ISO 8601 as a
 * string, or else milliseconds. A number may be in quotes, as BigQuery writes its integers.
 *
 * Dates, decimals and the other {@link TypeName}s are read from strings or numbers. A timestamp
 * without an offset is in `timeZone`, or else in UTC. With `others: true`, the records keep the
 * properties that `columns` does not name.
 *
 * Bad records: `RECORD_INVALID` for a record that is not JSON, is not valid UTF-8, is more than
 * 10,000 levels deep, or does not match the schema or `columns`, and for a file that ends inside
 * its array; `RECORD_TOO_LARGE` for a record longer than `lineBytesMax`.
 *
 * @throws SheafError `JOB_INVALID` for unknown or invalid options.
 * @example
 * ```ts
 * import { defineJob, int, ndjson, string, sum } from "sheaf";
 * import * as v from "valibot";
 *
 * export default defineJob({
 *   input: ndjson(v.object({ url: v.string(), text: v.string() })),
 *   intermediate: { key: string(), value: int() },
 *   map(_position, page, emit) {
 *     emit(new URL(page.url).hostname, page.text.length);
 *   },
 *   reduce: sum,
 * });
 * ```
 */
export function ndjson<T = unknown>(options?: NdjsonOptions): InputFormat<Position, T>;
export function ndjson<C extends NdjsonColumns>(
  options: Omit<NdjsonOptions, "bigIntegers"> & {
    readonly columns: C;
    readonly timeZone?: string;
    readonly others: true;
  },
): InputFormat<Position, { [Name in keyof C]: NdjsonValue<C[Name]> } & Record<string, unknown>>;
export function ndjson<C extends NdjsonColumns>(
  options: Omit<NdjsonOptions, "bigIntegers"> & { readonly columns: C; readonly timeZone?: string },
): InputFormat<Position, { [Name in keyof C]: NdjsonValue<C[Name]> }>;
export function ndjson<Out>(
  schema: Schema<unknown, Out>,
  options?: NdjsonOptions,
): InputFormat<Position, Out>;
export function ndjson(
  schemaOrOptions: Schema<unknown, unknown> | AnyOptions = {},
  optionsAfterSchema: NdjsonOptions = {},
): InputFormat<Position, unknown> {
  checkArity("ndjson()", arguments, isSchema(schemaOrOptions) ? 2 : 1);
  const schema = isSchema(schemaOrOptions) ? schemaOrOptions : undefined;
  const options: AnyOptions =
    schema === undefined ? (schemaOrOptions as AnyOptions) : optionsAfterSchema;
  const names = ["each", "array", "bigIntegers", "lineBytesMax"];
  checkNames(
    "ndjson()",
    options,
    schema === undefined ? ["columns", ...names, "others", "timeZone"] : names,
  );
  const columns = columnsOf(options);
  const layout = layoutOptions(options);
  const integers = oneOf("ndjson()", "bigIntegers", options.bigIntegers, BIG_INTEGERS);
  const lineBytesMax = byteCount("ndjson()", "lineBytesMax", options.lineBytesMax, LINE_BYTES_MAX);
  const text: TextSettings = {
    invalid: "error",
    exact: false,
    lineBytesMax,
    limitOption: "ndjson({ lineBytesMax })",
    invalidAdvice: "JSON is UTF-8: convert the file first, for example with iconv.",
  };
  const finder = layout === "lines" ? undefined : new LayoutFinder(layout, READING, lineBytesMax);
  const formatOf = (
    read: JsonColumns | undefined,
    lookedAt?: LookedAt,
    inner?: LookedAt,
  ): InputFormat<Position, unknown> => ({
    name: schema === undefined ? "ndjson()" : "ndjson(schema)",
    mayGrow: () => true,
    ...(schema === undefined && {
      guarantee: columns
        ? { columns: typesOf(columns.wanted), others: columns.hasOthers ? "any" : undefined }
        : "data",
    }),
    ...(columns &&
      (columns.hasOthers || hasDates(columns)) && {
        schemaOf: (files) => jsonSchema(files, columns),
      }),
    ...(columns?.hasOthers && {
      only(fields) {
        const isNamed = (name: string) =>
          name in {} || columns.wanted.some((it) => it.name === name);
        if (fields.some(isNamed)) return formatOf(columns);
        return formatOf(
          undefined,
          fields.length > 0 ? new Map(fields.map((it) => [it, "whole"])) : undefined,
        );
      },
    }),
    ...(columns?.hasOthers === false && {
      columns: typesOf(columns.wanted),
      only: (fields, inner) =>
        formatOf(new JsonColumns(options.columns, fields, options), undefined, inner),
      folderValue: (file, field) => certainValue(file, () => folderValueOf(file, field, columns)),
    }),
    // The kernel would not find the integer that is too big in a line that nobody parses.
    ...(!columns &&
      !schema &&
      integers !== "error" && {
        lookingAt: (fields) => formatOf(undefined, fields),
      }),
    splittable: finder?.mayBeLines ?? true,
    async inspect(file, bytes) {
      const head = Buffer.from(bytes);
      const remarks = recordRemarks(file, unitsOf(head).decode(head), columns);
      const all = [finder?.describe(file, head), ...remarks].filter(Boolean);
      return all.length === 0 ? "" : `${file.name}: ${all.join("; ")}`;
    },
    open: (split) =>
      new JsonReader(
        split,
        { schema, lookedAt, inner, columns: read, integers, finder, text },
        READING,
      ),
  });
  return formatOf(columns);
}

/**
 * Any record may have the property itself, and then that wins. So the folder is trusted only for a
 * part as Sheaf and Spark name it, which leave the columns of folders out of all records, and only
 * if its first records agree.
 */
async function folderValueOf(
  file: InputFile,
  field: string,
  columns: JsonColumns,
): Promise<{ readonly value: unknown } | undefined> {
  const index = columns.wanted.findIndex(({ name }) => name === field);
  const property = columns.wanted[index];
  if (property === undefined || !/[/\\]part-\d{5}[^/\\]*$/.test(file.path)) return undefined;
  const { file: opened, head } = await openHead(file);
  const isOwn = namesIn(unitsOf(head).decode(head)).some(
    (name) => name === property.column || columns.looseIndexOf(name) === index,
  );
  return isOwn || opened.path !== file.path ? undefined : partitionValue(file, property);
}

function columnsOf(options: AnyOptions): JsonColumns | undefined {
  const { columns, bigIntegers, timeZone } = options;
  flag("ndjson()", "others", options.others);
  if (timeZoneOption("ndjson()", timeZone) !== undefined && columns === undefined)
    throw jobInvalid('ndjson() needs columns with timeZone, such as { at: "date" }.');
  if (columns === undefined) return undefined;
  if (bigIntegers === undefined) return new JsonColumns(columns, undefined, options);
  throw jobInvalid(
    "ndjson() cannot take bigIntegers with columns. The type of a column determines how its " +
      'integers are read: "bigint", or "float" to round them.',
  );
}

/** What the options say about the layout of the files. */
function layoutOptions({ each, array }: NdjsonOptions): "lines" | LayoutOptions {
  if (each !== undefined) oneOf("ndjson()", "each", each, ["line", "value", "element"]);
  if (array === undefined) return each === "line" ? "lines" : { each, array };
  const path = typeof array === "string" ? [array] : array;
  const isPath =
    Array.isArray(path) && path.length > 0 && path.every((name) => typeof name === "string");
  if (!isPath) {
    throw jobInvalid(
      `ndjson() cannot take array ${show(array)}: it is the name of an array, or a list of the ` +
        "names that lead to it.",
    );
  }
  if (each === undefined || each === "element") return { each: "element", array: path };
  throw jobInvalid(
    `ndjson() cannot take array with each "${each}": it names the array whose elements are records.`,
  );
}

/** The name of a property at any depth, if it has no escapes. */
const NAME = /"([^"\\]{0,200})"\s*:/g;

function namesIn(text: string): string[] {
  return [...new Set(Array.from(text.matchAll(NAME), ([, name]) => name!))];
}

/**
 * Looks at the first records of a job's input for what the job would miss in silence: a column that
 * none of them has, values in MongoDB's wrappers, and columns in the names of folders.
 */
function recordRemarks(file: InputFile, text: string, columns?: JsonColumns): string[] {
  const names = namesIn(text);
  if (columns !== undefined) return names.length === 0 ? [] : missingColumns(file, names, columns);
  const remarks: string[] = [];
  const wrapper = WRAPPED.exec(text)?.[1];
  if (wrapper !== undefined) {
    remarks.push(`{"${wrapper}": ...} stays an object, but ndjson({ columns }) reads its value`);
  }
  const folder = [...partitionTexts(file).keys()].find(
    (key) => columnIndexes(key, names).length === 0,
  );
  if (folder !== undefined) {
    remarks.push(`only ndjson({ columns }) reads "${folder}" from the name of its folder`);
  }
  return remarks;
}

/** A required column that is missing makes its record a bad one, so it needs no remark. */
function missingColumns(file: InputFile, names: readonly string[], columns: JsonColumns): string[] {
  const found = new Set(names.map((name) => columns.looseIndexOf(name)));
  return columns.wanted.flatMap(({ column, isOptional }, index) => {
    // A name that is not plain ASCII may be written with escapes.
    const isFound = found.has(index) || names.includes(column) || /[^ -~]|["\\/]/.test(column);
    const asText = { column, kind: "string", isOptional } as const;
    if (!isOptional || isFound || partitionValue(file, asText) !== undefined) return [];
    const meant = nearest(column, names);
    return [
      `its first records have no "${column}"${meant === undefined ? "" : `, but "${meant}"`}`,
    ];
  });
}
