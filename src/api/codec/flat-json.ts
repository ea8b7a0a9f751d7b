/**
 * Writes and reads small objects of JSON whose fields are numbers, short texts of ASCII, booleans
 * or null. For these, the calls of `JSON.stringify` and `JSON.parse` cost more than their work.
 *
 * What always holds: the bytes and the values are those of the two, to which all else is left.
 */

import type { ByteWriter } from "../../base/bytes/bytes.ts";
import { writePlainNumber } from "../../base/bytes/number-text.ts";
import { readAscii } from "./wtf8.ts";

const QUOTE = 0x22;
const COMMA = 0x2c;
const MINUS = 0x2d;
const POINT = 0x2e;
const ZERO = 0x30;
const COLON = 0x3a;
const BACKSLASH = 0x5c;
const OPENING = 0x7b;
const CLOSING = 0x7d;

/** For longer texts and objects, the native functions are faster. */
const TEXT_CHARS_MAX = 40;
const OBJECT_BYTES_MAX = 256;
/** Up to so many digits, one division gives the nearest double. */
const DIGITS_MAX = 15;
const NUMBER = /^-?(?:0|[1-9]\d*)(?:\.\d+)?(?:e[+-]\d+)?$/;
const WORDS = new Map([true, false, null].map((value) => [String(value), value]));

const { hasOwnProperty: isOwn } = Object.prototype;

function isPlain(unit: number): boolean {
  return unit >= 0x20 && unit < 0x7f && unit !== QUOTE && unit !== BACKSLASH;
}

/** Appends such an object. False for any other, of which the writer may then hold a part. */
export function writeFlat(writer: ByteWriter, object: Record<string, unknown>): boolean {
  if (object.constructor !== Object || object.toJSON !== undefined) return false;
  const start = writer.position;
  for (const name in object) {
    const value = object[name];
    writer.writeByte(writer.position === start ? OPENING : COMMA);
    if (!isOwn.call(object, name) || !writeQuoted(writer, name)) return false;
    writer.writeByte(COLON);
    if (Number.isFinite(value)) writePlainNumber(writer, value as number);
    else if (typeof value === "boolean" || value === null) writer.writeText(String(value));
    else if (typeof value !== "string" || !writeQuoted(writer, value)) return false;
  }
  writer.writeByte(CLOSING);
  return writer.position > start + 1;
}

function writeQuoted(writer: ByteWriter, text: string): boolean {
  const { length } = text;
  if (length > TEXT_CHARS_MAX) return false;
  writer.reserve(length + 2);
  const { bytes, position } = writer;
  bytes[position] = QUOTE;
  for (let i = 0; i < length; i++) {
    const unit = text.charCodeAt(i);
    if (!isPlain(unit)) return false;
    bytes[position + 1 + i] = unit;
  }
  bytes[position + 1 + length] = QUOTE;
  writer.position = position + length + 2;
  return true;
}

/** The names of the latest object, which the next one probably has too. */
const names: string[] = [];

/** Reads such an object from bytes[start, end); undefined for any other text. */
export function readFlat(bytes: Buffer, start: number, end: number): object | undefined {
  const last = end - 1;
  if (end - start > OBJECT_BYTES_MAX || bytes[start] !== OPENING || bytes[last] !== CLOSING) return;
  const object: Record<string, unknown> = {};
  for (let at = start + 1, field = 0; ; field++) {
    const nameEnd = quotedEnd(bytes, at, last);
    if (nameEnd === -1 || bytes[nameEnd + 1] !== COLON) return;
    const name = nameAt(bytes, at + 1, nameEnd, field);
    const from = nameEnd + 2;
    let value: unknown;
    if (bytes[from] === QUOTE) {
      at = quotedEnd(bytes, from, last) + 1;
      if (at > 0) value = readAscii(bytes, from + 1, at - 1);
    } else {
      for (at = from; at < last && bytes[at] !== COMMA;) at++;
      value = readBare(bytes, from, at);
    }
    if (value === undefined || name === "__proto__") return;
    object[name] = value;
    if (at === last) return object;
    if (bytes[at++] !== COMMA) return;
  }
}

/** Where the plain text in quotes at `start` has its closing quote; -1 if there is none. */
function quotedEnd(bytes: Buffer, start: number, end: number): number {
  let at = start + 1;
  while (at < end && isPlain(bytes[at]!)) at++;
  return bytes[start] === QUOTE && at < end && bytes[at] === QUOTE ? at : -1;
}

function nameAt(bytes: Buffer, start: number, end: number, field: number): string {
  const known = names[field] ?? "";
  let same = 0;
  while (same < known.length && known.charCodeAt(same) === bytes[start + same]) same++;
  if (same !== known.length || start + same !== end) names[field] = readAscii(bytes, start, end);
  return names[field] ?? "";
}

/** Reads a number, a boolean or null from bytes[start, end); undefined for any other text. */
export function readBare(bytes: Buffer, start: number, end: number): unknown {
  const first = bytes[start] === MINUS ? start + 1 : start;
  let digits = 0;
  let scale = 0;
  let at = first;
  for (; at < end; at++) {
    const digit = bytes[at]! - ZERO;
    if (digit >= 0 && digit <= 9) {
      digits = digits * 10 + digit;
      scale *= 10;
    } else if (bytes[at] === POINT && scale === 0 && at > first) scale = 1;
    else break;
  }
  const hasZeros = bytes[first] === ZERO && first + 1 < end && bytes[first + 1] !== POINT;
  if (at === end && at > first && at - first <= DIGITS_MAX && scale !== 1 && !hasZeros)
    return (first === start ? digits : -digits) / (scale || 1);
  if (at > first) {
    const text = bytes.toString("latin1", start, end);
    return NUMBER.test(text) ? Number(text) : undefined;
  }
  return end - start > "false".length ? undefined : WORDS.get(readAscii(bytes, start, end));
}
