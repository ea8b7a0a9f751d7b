/** Gets a column of UUIDs from its text into cells of 16 bytes, without a string for any row. */

import type { TextColumn } from "../../../api/batch.ts";
import { noteFastPath } from "../../../base/fast-paths.ts";
import { GROUP_PLACES, UUID_CHARS } from "../values/texts.ts";
import type { Feeding } from "./cell-groups.ts";
import type { TextCells } from "./cells.ts";

const DASH = 0x2d;
/** By byte: the value of a hexadecimal digit, or -1. */
const DIGITS = Int8Array.from({ length: 256 }, (_, byte) =>
  "0123456789abcdef".indexOf(String.fromCharCode(byte).toLowerCase()),
);

/** Undefined if a text is no UUID. Its record is refused when it comes alone. */
export function uuidFeeding(
  cells: TextCells,
  { bytes, places, codes }: TextColumn,
  all: Int32Array,
): Feeding | undefined {
  const length = all.at(-1)! + 1;
  const [words, levels] = [new Int32Array(4 * length), new Uint8Array(length)];
  for (let i = 0; i < all.length; i++) {
    const row = all[i]!;
    const at = 2 * (codes === undefined ? row : codes[row]!);
    if (places[at + 1]! < 0) continue;
    if (places[at + 1] !== UUID_CHARS || !parse(bytes, places[at]!, words, 4 * row))
      return undefined;
    levels[row] = 1;
  }
  noteFastPath("uuid bytes", all.length);
  return {
    bytesOf: (rows) => 16 * presentAmong(levels, rows),
    add: (rows) => cells.addQuads(words, levels, rows),
  };
}

function parse(text: Uint8Array, start: number, words: Int32Array, first: number): boolean {
  let signs = 0;
  for (let group = 0; group < GROUP_PLACES.length; group++) {
    const at = start + GROUP_PLACES[group]!;
    const half =
      (DIGITS[text[at]!]! << 12) |
      (DIGITS[text[at + 1]!]! << 8) |
      (DIGITS[text[at + 2]!]! << 4) |
      DIGITS[text[at + 3]!]!;
    signs |= half;
    words[first + (group >> 1)]! |= group & 1 ? half : half << 16;
  }
  for (let at = start + 8; at < start + 24; at += 5) if (text[at] !== DASH) return false;
  return signs >= 0;
}

function presentAmong(levels: Uint8Array, rows: Int32Array): number {
  let count = 0;
  for (let i = 0; i < rows.length; i++) count += levels[rows[i]!]!;
  return count;
}
