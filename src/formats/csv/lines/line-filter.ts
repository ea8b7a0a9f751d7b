/**
 * Tells from the first bytes of a row whether it may be something else than data, so that only few
 * rows are decoded for a closer look. Most rows are ruled out by their first four bytes, and
 * nearly all others by a hash of their first word or cell.
 */

import { BLANK, CR, type CsvGrammar, LF, TAB } from "../csv-grammar.ts";

const NEVER = 0;
const BY_HASH = 1;
const ALWAYS = 2;
/** The text of the row begins later. */
const BY_LATER_HASH = 3;
/** The first byte of a byte order mark. */
export const MARK = 0xef;
const COLON = 0x3a;
const LOWER_CASE = 0x20;
/** How many bytes of a cell are hashed. */
const HASHED_MAX = 16;

export class LineFilter {
  /** The two tables below, for a kernel. */
  readonly tables: Uint8Array = new Uint8Array(256 + (1 << 15));
  readonly #byFirstByte = this.tables.subarray(0, 256);
  /** For the `prefixAt` of each word and cell, has the bit of its fourth byte. */
  readonly #prefixes = this.tables.subarray(256);
  readonly #words = new Set<number>();
  readonly #cells = new Set<number>();
  readonly #separator: number;
  readonly #quote: number;

  constructor({ separator, quote }: CsvGrammar) {
    this.#separator = separator;
    this.#quote = quote;
    for (const byte of [separator, BLANK, TAB]) this.#byFirstByte[byte] = BY_LATER_HASH;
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
    const at = bytes[start] === this.#quote ? start + 1 : start;
    const way = this.#byFirstByte[bytes[at]!];
    if (way === NEVER || (way === BY_HASH && !this.#hasPrefix(bytes, at))) return false;
    return way === ALWAYS || this.#hasKnownHash(bytes, start, end);
  }

  #hasPrefix(bytes: Uint8Array, at: number): boolean {
    const bits = this.#prefixes[prefixAt(bytes, at)]!;
    return bits !== 0 && (bits & (1 << (bytes[at + 3]! & 7))) !== 0;
  }

  #hasKnownHash(bytes: Uint8Array, start: number, end: number): boolean {
    const from = this.#textStart(bytes, start, end);
    if (from === end) return true;
    if (!this.#hasPrefix(bytes, from)) return false;
    return (
      this.#words.has(this.#hash(bytes, from, end, true)) ||
      this.#cells.has(this.#hash(bytes, from, end, false))
    );
  }

  #add(line: Buffer, hashes: Set<number>): void {
    const from = this.#textStart(line, 0, line.length);
    if (from === line.length) return;
    hashes.add(this.#hash(line, from, line.length, hashes === this.#words));
    // Any bytes may follow a short text.
    let length = 1;
    while (length < 4 && !this.#endsCell(line[from + length]!) && line[from + length] !== BLANK)
      length++;
    const variants = 1 << (5 * Math.max(0, 3 - length));
    const prefix = prefixAt(line, from) & -variants;
    if (length < 4) this.#prefixes.fill(0xff, prefix, prefix + variants);
    else this.#prefixes[prefix]! |= 1 << (line[from + 3]! & 7);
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
    const separator = this.#separator;
    const quote = this.#quote;
    let hash = 0;
    for (let at = start; at < limit; at++) {
      const byte = bytes[at]!;
      if (byte === separator || byte === quote || byte === LF || byte === CR) break;
      if (isWord && (byte === BLANK || byte === COLON)) break;
      // The mask keeps the hash a small integer of V8.
      if (byte !== BLANK) hash = (Math.imul(hash, 31) + (byte | LOWER_CASE)) & 0x3fff_ffff;
    }
    return hash;
  }

  #endsCell(byte: number): boolean {
    return byte === this.#separator || byte === this.#quote || byte === LF || byte === CR;
  }
}

/** The low five bits of three bytes, which are the same for a letter in either case. */
function prefixAt(bytes: Uint8Array, at: number): number {
  return ((bytes[at]! & 31) << 10) | ((bytes[at + 1]! & 31) << 5) | (bytes[at + 2]! & 31);
}
