/**
 * Text output: one record per line, `KEY<TAB>VALUE` by default. Lines are written from the encoded
 * bytes; only the option `line` needs decoded keys and values.
 */

import { checkArity } from "../../api/arity.ts";
import {
  type BuiltinOutput,
  builtinOutput,
  checkFieldOptions,
  gzipOption,
  type OutputCodecs,
  type RecordFormatter,
} from "../../api/output.ts";
import { SheafError } from "../../base/error.ts";
import { layoutFormatter, type TextLayout } from "./text-layout.ts";

const NAME = "textOutput()";
const TAB = 9;
const LINE_FEED = 10;

/** Options of `textOutput`: which fields to write, or a function that returns the line. */
export type TextOutputOptions<K, V> = TextFields | TextLine<K, V>;

/** Writes the key, the value or both, in the text form of their codecs. */
export interface TextFields {
  /** Write only this field. By default both are written, with a tab between them. */
  readonly only?: "keys" | "values";
  /** Compress the parts with gzip: `part-00000.gz`. */
  readonly gzip?: boolean;
  readonly line?: undefined;
}

/** Writes lines that a function of the job returns. */
export interface TextLine<K, V> {
  /** Returns the text of a record, without the line feed at its end. */
  readonly line: (key: K, value: V) => string;
  /** Compress the parts with gzip: `part-00000.gz`. */
  readonly gzip?: boolean;
  readonly only?: undefined;
}

/**
 * Writes each record as a line of UTF-8 text that ends in a line feed: `KEY<TAB>VALUE`, only one of
 * the two, or the text that `line` returns. This is the default output format.
 *
 * Text is not escaped: if a key or a value holds a line break, the record takes several lines. Use
 * `ndjsonOutput()` if keys or values may hold tabs or line breaks.
 *
 * @throws SheafError `JOB_INVALID` for an unknown option, or for `only` together with `line`.
 * @example
 * ```ts
 * import { defineJob, int, string, sum, text, textOutput } from "sheaf";
 *
 * export default defineJob({
 *   input: text(),
 *   intermediate: { key: string(), value: int() },
 *   map(_position, line, emit) {
 *     emit(line, 1);
 *   },
 *   reduce: sum,
 *   output: textOutput({ line: (key, value) => `${value.toFixed(0).padStart(7)} ${key}` }),
 * });
 * ```
 */
export function textOutput<K, V>(options: TextOutputOptions<K, V> = {}): BuiltinOutput<K, V> {
  checkArity("textOutput()", arguments, 1);
  checkFieldOptions(NAME, options, "line");
  return builtinOutput({
    name: NAME,
    ending: "txt",
    compression: gzipOption(NAME, options),
    formatter(codecs) {
      if (options.line !== undefined) return customLines(codecs, options.line);
      return layoutFormatter(codecs, fieldLayout(options.only));
    },
  });
}

function fieldLayout(only: TextFields["only"]): TextLayout {
  if (only === "keys") return { key: true, value: false, behind: LINE_FEED };
  if (only === "values") return { key: false, value: true, behind: LINE_FEED };
  return { key: true, between: TAB, value: true, behind: LINE_FEED };
}

function customLines<K, V>(
  { key, value }: OutputCodecs<K, V>,
  line: (key: K, value: V) => string,
): RecordFormatter {
  return {
    write(part, keyReader, valueReader) {
      const text: unknown = line(key.readLast(keyReader), value.readLast(valueReader));
      if (typeof text !== "string") {
        throw new SheafError(
          "VALUE_INVALID",
          `textOutput({ line }): the function returned ${typeof text}; it must return a string.`,
        );
      }
      part.writeText(text);
      part.writeByte(LINE_FEED);
    },
  };
}
