/**
 * The distinct words of a text.
 */

import { distinctFinder } from "../../kernels/distinct-finder.ts";
import { words } from "./words.ts";

/**
 * The distinct words of a string, in the order of their first occurrence: the words of
 * `words(text)`, each once. This is more than twice as fast as `new Set(words(text))`.
 *
 * @example
 * ```ts
 * import { defineJob, distinctWords, files, string } from "sheaf";
 *
 * // For each word, the files that contain it.
 * export default defineJob({
 *   input: files(),
 *   intermediate: { key: string(), value: string() },
 *   map(path, content, emit) {
 *     for (const word of distinctWords(content)) emit(word, path);
 *   },
 *   reduce(_word, paths, emit) {
 *     emit([...paths].join(","));
 *   },
 * });
 * ```
 */
export function distinctWords(text: string): string[] {
  const isAscii = Buffer.byteLength(text) === text.length;
  return (isAscii ? distinctFinder()?.find(text) : undefined) ?? [...new Set(words(text))];
}
