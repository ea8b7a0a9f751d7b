/**
 * Looks up positions in the `mappings` of a source map. Node's `SourceMap` makes an array for each
 * mapping, which for a bundle with packages takes as long as a small query. This reads only as far
 * as it is asked, and keeps the state at the start of each line. The user's lines come after those
 * of packages, so the bundler adds *checkpoints* to the map, from which reading can begin.
 */

const DIGITS = new Int8Array(128);
for (const [value, char] of [
  ..."ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789+/",
].entries())
  DIGITS[char.charCodeAt(0)] = value;
const [COMMA, SEMICOLON] = [44, 59];

/** All count from 0. `source` is an index. */
export type Origin = readonly [source: number, line: number, column: number];

/** The offset of a line in the text, and the `Origin` before it. */
type Start = readonly [offset: number, ...Origin];

const CHECKPOINT_LINES = 500;

export interface MappedLines {
  readonly mappings: string;
  /** The starts of the lines whose numbers are multiples of `CHECKPOINT_LINES`. */
  readonly x_sheaf_checkpoints?: readonly Start[];
}

export function withCheckpoints<Payload extends MappedLines>(map: Payload): Payload {
  const mappings = new Mappings(map);
  const starts: Start[] = [];
  for (let start = mappings.startOf(0); start;) {
    starts.push(start);
    start = mappings.startOf(starts.length * CHECKPOINT_LINES);
  }
  return starts.length > 1 ? { ...map, x_sheaf_checkpoints: starts } : map;
}

export class Mappings {
  readonly #text: string;
  /** Of the lines that were reached. */
  readonly #starts: Map<number, Start>;

  constructor({ mappings, x_sheaf_checkpoints: starts = [[0, 0, 0, 0]] }: MappedLines) {
    this.#text = mappings;
    this.#starts = new Map(starts.map((start, index) => [index * CHECKPOINT_LINES, start]));
  }

  /** That of the last mapping in this line that does not begin after `column`. */
  originOf(line: number, column: number): Origin | undefined {
    return line >= 0 && this.startOf(line) ? this.#read(line, column) : undefined;
  }

  /** Undefined if there are fewer lines. */
  startOf(line: number): Start | undefined {
    let known = line;
    while (known > 0 && !this.#starts.has(known)) known--;
    for (; known < line && this.#starts.has(known); known++) this.#read(known, -1);
    return this.#starts.get(line);
  }

  #read(line: number, wanted: number): Origin | undefined {
    const [text, [offset, ...before]] = [this.#text, this.#starts.get(line)!];
    // The column in the bundle, an `Origin`, and a name. The text has their differences.
    const sums = [0, ...before, 0];
    let found: Origin | undefined;
    let at = offset;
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
    if (at < text.length) this.#starts.set(line + 1, [at + 1, sums[1]!, sums[2]!, sums[3]!]);
    return found;
  }
}
