/**
 * JSON output: one document, an array of all records. Each record takes one line, so that the file
 * can be searched and compared line by line.
 */

import { checkArity } from "../../api/arity.ts";
import {
  type BuiltinOutput,
  builtinOutput,
  checkFieldOptions,
  type FileFrame,
  gzipOption,
} from "../../api/output.ts";
import { documentText, type NdjsonOutputOptions } from "./ndjson-output.ts";

const NAME = "jsonOutput()";

/** Makes an array of records that each begin with a line break, and a comma after the first. */
export const JSON_FRAME: FileFrame = { head: "[", between: ",", tail: "\n]\n" };

/**
 * Writes all records as one JSON array, with the documents that `ndjsonOutput()` writes:
 * `{"key":...,"value":...}`, only the key or the value, or what `record` returns.
 *
 * Write it to one file, such as `-o report.json`. In a folder, each part is an array by itself. Use
 * `ndjsonOutput()` for results that are too large for the memory of the program that reads them.
 *
 * @throws SheafError `JOB_INVALID` for an unknown option, or for `only` together with `record`.
 * @example
 * ```ts
 * import { defineJob, int, jsonOutput, string, sum, text, words } from "sheaf";
 *
 * // [
 * // {"word":"the","count":25},
 * // {"word":"and","count":9}
 * // ]
 * export default defineJob({
 *   input: text(),
 *   intermediate: { key: string(), value: int() },
 *   map(_position, line, emit) {
 *     for (const word of words(line)) emit(word, 1);
 *   },
 *   combine: sum,
 *   reduce: sum,
 *   output: jsonOutput({ record: (word, count) => ({ word, count }) }),
 * });
 * ```
 */
export function jsonOutput<K, V>(options: NdjsonOutputOptions<K, V> = {}): BuiltinOutput<K, V> {
  checkArity("jsonOutput()", arguments, 1);
  checkFieldOptions(NAME, options, "record");
  return builtinOutput({
    name: NAME,
    compression: gzipOption(NAME, options),
    frame: JSON_FRAME,
    ending: "json",
    isFile: true,
    formatter({ key, value }) {
      const textOf = documentText(options);
      let lineStart = "\n";
      return {
        write(part, keyReader, valueReader) {
          const text = textOf(key.readLast(keyReader), value.readLast(valueReader));
          part.writeText(lineStart + text);
          lineStart = ",\n";
        },
      };
    },
  });
}
