/** The cells of a column (`json-cells.ts`). `words` is the whole memory. */

import { CELL_BYTES, OBJECT } from "./json-cells.ts";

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

/** The indices of these properties in the order in which all rows have them, if there is one. */
export function commonOrder(
  words: Int32Array,
  { first, stride, rows }: CellRange,
  indices: readonly number[],
): number[] | undefined {
  const startOf = (index: number) => (first + CELL_BYTES * index + 4) >> 2;
  const order = indices.toSorted((a, b) => words[startOf(a)]! - words[startOf(b)]!);
  for (let at = 1; at < order.length; at++) {
    const [before, after] = [startOf(order[at - 1]!), startOf(order[at]!)];
    for (let shift = 0; shift < (rows * stride) >> 2; shift += stride >> 2)
      if (words[before + shift]! > words[after + shift]!) return undefined;
  }
  return order;
}
