/**
 * Compares strings by their UTF-8 bytes, which is the order of their code points. Input files and
 * keys are in this order.
 */

/**
 * Compares two strings by code point, as keys of `string()` are sorted, and as `LC_ALL=C sort`
 * does. Returns a negative number, zero or a positive number if `a` sorts before, equals or sorts
 * after `b`.
 *
 * The order of `<` and of `sort()` without a function is different for characters above U+FFFF:
 * JavaScript puts them before those from U+E000 to U+FFFF.
 *
 * @example
 * ```ts
 * import assert from "node:assert/strict";
 * import { compareUtf8 } from "sheaf";
 *
 * const names = ["𐐀", "ａ", "z"];
 * assert.deepEqual(names.toSorted(compareUtf8), ["z", "ａ", "𐐀"]);
 * assert.deepEqual(names.toSorted(), ["z", "𐐀", "ａ"]);
 * ```
 */
export function compareUtf8(a: string, b: string): number {
  const common = Math.min(a.length, b.length);
  for (let i = 0; i < common; i++) {
    if (a.charCodeAt(i) !== b.charCodeAt(i)) return rank(a, i) - rank(b, i);
  }
  return a.length - b.length;
}

/**
 * The rank of the UTF-16 unit at `index`. If two strings first differ at this index, the string
 * with the lower rank sorts first.
 */
function rank(text: string, index: number): number {
  const unit = text.charCodeAt(index);
  if ((unit & 0xf800) !== 0xd800) return unit;
  // A surrogate. In a pair, it is a character above U+FFFF, which sorts after all others; alone, it
  // sorts by its own value.
  const isPaired = isHigh(unit)
    ? isLow(text.charCodeAt(index + 1))
    : isHigh(text.charCodeAt(index - 1));
  return isPaired ? unit + 0x10000 : unit;
}

function isHigh(unit: number): boolean {
  return (unit & 0xfc00) === 0xd800;
}

function isLow(unit: number): boolean {
  return (unit & 0xfc00) === 0xdc00;
}
