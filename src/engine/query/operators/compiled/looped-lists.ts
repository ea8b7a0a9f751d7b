/** Finds the lists of a record whose items or lengths an expression can read from columns. */

import { EACH_ITEM } from "../../../../api/batch.ts";
import type { Expression } from "../../expressions/expression.ts";
import { withoutDefault } from "../../expressions/loops.ts";
import { has, nodesOf } from "../../expressions/walk.ts";

/** For one value. `inner` has its fields, or `EACH_ITEM`. */
export interface LoopedLists {
  reads?: "items" | "length";
  readonly inner: Map<string, LoopedLists>;
}

export function loopedLists(root: Expression): LoopedLists {
  const record: LoopedLists = { inner: new Map() };
  for (const e of nodesOf(root)) {
    const isCounted = e.kind === "field" && e.name === "length";
    const list = isCounted ? e.of : listOf(e);
    const found = list && entryOf(record, list);
    if (found && found.reads !== "items") found.reads = isCounted ? "length" : "items";
  }
  return record;
}

function listOf(e: Expression): Expression | undefined {
  if (e.kind === "field") return /^\d$/.test(e.name) ? e.of : undefined;
  const isIndexed = e.kind === "operator" && e.name === "[]" && has(e.args[1]!, "variable");
  const isSearched = e.kind === "call" && /^(includes|at|join)$/.test(e.name);
  return e.kind === "loop" || isIndexed || isSearched ? e.args[0] : undefined;
}

/** Undefined unless `given` is a part of the record. */
function entryOf(record: LoopedLists, given: Expression): LoopedLists | undefined {
  const e = withoutDefault(given);
  if (e.kind === "input") return record;
  const of = e.kind === "field" ? e.of : e.kind === "variable" ? e.args[0] : undefined;
  const [owner, name] = [of && entryOf(record, of), e.kind === "field" ? e.name : EACH_ITEM];
  if (owner && !owner.inner.has(name)) owner.inner.set(name, { inner: new Map() });
  return owner?.inner.get(name);
}
