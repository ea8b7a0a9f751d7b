/**
 * Looks up positions in the `mappings` of a source map. Node's `SourceMap` makes an array for each
 * mapping, which for a bundle with packages takes as long as a small query. This reads only as far
 * as it is asked, and keeps the state at the start of each line.
 */

const DIGITS = new Int8Array(128);
for (const [value, char] of [
  ..."ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789+/",
].entries())
  DIGITS[char.charCodeAt(0)] = value;
const [COMMA, SEMICOLON] = [44, 59];

/** All count from 0. `source` is an index. */
export type Origin = readonly [source: number, line: number, column: number];

export class Mappings {
  readonly #text: string;
  /** For each line that was reached: its offset in the text, and the `Origin` before it. */
  readonly #starts = [0, 0, 0, 0];

  constructor(text: string) {
    this.#text = text;
  }

  /** That of the last mapping in this line that does not begin after `column`. */
  originOf(line: number, column: number): Origin | undefined {
    const starts = this.#starts;
    while (starts.length <= 4 * line && starts.at(-4)! <= this.#text.length)
      this.#read(starts.length / 4 - 1, -1);
    return line >= 0 && 4 * line < starts.length ? this.#read(line, column) : undefined;
  }

  #read(line: number, wanted: number): Origin | undefined {
    const [text, starts] = [this.#text, this.#starts];
    // The column in the bundle, an `Origin`, and a name. The text has their differences.
    const sums = [0, starts[4 * line + 1]!, starts[4 * line + 2]!, starts[4 * line + 3]!, 0];
    let found: Origin | undefined;
    let at = starts[4 * line]!;
    for (let [field, bits, shift] = [0, 0, 0]; ; at++) {
      const char = at < text.length ? text.charCodeAt(at) : SEMICOLON;
      if (char === COMMA || char === SEMICOLON) {
        if (field > 1 && sums[0]! <= wanted) found = [sums[1]!, sums[2]!, sums[3]!];
        if (char === SEMICOLON) break;
        field = 0;
        continue;
      }
      const digit = DIGITS[char]!;
      bits |= (digit & 31) << shift;
      shift += 5;
      if (digit >= 32) continue;
      sums[field++]! += bits & 1 ? -(bits >>> 1) : bits >>> 1;
      bits = shift = 0;
    }
    if (starts.length === 4 * line + 4) starts.push(at + 1, sums[1]!, sums[2]!, sums[3]!);
    return found;
  }
}
