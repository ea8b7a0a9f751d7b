/**
 * Maps Arrow's types to Sheaf's, as pyarrow maps them to Parquet's. What that loses, such as the
 * name of a time zone, travels in the `arrow` trait of a column (`parquet/arrow-schema.ts`).
 */

import * as arrow from "@uwdata/flechette";
import { type DataType, INT64, required, STRING, structOf } from "../../types/data-type.ts";
import { EXTENSION } from "../parquet/arrow-schema.ts";

const { Type } = arrow;
/** By Arrow's `TimeUnit`. Seconds are held as milliseconds. */
const UNITS = ["ms", "ms", "us", "ns"] as const;

/** Replaces the types within a field, from the leaves up. */
export function mapField(
  field: arrow.Field,
  change: (field: arrow.Field) => arrow.Field,
): arrow.Field {
  const { type } = field;
  if (type.typeId === Type.Dictionary) {
    const values = mapField({ ...field, type: type.dictionary }, change).type;
    return change({ ...field, type: { ...type, dictionary: values } });
  }
  if (!("children" in type)) return change(field);
  const children = type.children.map((child) => mapField(child, change));
  return change({ ...field, type: { ...type, children } as arrow.DataType });
}

/** Replaces the types that have no counterpart in Parquet by those of the values that jobs get. */
export function plainField(field: arrow.Field): arrow.Field {
  return mapField(field, (each) => {
    const { type } = each;
    switch (type.typeId) {
      case Type.RunEndEncoded:
        return { ...each, type: type.children[1].type };
      case Type.ListView:
      case Type.LargeListView:
        return { ...each, type: arrow.list(type.children[0]) };
      case Type.Interval: {
        const parts = { months: arrow.int32(), days: arrow.int32(), nanoseconds: arrow.int64() };
        return { ...each, type: arrow.struct(parts) };
      }
      case Type.Union:
        return { ...each, type: arrow.nullType() };
      case Type.Struct:
        return type.children.length === 0 ? { ...each, type: arrow.nullType() } : each;
      default:
        return each;
    }
  });
}

/** The type of a field that `plainField` has returned. */
export function dataTypeOf(field: arrow.Field): DataType {
  const type = presentTypeOf(field);
  return field.nullable || type.kind === "null" ? type : required(type);
}

function presentTypeOf(field: arrow.Field): DataType {
  const [{ type }, extension] = [field, field.metadata?.get(EXTENSION)];
  switch (type.typeId) {
    case Type.Dictionary:
      return presentTypeOf({ ...field, type: type.dictionary });
    case Type.Bool:
      return { kind: "boolean" };
    case Type.Int:
      return { kind: "int", bits: type.bitWidth, isSigned: type.signed };
    case Type.Duration:
      return INT64;
    case Type.Float:
      return { kind: "float", bits: 16 << type.precision };
    case Type.Decimal:
      return { kind: "decimal", precision: type.precision, scale: type.scale };
    case Type.Utf8:
    case Type.LargeUtf8:
    case Type.Utf8View:
      return extension === "arrow.json" ? { kind: "json" } : STRING;
    case Type.Binary:
    case Type.LargeBinary:
    case Type.BinaryView:
      return { kind: "bytes" };
    case Type.FixedSizeBinary:
      return extension === "arrow.uuid" ? { kind: "uuid" } : { kind: "bytes", length: type.stride };
    case Type.Date:
      return { kind: "day" };
    case Type.Time:
      return { kind: "time", unit: UNITS[type.unit], isUtc: false };
    case Type.Timestamp:
      return { kind: "timestamp", unit: UNITS[type.unit], isUtc: Boolean(type.timezone) };
    case Type.List:
    case Type.LargeList:
    case Type.FixedSizeList:
      return { kind: "list", item: dataTypeOf(type.children[0]!) };
    case Type.Map: {
      const [key, item] = childrenOf(type.children[0]!.type).map(dataTypeOf);
      return { kind: "map", key: key!, item: item! };
    }
    case Type.Struct:
      return structOf(type.children.map((it) => ({ name: it.name, type: dataTypeOf(it) })));
    default:
      return { kind: "null" };
  }
}

export function childrenOf(type: arrow.DataType): readonly arrow.Field[] {
  return "children" in type ? type.children : [];
}

/** Whether the values of a type count seconds, where those of Sheaf count milliseconds. */
export function countsSeconds(type: arrow.DataType): boolean {
  const isClocked = type.typeId === Type.Time || type.typeId === Type.Timestamp;
  return isClocked && type.unit === arrow.TimeUnit.SECOND;
}

/** The buffers of a type, without those of its children. All other types have two. */
const BUFFERS = new Map<number, number>([
  [Type.Null, 0],
  [Type.RunEndEncoded, 0],
  [Type.Struct, 1],
  [Type.FixedSizeList, 1],
  [Type.Utf8, 3],
  [Type.LargeUtf8, 3],
  [Type.Binary, 3],
  [Type.LargeBinary, 3],
  [Type.ListView, 3],
  [Type.LargeListView, 3],
  // It depends on the mode and the version.
  [Type.Union, Number.NaN],
]);

/** For each buffer of a record batch, the index of its column. Empty if that is not certain. */
export function ownersOfBuffers(
  fields: readonly arrow.Field[],
  { regions, variadic }: arrow.RecordBatch,
): number[] {
  let views = 0;
  const countOf = ({ type }: arrow.Field): number => {
    const isView = type.typeId === Type.Utf8View || type.typeId === Type.BinaryView;
    const own = (BUFFERS.get(type.typeId) ?? 2) + (isView ? Math.max(0, variadic![views++]!) : 0);
    return childrenOf(type).reduce((sum, child) => sum + countOf(child), own);
  };
  const counts = fields.map(countOf);
  if (counts.reduce((sum, count) => sum + count, 0) !== regions.length) return [];
  return counts.flatMap((length, index) => Array.from({ length }, () => index));
}
