/** Converts the doubles of a column to int32, if they all are such integers. */

import { BATCH_ROWS_MAX, rowRange } from "../../../../api/batch.ts";
import { noteFastPath } from "../../../../base/fast-paths.ts";
import { Staging, spanOf } from "../../../../kernels/staging.ts";

/** Sets `to[row]` for these rows, and perhaps between them. False if one has no int32, or -0. */
export function narrowRows(from: Float64Array, rows: Int32Array, to: Int32Array): boolean {
  const staging = Staging.ofRows(rows);
  if (staging === undefined || !isInt32(from[rows[0]!]!)) return narrowEach(from, rows, to);
  const span = spanOf(from, rows);
  const at = staging.put(span);
  // The kernel also takes the values between the rows, which may be anything.
  if (!staging.kernel.narrow(at, span.length))
    return span.length > rows.length && narrowEach(from, rows, to);
  staging.get(at, spanOf(to, rows));
  noteFastPath("staged integers", rows.length);
  return true;
}

/** The same for all values, however many. */
export function narrow(from: Float64Array, to: Int32Array): boolean {
  for (let start = 0; start < from.length; start += BATCH_ROWS_MAX) {
    const rows = rowRange(0, Math.min(BATCH_ROWS_MAX, from.length - start));
    if (!narrowRows(from.subarray(start), rows, to.subarray(start))) return false;
  }
  return true;
}

function narrowEach(from: Float64Array, rows: Int32Array, to: Int32Array): boolean {
  for (let i = 0; i < rows.length; i++) {
    const row = rows[i]!;
    const value = from[row]!;
    if (!isInt32(value)) return false;
    to[row] = value;
  }
  return true;
}

function isInt32(value: number): boolean {
  return (value | 0) === value && (value !== 0 || 1 / value > 0);
}
