/** The parts of a value that may change, as paths. All that lies below a path may change too. */

import type { Path } from "../uses.ts";

/** In a path: any property or element. A last step such as "push()" is a call of that method. */
export const ANY_KEY = "*";
/** In a path: any key or value of a `Map`. It must differ from the names of properties. */
export const MAP_ENTRY = "\0entry";

/** As a whole path: it is a class or an instance, and the paths cover what its methods change. */
export const OWN_CLASS = "\0class";

/** What may change of the part `name`, if these paths of the whole may. */
export function below(paths: readonly Path[], name: string): Path[] {
  const leadsTo = (key: string | undefined) =>
    key === undefined ||
    key === name ||
    key === ANY_KEY ||
    (name === ANY_KEY && key !== OWN_CLASS) ||
    key.endsWith("()");
  return paths.filter(([key]) => leadsTo(key)).map((path) => path.slice(1));
}

export type Paths = readonly Path[];

export const NONE: Paths = [];
export const ALL: Paths = [[]];
export const PARTS: Paths = [[ANY_KEY]];

export const inside = (name: string, paths: Paths): Paths => paths.map((path) => [name, ...path]);
export const ifAny = (paths: Paths): Paths => (paths.length > 0 ? PARTS : NONE);
/** The items of a map are pairs, so a path of an item has two readings. */
export const iterated = (ofItem: Paths): Paths => [
  ...inside(ANY_KEY, ofItem),
  ...inside(
    MAP_ENTRY,
    ofItem.map((it) => it.slice(1)),
  ),
];
export const itemOf = (paths: Paths): Paths => {
  const ofValue = below(paths, ANY_KEY);
  return [...ofValue, ...inside(ANY_KEY, ofValue)];
};

const PATHS_MAX = 64;

/** A value that depends on itself may change. */
export function once(known: Map<object, Paths>, key: object, find: () => Paths): Paths {
  if (!known.has(key)) {
    known.set(key, ALL);
    const paths = [...new Map(find().map((it) => [JSON.stringify(it), it])).values()];
    known.set(key, paths.length > PATHS_MAX ? ALL : paths);
  }
  return known.get(key)!;
}
