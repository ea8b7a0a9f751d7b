/**
 * Moves values, which a page stores without their nulls, to their rows.
 * `levels` has 1 for each row with a value, and 0 for a null.
 */

import { kernelOf } from "../../../kernels/page-memory.ts";

/** The upper half of NaN. */
const NAN_BITS = 0x7ff80000;

/** Moves the first `count` numbers to their rows. A null becomes NaN. */
export function spread(numbers: Float64Array, count: number, levels: Int32Array): void {
  const kernel = kernelOf(numbers, levels);
  if (kernel)
    return kernel.spreadWords(
      numbers.byteOffset,
      count,
      levels.byteOffset,
      levels.length,
      NAN_BITS,
    );
  for (let row = levels.length - 1, next = count; row >= 0; row--) {
    numbers[row] = levels[row] === 0 ? Number.NaN : numbers[--next]!;
  }
}

/**
 * As `spread`, for pairs of words. A null gets 0 and `none`: the length -1 of a text's place, or the
 * upper half of `NO_LONG`.
 */
export function spreadPairs(
  pairs: Int32Array,
  count: number,
  levels: Int32Array,
  none: number,
): void {
  const kernel = kernelOf(pairs, levels);
  if (kernel)
    return kernel.spreadWords(pairs.byteOffset, count, levels.byteOffset, levels.length, none);
  for (let row = levels.length - 1, next = count; row >= 0; row--) {
    const isNull = levels[row] === 0;
    if (!isNull) next--;
    pairs[2 * row] = isNull ? 0 : pairs[2 * next]!;
    pairs[2 * row + 1] = isNull ? none : pairs[2 * next + 1]!;
  }
}

/** Copies indices to their rows. A null gets the code `none`. */
export function spreadCodes(
  indices: Int32Array,
  levels: Int32Array,
  none: number,
  codes: Int32Array,
): void {
  const kernel = kernelOf(indices, levels) && kernelOf(levels, codes);
  if (kernel)
    return kernel.spreadCodes(
      indices.byteOffset,
      levels.byteOffset,
      levels.length,
      none,
      codes.byteOffset,
    );
  const last = Math.max(0, indices.length - 1);
  for (let row = 0, next = 0; row < levels.length; row++) {
    // Without a branch, which nulls at random would mislead.
    const level = levels[row]!;
    codes[row] = none + (((indices[Math.min(next, last)] ?? 0) - none) & -level);
    next += level;
  }
}
