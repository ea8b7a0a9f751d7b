/** The cells of a column (`json-cells.ts`). `words` is the whole memory. */

import { CELL_BYTES, FALSE, OBJECT } from "./json-cells.ts";

export interface CellRange {
  /** The address of the first one, and the distance between two. */
  readonly first: number;
  readonly stride: number;
  readonly rows: number;
}

/** Those of the property so many places later. */
export function cellsAt({ first, stride, rows }: CellRange, index: number): CellRange {
  return { first: first + CELL_BYTES * index, stride, rows };
}

/** For each row, 0 if it has an object, and else -1. */
export function objectsIn(words: Int32Array, { first, stride, rows }: CellRange): Int32Array {
  const found = new Int32Array(rows);
  for (let row = 0; row < rows; row++)
    found[row] = words[(first + row * stride) >> 2] === OBJECT ? 0 : -1;
  return found;
}

/** For each row, the index in `FLAGS`. The cells are booleans, or missing. */
export function flagsIn(words: Int32Array, { first, stride, rows }: CellRange): Int32Array {
  const flags = new Int32Array(rows);
  for (let row = 0; row < rows; row++)
    flags[row] = Math.min((words[(first + row * stride) >> 2]! - FALSE) >>> 0, 2);
  return flags;
}
