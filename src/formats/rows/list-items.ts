/** Works on lists whose items are the rows of another column (`Items`). */

import { type Column, type Items, type ValueColumn, valueAt } from "../../api/batch.ts";

/** Items are found for all rows, also for those that a filter has dropped. */
const SPAN_PER_ROW_MAX = 4;

/** The same values, with the `items` that it has yet to find, if that pays for these rows. */
export function withItems(column: Column, rows: Int32Array, areRead = true): Column {
  if (column.kind !== "values" || column.findItems === undefined) return column;
  const items = rows.at(-1)! < SPAN_PER_ROW_MAX * rows.length && column.findItems(areRead);
  return items ? { ...column, items } : column;
}

/** `reader` may be an `ownCopy` of the usual one. */
export function columnOfLists(items: Items, reader: typeof listReader = listReader): ValueColumn {
  const { places, column } = items;
  const itemAt = "at" in column ? column.at.bind(column) : (row: number) => valueAt(column, row);
  return { kind: "values", at: reader(places, itemAt), isData: true, items };
}

export function listReader(
  places: Int32Array,
  itemAt: (row: number) => unknown,
): (row: number) => unknown[] | undefined {
  return (row) => {
    const start = places[2 * row]!;
    const length = places[2 * row + 1]!;
    if (length < 0) return undefined;
    const items = new Array<unknown>(length);
    for (let i = 0; i < length; i++) items[i] = itemAt(start + i);
    return items;
  };
}

/** Writes the rows of the items of as many lists as fit. Returns how many, and those. */
export function placeItems(
  places: Int32Array,
  rows: Int32Array,
  to: Int32Array,
): [count: number, itemRows: Int32Array] {
  let [count, length] = [0, 0];
  for (; count < rows.length; count++) {
    const start = places[2 * rows[count]!]!;
    const size = places[2 * rows[count]! + 1]!;
    if (length + size > to.length) break;
    for (let at = 0; at < size; at++) to[length++] = start + at;
  }
  return [count, to.subarray(0, length)];
}

/** Lists that a join has repeated share their items. */
export function isAscending(rows: Int32Array): boolean {
  for (let i = 1; i < rows.length; i++) if (rows[i]! <= rows[i - 1]!) return false;
  return true;
}
