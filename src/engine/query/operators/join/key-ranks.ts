/**
 * Finds integer keys of a small range without hashing, for `key-index.ts`. A key is its distance
 * from the least one, or its rank in a bitmap, which has `[32 bits][how many bits are set before
 * them]` for each 32 integers from the least one on.
 */

import { BATCH_ROWS_MAX } from "../../../../api/batch.ts";
import { noteFastPath } from "../../../../base/fast-paths.ts";
import { Staging, spanOf } from "../../../../kernels/staging.ts";
import { INTEGER, joinKeys } from "./join-keys.ts";

/** Keys as a column has them. An integer counts without its lowest `shift` bits. */
export interface Numbers {
  readonly values: Float64Array;
  readonly shift: number;
}

/** The keys of a table's rows, as `JoinKeys` has them. */
export interface TableKeys {
  readonly count: number;
  readonly lows: Int32Array;
  /** `[form ^ INTEGER][high]` for each row. Undefined while all keys are integers. */
  readonly others: Int32Array | undefined;
}

export interface IntegerRange {
  readonly least: number;
  /** How many integers lie from the least to the greatest. */
  readonly size: number;
  /** Set if each row has a greater integer than all before. A rank is then a row. */
  readonly isAscending: boolean;
}

export function rangeOf({ count, lows, others }: TableKeys): IntegerRange {
  const staging = others ? undefined : Staging.begin(count, 4 * count);
  if (staging !== undefined) {
    const [at, ends] = [staging.put(lows.subarray(0, count)), new Int32Array(2)];
    const isAscending = staging.kernel.rangeOf(at, count, at) !== 0;
    staging.get(at, ends);
    return { least: ends[0]!, size: ends[1]! - ends[0]! + 1, isAscending };
  }
  let least = 2 ** 31 - 1;
  let most = -(2 ** 31);
  let ascending = 0;
  for (let row = 0; row < count; row++) {
    if (others !== undefined && others[2 * row] !== 0) continue;
    const low = lows[row]!;
    if (low > most) ascending++;
    least = Math.min(least, low);
    most = Math.max(most, low);
  }
  return { least, size: most - least + 1, isAscending: ascending === count };
}

/** It also sets the counts of the bitmap, if the keys are ascending. */
export function setBits(
  bitmap: Int32Array,
  { count, lows, others }: TableKeys,
  least: number,
): void {
  const staging = others ? undefined : Staging.begin(count, 4 * count + bitmap.byteLength);
  if (staging !== undefined) {
    const to = staging.put(bitmap);
    staging.kernel.setBits(staging.put(lows.subarray(0, count)), count, least, to);
    noteFastPath("staged index", count);
    return staging.get(to, bitmap);
  }
  for (let row = count - 1; row >= 0; row--) {
    if (others !== undefined && others[2 * row] !== 0) continue;
    const bit = lows[row]! - least;
    bitmap[(bit >> 5) << 1]! |= 1 << bit;
    bitmap[((bit >> 5) << 1) + 1] = row;
  }
}

/** Sets the counts of the bitmap, and returns their sum. */
export function countBits(bitmap: Int32Array): number {
  let count = 0;
  for (let at = 0; at < bitmap.length; at += 2) {
    if (bitmap[at] === 0) continue;
    bitmap[at + 1] = count;
    count += popCount(bitmap[at]!);
  }
  return count;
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

/** Without a bitmap and heads, all integers of the range are keys. */
export interface RankIndex {
  readonly range: IntegerRange;
  readonly bitmap: Int32Array | undefined;
  /** See `findInTable`. Used only without a bitmap. */
  readonly heads: Int32Array | undefined;
}

/** Sets `ranks[row]`, or -1. Lists the rows that have one in `matched`, and returns how many. */
export function findKeys(
  { range: { least, size }, bitmap, heads }: RankIndex,
  keys: Numbers,
  rows: Int32Array,
  ranks: Int32Array,
  matched: Int32Array,
): number {
  const [staging, table] = [Staging.ofRows(rows), bitmap ?? heads];
  const tableAt = table === undefined ? 0 : staging?.putTable(table, rows.length);
  if (staging === undefined || tableAt === undefined) {
    if (bitmap) return findRanks(keys, rows, least, bitmap, ranks, matched);
    if (heads) return findInTable(keys, rows, least, heads, ranks, matched);
    return findInRange(keys, rows, least, size, ranks, matched);
  }
  const [{ kernel }, first, found] = [staging, rows[0]!, spanOf(ranks, rows)];
  const find = bitmap ? kernel.findRanks : heads ? kernel.findInTable : kernel.findInRange;
  const [rowsAt, foundAt] = [staging.put(rows), staging.reserveSpan(found, rows)];
  const keysAt = staging.put(spanOf(keys.values, rows)) - 8 * first;
  const ranksAt = foundAt - 4 * first;
  const count = find(rowsAt, rows.length, keysAt, ranksAt, keys.shift, least, size, tableAt);
  if (count < rows.length) kernel.keepMatched(rowsAt, rows.length, ranksAt);
  staging.get(foundAt, found);
  staging.get(rowsAt, matched.subarray(0, count));
  noteFastPath("staged probes", rows.length);
  return count;
}

function findInRange(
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

/**
 * `heads` has 1 more than the first row of each integer, or 0, and a last 0. It has
 * no branch, which a filtered table would often mispredict.
 */
function findInTable(
  { values, shift }: Numbers,
  rows: Int32Array,
  least: number,
  heads: Int32Array,
  firsts: Int32Array,
  matched: Int32Array,
): number {
  const [first, end, length] = [least | 0, (heads.length - 1) | 0, rows.length | 0];
  let count = 0;
  for (let i = 0; i < length; i++) {
    const row = rows[i]!;
    const value = values[row]!;
    const distance = ((value >> shift) - first) | 0;
    const isKey = +((value | 0) === value) & +(distance >>> 0 < end);
    const match = (heads[end ^ ((end ^ distance) & -isKey)]! - 1) | 0;
    firsts[row] = match;
    matched[count] = row;
    count += ~match >>> 31;
  }
  return count;
}

function findRanks(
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

export function rankOf(bitmap: Int32Array, bit: number): number {
  const at = (bit >> 5) << 1;
  return bitmap[at + 1]! + popCount(bitmap[at]! & ~(-1 << bit));
}

function popCount(word: number): number {
  const pairs = (word - ((word >>> 1) & 0x55555555)) | 0;
  const nibbles = (pairs & 0x33333333) + ((pairs >>> 2) & 0x33333333);
  return Math.imul((nibbles + (nibbles >>> 4)) & 0x0f0f0f0f, 0x01010101) >>> 24;
}
