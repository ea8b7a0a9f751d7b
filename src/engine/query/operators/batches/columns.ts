/**
 * Finds columns in a batch, and nests them: the records of a batch can be one column of another,
 * as the two records of a join's pair are.
 */

import {
  type Batch,
  type Column,
  columnOfDecimals,
  columnOfLongs,
  type Decimals,
  type Fields,
  FLAGS,
  type InnerColumns,
  longsOf,
  type NumberColumn,
  rowRange,
  type ValueColumn,
  valueAt,
} from "../../../../api/batch.ts";
import { readWtf8 } from "../../../../api/codec/wtf8.ts";
import { lacksLong, nearestLong, timeOfNanos, wordsOf } from "../../../../base/longs.ts";
import type { NodeBuffer } from "../../../../base/platform-types.ts";
import { type MakeRow, rowMaker } from "../../../../formats/rows/make-row.ts";
import { EXACT_POWERS } from "../../../../types/decimal.ts";
import type { Path } from "../../expressions/uses.ts";
import type { Picked } from "../../physical/operators.ts";
import { castColumn } from "./cast-column.ts";
import { gatherDoubles, gatherInts, gatherPlaces } from "./gather.ts";

export const NO_COLUMN: Column = { kind: "values", at: () => undefined, isPrimitive: true };

const listNames: (readonly string[])[] = [];

/** The fields of lists with these values. */
export function listOf(columns: readonly Column[]): Fields {
  const names = listNames[columns.length] ?? columns.map((_, index) => String(index));
  listNames[columns.length] = names;
  return { names, columns, isList: true };
}

/** A column of records or lists. Generated loops make them faster than its `at` does. */
export function columnOf(inner: InnerColumns): Column {
  const { names, columns, isList, present } = inner;
  let make: MakeRow | undefined;
  const at = (row: number): unknown => {
    if (present !== undefined && present[row]! < 0) return undefined;
    const values = columns.map((column) => valueAt(column, row));
    if (isList) return values;
    make ??= rowMaker(names);
    return make(values);
  };
  return { kind: "values", at, inner };
}

/** Booleans, each as its index in `FLAGS`. */
export function columnOfFlags(flags: Int32Array): Column {
  return { kind: "values", at: (row) => FLAGS[flags[row]!], isPrimitive: true, flags };
}

/** The text that has this place; see `TextColumn`. */
export function textAt(bytes: NodeBuffer, places: Int32Array, index: number): string | undefined {
  const start = places[2 * index]!;
  const length = places[2 * index + 1]!;
  return length < 0 ? undefined : readWtf8(bytes, start, start + length);
}

/** The nearest numbers, in an array of their own. A negative scale counts as 0. */
export function nearestOf({ unscaled, scale }: Decimals, rows: Int32Array): Column {
  const [values, power] = [
    new Float64Array((rows.at(-1) ?? 0) + 1),
    EXACT_POWERS[Math.max(0, scale)]!,
  ];
  for (let i = 0; i < rows.length; i++) values[rows[i]!] = unscaled.values[rows[i]!]! / power;
  return { kind: "number", values, mayLack: unscaled.mayLack };
}

/** The type of all values that are not missing, if kernels know it. */
export function scalarKindOf(column: Column): Exclude<Column["kind"], "values"> | undefined {
  return column.kind === "values" ? column.longs?.kind : column.kind;
}

/** The nearest numbers or times of 64-bit integers, in an array of their own. */
export function nearestOfLongs(column: Column, rows: Int32Array): NumberColumn | undefined {
  const longs = longsOf(column);
  if (longs === undefined) return undefined;
  const [values, words] = [new Float64Array((rows.at(-1) ?? 0) + 1), wordsOf(longs.values)];
  const [isDate, mayLack] = [longs.kind === "date", column.kind !== "bigint"];
  for (let i = 0; i < rows.length; i++) {
    const row = rows[i]!;
    if (mayLack && lacksLong(words, row)) values[row] = Number.NaN;
    else values[row] = isDate ? timeOfNanos(words, row) : nearestLong(words, row);
  }
  return { kind: isDate ? "date" : "number", values, mayLack };
}

