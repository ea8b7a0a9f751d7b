/** The parts of a value that may change, as paths. All that lies below a path may change too. */

import type { Path } from "../uses.ts";

/** In a path: any property or element. A last step such as "push()" is a call of that method. */
export const ANY_KEY = "*";
/** In a path: any key of a `Map`, or item of a `Set`. No property has this name. */
export const MAP_KEY = "\0key";
/** In a path: any value of a `Map`. */
export const MAP_VALUE = "\0value";

/** As a whole path: it is a class or an instance, and the paths cover what its methods change. */
export const OWN_CLASS = "\0class";

export type Paths = readonly Path[];

export const NONE: Paths = [];
export const ALL: Paths = [[]];
export const PARTS: Paths = [[ANY_KEY]];

/** What may change of the part `name`, if these paths of the whole may. */
export function below(paths: Paths, name: string): Path[] {
  const leadsTo = (key: string | undefined) =>
    key === undefined ||
    key === name ||
    key === ANY_KEY ||
    (name === ANY_KEY && key !== OWN_CLASS) ||
    key.endsWith("()");
  return paths.filter(([key]) => leadsTo(key)).map((path) => path.slice(1));
}

/** What may change of any part, except by paths that begin with these keys. */
export function belowExcept(paths: Paths, ...keys: string[]): Path[] {
  const others = paths.filter(([key]) => !keys.includes(key!));
  return below(others, ANY_KEY);
}

export const inside = (name: string, paths: Paths): Paths => paths.map((path) => [name, ...path]);
/** What may change of the items of an array or of an iterator. */
export const listItemOf = (paths: Paths): Paths => belowExcept(paths, "length", MAP_KEY, MAP_VALUE);
/** The items of a map are pairs, so a path of an item has two readings. */
export const iterated = (ofItem: Paths): Paths => [
  ...inside(ANY_KEY, ofItem),
  ...inside(MAP_KEY, below(ofItem, "0")),
  ...inside(MAP_VALUE, below(ofItem, "1")),
];
export const itemOf = (paths: Paths): Paths => {
  const ofValue = below(paths, ANY_KEY);
  return [...ofValue, ...inside(ANY_KEY, ofValue)];
};

/** What may change of an object, if these paths of another one with the same parts may. */
export function sharedParts(paths: Paths): Paths {
  const isAny = ([key]: Path) => key === undefined || key === OWN_CLASS || key.endsWith("()");
  return paths.map((path) => (isAny(path) ? [ANY_KEY] : path));
}

const PATHS_MAX = 256;
/** A longer chain of values could overflow the stack. */
const DEPTH_MAX = 100;

let depth = 0;

/** A value that depends on itself, or on a long chain of others, may change. */
export function once(known: Map<object, Paths>, key: object, find: () => Paths): Paths {
  if (!known.has(key)) {
    known.set(key, ALL);
    try {
      const found = ++depth > DEPTH_MAX ? ALL : find();
      const paths = [...new Map(found.map((it) => [JSON.stringify(it), it])).values()];
      known.set(key, paths.length > PATHS_MAX ? ALL : paths);
    } finally {
      depth--;
    }
  }
  return known.get(key)!;
}
