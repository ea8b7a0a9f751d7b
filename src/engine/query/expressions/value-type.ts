/**
 * What is proven about the JavaScript value of an expression. A logical type does not tell that: a
 * reader may give a decimal as a number, a string or a `Decimal`.
 */

import { isTemporal } from "../../../base/wording/temporal.ts";
import { Decimal } from "../../../types/decimal.ts";

export type ValueType = {
  /** Set if it may be undefined. For "data" and "any", it may then also be null. */
  readonly isNullable?: boolean;
  /** Set if a nullable value of another kind may be null. */
  readonly mayBeNull?: boolean;
  /** For a column with nulls: the type of its other values. */
  readonly nonNull?: ValueType;
} & (
  | {
      readonly kind: "number" | "bigint" | "string" | "boolean" | "date";
      /** For a date that a function has made. Those of readers are valid. */
      readonly mayBeInvalid?: boolean;
    }
  /** A plain object with exactly these properties, and others of any type if it is open. */
  | {
      readonly kind: "object";
      readonly fields: ReadonlyMap<string, ValueType>;
      readonly isOpen?: boolean;
      /** The type of those others, if more is known. */
      readonly others?: ValueType;
      /** Set if it may lack those of `fields` that may be missing. */
      readonly mayLack?: boolean;
    }
  | { readonly kind: "tuple"; readonly items: readonly ValueType[] }
  /** Whatever a reader or a decoder makes. It has no getters and no methods of the user's. */
  | {
      readonly kind: "data";
      /** What it is, if that is known. A "missing" value is null or undefined. */
      readonly form?: "array" | "set" | "map" | "table" | "regexp" | "temporal" | "missing";
      /** The type of the values in an array, a set, a map or a lookup table. */
      readonly element?: ValueType;
      /** Set for the result of a regular expression. */
      readonly isMatch?: boolean;
      /** Set if it converts to a number and to a string without an error. */
      readonly isCoercible?: boolean;
      /** Set if it has this kind, or rarely is another valid key: a bigint or a string. */
      readonly usually?: "number" | "date";
    }
  | { readonly kind: "any" }
);

export const ANY: ValueType = { kind: "any", isNullable: true };
export const DATA: ValueType = { kind: "data", isNullable: true };
export const NUMBER: ValueType = { kind: "number" };
export const BIGINT: ValueType = { kind: "bigint" };
export const STRING: ValueType = { kind: "string" };
export const BOOLEAN: ValueType = { kind: "boolean" };
export const MISSING: ValueType = { ...DATA, kind: "data", form: "missing", isCoercible: true };
/** A regular expression without parentheses, and so without captures. */
export const PLAIN_PATTERN: ValueType = { kind: "data", form: "regexp" };
export const TEMPORAL: ValueType = { kind: "data", form: "temporal" };
/** A named group of a match. */
const GROUP: ValueType = nullable(STRING);

export function nullable(type: ValueType, isNullable = true): ValueType {
  return Boolean(type.isNullable) === isNullable ? type : { ...type, isNullable };
}

export function mayBeNull(type: ValueType): boolean {
  return type.isNullable === true && (type.mayBeNull ?? /^(data|any)$/.test(formOf(type)));
}

export function orNull(type: ValueType): ValueType {
  return { ...type, isNullable: true, mayBeNull: true };
}

export function arrayOf(element: ValueType): ValueType {
  return isPlain(element) ? { kind: "data", form: "array", element } : ANY;
}

/** The kind, or for data its form. A tuple is an "array". */
export function formOf(type: ValueType): string {
  return type.kind === "tuple" ? "array" : (type.kind === "data" && type.form) || type.kind;
}

/** The kind that it has as a key. Keys of different kinds can be compared without an error. */
export function keyKindOf(type: ValueType): string {
  return (type.kind === "data" && type.usually) || type.kind;
}

export function isPrimitive(type: ValueType): boolean {
  return /^(number|bigint|string|boolean|missing)$/.test(formOf(type));
}

export function isCoercible(type: ValueType): boolean {
  return type.kind === "data"
    ? type.isCoercible === true
    : /^(number|string|boolean|date)$/.test(type.kind);
}

/** Whether it converts to a string, and can be compared, without an error. */
export function isPrintable(type: ValueType): boolean {
  return isCoercible(type) || /^(number|bigint)$/.test(keyKindOf(type));
}

/** Whether no part of the value can run code of the user's. */
export function isPlain(type: ValueType): boolean {
  if (type.kind === "object")
    return (
      (!type.isOpen || isPlain(type.others ?? ANY)) && [...type.fields.values()].every(isPlain)
    );
  return type.kind === "tuple" ? type.items.every(isPlain) : type.kind !== "any";
}

export function elementOf(type: ValueType): ValueType {
  if (type.kind === "tuple" && type.items.length > 0) return type.items.reduce(union);
  return (type.kind === "data" && type.element) || (isPlain(type) ? DATA : ANY);
}

