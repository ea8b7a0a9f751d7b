/** A Bloom filter with one bit for each key of an index. It answers most misses from the caches. */

import type { JoinKeys } from "./join-keys.ts";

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
