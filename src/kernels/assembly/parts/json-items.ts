/** Writes a cell for each item of the lists in some cells, for `json.ts`. */

import { ABSENT, ESCAPED, NULL, NUMBER, OBJECT, OTHER, TEXT } from "./json-cells";
import {
  CLOSE_ARRAY,
  nestedEnd,
  OPEN_ARRAY,
  OPEN_OBJECT,
  plainEnd,
  QUOTE,
  scalarEnd,
  skipSpace,
  stringEnd,
} from "./json-values";

const CELL_BYTES: usize = 16;

/**
 * `places` gets the index of each list's first item, and its length; -1 if it is absent or null.
 * Returns the number of items; -1 if a value is no list, and -2 if there are more than `itemsMax`.
 */
export function findItems(
  outer: usize,
  stride: usize,
  rows: u32,
  places: usize,
  cells: usize,
  itemsMax: i32,
): i32 {
  let items = 0;
  for (const stop = outer + rows * stride; outer < stop; outer += stride, places += 8) {
    const first = items;
    const kind = load<u32>(outer);
    store<i32>(places, first);
    store<i32>(places, -1, 4);
    if (kind === ABSENT || kind === NULL) continue;
    const start = load<u32>(outer, 4) as usize;
    if (kind !== OTHER || load<u8>(start) !== OPEN_ARRAY) return -1;
    let at = skipSpace(start + 1);
    while (load<u8>(at) !== CLOSE_ARRAY) {
      if (items === itemsMax) return -2;
      at = inline.always(skipSpace(inline.always(readItem(at, cells + CELL_BYTES * items++))));
      if (load<u8>(at) !== CLOSE_ARRAY) at = inline.always(skipSpace(at + 1));
    }
    store<i32>(places, items - first, 4);
  }
  return items;
}

/** The value is valid. Returns its end. */
function readItem(start: usize, cell: usize): usize {
  const byte = load<u8>(start);
  let kind = NUMBER;
  let end: usize;
  if (byte === QUOTE) {
    end = inline.always(plainEnd(start + 1));
    kind = load<u8>(end) === QUOTE ? TEXT : ESCAPED;
    end = kind === TEXT ? end + 1 : stringEnd(end);
  } else if (byte === OPEN_OBJECT || byte === OPEN_ARRAY) {
    end = nestedEnd(start);
    kind = byte === OPEN_OBJECT ? OBJECT : OTHER;
  } else end = scalarEnd(start);
  store<u32>(cell, kind);
  store<u32>(cell, start as u32, 4);
  store<u32>(cell, end as u32, 8);
  return end;
}
