/** Recognizes the comparators that subtract the same field, or its time, of two items. */

import type { Node } from "@babel/types";
import { call, constant, type Expression, resultOf, stepsOf } from "../expression.ts";
import { variable } from "../loops.ts";
import type { SortKey } from "../quick/sorts.ts";
import { isCallOf, nodesOf } from "../walk.ts";
import { isExpression, type Machine, type Value } from "./machine.ts";

/** A sorted copy of the list. Undefined for any other comparator. */
export function sortedBy(
  machine: Machine,
  list: Expression,
  f: Value,
  maker: Node,
): Expression | undefined {
  if (isExpression(f)) return undefined;
  const items: Expression[] = [variable("state"), variable("state")];
  const whole = machine.build.region(() => machine.settle(machine.invoke(f, items, maker)));
  const body = resultOf(whole);
  if (!stepsOf(whole).every((it) => nodesOf(body).includes(it))) return undefined;
  if (body.kind !== "operator" || body.name !== "-" || body.args.length !== 2) return undefined;
  const [[left, ...names], [right, ...others]] = [keyOf(body.args[0]!), keyOf(body.args[1]!)];
  const areItems = left !== right && items.includes(left) && items.includes(right);
  if (!areItems || JSON.stringify(names) !== JSON.stringify(others)) return undefined;
  const args = [left === items[0] ? 1 : -1, ...names].map((it) => constant(it));
  return machine.build.make(call("sortedBy", list, ...args), maker);
}

/** As `chainOf`, with the conversion of the field before the names. */
function keyOf(e: Expression): [Expression, SortKey, ...string[]] {
  const operandOf = (it: Expression, name: string) =>
    isCallOf(it, name) && it.args.length === 1 ? it.args[0] : undefined;
  const date = operandOf(e, "getTime");
  const given = date && operandOf(date, "new Date");
  const [root, ...names] = chainOf(given ?? date ?? e);
  return [root, given ? "new Date" : date ? "getTime" : "value", ...names];
}

/** The root of `root.a.b`, and its names. */
function chainOf(e: Expression): [Expression, ...string[]] {
  return e.kind === "field" && !e.isOptional ? [...chainOf(e.of), e.name] : [e];
}
