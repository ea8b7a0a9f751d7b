/**
 * NDJSON output: one JSON document per line. JSON escapes line breaks in strings, so a record is
 * always exactly one line.
 */

import { checkArity } from "../../api/arity.ts";
import { jsonText } from "../../api/json/json-text.ts";
import {
  type BuiltinOutput,
  builtinOutput,
  checkFieldOptions,
  gzipOption,
} from "../../api/output.ts";
import { layoutFormatter } from "../text/text-layout.ts";

const NAME = "ndjsonOutput()";
const LINE_FEED = 10;

/** The ending of parts, as in Spark. In a folder, DuckDB finds NDJSON by no other. */
export const NDJSON_ENDING = "json";

/** Options of `ndjsonOutput`: which fields to write, or a function that returns the document. */
export type NdjsonOutputOptions<K, V> = NdjsonFields | NdjsonRecord<K, V>;

/** Writes the key and the value, or one of them. */
export interface NdjsonFields {
  /** Write only this field, and not within an object. */
  readonly only?: "keys" | "values";
  /** Compress the parts with gzip: `part-00000.gz`. */
  readonly gzip?: boolean;
  readonly record?: undefined;
}

/** Writes documents that a function of the job returns. */
export interface NdjsonRecord<K, V> {
  /** Returns the document of a record: any value that JSON can represent. */
  readonly record: (key: K, value: V) => unknown;
  /** Compress the parts with gzip: `part-00000.gz`. */
  readonly gzip?: boolean;
  readonly only?: undefined;
}

/**
 * Writes each record as one line of JSON: `{"key":...,"value":...}`, only the key or the value, or
 * the document that `record` returns.
 *
 * Values that JSON cannot represent are converted: a bigint to a string of digits, a `Uint8Array`
 * to base64, a Date to ISO 8601, a Set and other typed arrays to an array, a Map to an array of
 * pairs, a RegExp and an Error to strings; undefined, functions, NaN and the infinities to
 * null. Fields that are undefined or functions are omitted. An object whose data JSON would not
 * show, such as a Promise or an instance whose fields are all private, is rejected.
 *
 * @throws SheafError `JOB_INVALID` for an unknown option, or for `only` together with `record`.
 * @example
 * ```ts
 * import { defineJob, int, ndjsonOutput, string, sum, text } from "sheaf";
 *
 * export default defineJob({
 *   input: text(),
 *   intermediate: { key: string(), value: int() },
 *   map(_position, line, emit) {
 *     emit(line, 1);
 *   },
 *   reduce: sum,
 *   output: ndjsonOutput({ record: (line, count) => ({ line, count }) }),
 * });
 * ```
 */
export function ndjsonOutput<K, V>(options: NdjsonOutputOptions<K, V> = {}): BuiltinOutput<K, V> {
  checkArity("ndjsonOutput()", arguments, 1);
  checkFieldOptions(NAME, options, "record");
  return builtinOutput({
    name: NAME,
    compression: gzipOption(NAME, options),
    ending: NDJSON_ENDING,
    formatter({ key, value }) {
      // Such a value is encoded as its document.
      if (options.only === "values" && value.name === "json()")
        return layoutFormatter({ key, value }, { key: false, value: true, behind: LINE_FEED });
      const textOf = documentText(options);
      return {
        write(part, keyReader, valueReader) {
          part.writeText(textOf(key.readLast(keyReader), value.readLast(valueReader)));
          part.writeByte(LINE_FEED);
        },
      };
    },
  });
}

/** Returns the function that makes the JSON text of a record. It never holds a line break. */
export function documentText<K, V>({
  record,
  only,
}: NdjsonOutputOptions<K, V>): (key: K, value: V) => string {
  if (record !== undefined) return (k, v) => jsonText(record(k, v));
  if (only === "keys") return (k) => jsonText(k);
  if (only === "values") return (_k, v) => jsonText(v);
  return (k, v) => `{"key":${jsonText(k)},"value":${jsonText(v)}}`;
}
