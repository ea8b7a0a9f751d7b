/**
 * Values as JSON text, for text and NDJSON outputs and for the manifest. A value that JSON cannot
 * represent is converted to the closest JSON value, or refused; it is never lost silently. The text
 * is always one line.
 */

import { refused } from "../codec/codec-error.ts";
import { asArray, HIDDEN_ADVICE, hidesData } from "./json-loss.ts";

/**
 * The JSON text of a value. A bigint becomes its digits as a string, bytes become base64, a Date
 * its ISO text, a RegExp or an Error its text, a Set or another typed array an array, a Map an
 * array of [key, value]; undefined, functions, NaN and the infinities become null (undefined fields
 * of an object, and functions, are left out, as in JSON.stringify).
 *
 * Throws `VALUE_INVALID` for an object whose data JSON would not show.
 */
export function jsonText(value: unknown): string {
  // With a replacer, a short string takes 170 instead of 40 ns, and a small object 880 instead of
  // 340 ns. Checking whether a replacer is needed takes 80 ns.
  const text = isPlain(value, 0) ? JSON.stringify(value) : JSON.stringify(value, replace);
  return text ?? "null";
}

const PLAIN_DEPTH_MAX = 64;

/**
 * Whether `JSON.stringify` writes the value without loss. False for a cycle, which `JSON.stringify`
 * then reports.
 */
function isPlain(value: unknown, depth: number): boolean {
  if (typeof value !== "object") return typeof value !== "bigint";
  if (value === null) return true;
  if (depth === PLAIN_DEPTH_MAX) return false;
  if (Array.isArray(value)) {
    for (const item of value) if (!isPlain(item, depth + 1)) return false;
    return true;
  }
  const prototype: unknown = Object.getPrototypeOf(value);
  if (prototype !== Object.prototype && prototype !== null) return false;
  const fields = value as Record<string, unknown>;
  for (const name in fields) if (!isPlain(fields[name], depth + 1)) return false;
  return true;
}

/**
 * `JSON.stringify` has already called `toJSON` on `value`, so bytes are read from the object that
 * holds it.
 */
function replace(this: unknown, key: string, value: unknown): unknown {
  if (typeof value !== "object") return typeof value === "bigint" ? value.toString() : value;
  if (value === null) return value;
  if (value instanceof Uint8Array) return base64(value);
  const array = asArray(value);
  if (array !== undefined) return array;
  if (Array.isArray(value)) return value;
  const original = (this as Record<string, unknown>)[key];
  if (original instanceof Uint8Array) return base64(original);
  if (!hidesData(value)) return value;
  if (value instanceof RegExp || value instanceof Error) return String(value);
  throw refused("JSON", value, HIDDEN_ADVICE);
}

function base64(bytes: Uint8Array): string {
  return Buffer.from(bytes.buffer, bytes.byteOffset, bytes.byteLength).toString("base64");
}
