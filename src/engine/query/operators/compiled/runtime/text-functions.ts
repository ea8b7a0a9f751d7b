/**
 * What compiled loops do with the UTF-8 bytes of a text, without making its string. Both sides are
 * well-formed, so bytes match exactly where strings do. A length of -1 stands for `undefined`.
 */

import type { Expression } from "../../../expressions/expression.ts";

type Match = (bytes: Uint8Array, start: number, length: number) => boolean;

/** Undefined unless it is a well-formed string. */
export function bytesOfConstant(e: Expression): Uint8Array | undefined {
  const text = e.kind === "constant" && e.value;
  return typeof text === "string" && text.isWellFormed() ? Buffer.from(text) : undefined;
}

function isAt(bytes: Uint8Array, start: number, part: Uint8Array): boolean {
  for (let i = 0; i < part.length; i++) if (bytes[start + i] !== part[i]) return false;
  return true;
}

/** Node's search takes longer to call, and less for each byte. */
const SEARCHED_BYTES_MAX = 200;

/** Gives the first place of its bytes in [start, end), or -1. */
export type Search = (bytes: Uint8Array, start: number, end: number) => number;

/** Horspool's search: the last byte of a window says how far the next one may be. */
export function searchFor(part: Uint8Array): Search {
  if (part.length === 0) return (_, start) => Math.max(0, start);
  const last = part.length - 1;
  const lastByte = part[last]!;
  const skips = new Int32Array(256).fill(part.length);
  for (let i = 0; i < last; i++) skips[part[i]!] = last - i;
  return (bytes, start, end) => {
    const near = end - start <= 2 * SEARCHED_BYTES_MAX ? end : start + SEARCHED_BYTES_MAX;
    let at = start + last;
    if (last === 0) while (at < near && bytes[at] !== lastByte) at++;
    for (; at < near; at += skips[bytes[at]!]!)
      if (bytes[at] === lastByte && (last === 0 || isAt(bytes, at - last, part))) return at - last;
    if (at >= end) return -1;
    const found = Buffer.from(bytes.buffer, bytes.byteOffset + start, end - start).indexOf(part);
    return found < 0 ? -1 : start + found;
  };
}

/** For each operation, what makes its test for these bytes. */
export const MATCHES: Readonly<Record<string, (part: Uint8Array) => Match>> = {
  "===": (part) => (bytes, start, length) => length === part.length && isAt(bytes, start, part),
  startsWith: (part) => (bytes, start, length) => length >= part.length && isAt(bytes, start, part),
  endsWith: (part) => (bytes, start, length) =>
    length >= part.length && isAt(bytes, start + length - part.length, part),
  includes: (part) => {
    const search = searchFor(part);
    return (bytes, start, length) => search(bytes, start, start + length) >= 0;
  },
};

type Texts = [
  one: Uint8Array,
  start: number,
  length: number,
  part: Uint8Array,
  from: number,
  size: number,
];

function hasAt(one: Uint8Array, at: number, part: Uint8Array, from: number, size: number): boolean {
  for (let i = 0; i < size; i++) if (one[at + i] !== part[from + i]) return false;
  return true;
}

/** The same operations for two texts of columns, neither of which is missing. */
export const MATCHES_OF_TEXTS: Readonly<Record<string, (...both: Texts) => boolean>> = {
  startsWith: (one, start, length, part, from, size) =>
    size <= length && hasAt(one, start, part, from, size),
  endsWith: (one, start, length, part, from, size) =>
    size <= length && hasAt(one, start + length - size, part, from, size),
  includes(one, start, length, part, from, size) {
    if (size === 0) return true;
    if (length > SEARCHED_BYTES_MAX) {
      const whole = Buffer.from(one.buffer, one.byteOffset + start, length);
      return whole.includes(part.subarray(from, from + size));
    }
    const first = part[from];
    for (let at = start; at <= start + length - size; at++)
      if (one[at] === first && hasAt(one, at, part, from, size)) return true;
    return false;
  },
};

/** From this byte on, characters may sort otherwise in UTF-8 than in JavaScript. */
const REORDERED_LEAD = 0xee;

/**
 * Below, at or above 0, as the strings compare. NaN if one is missing, as `<` and `>` then fail.
 */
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

/** Whether it is white space of ASCII. */
export function isSpace(byte: number): boolean {
  return byte === 0x20 || (byte >= 0x09 && byte <= 0x0d);
}
