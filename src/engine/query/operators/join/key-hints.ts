/**
 * Spares the probes of a large index their cache misses. A Bloom filter with one bit for each key
 * answers most probes that have no match, and the others read ahead.
 */

import { hashWords } from "../../../../base/bytes/hash.ts";
import { type JoinKeys, joinKeys } from "./join-keys.ts";

function hintOf(low: number, high: number, shift: number): number {
  return ((Math.imul(low, 0x9e3779b1) + Math.imul(high, 0x85ebca6b)) >>> shift) | 0;
}

export function hintsOf(lows: Int32Array, others: Int32Array, count: number): Int32Array {
  const hints = new Int32Array(1 << (32 - Math.clz32(Math.min(count >> 2, 2 ** 22))));
  const shift = Math.clz32(hints.length) - 4;
  for (let row = 0; row < count; row++) {
    const bit = hintOf(lows[row]!, others[2 * row + 1]!, shift);
    hints[bit >> 5]! |= 1 << bit;
  }
  return hints;
}

/** It has no branch, which would often be mispredicted. */
export function selectHinted(
  hints: Int32Array,
  { lows, highs }: JoinKeys,
  rows: Int32Array,
  firsts: Int32Array,
  to: Int32Array,
): number {
  const shift = Math.clz32(hints.length) - 4;
  let count = 0;
  for (let i = 0; i < rows.length; i++) {
    const row = rows[i]!;
    const bit = hintOf(lows[row]!, highs[row]!, shift);
    firsts[row] = -1;
    to[count] = row;
    count += (hints[bit >> 5]! >> bit) & 1;
  }
  return count;
}

export const AHEAD_ROWS = 128;
/** V8 would drop reads whose values go nowhere. */
const ahead = new Int32Array(AHEAD_ROWS);

/** Reads the first slot of each key, and then its row. In such short loops, the misses overlap. */
export function readAhead(table: readonly Int32Array[], rows: Int32Array, first: number): void {
  const [heads, lows, others] = table as [Int32Array, Int32Array, Int32Array];
  const [mask, end] = [heads.length - 1, Math.min(rows.length, first + AHEAD_ROWS)];
  for (let i = first; i < end; i++)
    ahead[i - first] = hashWords(joinKeys.lows[rows[i]!]!, joinKeys.highs[rows[i]!]!) & mask;
  for (let i = 0; i < end - first; i++) ahead[i] = heads[ahead[i]!]!;
  for (let i = 0; i < end - first; i++) {
    const row = ahead[i]! - 1 - ((ahead[i]! - 1) >> 31);
    ahead[i] = lows[row]! ^ others[2 * row]!;
  }
}
