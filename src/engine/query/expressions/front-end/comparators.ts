/** Recognizes the comparators that subtract a field of one item from that of the other. */

import type { Node } from "@babel/types";
import { call, constant, type Expression } from "../expression.ts";
import { variable } from "../loops.ts";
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
  const body = machine.build.region(() => machine.settle(machine.invoke(f, items, maker)));
  if (body.kind !== "operator" || body.name !== "-" || body.args.length !== 2) return undefined;
  const [[left, ...names], [right, ...others]] = [chainOf(body.args[0]!), chainOf(body.args[1]!)];
  const areItems = left !== right && items.includes(left) && items.includes(right);
  if (!areItems || JSON.stringify(names) !== JSON.stringify(others)) return undefined;
  const args = [left === items[0] ? 1 : -1, ...names].map((it) => constant(it));
  return machine.build.make(call("sortedBy", list, ...args), maker);
}

/** The root of `root.a.b`, and its names. */
function chainOf(e: Expression): [Expression, ...string[]] {
  return e.kind === "field" && !e.isOptional ? [...chainOf(e.of), e.name] : [e];
}
