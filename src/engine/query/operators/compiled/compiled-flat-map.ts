/** A `flatMap` that gives one record or none, as in `isWanted ? [record] : []`: a filter and a map. */

import { constant, type Expression } from "../../expressions/expression.ts";
import { has, sharedObjects, withChildren } from "../../expressions/walk.ts";
import type { ChangeBatch } from "../batches/batch-ways.ts";
import { compiledFilter } from "./compiled-filter.ts";
import { compiledMap } from "./compiled-map.ts";
import type { LoopHost } from "./row-loop.ts";

/** Compiled loops are kept by expression, so all tasks of a thread must get the same two. */
const splits = new WeakMap<Expression, { test: Expression; items: Expression[] } | undefined>();

/** Undefined for any other. See `compiledMap`. */
export function compiledFlatMap(
  e: Expression,
  host: LoopHost,
  isLast: boolean,
): ChangeBatch | undefined {
  if (!splits.has(e)) {
    const items: Expression[] = [];
    // Both loops may evaluate a part, which must not show in a counter or an object's identity.
    const test = has(e, "count") || sharedObjects(e).size > 0 ? undefined : testOf(e, items);
    splits.set(e, test && items.length === 1 ? { test, items } : undefined);
  }
  const split = splits.get(e);
  if (split === undefined) return undefined;
  const [filter, map] = [
    compiledFilter(split.test, host),
    compiledMap(split.items[0]!, host, isLast),
  ];
  return (batch, base) => {
    const kept = filter(batch, base);
    const result = kept && map(kept, base);
    // The filter overwrites its rows when it gets those that are left.
    return result?.left ? { ...result, left: result.left.slice() } : result;
  };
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
