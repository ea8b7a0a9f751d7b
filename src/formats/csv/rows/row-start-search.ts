/**
 * Finds where a split of a CSV file begins. A file is cut at any byte. The bytes after the cut do
 * not show whether it is within a quoted field, where line ends are text.
 *
 * So the search tracks all states in which a parser may be at the cut, until it finds a line end
 * that ends a row in all of them. Usually the first quoted field after the cut is enough. A parser
 * in the wrong state reads that field's opening quote as a closing quote, and the field's content
 * as unquoted text. After the field, it is in the same state as the correct parser.
 *
 * What always holds:
 *
 * - The result is the start of a row, whatever came before the cut; nothing is guessed.
 * - It depends on nothing but the bytes from the cut on. The reader of the split before the cut
 *   finds the same offset and stops there, so each row is read once.
 * - A later cut gives the same offset or a later one.
 */

import { BLANK, type CsvGrammar } from "../csv-grammar.ts";

/** Marks a state that is ruled out. */
const NEVER = -1;

/**
 * For each of five states, the search keeps the latest offset at which the current row can have
 * begun. A row must not be longer than `rowBytesMax`. So a wrong state is ruled out after that many
 * bytes at the latest.
 */
export class RowStartSearch {
  readonly #grammar: CsvGrammar;
  readonly #blank: number;
  /** The offset of the next byte in the file. */
  #offset: number;
  /** Before a field, or among the blanks before it. */
  #before: number;
  /** In a field without quotes, or after the closing quote of a field. */
  #plain: number;
  /** Between quotes. */
  #quoted: number;
  /** After a quote between quotes: it is the closing one, or the first of two. */
  #closing: number;
  /** After the escaping character between quotes. */
  #escaped: number;
  /**
   * The offset after the first line end that ends a row in all states but `#quoted`. It is the
   * answer if no quote comes before `#deadline`, because the row in the state `#quoted` is then too
   * long.
   */
  #candidate = NEVER;
  #deadline = NEVER;

  constructor(grammar: CsvGrammar, cut: number) {
    this.#grammar = grammar;
    this.#blank = grammar.separator === BLANK ? NEVER : BLANK;
    this.#offset = cut;
    this.#before = cut;
    this.#plain = cut;
    this.#quoted = grammar.quote === NEVER ? NEVER : cut;
    this.#closing = this.#quoted;
    this.#escaped = grammar.escaping === NEVER ? NEVER : this.#quoted;
  }

  /**
   * Reads the next bytes of the file. Returns the offset of the row; undefined if it needs more
   * bytes.
   */
  advance(bytes: Buffer): number | undefined {
    const { lineEnd } = this.#grammar;
    for (let at = 0; at < bytes.length;) {
      if (this.#isCertain()) return this.#candidate;
      const byte = bytes[at]!;
      at++;
      this.#offset++;
      if (byte !== lineEnd) {
        this.#step(byte);
      } else {
        if (this.#endLine()) return this.#offset;
        at = this.#skipLines(bytes, at);
      }
    }
    return this.#isCertain() ? this.#candidate : undefined;
  }

  /** Returns the result at the end of the file: the candidate, or else the end itself. */
  finish(): number {
    return this.#candidate === NEVER ? this.#offset : this.#candidate;
  }

  #isCertain(): boolean {
    return this.#candidate !== NEVER && this.#offset >= this.#deadline;
  }

  #step(byte: number): void {
    const { separator, quote, escaping } = this.#grammar;
    const before = this.#before;
    const plain = this.#plain;
    const quoted = this.#quoted;
    const closing = this.#closing;
    const escaped = this.#escaped;
    this.#closing = NEVER;
    this.#escaped = NEVER;
    if (byte === separator) {
      this.#before = Math.max(before, plain, closing);
      this.#plain = NEVER;
      this.#quoted = Math.max(quoted, escaped);
    } else if (byte === quote) {
      this.#before = NEVER;
      this.#quoted = Math.max(before, closing, escaped);
      this.#closing = quoted;
      this.#candidate = NEVER;
    } else {
      const isBlank = byte === this.#blank;
      this.#before = isBlank ? before : NEVER;
      this.#plain = Math.max(plain, closing, isBlank ? NEVER : before);
      this.#quoted = Math.max(byte === escaping ? NEVER : quoted, escaped);
      if (byte === escaping) this.#escaped = quoted;
    }
  }

  /**
   * Ends a line; true if it ends a row in every state. A row may begin after any line, because the
   * row before it may be bad and end with its line.
   */
  #endLine(): boolean {
    this.#quoted = Math.max(this.#quoted, this.#escaped);
    this.#before = this.#offset;
    this.#plain = NEVER;
    this.#closing = NEVER;
    this.#escaped = NEVER;
    if (this.#quoted === NEVER) return true;
    if (this.#candidate === NEVER) {
      this.#candidate = this.#offset;
      this.#deadline = this.#quoted + this.#grammar.rowBytesMax;
    }
    return false;
  }

  /** Skips the lines before the one with the next quote, because they do not change the answer. */
  #skipLines(bytes: Buffer, at: number): number {
    const { quote, lineEnd } = this.#grammar;
    const end = Math.min(bytes.length, at + Math.max(0, this.#deadline - this.#offset));
    const found = bytes.subarray(at, end).indexOf(quote);
    const lastLineEnd = bytes.subarray(at, found === -1 ? end : at + found).lastIndexOf(lineEnd);
    if (lastLineEnd === -1) return at;
    const skipped = lastLineEnd + 1;
    this.#offset += skipped;
    this.#before = this.#offset;
    return at + skipped;
  }
}
