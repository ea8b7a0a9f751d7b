/** The code for primitives and for empty built-in objects. */

import { types } from "node:util";

/** The code for an object of the same built-in class without contents, and its prototype. */
export function emptyOf(value: object): [code: string, prototype: object] {
  if (Array.isArray(value)) return ["[]", Array.prototype];
  if (types.isMap(value)) return ["new Map()", Map.prototype];
  if (types.isSet(value)) return ["new Set()", Set.prototype];
  if (types.isWeakMap(value)) return ["new WeakMap()", WeakMap.prototype];
  if (types.isWeakSet(value)) return ["new WeakSet()", WeakSet.prototype];
  if (types.isRegExp(value))
    return [`/${value.source.replaceAll("\0", "\\x00")}/${value.flags}`, RegExp.prototype];
  if (types.isDate(value))
    return [`new Date(${Date.prototype.getTime.call(value)})`, Date.prototype];
  return ["{}", Object.prototype];
}

export function primitiveCode(value: unknown): string {
  if (typeof value === "string") return JSON.stringify(value);
  if (typeof value === "bigint") return `${value}n`;
  return Object.is(value, -0) ? "-0" : String(value);
}

export function symbolCode(symbol: symbol): string {
  const name = Object.getOwnPropertyNames(Symbol).find(
    (key) => Reflect.get(Symbol, key) === symbol,
  );
  if (name !== undefined) return `Symbol.${name}`;
  return `Symbol${Symbol.keyFor(symbol) === undefined ? "" : ".for"}(${primitiveCode(symbol.description)})`;
}
