/** Turns a column's type into elements of a Parquet schema, and its values into stored ones. */

import type { SchemaElement } from "hyparquet";
import { assert } from "../../../base/assert.ts";
import { needsNanos } from "../../../base/fine-date.ts";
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
import { type Row, rowValues } from "../../rows/make-row.ts";
import { leafOf } from "../parquet-types.ts";

/** About what a value takes on the heap, besides its bytes. */
export const VALUE_BYTES = 16;

const FAR_ADVICE =
  "With map(), replace such dates, or cut all dates to milliseconds with new Date(date). " +
  "To keep all as they are, write them as text";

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

/**
 * Returns the function that copies a value into its stored form, and adds to `size`. It throws. A
 * struct becomes an array of its fields, and a map an array of pairs.
 */
export function storeOf(column: WrittenColumn, size: { bytes: number }, type = column.type): Store {
  const { name } = column;
  const [words, store] = conversionOf(column, size, type);
  return (value) => {
    size.bytes += VALUE_BYTES;
    const isMissing = value === undefined || value === null;
    if (isMissing && !type.isRequired) return null;
    const stored = isMissing && type.kind !== "json" ? undefined : store(value);
    if (typeof stored === "string" || stored instanceof Uint8Array)
      size.bytes += Buffer.byteLength(stored);
    if (stored !== undefined) return stored;
    const isFraction = typeof value === "number" && /int|decimal/.test(type.kind);
    // Nanoseconds are fine enough for any valid Date, so only their range refuses one.
    const isDate = value instanceof Date && !Number.isNaN(value.getTime());
    const isFar = isDate && type.kind === "timestamp" && type.unit === "ns";
    const other = isFraction ? "float" : typeof value === "object" && !isFar ? "json" : "string";
    const isFiner = !isFar && type.kind === "timestamp" && needsNanos(value);
    const fitting = isFiner ? `timestamp(ns${type.isUtc ? ",UTC" : ""})` : other;
    const way = statement(name, type === column.type ? fitting : "json", column.format);
    const advice = column.isAdopted
      ? 'The existing table has that type. Convert the value with map(), or write the whole table without replace: "partitions".'
      : `${isFar ? FAR_ADVICE : "Convert it with map(), or state another type"}: ${way}.`;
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
      const store: Store = (value) => {
        if (!Array.isArray(value) && kindOf(value, name) !== "list") return undefined;
        const given: unknown[] = Array.isArray(value) ? value : [...(value as Iterable<unknown>)];
        const items = new Array<unknown>(given.length);
        for (let i = 0; i < items.length; i++) items[i] = item(given[i]);
        return items;
      };
      return ["lists", store];
    }
    case "map": {
      const [key, item, entriesOf] = [inner(type.key), inner(type.item), entriesReader(type.key)];
      const store: Store = (value) =>
        entriesOf(value)?.map((entry) => [key(entry[0]), item(entry[1])]);
      return ["Maps in which no key is missing", store];
    }
    case "struct": {
      const names = type.fields.map((field) => field.name);
      const stores = type.fields.map((field) => inner(field.type));
      const [known, valuesOf] = [new Set(names), rowValues(names)];
      const store: Store = (value) => {
        if (kindOf(value, name) !== "object") return undefined;
        let count = 0;
        for (const each in value as Row)
          if (each !== names[count++] && !known.has(each)) return undefined;
        const fields = valuesOf(value as Row);
        for (let i = 0; i < fields.length; i++) fields[i] = stores[i]!(fields[i]);
        return fields;
      };
      return [`objects with the fields ${show(names)}`, store];
    }
    default:
      assert(isScalar(type), "a written column has a complete type");
      return [scalarOf(type).words, scalarStore(column, type)];
  }
}

function scalarStore(
  { name, isStated, isAdopted, isVerbatim, format }: WrittenColumn,
  type: ScalarType,
): Conversion {
  if (type.kind === "json" && !isVerbatim) return (value) => recordJson(value, name);
  const store = format === "arrow" ? scalarOf(type).store : leafStore(type);
  if (type.kind === "string")
    return (value) => (isStated ? undefined : store(value)) ?? plainText(value, name);
  if (type.kind === "float" && isAdopted)
    return (it) => (typeof it === "bigint" && BigInt(Number(it)) !== it ? undefined : store(it));
  return store;
}
