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

export const UUID_CHARS = 36;
/** Where each group of four digits stands in the text of a UUID. */
export const GROUP_PLACES: Uint8Array = Uint8Array.of(0, 4, 9, 14, 19, 24, 28, 32);

export function uuidOf(stored: Buffer): string {
  return spellUuids(stored).toString("latin1");
}

/** The texts of the UUIDs in these bytes, one after another. */
export function spellUuids(stored: Uint8Array): Buffer {
  const texts = Buffer.allocUnsafe((stored.length >> 4) * UUID_CHARS).fill(0x2d);
  const view = new DataView(texts.buffer, texts.byteOffset, texts.length);
  for (let group = 0; group < stored.length >> 1; group++) {
    const bytes = (stored[2 * group]! << 16) | stored[2 * group + 1]!;
    const digits = ((bytes << 4) | bytes) & 0x0f0f0f0f;
    const letters = ((digits + 0x06060606) >> 4) & 0x01010101;
    const at = (group >> 3) * UUID_CHARS + GROUP_PLACES[group & 7]!;
    view.setInt32(at, digits + 0x30303030 + 39 * letters);
  }
  return texts;
}
