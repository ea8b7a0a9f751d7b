/** Looks into plain data, without running a getter or a trap. */

import { inspect, types } from "node:util";

const LISTED_ITEMS_MAX = 32;

/** The values directly inside a built-in container; undefined for any other object. */
export function contentsOf(value: object): readonly unknown[] | undefined {
  if (types.isProxy(value)) return undefined;
  const prototype: unknown = Object.getPrototypeOf(value);
  if (types.isTypedArray(value)) {
    const isBuiltIn =
      prototype === Buffer.prototype ||
      prototype === Reflect.get(globalThis, value[Symbol.toStringTag]).prototype;
    return isBuiltIn && !types.isSharedArrayBuffer(value.buffer) ? [] : undefined;
  }
  const isList = Array.isArray(value) && prototype === Array.prototype;
  const keys = Reflect.ownKeys(value);
  if (isList && keys.length === value.length + 1) return value;
  if (isList || (prototype === Object.prototype && !Array.isArray(value))) {
    const values: unknown[] = [];
    for (const key of keys) {
      if (isList && key === "length") continue;
      const field = typeof key === "string" ? Object.getOwnPropertyDescriptor(value, key)! : {};
      if (!field.enumerable || !("value" in field)) return undefined;
      values.push(field.value);
    }
    return values;
  }
  if (keys.length > 0) return undefined;
  if (types.isMap(value) && prototype === Map.prototype)
    return [...value.keys(), ...value.values()];
  if (types.isSet(value) && prototype === Set.prototype) return [...value];
  return types.isDate(value) && prototype === Date.prototype ? [] : undefined;
}

/** It takes long to list the indices of a large typed array, which `inspect` leaves out. */
export function hasNamedProperties(bytes: object): boolean {
  const length = types.isTypedArray(bytes) ? bytes.length : 0;
  if (length <= LISTED_ITEMS_MAX) return Reflect.ownKeys(bytes).length > length;
  const text = inspect(bytes, {
    maxArrayLength: 0,
    depth: 0,
    customInspect: false,
    colors: false,
    getters: false,
    sorted: false,
    showHidden: true,
  });
  // Own properties follow `[buffer]`. A text of any other form counts as having some.
  return !/\[buffer]: \w+ \{[^}]*\}(,\s+(parent|offset): \[Getter])*\s+]$/.test(text);
}
