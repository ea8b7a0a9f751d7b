/**
 * Finds the lines that match a pattern, for the readers of text. The pattern is tested on each line
 * that may match. The filter is fast because it skips, without decoding them, all lines that lack
 * the bytes that every match must contain.
 *
 * Why no match is missed: a line that matches contains one of the required texts
 * (`required-texts.ts`), and so the bytes of that text. The search goes from the beginning of a
 * line to the first occurrence of such bytes. The lines before it contain none, so none of them
 * matches.
 */

import { TextSearch } from "../../../kernels/text-search.ts";
import { requiredTexts } from "./required-texts.ts";
import { NEWLINE } from "./text-bytes.ts";

/**
 * If the next candidate is closer than this, the lines before it are decoded and tested too. To
 * find and decode a single line takes 0.5 µs, and in that time the pattern can test 500 bytes of
 * lines.
 */
const NEAR_BYTES = 512;

/** Each reader has its own filter, which keeps the state of the current block. */
export class LineFilter {
  /** How many bytes to decode at once from the line that `nextLine` returned. */
  pieceBytes: number;
  readonly #pieceBytesMax: number;
  /** Without the flag `g`, so that each line is searched from its beginning. */
  readonly #pattern: RegExp;
  /** Searches for the required texts; undefined if every line has to be tested. */
  readonly #search: TextSearch | undefined;
  #canSkip = false;
  /** The block, from the beginning of its buffer to its end. */
  #bytes: Buffer = Buffer.alloc(0);

  /** `encoding` is "utf-8", "latin1" or another ASCII-compatible encoding. */
  constructor(pattern: RegExp, encoding: string, pieceBytesMax = Number.POSITIVE_INFINITY) {
    this.#pattern = new RegExp(pattern.source, pattern.flags.replace(/[dg]/g, ""));
    const texts = textsAsBytes(this.#pattern, encoding);
    this.#search = texts && new TextSearch(texts);
    this.#pieceBytesMax = pieceBytesMax;
    this.pieceBytes = pieceBytesMax;
  }

  /** Whether the pattern is found in a line. */
  matches(line: string): boolean {
    // A sticky pattern would continue where its last match ended.
    this.#pattern.lastIndex = 0;
    return this.#pattern.test(line);
  }

  /**
   * Starts with the block `buffer[start, end)`, which has whole lines. `allValid` says that none of
   * them is a bad record, so that lines without a match can be skipped.
   */
  enterBlock(buffer: Buffer, start: number, end: number, allValid: boolean): void {
    this.#bytes = buffer.subarray(0, end);
    this.#canSkip = allValid && this.#search?.enterBlock(buffer, start, end) === true;
    this.pieceBytes = this.#canSkip ? 1 : this.#pieceBytesMax;
  }

  /**
   * The start of the first line that may match, from the line at `from` on; or the end of the
   * block.
   */
  nextLine(from: number): number {
    if (!this.#canSkip) return from;
    const bytes = this.#bytes;
    const hit = this.#search!.next(from);
    if (hit === bytes.length) return hit;
    const line = Math.max(from, bytes.lastIndexOf(NEWLINE, hit) + 1);
    const isNear = line - from < NEAR_BYTES;
    this.pieceBytes = isNear ? Math.min(this.pieceBytes * 2, this.#pieceBytesMax) : 1;
    return line;
  }
}

/** The required texts in the encoding of the file; undefined if one cannot be encoded. */
function textsAsBytes(pattern: RegExp, encoding: string): Buffer[] | undefined {
  const texts = requiredTexts(pattern);
  if (texts === undefined) return undefined;
  const known = encoding === "utf-8" || encoding === "latin1" ? encoding : "ascii";
  const encoded = texts.map((text) => Buffer.from(text, known));
  // As "ascii", bytes above 0x7F are decoded to other characters.
  const isSame = texts.every((text, index) => encoded[index]!.toString(known) === text);
  // U+FFFD may be decoded from any invalid bytes, so there are no bytes to search for.
  return isSame && !texts.some((text) => text.includes("\uFFFD")) ? encoded : undefined;
}
