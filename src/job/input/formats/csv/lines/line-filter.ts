/**
 * Tells from the first bytes of a row whether it may be something else than data, so that only few
 * rows are decoded for a closer look. Most rows are ruled out by their first byte, and nearly all
 * others by a hash of their first word or cell.
 */

import { BLANK, CR, type CsvGrammar, LF, TAB } from "../csv-grammar.ts";

const NEVER = 0;
const BY_HASH = 1;
const ALWAYS = 2;
/** The first byte of a byte order mark. */
const MARK = 0xef;
const COLON = 0x3a;
const LOWER_CASE = 0x20;
/** How many bytes of a cell are hashed. */
const HASHED_MAX = 16;

export class LineFilter {
  readonly #byFirstByte = new Uint8Array(256);
  readonly #words = new Set<number>();
  readonly #cells = new Set<number>();
  readonly #separator: number;
  readonly #quote: number;

  constructor({ separator, quote }: CsvGrammar) {
    this.#separator = separator;
    this.#quote = quote;
    for (const byte of [separator, BLANK, TAB]) this.#byFirstByte[byte] = BY_HASH;
    this.#byFirstByte[MARK] = ALWAYS;
  }

  /** Lets the rows pass that begin with this byte, or all rows. */
  addStart(byte?: number): void {
    if (byte === undefined) this.#byFirstByte.fill(ALWAYS);
    else this.#byFirstByte[byte] = ALWAYS;
  }

  /** Lets the rows pass whose first word is this one, in any case. */
  addWord(word: string): void {
    this.#add(Buffer.from(`${word}\n`), this.#words);
  }

  /** Lets the rows pass whose first cell with a text is that of this line, in any case. */
  addCell(line: Buffer): void {
    this.#add(Buffer.concat([line, Buffer.of(LF)]), this.#cells);
  }

  /** Whether the row in bytes[start, end) needs a closer look. An empty row does. */
  passes(bytes: Uint8Array, start: number, end: number): boolean {
    const first = bytes[start]!;
    const way = this.#byFirstByte[first === this.#quote ? bytes[start + 1]! : first];
    return way !== NEVER && (way === ALWAYS || this.#hasKnownHash(bytes, start, end));
  }

  #hasKnownHash(bytes: Uint8Array, start: number, end: number): boolean {
    const from = this.#textStart(bytes, start, end);
    if (from === end) return true;
    if (this.#byFirstByte[bytes[from]!] === NEVER) return false;
    return (
      this.#words.has(this.#hash(bytes, from, end, true)) ||
      this.#cells.has(this.#hash(bytes, from, end, false))
    );
  }

  #add(line: Buffer, hashes: Set<number>): void {
    const from = this.#textStart(line, 0, line.length);
    if (from === line.length) return;
    hashes.add(this.#hash(line, from, line.length, hashes === this.#words));
    const first = line[from]!;
    const isLetter = /[a-z]/i.test(String.fromCharCode(first));
    this.#byFirstByte[first] ||= BY_HASH;
    if (isLetter) this.#byFirstByte[first ^ LOWER_CASE] ||= BY_HASH;
  }

  #textStart(bytes: Uint8Array, start: number, end: number): number {
    let at = start;
    while (at < end && (this.#endsCell(bytes[at]!) || bytes[at] === BLANK || bytes[at] === TAB)) {
      at++;
    }
    return at;
  }

  #hash(bytes: Uint8Array, start: number, end: number, isWord: boolean): number {
    const limit = Math.min(end, start + HASHED_MAX);
    let hash = 0;
    for (let at = start; at < limit; at++) {
      const byte = bytes[at]!;
      if (this.#endsCell(byte) || (isWord && (byte === BLANK || byte === COLON))) break;
      // The mask keeps the hash a small integer of V8.
      if (byte !== BLANK) hash = (Math.imul(hash, 31) + (byte | LOWER_CASE)) & 0x3fff_ffff;
    }
    return hash;
  }

  #endsCell(byte: number): boolean {
    return byte === this.#separator || byte === this.#quote || byte === LF || byte === CR;
  }
}
