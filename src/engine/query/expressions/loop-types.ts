/** The types of loops and of their variables, for `typing.ts`. */

import type { Expression } from "./expression.ts";
import { type Loop, methodOf, partsOf } from "./loops.ts";
import {
  ANY,
  arrayOf,
  BOOLEAN,
  DATA,
  elementOf,
  fieldType,
  formOf,
  isPlain,
  isPrimitive,
  mayBeNull,
  NUMBER,
  nullable,
  union,
  type ValueType,
} from "./value-type.ts";

/** A loop over a `Map` gets pairs. */
export function itemTypeOf(list: ValueType): ValueType {
  return formOf(list) === "map" ? DATA : elementOf(list);
}

/** `list` is the type of its list. `visit` infers that of a part, from those in `variables`. */
export function typeOfLoop(
  e: Loop,
  list: ValueType,
  variables: Map<Expression, ValueType>,
  visit: (part: Expression) => ValueType,
): ValueType {
  const { item, index, body, states } = partsOf(e);
  const element = itemTypeOf(list);
  const isArray = formOf(list) === "array";
  const key = isArray || methodOf(e) === undefined ? NUMBER : isPlain(list) ? DATA : ANY;
  variables.set(item, element).set(index, key);
  let types = states.map(({ start }) => visit(start));
  let result: ValueType;
  for (;;) {
    for (const [at, state] of states.entries()) variables.set(state.variable, types[at]!);
    result = visit(body);
    const before = types;
    types = before.map((it, at) =>
      widened(it, e.name === "reduce" ? result : fieldType(result, String(at))),
    );
    if (types.every((it, at) => it === before[at])) break;
  }
  switch (e.name) {
    case "some":
    case "every":
      return BOOLEAN;
    case "findIndex":
      return NUMBER;
    case "find":
      return nullable(element);
    case "reduce":
      return types[0]!;
    case "for":
      return { kind: "tuple", items: types };
    case "collect":
      return arrayOf(elementOf(states.length > 0 ? fieldType(result, `${states.length}`) : result));
    case "filter":
      return isArray ? arrayOf(element) : DATA;
    default:
      return !isPlain(result) ? ANY : isArray && e.name === "map" ? arrayOf(result) : DATA;
  }
}

/** `type` itself if it covers `next`. Otherwise one of the few wider types, so the search ends. */
function widened(type: ValueType, next: ValueType): ValueType {
  const both = union(type, next);
  if (!isPlain(both)) return ANY;
  if (!isPrimitive(both)) return DATA;
  const isCovered =
    formOf(both) === formOf(type) &&
    Boolean(both.isNullable) === Boolean(type.isNullable) &&
    mayBeNull(both) === mayBeNull(type);
  return isCovered ? type : both;
}
