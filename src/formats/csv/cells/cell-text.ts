/**
 * Decodes CSV cells to strings. Each decoder call is expensive, so a whole batch of rows is decoded
 * once several cells were needed. A cell is then a slice of that text. Only cells that are not
 * ASCII are decoded one by one.
 */

import { isAscii } from "node:buffer";
import { type CsvGrammar, isBackslashed } from "../csv-grammar.ts";

/**
 * Decodes cells that are not ASCII. Throws a TypeError for bytes that are invalid in the encoding.
 */
export type DecodeCell = (bytes: Buffer) => string;

/** The settings, besides the encoding, that affect a cell's text. */
export interface CellTextRules {
  readonly grammar: CsvGrammar;
  /** Whether blanks around fields are padding, which is trimmed. */
  readonly isPadded: boolean;
}

/** `="01067"`, as exports for Excel keep leading zeros. */
const TEXT_FORMULA = /^="((?:[^"]|"")*)"$/;
/** Where kernels read the columns, they leave only a few cells. */
const SINGLES_MAX = 16;
const EQUALS = 0x3d;
/** The escapes of PostgreSQL, MySQL and ClickHouse that stand for another character. */
const ESCAPED: Readonly<Record<string, string>> = {
  ...{ n: "\n", r: "\r", t: "\t", b: "\b" },
  ...{ f: "\f", v: "\v", Z: "\x1a", 0: "\0" },
};

export class CellTexts {
  #bytes: Buffer = Buffer.alloc(0);
  #start = 0;
  #end = 0;
  /** The rows, one character for each byte; undefined until several cells are needed. */
  #text: string | undefined;
  /** How many cells were decoded without it. */
  #singles = 0;
  #isAscii = true;
  readonly #isPadded: boolean;
  readonly #decode: DecodeCell;
  readonly #quote: string;
  readonly #hasEscapes: boolean;
  /** Matches a doubled quote or an escape sequence. Only its second character is kept. */
  readonly #pairs: RegExp;
  /** Matches an escape outside of quotes; undefined if the file has none. */
  readonly #escapes: RegExp | undefined;

  constructor({ grammar, isPadded }: CellTextRules, decode: DecodeCell) {
    const { quote, escaping, separator } = grammar;
    this.#isPadded = isPadded;
    this.#decode = decode;
    this.#hasEscapes = escaping !== -1;
    this.#quote = quote === -1 ? "" : String.fromCharCode(quote);
    const [quotes, separators, escapes] = [quote, separator, escaping].map(patternOf);
    const escaped = `${escapes}[${escapes}${quotes}${separators}\\r\\n]`;
    this.#pairs = new RegExp(`${quotes}${quotes}${escaping === -1 ? "" : `|${escaped}`}`, "g");
    // Any other backslash stays: `\N` is an empty cell, and `AC\DC` was not escaped.
    const known = `${escapes}([nrtbfvZ0"'\\r\\n${escapes}${separators}])`;
    this.#escapes = isBackslashed(grammar) ? new RegExp(known, "g") : undefined;
  }

  /** Starts a new batch: the rows in bytes[start, end). */
  enter(bytes: Buffer, start: number, end: number): void {
    this.#bytes = bytes;
    this.#start = start;
    this.#end = end;
    this.#text = undefined;
    this.#singles = 0;
  }

  /** Returns the text of the unquoted field in bytes[start, end). */
  plain(start: number, end: number): string {
    const raw = this.raw(start, end);
    const text = this.#isPadded ? raw.trim() : raw;
    if (this.#escapes === undefined) return this.#shown(text);
    return text.replace(this.#escapes, (_, sign: string) => ESCAPED[sign] ?? sign);
  }

  /** Returns the text of the quoted field in bytes[start, end), which may include outer blanks. */
  quoted(start: number, end: number): string {
    const field = this.raw(start, end).trim();
    const isClosed = field.length > 1 && field.endsWith(this.#quote);
    const text = field.slice(1, isClosed ? -1 : undefined);
    const quote = this.#quote;
    if (this.#hasEscapes) return this.#shown(text.replace(this.#pairs, (pair) => pair[1]!));
    return text.includes(quote) ? this.#shown(text.replace(this.#pairs, quote)) : text;
  }

  /** The text that a spreadsheet shows for a cell. */
  #shown(text: string): string {
    if (text.length < 3 || text.charCodeAt(0) !== EQUALS || this.#quote !== '"') return text;
    return TEXT_FORMULA.exec(text)?.[1]?.replaceAll('""', '"') ?? text;
  }

  /** Returns the text of bytes[start, end) as it is written. */
  raw(start: number, end: number): string {
    if (this.#text === undefined && this.#singles++ < SINGLES_MAX) {
      if (this.#hasNonAscii(start, end)) return this.#decode(this.#bytes.subarray(start, end));
      return this.#bytes.toString("latin1", start, end);
    }
    const text = this.#text ?? this.#decodeRows();
    if (!this.#isAscii && this.#hasNonAscii(start, end)) {
      return this.#decode(this.#bytes.subarray(start, end));
    }
    return text.slice(start - this.#start, end - this.#start);
  }

  #decodeRows(): string {
    this.#isAscii = isAscii(this.#bytes.subarray(this.#start, this.#end));
    this.#text = this.#bytes.toString("latin1", this.#start, this.#end);
    return this.#text;
  }

  #hasNonAscii(start: number, end: number): boolean {
    const bytes = this.#bytes;
    for (let at = start; at < end; at++) if (bytes[at]! > 0x7f) return true;
    return false;
  }
}

/** The pattern that matches a byte; empty for -1, which means "not used". */
function patternOf(byte: number): string {
  return byte === -1 ? "" : `\\x${byte.toString(16).padStart(2, "0")}`;
}
