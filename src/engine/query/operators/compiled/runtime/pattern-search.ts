/** Replaces the matches of a regular expression in the bytes of a text, for `replacer.ts`. */

import { ByteViews } from "../../../../../base/bytes/byte-views.ts";
import { ByteWriter } from "../../../../../base/bytes/bytes.ts";
import { type ByteMatcher, byteMatcher, hasGivenUp, singleOf } from "../substrings/byte-matcher.ts";

/** The bytes of a replacement, and the numbers of the captures between them. */
type Piece = Uint8Array | number;

/** Other uses of `$`, such as `$'` and `$10`, are left to V8. */
const REFERENCE = /(\$(?:\$|&|[1-9](?!\d)))/;

/** V8 is faster for a longer text, since it copies less. */
const COPIED_BYTES_MAX = 1024;

const replaced = new ByteWriter();

export class PatternSearch {
  readonly bytesMax: number;
  readonly #matcher: ByteMatcher;
  readonly #pieces: readonly Piece[];
  readonly #isGlobal: boolean;
  readonly #places: Int32Array;
  readonly #views = new ByteViews();

  private constructor(matcher: ByteMatcher, pieces: readonly Piece[], isGlobal: boolean) {
    this.bytesMax = Math.min(COPIED_BYTES_MAX, matcher.bytesMax);
    this.#matcher = matcher;
    this.#pieces = pieces;
    this.#isGlobal = isGlobal;
    this.#places = new Int32Array(2 * matcher.names.length);
  }

  /** Undefined if the pattern has no matcher, or a match may be empty. */
  static of(pattern: RegExp, by: string): PatternSearch | undefined {
    const single = pattern.global ? singleOf(pattern) : pattern;
    const matcher = single && byteMatcher(single);
    const pieces = matcher?.mayBeEmpty === false && piecesOf(by, matcher.names.length);
    return pieces ? new PatternSearch(matcher, pieces, pattern.global) : undefined;
  }

  replace(text: ByteWriter, start: number): number {
    const { bytes, position: end } = text;
    const view = this.#views.of(bytes);
    const places = this.#places;
    let from = start;
    replaced.position = 0;
    while (this.#matcher.matches(view, start, end, places, from)) {
      if (hasGivenUp(places)) return -1;
      replaced.writeBytes(bytes, from, places[0]!);
      this.#addReplacement(bytes);
      from = places[0]! + places[1]!;
      if (!this.#isGlobal) break;
    }
    if (from > start) {
      replaced.writeBytes(bytes, from, end);
      text.position = start;
      text.writeBytes(replaced.bytes, 0, replaced.position);
    }
    return 2 * (end - start);
  }

  #addReplacement(bytes: Uint8Array): void {
    const places = this.#places;
    for (let i = 0; i < this.#pieces.length; i++) {
      const piece = this.#pieces[i]!;
      if (typeof piece !== "number") replaced.writeBytes(piece, 0, piece.length);
      else if (places[2 * piece + 1]! > 0)
        replaced.writeBytes(bytes, places[2 * piece]!, places[2 * piece]! + places[2 * piece + 1]!);
    }
  }
}

/** `captures` counts the whole match too. */
function piecesOf(by: string, captures: number): Piece[] | undefined {
  const pieces: Piece[] = [];
  for (const [at, part] of by.split(REFERENCE).entries()) {
    const isReference = at % 2 === 1;
    if (isReference ? Number(part[1]) >= captures : part.includes("$")) return undefined;
    if (isReference && part !== "$$") pieces.push(part === "$&" ? 0 : Number(part[1]));
    else if (!part.isWellFormed()) return undefined;
    else if (part !== "") pieces.push(Buffer.from(isReference ? "$" : part));
  }
  return pieces;
}
