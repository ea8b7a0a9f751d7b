/**
 * Drops the rows of a batch that enough others in it sort before. In a log, each row is the latest
 * so far, so the best of the earlier batches rule out none.
 */

import { BATCH_ROWS_MAX, type Column, type TextColumn, valueAt } from "../../../../api/batch.ts";
import { noteFastPath } from "../../../../base/fast-paths.ts";
import { selectRank } from "../../aggregates/values/select-rank.ts";
import { fieldsOf, nearestOfLongs } from "../batches/columns.ts";

/** So many bytes of a text fit a number. */
const RANKED_BYTES = 6;

const [ranks, reordered] = [new Float64Array(BATCH_ROWS_MAX), new Float64Array(BATCH_ROWS_MAX)];

/** Keeps at least the `count` first by this key. `sign` is -1 if it descends. `to` may be `rows`. */
export function unbeaten(
  key: Column,
  rows: Int32Array,
  sign: number,
  count: number,
  to: Int32Array,
): Int32Array {
  const values = ranksOf(key, rows);
  let ranked = 0;
  for (let i = 0; i < rows.length; i++)
    if (!Number.isNaN(values[rows[i]!])) reordered[ranked++] = sign * values[rows[i]!]!;
  if (count === 0 || ranked <= count) return rows;
  noteFastPath("beaten rows", rows.length);
  return selectUpTo(values, rows, sign, selectRank(reordered, ranked, count - 1), true, to);
}

/** By row: numbers of which a smaller one means a smaller key. NaN says nothing. */
function ranksOf(key: Column, rows: Int32Array): Float64Array {
  if (key.kind === "number" || key.kind === "date") return key.values;
  if (key.kind === "text") return ranksOfTexts(key, rows);
  if (key.kind === "values" && key.decimals) return key.decimals.unscaled.values;
  if (key.kind === "values" && key.numbers) return key.numbers;
  const nearest = nearestOfLongs(key, rows);
  if (nearest) return nearest.values;
  const list = fieldsOf(key);
  if (list?.isList && list.columns[0]) return ranksOf(list.columns[0], rows);
  for (let i = 0; i < rows.length; i++) {
    const value = valueAt(key, rows[i]!);
    ranks[rows[i]!] =
      typeof value === "number" || typeof value === "bigint" ? Number(value) : Number.NaN;
  }
  return ranks;
}

/** From the bytes after the prefix that all share. */
function ranksOfTexts({ bytes, places, codes }: TextColumn, rows: Int32Array): Float64Array {
  let [first, shared] = [-1, 0];
  for (let i = 0; i < rows.length; i++) {
    const at = 2 * (codes ? codes[rows[i]!]! : rows[i]!);
    const start = places[at]!;
    const length = places[at + 1]!;
    if (length < 0) continue;
    if (first < 0) [first, shared] = [start, length];
    let same = 0;
    while (same < shared && same < length && bytes[start + same] === bytes[first + same]) same++;
    shared = same;
  }
  for (let i = 0; i < rows.length; i++) {
    const at = 2 * (codes ? codes[rows[i]!]! : rows[i]!);
    let rank = places[at + 1]! < 0 ? Number.NaN : 0;
    for (let byte = shared; byte < shared + RANKED_BYTES; byte++)
      rank = 256 * rank + (byte < places[at + 1]! ? bytes[places[at]! + byte]! : 0);
    ranks[rows[i]!] = rank;
  }
  return ranks;
}

/** The rows whose values, times `sign`, are NaN or do not exceed the limit. */
export function selectUpTo(
  values: Float64Array,
  rows: Int32Array,
  sign: number,
  limit: number,
  takesTies: boolean,
  to: Int32Array,
): Int32Array {
  let count = 0;
  for (let i = 0; i < rows.length; i++) {
    const value = sign * values[rows[i]!]!;
    if (!(value > limit) && (takesTies || value !== limit)) to[count++] = rows[i]!;
  }
  return to.subarray(0, count);
}
