/**
 * The types of the columns that a dataset writes. A type is stated by `write()`, or comes from the
 * schema of the plan, or else follows from the values of all records (`shapes.ts`).
 */

import type { OutputColumnType } from "../../api/dataset/write-options.ts";
import {
  type DataType,
  type Field,
  isComplete,
  isProven,
  isScalar,
  isWideDecimal,
  memberOf,
  nullable,
  someType,
  structOf,
  tentative,
  UNKNOWN,
} from "../../types/data-type.ts";
import { Decimal, decimalOf, EXACT_DIGITS } from "../../types/decimal.ts";
import { scalarOf } from "../../types/scalars.ts";
import { parseColumnType, typeNamed } from "../../types/type-names.ts";
import { type Row, rowValues } from "../rows/make-row.ts";
import type { Destination } from "./destination.ts";
import { kindOf } from "./record-values.ts";

export interface WrittenColumn extends Field {
  /** Whether `write()` states the type. Then a string column takes any value as its text. */
  readonly isStated?: boolean;
  /** Whether the type is that of an existing table. Then no value may be rounded. */
  readonly isAdopted?: boolean;
  /** Whether the values come as they were stored: JSON as its bytes. */
  readonly isVerbatim?: boolean | undefined;
  /** Arrow takes the physical values of `Scalar.store`, which Parquet may pack into bytes. */
  readonly format?: "arrow";
}

/** The fields that the plan expects the records to have. */
export function plannedFields({ schema }: Pick<Destination, "schema">): readonly Field[] {
  return schema.kind === "struct" ? schema.fields : [];
}

/** The types that hold before any record is seen, by field. */
export function givenTypes(destination: Destination): Map<string, DataType> {
  const types = new Map<string, DataType>();
  for (const { name, type } of plannedFields(destination))
    if (isProven(type)) types.set(name, type);
  for (const [name, type] of destination.columns ?? []) types.set(name, statedType(type));
  return types;
}

function statedType(type: OutputColumnType): DataType {
  if (Array.isArray(type)) return { kind: "list", item: statedType(type[0] as OutputColumnType) };
  if (typeof type !== "object") return typeNamed(parseColumnType(type)!.kind).type;
  const entries = Object.entries(type) as [string, OutputColumnType][];
  return structOf(entries.map(([name, of]) => ({ name, type: statedType(of) })));
}

/** The type of a field of an object. An open struct proves none. */
export function fieldOf(type: DataType, name: string): DataType {
  return type.kind === "struct" ? memberOf(type.isOpen ? tentative(type) : type, name) : UNKNOWN;
}

/** The type of the keys or the items of a map or a list. */
export function partOf(type: DataType, place: "key" | "item"): DataType {
  const hasPart = type.kind === "map" || (type.kind === "list" && place === "item");
  if (!hasPart) return UNKNOWN;
  const part = nullable(type.kind === "map" ? type[place] : type.item);
  return type.isTentative ? tentative(part) : part;
}

export function isTentativeScalar(type: DataType): boolean {
  return isScalar(type) && type.isTentative === true;
}

/** Whether `fieldOf` and `partOf` may lead to such a type. */
export function hasTentativeScalar(type: DataType): boolean {
  const isInDoubt = (it: DataType) => Boolean(it.isTentative || ("isOpen" in it && it.isOpen));
  return someType(type, (it) => isInDoubt(it) && someType(it, isScalar));
}

type Entry = readonly [key: unknown, value: unknown];

/** A map is a Map, or an object whose names spell the keys. The function refuses other values. */
export function entriesReader(key: DataType): (map: unknown) => Entry[] | undefined {
  // The other types store a string as it is, or parse it themselves.
  const parse =
    isScalar(key) &&
    /^(int|float|decimal|boolean|day|timestamp)$/.test(key.kind) &&
    scalarOf(key).parse;
  const keyOf = key.kind === "time" ? Number : parse;
  return (map) => {
    if (map instanceof Map) return map.has(null) || map.has(undefined) ? undefined : [...map];
    if (kindOf(map, "") !== "object") return undefined;
    const entries = Object.entries(map as Row);
    return keyOf ? entries.map(([name, value]) => [keyOf(name) ?? name, value]) : entries;
  };
}

