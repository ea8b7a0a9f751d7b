/** Makes the columns of rows that are repeated or reordered. */

import {
  type ByteStrings,
  type Column,
  columnOfBytes,
  columnOfDecimals,
  columnOfFlags,
  columnOfLongs,
  columnOfNumbersOr,
  type InnerColumns,
  type Items,
  longsOf,
  NO_COLUMN,
  type NumberColumn,
  type RecordShapes,
  rowRange,
  type SomeFields,
} from "../../../../api/batch.ts";
import { wordsOf } from "../../../../base/longs.ts";
import { columnOf, isData, someOf } from "./columns.ts";
import { gatherDoubles, gatherInts, gatherPlaces } from "./gather.ts";

/** Gives at least so many bytes, which may hold anything. */
export interface Buffers {
  takeBuffer(bytes: number): ArrayBuffer;
}

export const NEW_BUFFERS: Buffers = { takeBuffer: (bytes) => new ArrayBuffer(bytes) };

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
    const { inner, isPrimitive, flags, decimals, binary } = column;
    if (decimals !== undefined)
      return columnOfDecimals(
        gathered(decimals.unscaled, from, buffers) as NumberColumn,
        decimals.scale,
      );
    if (flags !== undefined) return columnOfFlags(intsAt(flags, from, buffers));
    if (binary !== undefined) return columnOfBytes(gatheredStrings(binary, from, buffers));
    if (inner) return columnOf(gatheredFields(inner, from, buffers));
    if (column.numbers)
      return columnOfNumbersOr(doublesAt(column.numbers, from, buffers), (i) =>
        column.at(from[i]!),
      );
    const some = someOf(column);
    const at = Object.assign((i: number) => column.at(from[i]!), {
      some: some && gatheredSome(some, from, buffers),
    });
    const moved = (all: Items | undefined) =>
      all && { ...all, places: pairsAt(all.places, from, buffers) };
    const items = moved(column.items);
    const findItems = column.findItems && ((areRead: boolean) => moved(column.findItems!(areRead)));
    const nonNull = column.nonNull && gathered(column.nonNull, from, buffers);
    return { kind: "values", at, isPrimitive, isData: isData(column), items, findItems, nonNull };
  }
  if (column.kind === "text") {
    const { bytes, places, codes } = gatheredStrings(column, from, buffers);
    return { kind: "text", bytes, places, codes, at: (i) => column.at(from[i]!) };
  }
  const { kind, values, mayLack } = column as NumberColumn;
  return { kind, values: doublesAt(values, from, buffers), mayLack };
}

function gatheredStrings(all: ByteStrings, from: Int32Array, buffers: Buffers): ByteStrings {
  const { bytes, places, codes } = all;
  return codes
    ? { bytes, places, codes: intsAt(codes, from, buffers) }
    : { bytes, places: pairsAt(places, from, buffers), codes: undefined };
}

function gatheredFields(fields: InnerColumns, from: Int32Array, buffers: Buffers): InnerColumns {
  const { names, isList, present } = fields;
  const columns = fields.columns.map((each) => gathered(each, from, buffers));
  return { names, columns, isList, present: present && intsAt(present, from, buffers) };
}

function gatheredSome(some: SomeFields, from: Int32Array, buffers: Buffers): SomeFields {
  let found: RecordShapes | undefined;
  const shapes = () => {
    const given = some.shapes();
    found ??= given && { all: given.all, codes: intsAt(given.codes, from, buffers) };
    return found;
  };
  return { ...gatheredFields(some, from, buffers), areAll: some.areAll, shapes };
}

function intsAt(all: Int32Array, from: Int32Array, buffers: Buffers): Int32Array {
  const ints = new Int32Array(buffers.takeBuffer(4 * from.length), 0, from.length);
  gatherInts(all, from, rowRange(0, from.length), ints);
  return ints;
}

function doublesAt(all: Float64Array, from: Int32Array, buffers: Buffers): Float64Array {
  const doubles = new Float64Array(buffers.takeBuffer(8 * from.length), 0, from.length);
  gatherDoubles(all, from, rowRange(0, from.length), doubles);
  return doubles;
}

function pairsAt(all: Int32Array, from: Int32Array, buffers: Buffers): Int32Array {
  const pairs = new Int32Array(buffers.takeBuffer(8 * from.length), 0, 2 * from.length);
  gatherPlaces(all, from, rowRange(0, from.length), pairs);
  return pairs;
}
