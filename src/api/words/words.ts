/**
 * Splits lines into words. For bytes, from `text({ as: "bytes" })`, the words are views, and
 * nothing is decoded; for a string they are strings. Both give the same words, which
 * `word-characters.ts` defines. For bytes, a table can define another kind of words.
 */

import type { ByteView } from "../../base/bytes/byte-view.ts";
import { jobInvalid } from "../../base/error.ts";
import { TEXT_BYTES_MAX, wordFinder } from "../../kernels/word-finder.ts";
import { checkArity } from "../arity.ts";
import { checkNames } from "../format-options.ts";
import { FoundWords } from "./found-words.ts";
import { TextWords } from "./text-words.ts";
import { ViewWords } from "./view-words.ts";

/**
 * Says for each of the 256 byte values whether it is part of a word: 1 if so, else 0. `wordBytes`
 * creates it.
 */
export type WordBytes = Uint8Array;

/** Options of `wordBytes`. */
export interface WordBytesOptions {
  /** Whether all characters outside ASCII are part of words; false by default. */
  readonly nonAscii?: boolean;
}

/**
 * Creates a table for `words`. Words then consist of the ASCII characters that the pattern matches
 * or that the string lists.
 *
 * @throws SheafError `JOB_INVALID` for a string with characters outside ASCII.
 * @example
 * ```ts
 * import { defineJob, int, string, sum, text, wordBytes, words } from "sheaf";
 *
 * const identifiers = wordBytes(/\w/);
 *
 * // Counts the names in source code.
 * export default defineJob({
 *   input: text({ as: "bytes" }),
 *   intermediate: { key: string(), value: int() },
 *   map(_position, line, emit) {
 *     for (const name of words(line, identifiers)) emit(name, 1);
 *   },
 *   combine: sum,
 *   reduce: sum,
 * });
 * ```
 */
export function wordBytes(of: RegExp | string, options: WordBytesOptions = {}): WordBytes {
  checkArity("wordBytes()", arguments, 2);
  checkNames("wordBytes()", options, ["nonAscii"]);
  const table = new Uint8Array(256);
  if (typeof of === "string") {
    for (const character of of) {
      if (character > "\x7f") {
        throw jobInvalid(
          `wordBytes() cannot take "${character}": it lists single bytes, and this character has ` +
            "several in UTF-8. Use { nonAscii: true } for all such characters together.",
        );
      }
      table[character.charCodeAt(0)] = 1;
    }
  } else {
    // Without the flags g and y. With them, each test would begin where the last one ended.
    const pattern = new RegExp(of.source, of.flags.replace(/[gy]/g, ""));
    for (let byte = 0; byte < 0x80; byte++) {
      if (pattern.test(String.fromCharCode(byte))) table[byte] = 1;
    }
  }
  if (options.nonAscii === true) table.fill(1, 0x80);
  return table;
}

/**
 * A table for `words` with the ASCII letters and all characters outside ASCII; copy it to make your
 * own table. In ASCII text it gives the same words as `words(line)`. In other text, its words also
 * contain characters that are not letters, such as dashes and quotes outside ASCII, because a table
 * of bytes cannot distinguish them.
 *
 * @example
 * ```ts
 * import { defineJob, int, letters, string, sum, text, words } from "sheaf";
 *
 * // Counts words; an apostrophe is part of one.
 * const table = letters.slice();
 * table["'".charCodeAt(0)] = 1;
 *
 * export default defineJob({
 *   input: text({ as: "bytes" }),
 *   intermediate: { key: string(), value: int() },
 *   map(_position, line, emit) {
 *     for (const word of words(line, table)) emit(word, 1);
 *   },
 *   reduce: sum,
 * });
 * ```
 */
export const letters: WordBytes = wordBytes(/[a-z]/i, { nonAscii: true });

/**
 * A table for `words` with all characters except ASCII white space: space, tab, LF, VT, FF and CR.
 *
 * @example
 * ```ts
 * import { defineJob, int, nonSpace, string, sum, text, words } from "sheaf";
 *
 * export default defineJob({
 *   input: text({ as: "bytes" }),
 *   intermediate: { key: string(), value: int() },
 *   map(_position, line, emit) {
 *     for (const field of words(line, nonSpace)) emit(field, 1);
 *   },
 *   reduce: sum,
 * });
 * ```
 */
export const nonSpace: WordBytes = wordBytes(/[^\t\n\v\f\r ]/, { nonAscii: true });

/**
 * The words of a line of bytes, in order. They are the same as those of the line as a string; bytes
 * that are not UTF-8 count as letters. With a table, the words are the longest sequences of bytes
 * that are in the table.
 *
 * All words share one view, which changes with each word: use `copy()` or `toString()` to keep a
 * word. You can iterate over the result once. Calls can be nested.
 *
 * @example
 * ```ts
 * import { defineJob, int, string, sum, text, words } from "sheaf";
 *
 * export default defineJob({
 *   input: text({ as: "bytes" }),
 *   intermediate: { key: string(), value: int() },
 *   map(_position, line, emit) {
 *     for (const word of words(line)) emit(word, 1);
 *   },
 *   combine: sum,
 *   reduce: sum,
 * });
 * ```
 */
export function words(line: ByteView, table?: WordBytes): IterableIterator<ByteView>;
/**
 * The words of a string, in order. A word is a letter of any script (`\p{L}`) and the letters,
 * marks (`\p{M}`) and joiners (`\p{Join_Control}`) that follow it. Words are normalized (NFC), so
 * that an "ö" of one character and one of two give the same word.
 *
 * Apostrophes, hyphens and digits are not letters, so they end a word. Thai, Lao, Khmer, Chinese
 * and Japanese have no spaces between words, so here a "word" is all text between two punctuation
 * marks; use JavaScript's `Intl.Segmenter` to split such text.
 *
 * @example
 * ```ts
 * import { defineJob, int, string, sum, text, words } from "sheaf";
 *
 * export default defineJob({
 *   input: text(),
 *   intermediate: { key: string(), value: int() },
 *   map(_position, line, emit) {
 *     for (const word of words(line)) emit(word, 1);
 *   },
 *   combine: sum,
 *   reduce: sum,
 * });
 * ```
 */
export function words(line: string): IterableIterator<string>;
export function words(
  line: ByteView | string,
  table?: WordBytes,
): IterableIterator<ByteView | string> {
  const finder = wordFinder();
  const hasBytes = typeof line === "string" || line.bytes === finder?.block;
  if (finder !== undefined && hasBytes && line.length <= TEXT_BYTES_MAX) {
    return new FoundWords(finder, line, table) as IterableIterator<ByteView | string>;
  }
  if (typeof line === "string") return new TextWords(line);
  return new ViewWords(line, table) as unknown as IterableIterator<ByteView>;
}
