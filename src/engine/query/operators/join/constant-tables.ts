/**
 * Makes a large constant `Map` or object of records the table of a lookup (`side-lookups.ts`). One
 * of primitives is no slower as it is.
 *
 * What always holds: a table has only primitives, since the function could compare an object of the
 * constant with another that it has captured.
 */

import { type Expression, isObject } from "../../expressions/expression.ts";
import { childrenOf, has, isCallOf } from "../../expressions/walk.ts";
import { type KeyedRecords, keyedRecords } from "../map-side.ts";

/** A smaller one stays in the caches, and its strings soon have their labels. */
const ENTRIES_MIN = 64;
const INDEX = /^(0|[1-9]\d{0,14})$/;

/** The constant of a `get`, a `has` or an index, if it is worth a table. */
export function constantAskedBy(e: Expression): object | undefined {
  const isIndex = e.kind === "operator" && e.name === "[]";
  const [of, key] = isIndex || isCallOf(e, "get", "has") ? childrenOf(e) : [];
  // A key is computed for all rows, so it must cost little.
  if (of?.kind !== "constant" || !key || has(key, "call", "loop")) return undefined;
  if (!hasPrototype(of.value, isIndex ? Object : Map)) return undefined;
  const values = valuesOf(of.value);
  const areRecords = values.length >= ENTRIES_MIN && values.every((it) => hasPrototype(it, Object));
  return areRecords ? of.value : undefined;
}

function hasPrototype(value: unknown, { prototype }: { prototype: object }): value is object {
  return isObject(value) && Object.getPrototypeOf(value) === prototype;
}

function valuesOf(constant: object): object[] {
  return constant instanceof Map ? [...constant.values()] : Object.values(constant);
}

/** With the fields that are `read`. Undefined if these fit no columns. */
export function constantRecords(
  constant: object,
  read: readonly string[],
): KeyedRecords | undefined {
  const records = valuesOf(constant).map((it) =>
    Object.fromEntries(read.map((name) => [name, Reflect.get(it, name)])),
  );
  if (!records.every((it) => Object.values(it).every(isCell))) return undefined;
  if (constant instanceof Map) return keyedRecords([...constant.keys()], records);
  const names = Object.keys(constant);
  // A join finds nothing for a missing key.
  if (names.includes("undefined") || names.includes("null")) return undefined;
  if (names.every((it) => INDEX.test(it))) return keyedRecords(names.map(Number), records);
  const inherited = Object.getOwnPropertyNames(Object.prototype).filter(
    (it) => !Object.hasOwn(constant, it),
  );
  const all = [...records, ...inherited.map(() => records[0])];
  return { ...keyedRecords([...names, ...inherited], all), ownRows: names.length };
}

function isCell(value: unknown): boolean {
  return value === null || /^(undefined|boolean|number|string)$/.test(typeof value);
}
