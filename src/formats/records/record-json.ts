/**
 * The JSON text of a dataset's record. It is that of `jsonText`, except where that would change
 * what a reader gets: an undefined field is null, a bigint is a number with all its digits, and NaN
 * and the infinities are texts, as Spark writes them.
 */

import { jsonText } from "../../api/json/json-text.ts";
import { FineDate, finerDigits } from "../../base/fine-date.ts";
import type { Row } from "../rows/make-row.ts";
import { kindOf, unwritable } from "./record-values.ts";

const DEPTH_MAX = 1000;

/** One line of JSON. `field` is for messages. Throws `VALUE_INVALID`. */
export function recordJson(value: unknown, field = ""): string {
  // JSON.stringify is faster than any code that joins texts.
  return isExact(value, 0) ? JSON.stringify(value) : textOf(value, field, 0);
}

/** The JSON text of a row without some of its fields. */
export function rowJson(row: Row, without: readonly string[], depth = 0): string {
  let text = "";
  for (const name of Object.keys(row)) {
    if (without.includes(name)) continue;
    const value = row[name];
    const isQuick = depth === 0 && typeof value === "object" && isExact(value, 1);
    const json = isQuick ? JSON.stringify(value) : textOf(value, name, depth + 1);
    text += `${text === "" ? "" : ","}${keyOf(name)}${json}`;
  }
  return `{${text}}`;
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

const KEYS_MAX = 1000;
const keys = new Map<string, string>();

function keyOf(name: string): string {
  let key = keys.get(name);
  if (key === undefined) {
    key = `${JSON.stringify(name)}:`;
    if (keys.size < KEYS_MAX && name.length < 100) keys.set(name, key);
  }
  return key;
}

/** Whether `JSON.stringify` writes the value as `textOf` does. */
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

function textOf(value: unknown, field: string, depth: number): string {
  if (depth > DEPTH_MAX) {
    throw unwritable(value, field, `it is circular, or more than ${DEPTH_MAX} levels deep.`);
  }
  switch (kindOf(value, field)) {
    case "null":
      return "null";
    case "int":
    case "bigint":
    case "decimal":
    case "boolean":
      return String(value);
    case "float":
      return Number.isFinite(value) ? String(value) : `"${value as number}"`;
    case "string":
      return JSON.stringify(value);
    case "date":
      return `"${dateText(value as Date)}"`;
    case "bytes":
      return jsonText(value);
    case "list":
    case "map":
      return `[${Array.from(value as Iterable<unknown>, (item) => textOf(item, field, depth + 1)).join()}]`;
    case "object": {
      const { toJSON } = value as { toJSON?: unknown };
      return typeof toJSON === "function" ? jsonText(value) : rowJson(value as Row, NONE, depth);
    }
  }
}
