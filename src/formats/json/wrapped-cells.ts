/**
 * Replaces the cells of objects such as `{"$oid":"..."}` by those of their values, so that lines
 * of `mongoexport` need not be parsed. It leaves any that `extended-json.ts` might read otherwise.
 * Likewise for the NaN that pandas writes in the place of a missing value.
 */

import { noteFastPath } from "../../base/fast-paths.ts";
import { type TypeName, typeNamed } from "../../types/type-names.ts";
import { isDigit, plainNumber } from "../rows/plain-cells.ts";
import { type CellRange, cellsAt } from "./cell-range.ts";
import { type JsonCells, NULL, NUMBER, OBJECT, TEXT, UNSURE, WORD } from "./json-cells.ts";

const [BLANK, QUOTE, MINUS, POINT, COLON] = [0x20, 0x22, 0x2d, 0x2e, 0x3a];
const [LETTER_T, LETTER_Z, BACKSLASH] = [0x54, 0x5a, 0x5c];

function wrappersOf(kind: TypeName): readonly string[] {
  if (typeNamed(kind).family === "date") return ["date"];
  if (kind === "string") return ["oid", "numberLong", "numberDecimal"];
  if (kind.startsWith("decimal")) return ["numberDecimal"];
  return isNumber(kind) ? ["numberLong", "numberInt", "numberDouble", "numberDecimal"] : [];
}

function isNumber(kind: TypeName): boolean {
  return /^(int|bigint|number|float)$/.test(kind);
}

/** In the column with this index of some lines. */
export function unwrapCells(
  cells: JsonCells,
  lines: CellRange,
  index: number,
  kind: TypeName,
): void {
  const [{ all, doubles, bytes }, { first, stride, rows }] = [cells, cellsAt(lines, index)];
  const openings = wrappersOf(kind).map((name) => Buffer.from(`{"$${name}":`));
  const [givesNumber, givesDate] = [isNumber(kind), typeNamed(kind).family === "date"];
  let count = 0;
  for (let row = 0, word = first >> 2; row < rows; row++, word += stride >> 2) {
    if (all[word] !== OBJECT || all[word - 4 * index] === UNSURE) continue;
    const [start, end] = [textStart(bytes, all[word + 1]!, openings), all[word + 2]! - 2];
    if (start === -1 || !isOneText(bytes, start, end)) continue;
    if (givesDate && !isUtcTime(bytes, start, end)) continue;
    if (givesNumber) {
      const number = plainNumber(bytes, start, end, POINT);
      if (Number.isNaN(number) || !isDigit(bytes[end - 1])) continue;
      doubles[(word >> 1) + 1] = bytes[start] === MINUS ? -Math.abs(number) : number;
    } else all[word + 2] = end + 1;
    all[word] = givesNumber ? NUMBER : TEXT;
    all[word + 1] = givesNumber ? start : start - 1;
    count++;
  }
  noteFastPath("unwrapped cells", count);
}

/** For a column in which NaN stands for a missing value. */
export function nullifyNaNs({ all, doubles }: JsonCells, { first, stride, rows }: CellRange): void {
  for (let row = 0, word = first >> 2; row < rows; row++, word += stride >> 2)
    if (all[word] === WORD && Number.isNaN(doubles[(word >> 1) + 1])) all[word] = NULL;
}

/** After one of the openings and a quote; else -1. */
function textStart(bytes: Buffer, start: number, openings: readonly Buffer[]): number {
  for (const opening of openings) {
    let at = 0;
    while (at < opening.length && bytes[start + at] === opening[at]) at++;
    if (at < opening.length) continue;
    if (bytes[start + at] === BLANK) at++;
    return bytes[start + at] === QUOTE ? start + at + 1 : -1;
  }
  return -1;
}

/** Whether the valid string that begins here has no escape, and its closing quote at `end`. */
function isOneText(bytes: Buffer, start: number, end: number): boolean {
  let at = start;
  while (bytes[at] !== QUOTE && bytes[at] !== BACKSLASH) at++;
  return at === end;
}

/** From `2024-03-01T12:00:00Z` to `2024-03-01T12:00:00.000Z`, since a `$date` has milliseconds. */
function isUtcTime(bytes: Buffer, start: number, end: number): boolean {
  const hasClock = bytes[start + 10] === LETTER_T && bytes[start + 16] === COLON;
  return hasClock && end - start <= 24 && isDigit(bytes[end - 2]) && bytes[end - 1] === LETTER_Z;
}
