/**
 * Finds columns in a batch, and nests them: the records of a batch can be one column of another,
 * as the two records of a join's pair are.
 */

import {
  type Batch,
  type Column,
  columnOfLongs,
  type Decimals,
  type Fields,
  type InnerColumns,
  itemsOf,
  longsOf,
  NO_COLUMN,
  type NumberColumn,
  type RecordShapes,
  type Shape,
  type SomeFields,
  type ValueColumn,
  valueAt,
  withoutNull,
  withRows,
} from "../../../../api/batch.ts";
import { readWtf8 } from "../../../../api/codec/wtf8.ts";
import { lacksLong, nearestLong, timeOfNanos, wordsOf } from "../../../../base/longs.ts";
import type { NodeBuffer } from "../../../../base/platform-types.ts";
import { columnOfLists, withItems } from "../../../../formats/rows/list-items.ts";
import { type MakeRow, rowMaker } from "../../../../formats/rows/make-row.ts";
import { allFieldsOf, asKeys, FIRST_SHAPES } from "../../../../formats/rows/record-shapes.ts";
import { EXACT_POWERS } from "../../../../types/decimal.ts";
import type { Path } from "../../expressions/uses.ts";
import type { Picked } from "../../physical/operators.ts";
import { castColumn } from "./cast-column.ts";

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

/**
 * A column of records that have no other fields. `missingAt` gives those that are not `present`.
 */
export function columnOfShapes(
  { names, columns, present, areBlank }: InnerColumns,
  shapes: RecordShapes,
  missingAt?: (row: number) => unknown,
): Column {
  const makers: ((row: number) => unknown)[] = [];
  const makerOf = (shape: Shape) => {
    const [make, own] = [rowMaker(shape), shape.map((name) => columns[names.indexOf(name)]!)];
    return (row: number) => make(own.map((column) => valueAt(column, row)));
  };
  const at = (row: number): unknown => {
    if (present !== undefined && present[row]! < 0) return missingAt?.(row);
    const code = shapes.codes[row]!;
    makers[code] ??= makerOf(shapes.all[code]!);
    return makers[code](row);
  };
  const some = { names, columns, present, areBlank, areAll: true, shapes: () => shapes };
  const fields = { names, columns, present, areBlank };
  const nonNull = present && missingAt && columnOfRecords(fields, shapes);
  return { kind: "values", at: Object.assign(at, { some }), nonNull };
}

/** As `columnOfShapes`, for rows with the shapes `used`. More operators take those of one. */
export function columnOfRecords(
  fields: InnerColumns,
  shapes: RecordShapes,
  used: readonly Shape[] = shapes.all,
): Column {
  const [names, other] = used;
  if (names === undefined || other !== undefined) return columnOfShapes(fields, shapes);
  return columnOf({ ...fields, names, columns: names.map((name) => columnNamed(fields, name)!) });
}

/** Batches then have one layout, whichever shape has come first. */
export function sortedFields(given: InnerColumns): InnerColumns {
  const names = given.names.toSorted();
  return { ...given, names, columns: names.map((it) => columnNamed(given, it)!) };
}

/** The values, but null in those of these rows in which the booleans `nulls` are true. */
export function withNullsAt(values: Column, nulls: Column, rows: Int32Array): Column {
  const flags = (nulls as ValueColumn).flags!;
  if (!rows.some((row) => flags[row] === 1)) return values;
  const at = (row: number) => (flags[row] === 1 ? null : valueAt(values, row));
  const fields = allFieldsOf(values);
  if (fields?.present && !fields.isList) {
    const shapes = someOf(values)?.shapes() ?? { all: [asKeys(fields.names)], codes: FIRST_SHAPES };
    return columnOfShapes(fields, shapes, at);
  }
  const [isPrimitive, lists] = [!hasObjects(values), itemsOf(values)];
  const items = lists && { ...lists, mayBeNull: true };
  return { kind: "values", at, isPrimitive, isData: true, nonNull: values, items };
}

