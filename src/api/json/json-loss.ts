/**
 * Finds values that a codec or an output would lose silently. `JSON.stringify` writes `{}` for a
 * Set, and for every object that does not keep its data in public fields. MessagePack does the
 * same, except for the types that it knows.
 */

const TYPED_ARRAY = Object.getPrototypeOf(Uint8Array) as new () => Iterable<number | bigint>;

/** The advice for a value for which `hidesData` is true. */
export const HIDDEN_ADVICE =
  "Its data is not in public fields: write that data instead, or give its class a toJSON().";

/**
 * A Set or a typed array as an array, and a Map as an array of its pairs; undefined for any other
 * value.
 */
export function asArray(value: object): unknown[] | undefined {
  const isList = value instanceof Set || value instanceof Map || value instanceof TYPED_ARRAY;
  return isList ? [...(value as Iterable<unknown>)] : undefined;
}

/** Whether `structured()` can encode the value and JSON cannot. */
export function isStructured(value: object): boolean {
  return (
    ArrayBuffer.isView(value) ||
    [Date, Map, Set, RegExp, Error, ArrayBuffer].some((kind) => value instanceof kind)
  );
}

/**
 * Whether an object holds data, but not in public fields: a RegExp, a Promise, an iterator, or an
 * instance of a class whose fields are all private.
 */
export function hidesData(value: object): boolean {
  if (Array.isArray(value) || Object.keys(value).length > 0) return false;
  if (value instanceof Number || value instanceof String || value instanceof Boolean) return false;
  // Built-in types of JavaScript and Node have their own tag, such as "[object RegExp]".
  if (Object.prototype.toString.call(value) !== "[object Object]") return true;
  for (let at = Object.getPrototypeOf(value); at !== null; at = Object.getPrototypeOf(at)) {
    if (at !== Object.prototype && hasPrivateFields((at as object).constructor)) return true;
  }
  return false;
}

/** Private fields are visible only in the source text of the class. */
function hasPrivateFields(made: unknown): boolean {
  return typeof made === "function" && /#[\w$]/.test(Function.prototype.toString.call(made));
}
