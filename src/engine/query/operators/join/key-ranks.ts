/**
 * Numbers the integer keys of a small range by their ranks, for `key-index.ts`. A bitmap has
 * `[32 bits][how many bits are set before them]` for each 32 integers from the least one on.
 */

import { BATCH_ROWS_MAX } from "../../../../api/batch.ts";
import { INTEGER, joinKeys } from "./join-keys.ts";

/** Keys as a column has them. An integer counts without its lowest `shift` bits. */
export interface Numbers {
  readonly values: Float64Array;
  readonly shift: number;
}

const integers = new Float64Array(BATCH_ROWS_MAX);

/** Those of `joinKeys`, and NaN for its other keys. */
export function integersOf(rows: Int32Array): Numbers {
  const { forms, lows } = joinKeys;
  for (let i = 0; i < rows.length; i++) {
    const row = rows[i]!;
    integers[row] = forms[row] === INTEGER ? lows[row]! : Number.NaN;
  }
  return { values: integers, shift: 0 };
}

/** Sets `ranks[row]`, or -1, and lists the rows that have one. All `size` integers are keys. */
export function findInRange(
  { values, shift }: Numbers,
  rows: Int32Array,
  least: number,
  size: number,
  ranks: Int32Array,
  matched: Int32Array,
): number {
  const [first, end, length] = [least | 0, size | 0, rows.length | 0];
  let count = 0;
  for (let i = 0; i < length; i++) {
    const row = rows[i]!;
    const value = values[row]!;
    const rank = ((value >> shift) - first) | 0;
    const isKey = (value | 0) === value && rank >>> 0 < end;
    ranks[row] = isKey ? rank : -1;
    if (isKey) matched[count++] = row;
  }
  return count;
}

/** The same for the keys of a bitmap. */
export function findRanks(
  { values, shift }: Numbers,
  rows: Int32Array,
  least: number,
  bitmap: Int32Array,
  ranks: Int32Array,
  matched: Int32Array,
): number {
  const [first, words, length] = [least | 0, bitmap.length >> 1, rows.length | 0];
  let count = 0;
  ranks.fill(-1, rows[0], rows[length - 1]! + 1);
  for (let i = 0; i < length; i++) {
    const row = rows[i]!;
    const value = values[row]!;
    const bit = ((value >> shift) - first) | 0;
    if ((value | 0) !== value || bit >>> 5 >= words) continue;
    if (((bitmap[(bit >> 5) << 1]! >> bit) & 1) === 0) continue;
    ranks[row] = rankOf(bitmap, bit);
    matched[count++] = row;
  }
  return count;
}

export function setBits(bitmap: Int32Array, keys: Int32Array, count: number, least: number): void {
  for (let at = 0; at < 3 * count; at += 3) {
    const bit = keys[at + 1]! - least;
    if (keys[at] === INTEGER) bitmap[(bit >> 5) << 1]! |= 1 << bit;
  }
}

export function countBits(bitmap: Int32Array): number {
  let count = 0;
  for (let at = 0; at < bitmap.length; at += 2) {
    if (bitmap[at] === 0) continue;
    bitmap[at + 1] = count;
    count += popCount(bitmap[at]!);
  }
  return count;
}

export function rankOf(bitmap: Int32Array, bit: number): number {
  const at = (bit >> 5) << 1;
  return bitmap[at + 1]! + popCount(bitmap[at]! & ~(-1 << bit));
}

function popCount(word: number): number {
  const pairs = (word - ((word >>> 1) & 0x55555555)) | 0;
  const nibbles = (pairs & 0x33333333) + ((pairs >>> 2) & 0x33333333);
  return Math.imul((nibbles + (nibbles >>> 4)) & 0x0f0f0f0f, 0x01010101) >>> 24;
}