/** The type of a value that has one of these types. */
export function union(one: ValueType, other: ValueType): ValueType {
  if (one === other) return one;
  const type = presentUnion(one, other);
  if (mayBeNull(one) || mayBeNull(other)) return orNull(type);
  return nullable(type, Boolean(one.isNullable || other.isNullable));
}

function presentUnion(one: ValueType, other: ValueType): ValueType {
  if (formOf(one) === "missing") return other;
  if (formOf(other) === "missing") return one;
  if (one.kind === "date" && other.kind === "date") return one.mayBeInvalid ? one : other;
  if (one.kind === other.kind && isPrimitive(one)) return one;
  if (one.kind === "tuple" && other.kind === "tuple" && one.items.length === other.items.length)
    return { kind: "tuple", items: one.items.map((it, at) => union(it, other.items[at]!)) };
  if (one.kind === "object" && other.kind === "object" && one.fields.size === other.fields.size) {
    if (one.fields === other.fields && !one.isOpen && !other.isOpen)
      return { kind: "object", fields: one.fields };
    const all = [...one.fields];
    if (!one.isOpen && !other.isOpen && all.every(([name]) => other.fields.has(name))) {
      const fields = new Map(all.map(([name, it]) => [name, union(it, other.fields.get(name)!)]));
      return { kind: "object", fields };
    }
  }
  if (!isPlain(one) || !isPlain(other)) return ANY;
  const isEmpty = other.kind === "object" && !other.isOpen && other.fields.size === 0;
  if (isEmpty && one.kind === "object" && one.others === GROUP && one.fields.size === 0) return one;
  if (formOf(one) === "array" && formOf(other) === "array") {
    const items = [one, other].flatMap((it) => (it.kind === "tuple" ? it.items : elementOf(it)));
    return arrayOf(items.reduce(union));
  }
  return { kind: "data", isCoercible: isCoercible(one) && isCoercible(other) };
}

/** Whether a value of this type has this field, if it is not missing. */
export function isSureField(type: ValueType, name: string): boolean {
  if (type.kind !== "object" || !type.fields.has(name)) return false;
  return !type.mayLack || !type.fields.get(name)!.isNullable;
}

/** Besides plain objects, data may be any of these. */
const OTHER_DATA: readonly object[] = [
  ...[Object(""), Object(0), Object(0n), [], new Date(0), new Map(), new Set(), /./],
  ...[Buffer.prototype, Decimal.prototype],
];

/** Whether a spread of a value of this type copies what `value?.[name]` reads. */
export function isOwnIfPresent(type: ValueType, name: string): boolean {
  if (type.kind === "object") return isPlain(type);
  return formOf(type) === "data" && OTHER_DATA.every((it) => !(name in it));
}

/** The type of `value[name]`, if the value is not missing. */
export function fieldType(type: ValueType, name: string): ValueType {
  if (name === "length" && /^(string|array)$/.test(formOf(type))) return NUMBER;
  if (name === "groups" && type.kind === "data" && type.isMatch)
    return nullable({ kind: "object", fields: new Map(), isOpen: true, others: GROUP });
  if (type.kind === "object") {
    const other = type.isOpen ? (type.others ?? ANY) : MISSING;
    return type.fields.get(name) ?? (name in Object.prototype && isPrimitive(other) ? DATA : other);
  }
  if (!/^(0|[1-9]\d*)$/.test(name)) return type.kind === "any" ? ANY : DATA;
  if (type.kind === "tuple") return type.items[Number(name)] ?? MISSING;
  return nullable(type.kind === "string" ? STRING : elementOf(type));
}

const PRIMITIVES: Record<string, ValueType> = {
  number: NUMBER,
  string: STRING,
  boolean: BOOLEAN,
  bigint: BIGINT,
};

/** The type of a constant, which is plain data without cycles. */
export function typeOfValue(value: unknown): ValueType {
  if (value === undefined) return MISSING;
  if (value === null) return orNull(MISSING);
  if (typeof value !== "object") return PRIMITIVES[typeof value] ?? ANY;
  if (value instanceof Date) return { kind: "date", mayBeInvalid: Number.isNaN(value.getTime()) };
  if (value instanceof RegExp)
    return value.source.includes("(") ? { kind: "data", form: "regexp" } : PLAIN_PATTERN;
  if (value instanceof Set) return { kind: "data", form: "set" };
  if (isTemporal(value)) return TEMPORAL;
  const form = Array.isArray(value) ? "array" : value instanceof Map ? "map" : "table";
  let element: ValueType | undefined;
  for (const each of form === "table" ? Object.values(value) : (value as unknown[]).values())
    element = element ? union(element, typeOfValue(each)) : typeOfValue(each);
  return { kind: "data", form, element: element ?? MISSING };
}