/**
 * For a map that a function may have replaced by another object. It accepts a value whose keys fit,
 * and whose items are of the same sort, such as any numbers for integers.
 */
export function likelyEntriesReader({ key, item }: DataType & { kind: "map" }) {
  const [entriesOf, fitsKey, fitsItem] = [entriesReader(key), fitTest(key), fitTest(item)];
  const family = isScalar(item) ? scalarOf(item).family : "object";
  const isItem = (value: unknown) =>
    item.kind === "unknown" ||
    value == null ||
    (value instanceof Date ? "date" : typeof value) === family ||
    fitsItem(value);
  const isKey = isComplete(key) ? fitsKey : () => true;
  return (map: unknown): Entry[] | undefined => {
    const entries = entriesOf(map);
    return entries?.every((it) => isKey(it[0]) && isItem(it[1])) ? entries : undefined;
  };
}

/** Returns the test whether a column of this type holds a value without changing it. */
export function fitTest(type: DataType): (value: unknown) => boolean {
  const fits = presentFitTest(type);
  return (value) => (value === undefined || value === null ? !type.isRequired : fits(value));
}

function presentFitTest(type: DataType): (value: unknown) => boolean {
  switch (type.kind) {
    case "unknown":
    case "encoded":
    case "tuple":
      return () => false;
    case "list": {
      const fits = fitTest(type.item);
      return (value) => Array.isArray(value) && value.every(fits);
    }
    case "map": {
      const [entriesOf, key, item] = [
        entriesReader(type.key),
        fitTest(type.key),
        fitTest(type.item),
      ];
      return (value) => entriesOf(value)?.every((it) => key(it[0]) && item(it[1])) === true;
    }
    case "struct": {
      const names = type.fields.map(({ name }) => name);
      const [known, valuesOf] = [new Set(names), rowValues(names)];
      const tests = type.fields.map((field) => fitTest(field.type));
      return (value) =>
        kindOf(value, "") === "object" &&
        Object.keys(value as Row).every((name) => known.has(name)) &&
        valuesOf(value as Row).every((inner, index) => tests[index]!(inner));
    }
    case "string": {
      const { parse } = scalarOf(type.storedAs && isScalar(type.storedAs) ? type.storedAs : type);
      return (value) => typeof value === "string" && parse(value) !== undefined;
    }
    case "float":
      return (value) => typeof value === "number" && isExactFloat(value, type.bits);
    default: {
      const { store, parse, family } = scalarOf(type);
      // A reader gives a string only for a time that no Date can hold, and others in one spelling.
      const isOwnText = (text: string) =>
        family === "date"
          ? /^\d/.test(text)
          : type.kind === "uuid"
            ? parse(text) !== text
            : type.kind === "decimal" && !spellsDecimal(text, type);
      const isConverted = (value: unknown) =>
        typeof value === "string"
          ? isOwnText(value)
          : value instanceof Decimal && type.kind !== "decimal";
      return (value) => !isConverted(value) && store(value) !== undefined;
    }
  }
}

/** A reader gives a string only if no number holds it. A program may also assign a shorter one. */
function spellsDecimal(text: string, type: DataType): boolean {
  if (type.isWeak && !(isWideDecimal(type) && text.length > EXACT_DIGITS)) return false;
  return String(decimalOf(text)) === text;
}

function isExactFloat(value: number, bits: number): boolean {
  if (bits === 64 || !Number.isFinite(value)) return true;
  if (bits === 32) return Math.fround(value) === value;
  // Half precision has 10 bits after the first, and exponents from -14 to 15.
  const exponent = Math.max(-14, Math.floor(Math.log2(Math.abs(value))));
  return exponent <= 15 && Number.isInteger(value / 2 ** (exponent - 10));
}