/** The fields of a column of records or lists, if no row lacks one. */
export function fieldsOf(column: Column): Fields | undefined {
  return column.kind === "values" && column.inner?.present === undefined ? column.inner : undefined;
}

/** Whether the columns of a batch are all that its records have. */
export function isWhole({ recordAt, isList }: Batch): boolean {
  return recordAt === undefined || isList === true;
}

/** The records of a batch as one column. */
export function asColumn(batch: Batch): Column {
  if (isWhole(batch)) return columnOf(batch);
  return plainColumns.get(batch.recordAt!) ?? { kind: "values", at: batch.recordAt! };
}

/** By the `recordAt` of a batch whose records are texts or numbers: their column. */
const plainColumns = new WeakMap<object, Column>();

const NO_FIELDS: Fields = { names: [], columns: [] };

/** The batch whose records are the values of a column. */
export function asBatch(column: Column, rows: Int32Array): Batch {
  const fields = fieldsOf(column);
  const { names, columns, isList } = fields ?? NO_FIELDS;
  const recordAt = fields && !isList ? undefined : (row: number) => valueAt(column, row);
  if (column.kind !== "values") plainColumns.set(recordAt!, column);
  return { names, columns, isList, rows, recordAt };
}

export function columnNamed({ names, columns }: Fields, name: string): Column | undefined {
  return columns[names.indexOf(name)];
}

/** Undefined if the values at this path are no column of their own. */
export function columnAt(batch: Batch, [first, ...others]: Path): Column | undefined {
  let column = first === undefined ? asColumn(batch) : columnNamed(batch, first);
  for (const name of others) {
    const fields: Fields | undefined = column && fieldsOf(column);
    column = fields && columnNamed(fields, name);
  }
  return column;
}

/** What `Picked` gets of each row, as columns. */
export interface PickedColumns {
  readonly values: readonly Column[];
  readonly record: Column;
}

/** Undefined if the batch has no column for a value. */
export function pickedColumns(batch: Batch, picked: Picked): PickedColumns | undefined {
  const { fields, recordIndex } = picked;
  const values = fields.map((name) => (name === undefined ? NO_COLUMN : columnNamed(batch, name)));
  if (values.includes(undefined) || (recordIndex !== undefined && !batch.isList)) return undefined;
  const record = recordIndex === undefined ? asColumn(batch) : batch.columns[recordIndex];
  const cast = values.map((column, index) =>
    castColumn(column!, batch.rows, picked.casts?.[index]),
  );
  return { values: cast, record: record ?? NO_COLUMN };
}

export function innerOf(column: Column): InnerColumns | undefined {
  return column.kind === "values" ? column.inner : undefined;
}

/** A column, and all that it holds at any depth. */
export function withNested(column: Column): Column[] {
  return addNested(column, []);
}

/** Appends them to `all`, and returns that. */
export function addNested(column: Column, all: Column[]): Column[] {
  all.push(column);
  const columns = innerOf(column)?.columns;
  for (let i = 0; i < (columns?.length ?? 0); i++) addNested(columns![i]!, all);
  return all;
}

/** The rows of a join's table from which columns were gathered. Equal rows have equal values. */
export interface Origin {
  readonly table: { readonly length: number };
  readonly indices: Int32Array;
}

/** By column. A column keeps its origin for as long as operators only pass it on. */
export const origins: WeakMap<Column, Origin> = new WeakMap();

/** Whether a reader makes its values. */
export function isData(column: ValueColumn): boolean {
  return column.isData === true || column.decimals !== undefined || column.at.json !== undefined;
}

/** Whether a function could change a value of the column. */
export function hasObjects(column: Column): boolean {
  return column.kind === "values" ? column.isPrimitive !== true : column.kind === "date";
}

