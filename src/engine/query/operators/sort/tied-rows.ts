/**
 * Drops rows of a top-k by all their keys, which kernels write as the sort has them. That takes
 * longer than `beaten-rows.ts`, and is for the rows that the first key cannot tell apart.
 */

import { compareBytes } from "../../../../base/bytes/bytes.ts";
import { noteFastPath } from "../../../../base/fast-paths.ts";
import { LIST } from "../../../../kernels/row-lists.ts";
import { RowBytes, type RowPart } from "../batches/row-bytes.ts";

/** For fewer rows, the calls of kernels take longer than records. */
export const TIED_ROWS_MIN = 256;
const SAMPLE_BYTES_MAX = 4 * 1024 * 1024;

type Visit = (row: number, bytes: Buffer, start: number, end: number) => void;

/**
 * The rows whose keys are below `worst`. With a `count`, a sample of them rules out others, but
 * none of the first so many. `to` may be `rows`.
 */
export function belowKey(
  parts: readonly RowPart[],
  rows: Int32Array,
  { worst, count }: { readonly worst: Buffer | undefined; readonly count: number | undefined },
  to: Int32Array,
): Int32Array {
  const left = worst ? selectKeysUpTo(parts, rows, worst, 0, to) : rows;
  if (!count || left.length < Math.max(TIED_ROWS_MIN, 16 * count)) return left;
  // This leaves about as many rows as the sample has.
  const step = Math.floor(Math.sqrt(left.length / count));
  const keys: Buffer[] = [];
  let size = 0;
  const sample = left.filter((_, at) => at % step === 0);
  eachKey(parts, sample, (_, bytes, start, end) => {
    size += end - start;
    if (size <= SAMPLE_BYTES_MAX) keys.push(Buffer.from(bytes.subarray(start, end)));
  });
  const limit = keys.sort(Buffer.compare)[count - 1];
  return limit ? selectKeysUpTo(parts, left, limit, count, to) : left;
}

/** Of the rows that have the limit as their key, it keeps the first `ties`. */
function selectKeysUpTo(
  parts: readonly RowPart[],
  rows: Int32Array,
  limit: Buffer,
  ties: number,
  to: Int32Array,
): Int32Array {
  let [count, tiesLeft] = [0, ties];
  const isDone = eachKey(parts, rows, (row, bytes, start, end) => {
    const order = compareBytes(bytes, start, end, limit, 0, limit.length);
    if (order < 0 || (order === 0 && tiesLeft-- > 0)) to[count++] = row;
  });
  if (isDone) noteFastPath("tied rows", rows.length);
  return isDone ? to.subarray(0, count) : rows;
}

/** False if kernels cannot write the keys. */
function eachKey(parts: readonly RowPart[], rows: Int32Array, visit: Visit): boolean {
  const written = RowBytes.current();
  written?.enter(rows);
  const plan = written?.plan(parts);
  if (!written || !plan) return false;
  const { bytes, words } = written;
  written.slices(plan.rowsMax, (first, count) => {
    plan.write(first, count);
    for (let i = 0; i < count; i++)
      visit(words[first / 4 + i]!, bytes, words[LIST.starts / 4 + i]!, words[LIST.ends / 4 + i]!);
  });
  return true;
}
