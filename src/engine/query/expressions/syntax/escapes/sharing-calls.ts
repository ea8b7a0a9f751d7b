/** What operators and standard functions share between their operands and their results. */

import {
  ANY_KEY,
  below,
  belowExcept,
  inside,
  iterated,
  listItemOf,
  MAP_KEY,
  MAP_VALUE,
  type Paths,
} from "../../front-end/changeable.ts";

/** These keep nothing of their arguments, and their result is new throughout. */
export const DETACHES: RegExp = /^(Date|RegExp|structuredClone|Object\.keys|console\.\w+)$/;
export const KEEPS_ELEMENTS: RegExp = /^(slice|filter|toSorted|toReversed)$/;
export const GIVES_ELEMENT: RegExp = /^(get|at|find|findLast)$/;
/** These nodes neither change their operands nor hand them on. */
export const ONLY_LOOKS: RegExp =
  /^((Unary|Binary)Expression|(ForIn|Switch|Expression)Statement|ExportSpecifier)$/;

/** A call that makes a new container for the parts of its only argument. */
interface Copy {
  /** What may change of the argument, if these paths of the result may. */
  ofArgument(result: Paths): Paths;
  /** What may change of the result, if these paths of the argument, and of its items, may. */
  ofResult(argument: Paths, item: Paths): Paths;
}

export const COPIES: ReadonlyMap<string, Copy> = new Map(
  Object.entries<Copy>({
    "Array.from": {
      ofArgument: (list) => iterated(listItemOf(list)),
      ofResult: (_, item) => inside(ANY_KEY, item),
    },
    Set: {
      ofArgument: (set) => iterated(belowExcept(set, MAP_VALUE)),
      ofResult: (_, item) => inside(ANY_KEY, item),
    },
    Map: {
      ofArgument: (map) =>
        iterated([
          ...inside("0", belowExcept(map, MAP_VALUE)),
          ...inside("1", belowExcept(map, MAP_KEY)),
        ]),
      ofResult: (_, pair) => [
        ...inside(MAP_KEY, below(pair, "0")),
        ...inside(ANY_KEY, below(pair, "1")),
      ],
    },
    "Object.fromEntries": {
      ofArgument: (object) => iterated(inside("1", below(object, ANY_KEY))),
      ofResult: (_, pair) => inside(ANY_KEY, below(pair, "1")),
    },
    "Object.values": {
      ofArgument: (list) => inside(ANY_KEY, listItemOf(list)),
      ofResult: (object) => inside(ANY_KEY, below(object, ANY_KEY)),
    },
    "Object.entries": {
      ofArgument: (list) => inside(ANY_KEY, below(listItemOf(list), "1")),
      ofResult: (object) => inside(ANY_KEY, inside("1", below(object, ANY_KEY))),
    },
  }),
);

/** What may change of the receiver of a method of `REARRANGES`, if this of each new item may. */
export function rearranged(method: string, item: Paths): Paths {
  if (method === "keys") return inside(MAP_KEY, item);
  if (method === "entries")
    return [...inside(MAP_KEY, below(item, "0")), ...inside(ANY_KEY, below(item, "1"))];
  return inside(ANY_KEY, method === "flat" ? [...item, ...inside(ANY_KEY, item)] : item);
}
