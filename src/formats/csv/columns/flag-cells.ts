/** Reads the cells of a boolean column. Each usual spelling is decoded only once. */

import { type Column, columnOfFlags, FLAGS } from "../../../api/batch.ts";
import { FIELD_ENDS, NEXT } from "../rows/find-rows.ts";
import type { RowFinder } from "../rows/row-finder.ts";

const SPELLING_BYTES_MAX = 5;

/** `decode` gives the value of a row's cell. A row with any other value is left out of the batch. */
export function flagCells(
  block: Uint8Array,
  { table, stride, count, start }: RowFinder,
  field: number,
  decode: (row: number) => unknown,
): Column {
  const flags = new Int32Array(count);
  /** For each flag, its latest spelling as a number. */
  const spellings = new Float64Array(FLAGS.length).fill(-1);
  for (let row = 0; row < count; row++) {
    const at = row * stride + FIELD_ENDS + field;
    const from =
      field > 0 ? table[at - 1]! + 1 : row > 0 ? table[(row - 1) * stride + NEXT]! : start;
    const end = table[at]!;
    let spelling = end - from > SPELLING_BYTES_MAX ? Number.NaN : 1;
    for (let i = from; i < end && spelling > 0; i++) spelling = 256 * spelling + block[i]!;
    const known = Number(spelling === spellings[1]) + 2 * Number(spelling === spellings[2]);
    flags[row] = known;
    if (spelling === spellings[known]) continue;
    const flag = FLAGS.indexOf(decode(row) as boolean);
    flags[row] = Math.max(0, flag);
    if (flag >= 0) spellings[flag] = spelling;
  }
  return columnOfFlags(flags);
}
