/**
 * The head of a key: its first bytes as a number, so that most comparisons of keys need only
 * compare two numbers. Six bytes and a length fit into the 53 bits that a number represents
 * exactly.
 */

import { compareBytes } from "../../base/bytes/bytes.ts";

/** The number of bytes of a key in its head. */
const HEAD_BYTES = 6;
/** Greater than the head of every key. */
export const HEAD_AFTER_ALL: number = Number.POSITIVE_INFINITY;

/**
 * Returns the head of a key. If two heads differ, they are in the order of the keys. The lowest
 * bits of the head are the length of the key, or seven if it is longer than six bytes. So two equal
 * heads of short keys mean equal keys.
 */
export function keyHead(bytes: Buffer, start: number, end: number): number {
  const length = end - start;
  if (length >= HEAD_BYTES) {
    const high = (bytes[start]! << 16) | (bytes[start + 1]! << 8) | bytes[start + 2]!;
    const low = (bytes[start + 3]! << 16) | (bytes[start + 4]! << 8) | bytes[start + 5]!;
    return high * 2 ** 27 + low * 8 + (length === HEAD_BYTES ? HEAD_BYTES : HEAD_BYTES + 1);
  }
  let head = 0;
  for (let i = start; i < end; i++) head = head * 256 + bytes[i]!;
  return head * 256 ** (HEAD_BYTES - length) * 8 + length;
}

/**
 * Compares two keys whose heads are equal. The result is negative if `a` sorts before `b`, zero if
 * they are equal, and positive otherwise.
 */
export function compareBehindHead(
  a: Buffer,
  aStart: number,
  aEnd: number,
  b: Buffer,
  bStart: number,
  bEnd: number,
): number {
  if (aEnd - aStart <= HEAD_BYTES) return 0;
  return compareBytes(a, aStart + HEAD_BYTES, aEnd, b, bStart + HEAD_BYTES, bEnd);
}
