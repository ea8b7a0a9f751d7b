/** A `flatMap` that gives one record or none, as in `isWanted ? [record] : []`: a guarded map. */

import { constant, type Expression, operator } from "../../expressions/expression.ts";
import { has, sharedObjects, withChildren } from "../../expressions/walk.ts";
import type { ChangeBatch } from "../batches/batch-ways.ts";
import { compiledMap } from "./compiled-map.ts";
import type { LoopHost } from "./row-loop.ts";

/** Compiled loops are kept by expression, so all tasks of a thread must get the same one. */
const guardedItems = new WeakMap<Expression, Expression | undefined>();

/** Undefined for any other. See `compiledMap`. */
export function compiledFlatMap(
  e: Expression,
  host: LoopHost,
  isLast: boolean,
): ChangeBatch | undefined {
  if (!guardedItems.has(e)) {
    const items: Expression[] = [];
    // A part may be evaluated for both, which must not show in a counter or an object's identity.
    const test = has(e, "count") || sharedObjects(e).size > 0 ? undefined : testOf(e, items);
    guardedItems.set(e, test && items.length === 1 ? operator("&&", test, items[0]!) : undefined);
  }
  const guarded = guardedItems.get(e);
  return guarded && compiledMap(guarded, host, isLast, true);
}

/** Whether the list has an item. Adds each possible one to `items`. */
function testOf(e: Expression, items: Expression[]): Expression | undefined {
  if (e.kind === "array") {
    items.push(...e.args);
    return constant(e.args.length > 0);
  }
  const isChoice = e.kind === "operator" && e.name === "?:";
  if (!isChoice && e.kind !== "sequence") return undefined;
  const first = isChoice ? 1 : e.args.length - 1;
  const args = e.args.map((it, at) => (at < first ? it : testOf(it, items)));
  return args.every((it) => it !== undefined) ? withChildren(e, args) : undefined;
}
