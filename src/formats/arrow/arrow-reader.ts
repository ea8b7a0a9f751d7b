/**
 * Makes records of Arrow's record batches. Flechette gives each value as it is stored, and the
 * conversions of Parquet's types make of it what the job asks for.
 */

import * as arrow from "@uwdata/flechette";
import { createTable } from "@uwdata/flechette/src/decode/table-from-ipc.js";
import { toFloat16 } from "@uwdata/flechette/src/util/numbers.js";
import type { InputFile, Segment } from "../../api/input.ts";
import { copyDate } from "../../base/fine-date.ts";
import { counted } from "../../base/wording/numbers.ts";
import { type DataType, isScalar } from "../../types/data-type.ts";
import { DAY_MS } from "../../types/times.ts";
import { isFault } from "../parquet/column-piece.ts";
import { mapOf } from "../parquet/nested/nested-column.ts";
import { fieldsOf } from "../parquet/parquet-fields.ts";
import type { ParquetField } from "../parquet/parquet-file.ts";
import type { SchemaNode } from "../parquet/parquet-schema.ts";
import type { Selection } from "../parquet/selection.ts";
import { unitedSchema } from "../parquet/table-schema.ts";
import { refusedValue } from "../parquet/values/unfit-value.ts";
import { textType } from "../parquet/values/value-types.ts";
import type { RowBlock } from "../rows/lazy-reader.ts";
import { type Row, rowMaker } from "../rows/make-row.ts";
import { ArrowFile, failure, unreadable } from "./arrow-file.ts";
import { childrenOf, countsSeconds, dataTypeOf, mapField, plainField } from "./arrow-types.ts";

const { Type } = arrow;
const EXACTLY = { useBigInt: true, useBigIntTimestamp: true, useDecimalInt: true };

/** Converts what Flechette gives. Null stays null. */
type Read = (value: never) => unknown;
/** The values of each dictionary, by its id. */
type Dictionaries = Map<number, unknown[]>;

export function arrowSchema(files: readonly InputFile[], selection: Selection): Promise<DataType> {
  return unitedSchema(files, selection, undefined, ArrowFile.open);
}

/** `sales.arrow: Arrow file, 12 columns`. */
export async function describeArrow(file: InputFile, selection: Selection): Promise<string> {
  const opened = await ArrowFile.open(file);
  await fieldsOf(file, opened, selection);
  const form = opened.footer ? "file" : "stream";
  return `${file.name}: Arrow ${form}, ${counted(opened.columns.length, "column")}`;
}

export async function* readRows(
  segment: Segment,
  selection: Selection,
): AsyncGenerator<RowBlock, void> {
  const { file, start } = segment;
  const opened = await ArrowFile.open(file);
  const all = await fieldsOf(file, opened, selection);
  const fields = all.filter(({ name }) => selection.only?.includes(name) ?? true);
  const make = rowMaker(fields.map(({ name }) => name));
  const dictionaries: Dictionaries = new Map();
  const indexes = fields.map(({ column }) =>
    opened.columns.findIndex(({ node }) => node.element === column?.node.element),
  );
  const reads = fields.map((it, at) =>
    fieldReader(file, it, opened.fields[indexes[at]!], dictionaries),
  );
  // Flechette would decode a dictionary again for each batch, so it is given only the indices.
  const valueFields = new Map<number, arrow.Field>();
  const withIndices = opened.fields.map((field) =>
    mapField(field, ({ type, ...rest }) => {
      if (type.typeId !== Type.Dictionary) return { ...rest, type };
      valueFields.set(type.id, { ...rest, type: type.dictionary });
      return { ...rest, type: type.indices };
    }),
  );
  const decode = (of: arrow.Field[], batch: arrow.RecordBatch) => {
    try {
      const schema = { fields: of, version: opened.version! };
      const { children } = createTable(
        { schema, dictionaries: [], records: [batch] } as never,
        EXACTLY,
      );
      return children.map(({ data }) => data[0]!);
    } catch (error) {
      throw failure(file, error);
    }
  };
  let rows = await opened.rowsBefore(start);
  for await (const { dictionary, batch, position } of opened.batches(segment)) {
    if (dictionary !== undefined) {
      const values = dictionary.isDelta ? (dictionaries.get(dictionary.id) ?? []) : [];
      for (const value of decode([valueFields.get(dictionary.id)!], batch)[0] ?? [])
        values.push(value);
      dictionaries.set(dictionary.id, values);
      continue;
    }
    const [columns, first] = [decode(withIndices, batch), rows];
    const sources = indexes.map((index) => columns[index]);
    const rowAt = (row: number): Row => {
      try {
        return make(reads.map((read, index) => read(sources[index]?.at(row) as never)));
      } catch (error) {
        throw failure(file, error);
      }
    };
    yield {
      length: batch.length!,
      bytesRead: position - start,
      offsetAt: (row) => first + row,
      storedAt: rowAt,
      recordAt(row) {
        const record = rowAt(row);
        for (const field of fields) {
          const isBad = field.column && isFault(record[field.name], field.isOptional);
          if (isBad) throw refusedValue(field, record, file, first + row);
        }
        return record;
      },
    };
    rows += batch.length!;
  }
}

function fieldReader(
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
  const { column, convert, kind = "string" } = field;
  const isText = column.type === textType && kind === "string";
  const read = valueReader(
    stored!,
    column.node,
    dictionaries,
    column.isNested ? undefined : isText ? same : convert,
  );
  return (value) => read(value) ?? undefined;
}

function same(value: unknown): unknown {
  return value;
}

/** `convert` is that of a flat column. Within a list, a map or a struct, each type has its own. */
function valueReader(
  field: arrow.Field,
  node: SchemaNode,
  dictionaries: Dictionaries,
  convert?: Read,
): Read {
  const read = presentReader(field, node, dictionaries, convert);
  // As in Parquet, a missing list, map or struct is undefined.
  const missing = isScalar(dataTypeOf(plainField(field))) ? null : undefined;
  return (value) => (value === null || value === undefined ? missing : read(value));
}

function presentReader(
  field: arrow.Field,
  node: SchemaNode,
  dictionaries: Dictionaries,
  convert?: Read,
): Read {
  const { type } = field;
  const inner = (of: arrow.DataType, { children }: SchemaNode) =>
    childrenOf(of).map((it, at) => valueReader(it, children[at]!, dictionaries));
  switch (type.typeId) {
    case Type.Dictionary: {
      const read = valueReader({ ...field, type: type.dictionary }, node, dictionaries, convert);
      return (index: number | bigint) => {
        const value = dictionaries.get(type.id)?.[Number(index)];
        if (value === undefined) throw new Error("an index lies outside its dictionary");
        return read(value as never);
      };
    }
    case Type.RunEndEncoded:
      return valueReader({ ...field, type: type.children[1].type }, node, dictionaries, convert);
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
      return (pairs: [never, never][]) => mapOf(pairs.map(([k, v]) => [key!(k), item!(v) ?? null]));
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