/** The same values, for what stores them: lists have their `items`, and nulls are set apart. */
export function takenApart(given: Column, rows: Int32Array): Column {
  const column = withItems(given, rows);
  if (column.kind !== "values" || column.nonNull) return column;
  const { items, at } = column;
  if (items?.mayBeNull)
    return { ...column, nonNull: columnOfLists({ ...items, mayBeNull: false }) };
  const shapes = at.json && at.some?.present && at.some.areAll && at.some.shapes();
  return shapes ? columnOfShapes(at.some!, shapes, at) : column;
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

/**
 * The simplest column with the same keys: null has that of `undefined`, such a decimal that of its
 * nearest number, and an integer that of its bigint.
 */
export function asKeyColumn(given: Column, rows: Int32Array): Column {
  const column = withoutNull(given);
  if (column.kind !== "values") return column;
  if (column.wholes) return columnOfLongs("bigint", column.wholes);
  return column.decimals ? nearestOf(column.decimals, rows) : column;
}

/** Whether its values are keys of one type, which kernels can write, or are missing. */
export function hasScalarKeys(given: Column): boolean {
  const column = withoutNull(given);
  return (
    column.kind !== "values" || (column.longs ?? column.flags ?? column.decimals) !== undefined
  );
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

/** By the `recordAt` of a batch whose records are scalars or lists, or may be missing. */
const plainColumns = new WeakMap<object, Column>();

const NO_FIELDS: InnerColumns = { names: [], columns: [] };

/** The batch whose records are the values of a column. */
export function asBatch(column: Column, rows: Int32Array): Batch {
  const [fields, some] = [fieldsOf(column), someOf(column)];
  if (some && !some.present)
    return { names: some.names, columns: some.columns, rows, recordAt: (column as ValueColumn).at };
  const { names, columns, isList }: Fields = fields ?? NO_FIELDS;
  const recordAt = fields && !isList ? undefined : (row: number) => valueAt(column, row);
  if (hasScalarKeys(column) || itemsOf(column) || knownFieldsOf(column)?.present)
    plainColumns.set(recordAt!, column);
  return { names, columns, isList, rows, recordAt };
}

/** These rows of a batch. Without the missing records, the fields of the others are its columns. */
export function narrowedTo(batch: Batch, rows: Int32Array): Batch {
  const column = batch.recordAt && plainColumns.get(batch.recordAt);
  const { present, ...fields } = (column && allFieldsOf(column)) ?? NO_FIELDS;
  if (present === undefined || !arePresent(present, rows)) return withRows(batch, rows);
  const shapes = someOf(column!)?.shapes();
  const isRegular = !shapes || JSON.stringify(shapes.all) === JSON.stringify([fields.names]);
  return asBatch(isRegular ? columnOf(fields) : columnOfShapes(fields, shapes), rows);
}

function arePresent(present: Int32Array, rows: Int32Array): boolean {
  for (let i = 0; i < rows.length; i++) if (present[rows[i]!]! < 0) return false;
  return true;
}

export function columnNamed({ names, columns }: Fields, name: string): Column | undefined {
  return columns[names.indexOf(name)];
}

/** Undefined if the values at this path are no column of their own. */
export function columnAt(batch: Batch, [first, ...others]: Path): Column | undefined {
  let column = first === undefined ? asColumn(batch) : columnNamed(batch, first);
  for (const name of others) {
    const fields: InnerColumns | undefined = column && knownFieldsOf(column);
    column = fields && !fields.present ? columnNamed(fields, name) : undefined;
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

export function someOf(column: Column): SomeFields | undefined {
  return column.kind === "values" ? column.at.some : undefined;
}

/** All fields of a column's records, or some of them. */
export function knownFieldsOf(column: Column): InnerColumns | undefined {
  return innerOf(column) ?? someOf(column);
}

/** A column, and its fields at any depth. They are appended to `all`. */
export function withNested(column: Column, all: Column[] = []): Column[] {
  all.push(column);
  for (const field of knownFieldsOf(column)?.columns ?? []) withNested(field, all);
  return all;
}

/** The rows of a join's table from which columns were gathered. Equal rows have equal values. */
export interface Origin {
  readonly table: { readonly length: number };
  readonly indices: Int32Array;
  /** Tells the columns of the table apart. */
  readonly path: string;
}

/** By column. A column keeps its origin for as long as operators only pass it on. */
export const origins: WeakMap<Column, Origin> = new WeakMap();

/** Gives the numbers and texts in a column, at any depth, their origins. */
export function noteOrigins(column: Column, origin: Origin): void {
  if (column.kind !== "values") origins.set(column, origin);
  const { names = [], columns = [] } = knownFieldsOf(column) ?? {};
  for (const [at, field] of columns.entries())
    noteOrigins(field, { ...origin, path: `${origin.path}\0${names[at]}` });
}

/** Whether a reader makes its values. */
export function isData(column: ValueColumn): boolean {
  return (
    column.isData === true || (column.decimals ?? column.at.json ?? column.at.some) !== undefined
  );
}

/** Whether a row that is read twice may give the same object. */
export function sharesObjects(column: Column): boolean {
  if (column.kind !== "values") return false;
  return (
    knownFieldsOf(column)?.columns.some(sharesObjects) ?? !(column.isPrimitive || isData(column))
  );
}

/** Whether a function could change a value of the column. */
export function hasObjects(column: Column): boolean {
  return column.kind === "values" ? column.isPrimitive !== true : column.kind === "date";
}

/** For the lists that describe columns, such as their names. */
export function areEqual(one: readonly unknown[], other: readonly unknown[]): boolean {
  if (one.length !== other.length) return false;
  for (let i = 0; i < one.length; i++) if (one[i] !== other[i]) return false;
  return true;
}
