/**
 * Finds a few rows of a column that stand for all of them when `shapes.ts` notes their types, or
 * tests whether a planned type holds them.
 */

import {
  BATCH_ROWS_MAX,
  type Column,
  type InnerColumns,
  type Items,
  itemsOf,
  type RecordShapes,
  withoutNull,
} from "../../api/batch.ts";
import { type DataType, memberOf } from "../../types/data-type.ts";
import { DAY_MS } from "../../types/times.ts";
import { isAscending, placeItems, withItems } from "../rows/list-items.ts";
import { allFieldsOf } from "../rows/record-shapes.ts";

/** In ascending order, with the first value of each kind. With `type`, they also decide its test. */
export function tellingRows(column: Column, rows: Int32Array, type?: DataType): Iterable<number> {
  const fields = column.kind === "values" ? allFieldsOf(column) : undefined;
  if (fields && column.kind === "values" && (!type || type.kind === "struct"))
    return ofRecords(fields, column.at.some?.shapes(), rows, type);
  const items = !type || type.kind === "list" ? itemsOf(withItems(column, rows)) : undefined;
  if (items) return ofLists(items, rows, type?.kind === "list" ? ifKnown(type.item) : undefined);
  if (type && !isDecidedByBounds(column, type)) return rows;
  if (column.kind === "bigint") return rows.subarray(0, 1);
  if (column.kind === "text") return ofPlaces(column.places, column.codes, rows);
  if (column.kind !== "values")
    return ofNumbers(column.values, rows, type?.kind === "day" ? DAY_MS : 1);
  if (column.flags) return ofFlags(column.flags, rows);
  return column.decimals ? ofNumbers(column.decimals.unscaled.values, rows, 1) : rows;
}

function ifKnown(type: DataType): DataType | undefined {
  return type.kind === "unknown" ? undefined : type;
}

/** Whether the type holds all values if it holds the least, the greatest and one of each kind. */
function isDecidedByBounds(column: Column, type: DataType): boolean {
  switch (column.kind) {
    case "number":
      return type.kind === "int" || (type.kind === "float" && type.bits === 64);
    case "date":
      return type.kind === "day" || type.kind === "timestamp";
    case "bigint":
      return type.kind === "int" && type.bits === 64 && type.isSigned;
    case "text":
      return type.kind === "string" && type.storedAs === undefined;
    default:
      if (column.inner || column.at.some) return false;
      return column.decimals
        ? type.kind === "decimal" && type.scale >= column.decimals.scale
        : type.kind === "boolean";
  }
}

/** With the first record of each shape, since a struct has its fields as they first came. */
function ofRecords(
  { names, columns, present }: InnerColumns,
  shapes: RecordShapes | undefined,
  given: Int32Array,
  type: DataType | undefined,
): Iterable<number> {
  const [rows, firsts] = [new Int32Array(given.length), new Int32Array(shapes?.all.length ?? 1)];
  let [count, missing] = [0, -1];
  for (let i = 0; i < given.length; i++) {
    const row = given[i]!;
    if (present && present[row]! < 0) {
      if (missing < 0) missing = row;
      continue;
    }
    rows[count++] = row;
    firsts[shapes ? shapes.codes[row]! : 0] ||= row + 1;
  }
  const found = new Set([missing, ...firsts.map((it) => it - 1)]);
  const all = rows.subarray(0, count);
  for (const [at, column] of columns.entries()) {
    const own = tellingRows(withoutNull(column), all, type && ifKnown(memberOf(type, names[at]!)));
    if (own === all) return given;
    for (const row of own) found.add(row);
  }
  return inOrder([...found]);
}

/** The first list, and those that hold a telling item. */
function ofLists(
  { places, column }: Items,
  rows: Int32Array,
  itemType: DataType | undefined,
): Iterable<number> {
  const [found, room] = [
    new Set(ofPlaces(places, undefined, rows)),
    new Int32Array(BATCH_ROWS_MAX),
  ];
  for (let start = 0; start < rows.length;) {
    const [count, itemRows] = placeItems(places, rows.subarray(start), room);
    if (count === 0 || !isAscending(itemRows)) return rows;
    const items = tellingRows(withoutNull(column), itemRows, itemType);
    if (items === itemRows) return rows;
    let at = start;
    for (const item of items) {
      while (!holds(places, rows[at]!, item)) at++;
      found.add(rows[at]!);
    }
    start += count;
  }
  return inOrder([...found]);
}

function holds(places: Int32Array, row: number, item: number): boolean {
  return item >= places[2 * row]! && item < places[2 * row]! + places[2 * row + 1]!;
}

function inOrder(found: readonly number[]): number[] {
  return found.filter((row) => row >= 0).sort((a, b) => a - b);
}

/** The kinds are: missing, a safe multiple of `step`, and any other. */
function ofNumbers(values: Float64Array, rows: Int32Array, step: number): number[] {
  let [missing, whole, other, least, greatest] = [-1, -1, -1, -1, -1];
  let min = Number.POSITIVE_INFINITY;
  let max = Number.NEGATIVE_INFINITY;
  for (let i = 0; i < rows.length; i++) {
    const row = rows[i]!;
    const value = values[row]!;
    if (missing < 0 && Number.isNaN(value)) missing = row;
    if (whole < 0 && isMultiple(value, step)) whole = row;
    if (other < 0 && !isMultiple(value, step) && !Number.isNaN(value)) other = row;
    if (value < min) {
      min = value;
      least = row;
    }
    if (value > max) {
      max = value;
      greatest = row;
    }
  }
  return inOrder([missing, whole, other, least, greatest]);
}

function isMultiple(value: number, step: number): boolean {
  // The remainder of two doubles takes a call.
  const floor = step === 1 ? Math.floor(value) : Math.floor(value / step) * step;
  return floor === value && Math.abs(value) < 2 ** 53;
}

/** For texts or lists: the first that is there, and the first that is missing. */
function ofPlaces(places: Int32Array, codes: Int32Array | undefined, rows: Int32Array): number[] {
  const lacks = (row: number) => places[2 * (codes === undefined ? row : codes[row]!) + 1]! < 0;
  const lacksFirst = rows.length > 0 && lacks(rows[0]!);
  for (let i = 1; i < rows.length; i++)
    if (lacks(rows[i]!) !== lacksFirst) return [rows[0]!, rows[i]!];
  return [...rows.subarray(0, 1)];
}

function ofFlags(flags: Int32Array, rows: Int32Array): number[] {
  const first = [-1, -1, -1];
  for (let i = 0; i < rows.length; i++)
    if (first[flags[rows[i]!]!]! < 0) first[flags[rows[i]!]!] = rows[i]!;
  return inOrder(first);
}
