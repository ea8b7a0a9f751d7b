/** Prepares the keys of a batch for hash tables, buckets and runtime filters. */

import { BATCH_ROWS_MAX } from "../../../../api/batch.ts";
import { hashWords } from "../../../../base/bytes/hash.ts";
import { hashAll } from "../../../../kernels/batch-key-table.ts";
import { type JoinKeys, joinKeys, TEXT } from "./join-keys.ts";

/** By row. */
export const keyHashes: Int32Array = new Int32Array(BATCH_ROWS_MAX);
const selected = new Int32Array(BATCH_ROWS_MAX);

/** Fills `keyHashes` with `joinKeys.hashAt` of these rows. */
export function hashKeys(rows: Int32Array): void {
  const count = joinKeys.areBytes ? rows.length : hashWordsOf(rows);
  if (count > 0)
    hashAll(joinKeys.ranges, count < rows.length ? selected.subarray(0, count) : rows, keyHashes);
}

/** Lists the other rows, and returns their number. */
function hashWordsOf(rows: Int32Array): number {
  const { forms, lows, highs } = joinKeys;
  let count = 0;
  for (let i = 0; i < rows.length; i++) {
    const row = rows[i]!;
    if (forms[row]! >= TEXT) selected[count++] = row;
    else keyHashes[row] = hashWords(lows[row]!, highs[row]!);
  }
  return count;
}

/** The rows whose keys have this form. Valid until the next call of either function. */
export function selectForm(
  { forms, areBytes }: JoinKeys,
  form: number,
  rows: Int32Array,
): Int32Array {
  if (areBytes && forms[rows[0]!] === form) return rows;
  let count = 0;
  for (let i = 0; i < rows.length; i++) if (forms[rows[i]!] === form) selected[count++] = rows[i]!;
  return count === rows.length ? rows : selected.subarray(0, count);
}
