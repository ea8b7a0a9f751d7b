/**
 * The logical types of columns, modelled on Arrow's. A type is plain data, so a plan can send it to
 * its tasks. It travels beside the values: a `day` and a `timestamp` are both a Date in JavaScript.
 *
 * `scalars.ts` defines what each type does with values, and `type-names.ts` how programs name it.
 */

import { EXACT_DIGITS } from "./decimal.ts";

export type TimeUnit = "ms" | "us" | "ns";

/** The parameters of each scalar type. */
interface ScalarParameters {
  /** A column in which its writer saw only nulls. */
  null: unknown;
  boolean: unknown;
  int: { readonly bits: number; readonly isSigned: boolean };
  float: { readonly bits: number };
  decimal: { readonly precision: number; readonly scale: number };
  string: {
    /** Set if a program reads values of that type as strings. They keep its order. */
    readonly spells?: DataType;
    /** The type that a table states for a partition column. Parquet outputs get it. */
    readonly storedAs?: DataType;
  };
  uuid: unknown;
  bytes: { readonly length?: number };
  /** With `isDeclared`, the program has named this type, and text formats print no time. */
  day: { readonly isDeclared?: boolean };
  time: { readonly unit: TimeUnit; readonly isUtc: boolean };
  /** Without `isUtc` it is a wall-clock time. `isInt96` is the layout that Spark and Hive use. */
  timestamp: { readonly unit: TimeUnit; readonly isUtc: boolean; readonly isInt96?: boolean };
  interval: unknown;
  json: unknown;
}

export type ScalarKind = keyof ScalarParameters;

/** What may be known about a value of any type. */
export interface Traits {
  /** The table's schema rules out null. */
  readonly isRequired?: boolean | undefined;
  /** The type is not proven: it holds only if all values turn out to fit it. */
  readonly isTentative?: boolean | undefined;
  /** Set if a tentative type is only likely. A string is then not taken for a number or a date. */
  readonly isWeak?: boolean | undefined;
  /** The Arrow type that the file states, as JSON. It has details such as the name of a zone. */
  readonly arrow?: string | undefined;
  /** The column's entry in the metadata of GeoParquet, as JSON. */
  readonly geo?: string | undefined;
  /** On the layout of an encoded type: its logical type in Parquet. */
  readonly annotation?: object;
}

export type ScalarType<Kind extends ScalarKind = ScalarKind> = {
  [Each in Kind]: { readonly kind: Each } & ScalarParameters[Each] & Traits;
}[Kind];

export interface Field {
  readonly name: string;
  readonly type: DataType;
  /** Some records lack the property, so a spread of them does not overwrite it. */
  readonly mayBeAbsent?: boolean | undefined;
}

/** A struct, or the schema of records. */
export interface StructType extends Traits {
  readonly kind: "struct";
  readonly fields: readonly Field[];
  /** The values may lack these fields, and may have others. */
  readonly isOpen?: boolean | undefined;
  /** Other fields are to be expected, so these are no header for an empty result. */
  readonly isPartial?: boolean | undefined;
  /** On a table's schema, which then holds only if its files are read with these. */
  readonly scales?: CommonScales | undefined;
}

/** By path: the scale of decimals, times, durations or nested numbers that differs among files. */
export type CommonScales = Readonly<Record<string, number>>;

export type DataType =
  | ScalarType
  | StructType
  | (Traits &
      (
        | { readonly kind: "list"; readonly item: DataType }
        | { readonly kind: "map"; readonly key: DataType; readonly item: DataType }
        /** An array with a type for each position, such as the pair of a join. */
        | { readonly kind: "tuple"; readonly items: readonly DataType[] }
        /** A variant or a geometry. Functions get any values, and files have them in `layout`. */
        | { readonly kind: "encoded"; readonly name: string; readonly layout: DataType }
        /**
         * Only the values tell. Some have the type `partly`, which holds wide decimals. `isNull` is
         * for a null that a program has written, which fits any type.
         */
        | { readonly kind: "unknown"; readonly partly?: DataType; readonly isNull?: boolean }
      ));

export const UNKNOWN: DataType = { kind: "unknown" };
export const STRING: ScalarType = { kind: "string" };
export const INT64: ScalarType = { kind: "int", bits: 64, isSigned: true };
export const FLOAT64: ScalarType = { kind: "float", bits: 64 };

export function structOf(fields: readonly Field[], isOpen = false): StructType {
  return { kind: "struct", fields, ...(isOpen && { isOpen }) };
}

export function isScalar(type: DataType): type is ScalarType {
  return !["struct", "list", "map", "tuple", "encoded", "unknown"].includes(type.kind);
}

