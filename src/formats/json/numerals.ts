/** Converts between the numbers and the strings in cells, for types such as decimals. */

import type { JsonValues } from "../../api/batch.ts";
import { plainNumber } from "../rows/plain-cells.ts";
import type { CellRange } from "./cell-range.ts";
import { type JsonCells, NUMBER, OTHER, TEXT } from "./json-cells.ts";

const [MINUS, POINT, ZERO, NINE, LETTER_E] = [0x2d, 0x2e, 0x30, 0x39, 0x65];

/** As `values`, with numbers as strings. A list, or a number of another form, is null. */
export function numeralsOf(
  { all, bytes }: JsonCells,
  range: CellRange,
  values: JsonValues,
  areWhole: boolean,
): JsonValues {
  return (row) => {
    const word = (range.first + row * range.stride) >> 2;
    if (all[word] !== NUMBER && all[word] !== OTHER) return values(row);
    const start = all[word + 1]!;
    let end = start + 1;
    while (bytes[end]! >= (areWhole ? ZERO : POINT) && bytes[end]! <= NINE) end++;
    const goesOn = bytes[end] === POINT || (bytes[end]! | 0x20) === LETTER_E;
    if (bytes[start]! > NINE || goesOn) return null;
    return bytes.toString("latin1", start, end);
  };
}

/** Reads strings such as `"12.50"`. */
export function readNumerals(
  { all, bytes }: JsonCells,
  { first, stride }: CellRange,
  values: Float64Array,
): boolean {
  values.fill(Number.NaN);
  for (let row = 0, word = first >> 2; row < values.length; row++, word += stride >> 2) {
    if (all[word] !== TEXT) continue;
    values[row] = plainNumber(bytes, all[word + 1]! + 1, all[word + 2]! - 1, POINT);
    if (Number.isNaN(values[row])) return false;
    // A float keeps the sign of a zero, which `plainNumber` drops.
    if (values[row] === 0 && bytes[all[word + 1]! + 1] === MINUS) return false;
  }
  return true;
}
