/**
 * Decodes lines for the `matching` pattern when a job reads its lines as bytes. Many lines are
 * decoded at once, because each call of a decoder is expensive. The reader then gets the text of
 * each line in order.
 */

import { isAscii } from "node:buffer";
import { NEWLINE } from "./text-bytes.ts";

/**
 * The maximum number of bytes that are decoded at once. They fit into the second-level cache and
 * into V8's young generation.
 */
export const PIECE_BYTES = 64 * 1024;

export class LineTexts {
  /** The end of the decoded lines in their buffer; 0 if there are none. */
  end = 0;
  #text = "";
  #next = 0;
  /** The character that is removed before a "\n"; -1 for none. */
  readonly #dropped: number;

  constructor(dropped: number) {
    this.#dropped = dropped;
  }

  /**
   * Decodes the line `buffer[from, lineEnd)`, which includes its "\n". Also decodes the next lines
   * that end at most `bytes` after `from`, up to the end of the block.
   */
  decode(buffer: Buffer, from: number, lineEnd: number, bytes: number, blockEnd: number): void {
    this.end = lineEnd;
    if (from + bytes >= blockEnd) this.end = blockEnd;
    else if (from + bytes > lineEnd) this.end = buffer.lastIndexOf(NEWLINE, from + bytes - 1) + 1;
    this.#text = decoded(buffer.subarray(from, this.end));
    this.#next = 0;
  }

  /** The text of the next line. */
  next(): string {
    const text = this.#text;
    const from = this.#next;
    let to = text.indexOf("\n", from);
    if (to === -1) return text.slice(from);
    this.#next = to + 1;
    if (to > from && text.charCodeAt(to - 1) === this.#dropped) to--;
    return text.slice(from, to);
  }
}

/**
 * The text has the same lines as the bytes, because a "\n" is never part of a multi-byte sequence,
 * valid or not.
 */
function decoded(bytes: Buffer): string {
  return bytes.toString(isAscii(bytes) ? "latin1" : "utf8");
}
