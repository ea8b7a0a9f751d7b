/** Indices of lists that no run changes, for `compiled/rewrites/indexed-searches.ts`. */

import { noteFastPath } from "../../../../base/fast-paths.ts";
import { isObject } from "../expression.ts";

/** A shorter list is searched faster than it is looked up. */
const LENGTH_MIN = 16;
const NONE: readonly unknown[] = [];

type Index = Map<unknown, unknown[]>;

/** By list and by name. Undefined for a list with an item whose field cannot be read. */
let indices = new WeakMap<object, Map<string | undefined, Index | undefined>>();

/** The program that starts runs may change a list between two of them. */
export function forgetIndices(): void {
  indices = new WeakMap();
}

/** In their order: at least the items that are `key`, or have it in the field `name`. */
export function matching(list: unknown, key: unknown, name?: string): unknown {
  if (!Array.isArray(list) || list.length < LENGTH_MIN) return list;
  const known = indices.get(list) ?? indices.set(list, new Map()).get(list)!;
  if (!known.has(name)) known.set(name, indexOf(list, name));
  const index = known.get(name);
  return index === undefined ? list : (index.get(key) ?? NONE);
}

function indexOf(list: readonly unknown[], name: string | undefined): Index | undefined {
  const index: Index = new Map();
  for (const item of list) {
    if (name === undefined ? item === undefined : !isObject(item)) return undefined;
    const key = name === undefined ? item : Reflect.get(item as object, name);
    if (index.get(key)?.push(item) === undefined) index.set(key, [item]);
  }
  noteFastPath("indexed lists", list.length);
  return index;
}
