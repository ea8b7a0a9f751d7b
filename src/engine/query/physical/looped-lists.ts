/** Finds the lists of a source's records for whose items a reader should make a column. */

import { ITEMS, type LookedAt } from "../../../api/batch.ts";
import { type Expression, resultOf } from "../expressions/expression.ts";
import { withoutDefault } from "../expressions/loops.ts";
import type { Path } from "../expressions/uses.ts";
import { has, nodesOf, pathOf } from "../expressions/walk.ts";
import { compilableAt } from "./function-facts.ts";
import { functionsAt, type Graph, type Operator } from "./operators.ts";

/** Marks those over which a compiled loop will go, before any operator but a filter. */
export function withLoopedLists(lookedAt: LookedAt, source: Operator, graph: Graph): LookedAt {
  return loopedPaths(source, graph).reduce(marked, lookedAt);
}

function loopedPaths(parent: Operator, graph: Graph): Path[] {
  const readers = graph.operators.filter(({ parents }) => parents.includes(parent));
  return readers.flatMap((reader) => {
    if (!/^(map|flatMap|filter)$/.test(reader.kind) || ("field" in reader && reader.field))
      return [];
    const isFlatMap = reader.kind === "flatMap";
    const lists = functionsAt(reader).flatMap((f) => {
      const e = compilableAt(graph, reader, f);
      if (e === undefined) return [];
      return [...nodesOf(e).flatMap(listOf), ...(isFlatMap ? [resultOf(e)] : [])];
    });
    const own = lists.map((it) => pathOf(withoutDefault(it))).filter((it) => it !== undefined);
    return reader.kind === "filter" ? [...own, ...loopedPaths(reader, graph)] : own;
  });
}

function listOf(e: Expression): readonly Expression[] {
  const isIndexed = e.kind === "operator" && e.name === "[]" && has(e.args[1]!, "variable");
  return e.kind === "loop" || isIndexed || (e.kind === "call" && /^(includes|spread)$/.test(e.name))
    ? e.args.slice(0, 1)
    : [];
}

function marked(lookedAt: LookedAt, [name, ...rest]: Path): LookedAt {
  const before = name === undefined ? undefined : lookedAt.get(name);
  if (before === undefined || (typeof before === "string") !== (rest.length === 0)) return lookedAt;
  return new Map(lookedAt).set(name!, typeof before === "string" ? ITEMS : marked(before, rest));
}
