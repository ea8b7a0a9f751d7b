/**
 * The JSON text of a dataset's record. It is that of `jsonText`, except where that would change
 * what a reader gets: an undefined field is null, a bigint is a number with all its digits, and NaN
 * and the infinities are texts, as Spark writes them.
 */

import { jsonText } from "../../api/json/json-text.ts";
import { ByteWriter } from "../../base/bytes/bytes.ts";
import { writePlainNumber } from "../../base/bytes/number-text.ts";
import { FineDate, finerDigits } from "../../base/fine-date.ts";
import type { Row } from "../rows/make-row.ts";
import { kindOf, unwritable } from "./record-values.ts";

const DEPTH_MAX = 1000;

/** One line of JSON. `field` is for messages. Throws `VALUE_INVALID`. */
export function recordJson(value: unknown, field = ""): string {
  if (isExact(value, 0)) return JSON.stringify(value);
  writeJson(emptyLine(), value, field);
  return line.bytes.toString("utf8", 0, line.position);
}

/** The JSON text of a row without some of its fields. */
export function rowJson(row: Row, without: readonly string[]): string {
  writeRow(emptyLine(), row, without, 0);
  return line.bytes.toString("utf8", 0, line.position);
}

const KEPT_BYTES_MAX = 1024 * 1024;
let line = new ByteWriter();

function emptyLine(): ByteWriter {
  if (line.bytes.length > KEPT_BYTES_MAX) line = new ByteWriter();
  line.position = 0;
  return line;
}

const DAY_MS = 86_400_000;
const DIGITS = Array.from({ length: 1000 }, (_, number) => String(number).padStart(2, "0"));
let lastDay = { day: Number.NaN, text: "" };

/** What `toJSON` gives. That is slow, so it is asked once for dates that follow on one day. */
export function dateText(date: Date): string {
  if (date instanceof FineDate) return `${isoText(date).slice(0, -1)}${finerDigits(date.nanos)}Z`;
  return date.toJSON === Date.prototype.toJSON ? isoText(date) : date.toJSON();
}

function isoText(date: Date): string {
  const day = Math.floor(date.getTime() / DAY_MS);
  if (day !== lastDay.day) {
    const text = date.toISOString();
    lastDay = { day, text: text.slice(0, text.indexOf("T") + 1) };
    return text;
  }
  const ms = date.getTime() - day * DAY_MS;
  const seconds = Math.floor(ms / 1000);
  const time = `${DIGITS[Math.floor(seconds / 3600)]}:${DIGITS[Math.floor(seconds / 60) % 60]}:${DIGITS[seconds % 60]}`;
  return `${lastDay.text}${time}.${ms % 1000 < 100 ? "0" : ""}${DIGITS[ms % 1000]}Z`;
}

/** Whether `JSON.stringify` writes the value as `writeJson` does. */
function isExact(value: unknown, depth: number): boolean {
  if (typeof value === "string" || typeof value === "boolean" || value === null) return true;
  if (typeof value === "number") return Number.isFinite(value);
  if (typeof value !== "object" || depth === DEPTH_MAX) return false;
  if (Array.isArray(value)) {
    for (const item of value) if (!isExact(item, depth + 1)) return false;
    return true;
  }
  if (Object.getPrototypeOf(value) !== Object.prototype) return false;
  for (const name in value) if (!isExact((value as Row)[name], depth + 1)) return false;
  return true;
}

const NONE: readonly string[] = [];

const [QUOTE, BACKSLASH, COMMA, COLON] = [0x22, 0x5c, 0x2c, 0x3a];
/** From these lengths on, `JSON.stringify` makes up for its call. */
const [NATIVE_CHARS_MIN, NATIVE_ITEMS_MIN] = [64, 16];

/** Appends the `recordJson`. If it throws, it may have written a part. */
export function writeJson(to: ByteWriter, value: unknown, field: string, depth = 0): void {
  if (depth > DEPTH_MAX) {
    throw unwritable(value, field, `it is circular, or more than ${DEPTH_MAX} levels deep.`);
  }
  if (typeof value === "string") return writeString(to, value);
  if (Number.isFinite(value)) return writePlainNumber(to, value as number);
  switch (kindOf(value, field)) {
    case "null":
      return to.writeText("null");
    case "float":
      return writeString(to, String(value));
    case "date":
      return writeString(to, String(dateText(value as Date)));
    case "bytes":
      return to.writeText(jsonText(value));
    case "list":
    case "map":
      return writeList(
        to,
        Array.isArray(value) ? value : Array.from(value as Iterable<unknown>),
        field,
        depth,
      );
    case "object":
      if (typeof (value as Row).toJSON === "function") return to.writeText(jsonText(value));
      return writeRow(to, value as Row, NONE, depth);
    default:
      return to.writeText(String(value));
  }
}

function writeList(to: ByteWriter, items: readonly unknown[], field: string, depth: number): void {
  const isNative = (depth <= 1 && items.length >= NATIVE_ITEMS_MIN) || "toJSON" in items;
  if (isNative && isExact(items, depth)) return to.writeText(JSON.stringify(items));
  to.writeText("[");
  for (let i = 0; i < items.length; i++) {
    if (i > 0) to.writeByte(COMMA);
    writeJson(to, items[i], field, depth + 1);
  }
  to.writeText("]");
}

function writeRow(to: ByteWriter, row: Row, without: readonly string[], depth: number): void {
  to.writeText("{");
  const start = to.position;
  for (const name of Object.keys(row)) {
    if (without.length > 0 && without.includes(name)) continue;
    if (to.position > start) to.writeByte(COMMA);
    writeString(to, name);
    to.writeByte(COLON);
    writeJson(to, row[name], name, depth + 1);
  }
  to.writeText("}");
}

function writeString(to: ByteWriter, text: string): void {
  if (text.length >= NATIVE_CHARS_MIN) return to.writeText(JSON.stringify(text));
  to.reserve(text.length + 2);
  const { bytes } = to;
  let at = to.position;
  bytes[at++] = QUOTE;
  for (let i = 0; i < text.length; i++) {
    const unit = text.charCodeAt(i);
    if (unit < 0x20 || unit >= 0x80 || unit === QUOTE || unit === BACKSLASH)
      return to.writeText(JSON.stringify(text));
    bytes[at++] = unit;
  }
  bytes[at] = QUOTE;
  to.position = at + 1;
}