/** Whether it has more digits than a number, so that a reader may give it as a string. */
export function isWideDecimal(type: DataType): type is ScalarType<"decimal"> {
  return type.kind === "decimal" && type.precision > EXACT_DIGITS;
}

/** The codes of the units in the `arrow` of a type. */
export const ARROW_UNITS = { ms: 1, us: 2, ns: 3 } as const;

/** In the `arrow` of a type, the unit of each duration: 0 for seconds, up to 3 for nanoseconds. */
export const DURATION_UNIT = /(?<="typeId":18,"unit":)\d/g;

/** The `arrow` of a duration with such a unit. */
export function durationIn(unit: number): string {
  return JSON.stringify({ type: { typeId: 18, unit } });
}

/** Whether its `arrow` states a duration, also for a part. */
export function hasDuration({ arrow }: DataType): boolean {
  return arrow !== undefined && arrow.search(DURATION_UNIT) >= 0;
}

/** Whether the test holds for a type, or for one inside it. */
export function someType(type: DataType, test: (type: DataType) => boolean): boolean {
  return test(type) || childrenOf(type).some((child) => someType(child, test));
}

function childrenOf(type: DataType): readonly DataType[] {
  if (type.kind === "struct") return type.fields.map((field) => field.type);
  if (type.kind === "tuple") return type.items;
  if (type.kind === "map") return [type.key, type.item];
  return type.kind === "list" ? [type.item] : [];
}

/** Replaces the encoded types in a type: by their layouts, or by `unknown` for decoded values. */
export function withoutEncoded(type: DataType, isDecoded: boolean): DataType {
  const inner = (it: DataType) => withoutEncoded(it, isDecoded);
  switch (type.kind) {
    case "encoded": {
      const { isRequired, arrow, geo } = type;
      return isDecoded ? UNKNOWN : { ...type.layout, isRequired, arrow, geo };
    }
    case "struct":
      return { ...type, fields: type.fields.map((it) => ({ ...it, type: inner(it.type) })) };
    case "list":
      return { ...type, item: inner(type.item) };
    case "map":
      return { ...type, key: inner(type.key), item: inner(type.item) };
    default:
      return type;
  }
}

/** Whether a type says all that a column of a file needs. */
export function isComplete(type: DataType): boolean {
  return !someType(type, (it) =>
    it.kind === "struct" ? it.fields.length === 0 : it.kind === "unknown" || it.kind === "tuple",
  );
}

/** Whether a type is complete, and holds without a look at the values. */
export function isProven(type: DataType): boolean {
  const isInDoubt = (it: DataType) => Boolean(it.isTentative || ("isOpen" in it && it.isOpen));
  return isComplete(type) && !someType(type, isInDoubt);
}

/** The names of the fields, if every value is an object with exactly these. */
export function fieldNames(type: DataType): string[] | undefined {
  return type.kind === "struct" && !type.isOpen ? type.fields.map(({ name }) => name) : undefined;
}

export function nullable<Type extends DataType>(type: Type): Type {
  return type.isRequired ? { ...type, isRequired: undefined } : type;
}

export function required<Type extends DataType>(type: Type): Type {
  return { ...type, isRequired: true };
}

/** The type of `value?.[name]`. */
export function memberOf(type: DataType, name: string): DataType {
  let member: DataType | undefined;
  if (type.kind === "struct") member = type.fields.find((field) => field.name === name)?.type;
  else if (type.kind === "tuple") member = type.items[Number(name)];
  else if (type.kind === "list" && /^\d+$/.test(name)) member = nullable(type.item);
  else if (type.kind === "unknown" && type.partly) return partly(memberOf(type.partly, name));
  if (member === undefined) return UNKNOWN;
  if (type.isTentative) member = tentative(member);
  return type.isRequired ? member : nullable(member);
}

/** That of values of which only some have `type`. Its wide decimals keep their order. */
export function partly(type: DataType): DataType {
  const isKept = (it: DataType): boolean =>
    isWideDecimal(it) ||
    (it.kind === "unknown" && it.partly !== undefined) ||
    (it.kind === "struct" && it.fields.some((field) => isKept(field.type)));
  if (!isKept(type)) return UNKNOWN;
  return type.kind === "unknown" ? type : { kind: "unknown", partly: type };
}

/** The type of a value that may have been replaced by any other. */
export function tentative(type: DataType): DataType {
  const own = { ...type, isTentative: true };
  if (own.kind !== "struct") return own;
  const fields = own.fields.map((field) => ({ ...field, type: tentative(field.type) }));
  return { ...own, fields, isOpen: true };
}