/** The rows in which neither the value nor one of its columns is missing. */
export function presentRows(column: Column, rows: Int32Array): Int32Array {
  if (column.kind === "bigint") return rows;
  if (column.kind === "values") {
    const words = column.longs && wordsOf(column.longs.values);
    if (words) return rowsWhere(rows, (row) => !lacksLong(words, row));
    const columns = fieldsOf(column)?.columns;
    if (columns === undefined) return rowsWhere(rows, (row) => column.at(row) != null);
    return columns.reduce((left, each) => presentRows(each, left), rows);
  }
  if (column.kind !== "text")
    return column.mayLack ? rowsWhere(rows, (row) => !Number.isNaN(column.values[row])) : rows;
  const { places, codes } = column;
  if (hasAllTexts(places, codes, rows)) return rows;
  return rowsWhere(rows, (row) => places[2 * (codes === undefined ? row : codes[row]!) + 1]! >= 0);
}

/** The `filter` of a typed array takes 60 ns for each row. */
function rowsWhere(rows: Int32Array, isKept: (row: number) => boolean): Int32Array {
  const kept = new Int32Array(rows.length);
  let count = 0;
  for (let i = 0; i < rows.length; i++) if (isKept(rows[i]!)) kept[count++] = rows[i]!;
  return kept.subarray(0, count);
}

/** The loop stands alone, since V8 compiles all around it. */
function hasAllTexts(places: Int32Array, codes: Int32Array | undefined, rows: Int32Array): boolean {
  for (let i = 0; i < rows.length; i++)
    if (places[2 * (codes === undefined ? rows[i]! : codes[rows[i]!]!) + 1]! < 0) return false;
  return true;
}

/** Gives at least so many bytes, which may hold anything. */
interface Buffers {
  takeBuffer(bytes: number): ArrayBuffer;
}

const NEW_BUFFERS: Buffers = { takeBuffer: (bytes) => new ArrayBuffer(bytes) };

/** The column whose row `i` is the row `from[i]` of this one. It shares the objects of `at`. */
export function gathered(column: Column, from: Int32Array, buffers: Buffers = NEW_BUFFERS): Column {
  if (column === NO_COLUMN) return column;
  const [{ length }, longs] = [from, longsOf(column)];
  if (longs !== undefined) {
    const values = new BigInt64Array(
      pairsAt(wordsOf(longs.values), from, buffers).buffer,
      0,
      length,
    );
    return column.kind === "bigint"
      ? { kind: "bigint", values }
      : columnOfLongs(longs.kind, values);
  }
  if (column.kind === "values") {
    const { inner, isPrimitive, flags, decimals } = column;
    if (decimals !== undefined)
      return columnOfDecimals(
        gathered(decimals.unscaled, from, buffers) as NumberColumn,
        decimals.scale,
      );
    if (flags !== undefined) return columnOfFlags(intsAt(flags, from, buffers));
    if (inner === undefined) {
      const items = column.items && {
        ...column.items,
        places: pairsAt(column.items.places, from, buffers),
      };
      return {
        kind: "values",
        at: (i) => column.at(from[i]!),
        isPrimitive,
        isData: isData(column),
        items,
      };
    }
    const columns = inner.columns.map((each) => gathered(each, from, buffers));
    const { names, isList, present } = inner;
    return columnOf({ names, columns, isList, present: present && intsAt(present, from, buffers) });
  }
  if (column.kind === "text") {
    const { bytes, places, codes } = column;
    const at = (i: number) => column.at(from[i]!);
    if (codes) return { kind: "text", bytes, places, codes: intsAt(codes, from, buffers), at };
    return { kind: "text", bytes, places: pairsAt(places, from, buffers), codes: undefined, at };
  }
  const { kind, values: all, mayLack } = column as NumberColumn;
  const values = new Float64Array(buffers.takeBuffer(8 * length), 0, length);
  gatherDoubles(all, from, rowRange(0, length), values);
  return { kind, values, mayLack };
}

function intsAt(all: Int32Array, from: Int32Array, buffers: Buffers): Int32Array {
  const ints = new Int32Array(buffers.takeBuffer(4 * from.length), 0, from.length);
  gatherInts(all, from, rowRange(0, from.length), ints);
  return ints;
}

function pairsAt(all: Int32Array, from: Int32Array, buffers: Buffers): Int32Array {
  const pairs = new Int32Array(buffers.takeBuffer(8 * from.length), 0, 2 * from.length);
  gatherPlaces(all, from, rowRange(0, from.length), pairs);
  return pairs;
}
