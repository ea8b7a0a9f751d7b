/** Turns a column's type into elements of a Parquet schema, and its values into stored ones. */

import type { SchemaElement } from "hyparquet";
import { assert } from "../../../base/assert.ts";
import { show } from "../../../base/wording/show.ts";
import {
  type DataType,
  type Field,
  isScalar,
  required,
  type ScalarType,
} from "../../../types/data-type.ts";
import { type Conversion, scalarOf } from "../../../types/scalars.ts";
import { entriesReader, type WrittenColumn } from "../../records/column-types.ts";
import { recordJson } from "../../records/record-json.ts";
import { kindOf, unwritable } from "../../records/record-values.ts";
import { statement } from "../../records/shapes.ts";
import { plainText } from "../../records/text-encoders.ts";
import { type Row, rowMaker, rowValues } from "../../rows/make-row.ts";
import { leafOf } from "../parquet-types.ts";

/** About what a value takes on the heap, besides its characters or bytes. */
const VALUE_BYTES = 16;

export function elementsOf({ name, type }: Field): SchemaElement[] {
  const own = {
    name,
    repetition_type: type.isRequired ? "REQUIRED" : "OPTIONAL",
    ...(type.annotation && {
      logical_type: type.annotation as NonNullable<SchemaElement["logical_type"]>,
    }),
  } as const;
  switch (type.kind) {
    case "list":
      return [
        { ...own, converted_type: "LIST", logical_type: { type: "LIST" }, num_children: 1 },
        { name: "list", repetition_type: "REPEATED", num_children: 1 },
        ...elementsOf({ name: "element", type: type.item }),
      ];
    case "map":
      return [
        { ...own, converted_type: "MAP", logical_type: { type: "MAP" }, num_children: 1 },
        { name: "key_value", repetition_type: "REPEATED", num_children: 2 },
        ...elementsOf({ name: "key", type: required(type.key) }),
        ...elementsOf({ name: "value", type: type.item }),
      ];
    case "struct":
      return [{ ...own, num_children: type.fields.length }, ...type.fields.flatMap(elementsOf)];
    default: {
      assert(isScalar(type), "a written column has a complete type");
      const { pack: _, ...leaf } = leafOf(type);
      return [{ ...own, ...leaf }];
    }
  }
}

/** Converts a value that is not missing for the cells of `cells.ts`. */
export function leafStore(type: ScalarType): Conversion {
  const [{ store }, { pack }] = [scalarOf(type), leafOf(type)];
  if (pack === undefined) return store;
  return (value) => {
    const stored = store(value);
    return stored === undefined ? undefined : pack(stored as number | bigint);
  };
}

export type Store = (value: unknown) => unknown;

/** Returns the function that copies a value into its stored form, and adds to `size`. It throws. */
export function storeOf(column: WrittenColumn, size: { bytes: number }, type = column.type): Store {
  const { name } = column;
  const [words, store] = conversionOf(column, size, type);
  return (value) => {
    size.bytes += VALUE_BYTES;
    const isMissing = value === undefined || value === null;
    if (isMissing && !type.isRequired) return null;
    const stored = isMissing && type.kind !== "json" ? undefined : store(value);
    if (typeof stored === "string" || stored instanceof Uint8Array) size.bytes += stored.length;
    if (stored !== undefined) return stored;
    const isFraction = typeof value === "number" && /int|decimal/.test(type.kind);
    const other = isFraction ? "float" : typeof value === "object" ? "json" : "string";
    const way = statement(name, type === column.type ? other : "json", column.format);
    const advice = column.isAdopted
      ? 'The existing table has that type. Convert the value with map(), or write the whole table without replace: "partitions".'
      : `Convert it with map(), or state another type: ${way}.`;
    throw unwritable(
      value,
      name,
      `its column in ${column.format ? "Arrow" : "Parquet"} holds ${words}. ${advice}`,
    );
  };
}

function conversionOf(
  column: WrittenColumn,
  size: { bytes: number },
  type: DataType,
): [words: string, store: Conversion] {
  const { name } = column;
  const inner = (of: DataType) => storeOf(column, size, of);
  switch (type.kind) {
    case "list": {
      const item = inner(type.item);
      const store: Store = (value) =>
        kindOf(value, name) === "list" ? Array.from(value as Iterable<unknown>, item) : undefined;
      return ["lists", store];
    }
    case "map": {
      const [key, item, entriesOf] = [inner(type.key), inner(type.item), entriesReader(type.key)];
      const store: Store = (value) =>
        entriesOf(value)?.map((entry) => ({ key: key(entry[0]), value: item(entry[1]) }));
      return ["Maps in which no key is missing", store];
    }
    case "struct": {
      const names = type.fields.map((field) => field.name);
      const stores = type.fields.map((field) => inner(field.type));
      const [known, valuesOf, make] = [new Set(names), rowValues(names), rowMaker(names)];
      const store: Store = (value) => {
        if (kindOf(value, name) !== "object") return undefined;
        for (const each in value as Row) if (!known.has(each)) return undefined;
        return make(valuesOf(value as Row).map((each, index) => stores[index]!(each)));
      };
      return [`objects with the fields ${show(names)}`, store];
    }
    default:
      assert(isScalar(type), "a written column has a complete type");
      return [scalarOf(type).words, scalarStore(column, type)];
  }
}

function scalarStore(
  { name, isStated, isAdopted, isVerbatim, format, type: outer }: WrittenColumn,
  type: ScalarType,
): Conversion {
  if (type.kind === "json" && !isVerbatim) return (value) => recordJson(value, name);
  const store = format === "arrow" ? scalarOf(type).store : leafStore(type);
  if (type.kind === "string")
    return (value) => (isStated ? undefined : store(value)) ?? plainText(value, name);
  if (type.kind === "float" && isAdopted)
    return (it) => (typeof it === "bigint" && BigInt(Number(it)) !== it ? undefined : store(it));
  const physical = leafOf(type).type;
  if (format || type === outer || (physical !== "INT32" && physical !== "INT64")) return store;
  // The library, which encodes nested columns, takes signed integers of one JavaScript type.
  return (value) => {
    const whole = store(value) as number | bigint | undefined;
    if (whole === undefined) return undefined;
    return physical === "INT32" ? Number(whole) | 0 : BigInt.asIntN(64, BigInt(whole));
  };
}
