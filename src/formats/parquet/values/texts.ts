/** Converts Parquet's byte arrays to texts, bytes and JSON, without replacing or rounding anything. */

import { constants, isUtf8 } from "node:buffer";
import { parseExactly } from "../../json/exact-integers.ts";
import { UnfitValue } from "./unfit-value.ts";

const AS_BYTES = 'Read the column as "bytes".';
const NOT_TEXT = new UnfitValue("is not valid UTF-8", AS_BYTES);
const LONG_TEXT = new UnfitValue("is longer than a JavaScript string can be", AS_BYTES);
const NOT_JSON = new UnfitValue("is not valid JSON", 'Read the column as "string".');

export function textOf(stored: Buffer): string | UnfitValue {
  if (stored.length > constants.MAX_STRING_LENGTH) return LONG_TEXT;
  const text = stored.toString();
  return text.includes("\ufffd") && !isUtf8(stored) ? NOT_TEXT : text;
}

/** A copy, which does not keep the page in memory. */
export function bytesOf(stored: Buffer): Uint8Array {
  return new Uint8Array(stored);
}

/** Integers beyond 2^53 - 1 become bigints, as in `ndjson()`. */
export function jsonOf(stored: Buffer): unknown {
  const text = textOf(stored);
  if (text instanceof UnfitValue) return text;
  try {
    return parseExactly(text.replace(/^\ufeff/, ""), BigInt);
  } catch {
    return NOT_JSON;
  }
}

export function uuidOf(stored: Buffer): string {
  return stored.toString("hex").replace(/^(.{8})(.{4})(.{4})(.{4})/, "$1-$2-$3-$4-");
}
