/**
 * What compiled loops do with the UTF-8 bytes of a text, without making its string. Both sides are
 * well-formed, so bytes match exactly where strings do. A length of -1 stands for `undefined`.
 */

import type { TextColumn } from "../../../../../api/batch.ts";
import { writeWtf8 } from "../../../../../api/codec/wtf8.ts";
import { ByteWriter } from "../../../../../base/bytes/bytes.ts";
import { KeyTable } from "../../../../../base/bytes/key-table.ts";

type Match = (bytes: Uint8Array, start: number, length: number) => boolean;

function isAt(bytes: Uint8Array, start: number, part: Uint8Array): boolean {
  for (let i = 0; i < part.length; i++) if (bytes[start + i] !== part[i]) return false;
  return true;
}

/** Node's search takes longer to call, and less for each byte. */
const SEARCHED_BYTES_MAX = 200;

/** Horspool's search: the last byte of a window says how far the next one may be. */
function searchFor(part: Uint8Array): Match {
  if (part.length === 0) return () => true;
  const last = part.length - 1;
  const skips = new Int32Array(256).fill(part.length);
  for (let i = 0; i < last; i++) skips[part[i]!] = last - i;
  return (bytes, start, length) => {
    if (length > SEARCHED_BYTES_MAX)
      return Buffer.from(bytes.buffer, bytes.byteOffset + start, length).indexOf(part) >= 0;
    for (let at = start + last; at < start + length; at += skips[bytes[at]!]!)
      if (bytes[at] === part[last] && isAt(bytes, at - last, part)) return true;
    return false;
  };
}

/** For each operation, what makes its test for these bytes. */
export const MATCHES: Readonly<Record<string, (part: Uint8Array) => Match>> = {
  "===": (part) => (bytes, start, length) => length === part.length && isAt(bytes, start, part),
  startsWith: (part) => (bytes, start, length) => length >= part.length && isAt(bytes, start, part),
  endsWith: (part) => (bytes, start, length) =>
    length >= part.length && isAt(bytes, start + length - part.length, part),
  includes: searchFor,
};

/** Tests whether the set has a text. */
export function memberOf(all: ReadonlySet<unknown>): Match {
  const [table, text, hasMissing] = [new KeyTable(), new ByteWriter(), all.has(undefined)];
  for (const value of all) {
    if (typeof value !== "string") continue;
    text.position = 0;
    writeWtf8(text, value);
    table.add(text.bytes, text.position);
  }
  return (bytes, start, length) =>
    length < 0 ? hasMissing : table.find(bytes, start, start + length) >= 0;
}

/** From this byte on, characters may sort otherwise in UTF-8 than in JavaScript. */
const REORDERED_LEAD = 0xee;

/** Below, at or above 0, as the strings compare. NaN if one is missing, as `<` and `>` then fail. */
export function compareTexts(
  one: Uint8Array,
  start: number,
  length: number,
  other: Uint8Array,
  otherStart: number,
  otherLength: number,
): number {
  if (length < 0 || otherLength < 0) return Number.NaN;
  for (let i = 0; i < length && i < otherLength; i++) {
    const a = one[start + i]!;
    const b = other[otherStart + i]!;
    if (a === b) continue;
    // A character of four bytes is a pair of surrogates, which sort before U+E000.
    const areReordered = a >= REORDERED_LEAD && b >= REORDERED_LEAD && a >= 0xf0 !== b >= 0xf0;
    return areReordered ? b - a : a - b;
  }
  return length - otherLength;
}

/**
 * NaN unless it is a plain decimal. Up to 15 digits are exact, so one division rounds correctly.
 */
export function decimalAt(bytes: Uint8Array, start: number, length: number): number {
  if (length < 1 || length > 15) return Number.NaN;
  const first = length > 1 && bytes[start] === 45 ? 1 : 0;
  let digits = 0;
  let scale = 0;
  for (let i = first; i < length; i++) {
    const digit = bytes[start + i]! - 48;
    if (digit >= 0 && digit <= 9) {
      digits = digits * 10 + digit;
      scale *= 10;
    } else if (digit === -2 && scale === 0 && i > first) scale = 1;
    else return Number.NaN;
  }
  return (first === 1 ? -digits : digits) / (scale || 1);
}

/** The `length` of the string, in which a character of four bytes counts twice. */
export function unitsAt(bytes: Uint8Array, start: number, length: number): number {
  let units = length;
  for (let at = start; at < start + length; at++)
    if (bytes[at]! >= 0x80) units += Number(bytes[at]! >= 0xf0) - Number(bytes[at]! < 0xc0);
  return units;
}

/** V8 copies a slice of this length, so it does not keep its whole text in memory. */
export const SLICE_CHARS_MAX = 12;
const SLICES = 1024;

/** Gives `text.slice(from, to)`, and the same string again for the same bytes. */
export class Slicer {
  readonly #from: number;
  readonly #to: number;
  readonly #known: string[] = new Array<string>(SLICES).fill("");

  constructor(from: number, to: number) {
    this.#from = from;
    this.#to = to;
  }

  at(bytes: Uint8Array, start: number, length: number, column: TextColumn, row: number): string {
    const from = this.#from;
    const to = Math.min(this.#to, length);
    let bits = 0;
    let hash = 0;
    for (let i = 0; i < to; i++) {
      const byte = bytes[start + i]!;
      bits |= byte;
      if (i >= from) hash = (hash * 31 + byte) & (SLICES - 1);
    }
    const known = this.#known[hash]!;
    let isSame = bits < 0x80 && known.length === to - from;
    for (let i = from; isSame && i < to; i++)
      isSame = known.charCodeAt(i - from) === bytes[start + i];
    if (isSame) return known;
    const slice = column.at(row)!.slice(from, this.#to);
    this.#known[hash] = slice;
    return slice;
  }
}
