/**
 * Defines the values of Arrow's columns. Flechette gives each as it is stored, and the conversions
 * of Parquet's types make of it what the job asks for.
 */

import * as arrow from "@uwdata/flechette";
import { toFloat16 } from "@uwdata/flechette/src/util/numbers.js";
import type { InputFile } from "../../api/input.ts";
import { copyDate } from "../../base/fine-date.ts";
import { isScalar } from "../../types/data-type.ts";
import { DAY_MS } from "../../types/times.ts";
import { mapOf } from "../parquet/nested/nested-column.ts";
import type { ParquetField } from "../parquet/parquet-file.ts";
import type { SchemaNode } from "../parquet/parquet-schema.ts";
import { textType } from "../parquet/values/value-types.ts";
import { type Row, rowMaker } from "../rows/make-row.ts";
import { isTwin } from "../rows/twins.ts";
import { unreadable } from "./arrow-file.ts";
import { childrenOf, countsSeconds, dataTypeOf, mapField, plainField } from "./arrow-types.ts";

const { Type } = arrow;

/** Converts what Flechette gives. Null stays null. */
type Read = (value: never) => unknown;
/** The values of each dictionary, by its id. */
export type Dictionaries = Map<number, unknown[]>;

interface Context {
  readonly dictionaries: Dictionaries;
  readonly makeMap: typeof mapOf;
}

export function isReadAsText({ column, kind = "string" }: ParquetField): boolean {
  return column?.type === textType && kind === "string";
}

export function fieldReader(
  file: InputFile,
  field: ParquetField,
  stored: arrow.Field | undefined,
  dictionaries: Dictionaries,
): Read {
  if (field.column === undefined) {
    const { value } = field;
    return () => (value instanceof Date ? copyDate(value) : value);
  }
  mapField(stored!, (inner) => {
    if (inner.type.typeId !== Type.Union) return inner;
    const advice = "Convert it, or name the other columns: arrow({ columns }).";
    throw unreadable(file, `its column "${field.column.name}" holds a union`, advice);
  });
  const { column, convert } = field;
  const isVerbatim = isTwin(field.name);
  const read = valueReader(
    stored!,
    isVerbatim ? verbatimNode(column.node) : column.node,
    { dictionaries, makeMap: isVerbatim ? (pairs) => new Map(pairs) : mapOf },
    column.isNested ? undefined : isReadAsText(field) ? same : convert,
  );
  return (value) => read(value) ?? undefined;
}

function verbatimNode(node: SchemaNode): SchemaNode {
  const { type, children } = node;
  if (type?.verbatim) return { ...node, type: { ...type, nested: type.verbatim } };
  return { ...node, children: children.map(verbatimNode) };
}

function same(value: unknown): unknown {
  return value;
}

/** `convert` is that of a flat column. Within a list, a map or a struct, each type has its own. */
function valueReader(field: arrow.Field, node: SchemaNode, context: Context, convert?: Read): Read {
  const read = presentReader(field, node, context, convert);
  // As in Parquet, a missing list, map or struct is undefined.
  const missing = isScalar(dataTypeOf(plainField(field))) ? null : undefined;
  return (value) => (value === null || value === undefined ? missing : read(value));
}

function presentReader(
  field: arrow.Field,
  node: SchemaNode,
  context: Context,
  convert?: Read,
): Read {
  const { type } = field;
  const inner = (of: arrow.DataType, { children }: SchemaNode) =>
    childrenOf(of).map((it, at) => valueReader(it, children[at]!, context));
  switch (type.typeId) {
    case Type.Dictionary: {
      const read = valueReader({ ...field, type: type.dictionary }, node, context, convert);
      return (index: number | bigint) => {
        const value = context.dictionaries.get(type.id)?.[Number(index)];
        if (value === undefined) throw new Error("an index lies outside its dictionary");
        return read(value as never);
      };
    }
    case Type.RunEndEncoded:
      return valueReader({ ...field, type: type.children[1].type }, node, context, convert);
    case Type.List:
    case Type.LargeList:
    case Type.ListView:
    case Type.LargeListView:
    case Type.FixedSizeList: {
      const [item] = inner(type, node.children[0]!);
      return (items: Iterable<never>) => Array.from(items, item!);
    }
    case Type.Map: {
      const [key, item] = inner(type.children[0]!.type, node.children[0]!);
      return (pairs: [never, never][]) =>
        context.makeMap(pairs.map(([k, v]) => [key!(k), item!(v) ?? null]));
    }
    case Type.Struct: {
      const [names, reads] = [type.children.map(({ name }) => name), inner(type, node)];
      const make = rowMaker(names);
      return (row: Row) => make(reads.map((read, index) => read(row[names[index]!] as never)));
    }
    case Type.Interval:
      return (value) => intervalOf(value, type.unit);
    default:
      return leafReader(field, node, convert);
  }
}

function intervalOf(value: number & number[], unit: number) {
  if (unit === arrow.IntervalUnit.YEAR_MONTH) return { months: value, days: 0, nanoseconds: 0n };
  const [first = 0, second = 0, third = 0] = value;
  return unit === arrow.IntervalUnit.DAY_TIME
    ? { months: 0, days: first, nanoseconds: BigInt(second) * 1_000_000n }
    : { months: first, days: second, nanoseconds: BigInt(third) };
}

/** Brings a value into the form in which Parquet stores it, and converts that. */
function leafReader(field: arrow.Field, node: SchemaNode, given: Read | undefined): Read {
  const [{ type }, logical] = [field, dataTypeOf(field)];
  if (!isScalar(logical) || given === same) return same;
  if (logical.kind === "string" && given === undefined) return same;
  const { usual, nested = usual } = node.type!;
  const convert = (given ?? nested) as (stored: unknown) => unknown;
  if (countsSeconds(type))
    return (it: number | bigint) => convert(typeof it === "number" ? it * 1000 : it * 1000n);
  switch (logical.kind) {
    case "boolean":
      return (value: boolean) => convert(Number(value));
    case "day":
      return (ms: number) => convert(Math.floor(ms / DAY_MS));
    case "string":
    case "json":
      return (text: string) => convert(Buffer.from(text));
    case "bytes":
    case "uuid":
      return (it: Uint8Array) => convert(Buffer.from(it.buffer, it.byteOffset, it.length));
    case "float":
      if (logical.bits > 16) return convert;
      return (value: number) => convert(new Uint8Array(Uint16Array.of(toFloat16(value)).buffer));
    default:
      return convert;
  }
}
