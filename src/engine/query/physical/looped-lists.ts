/** Finds the lists of a source's records for whose items a reader should make a column. */

import { ITEMS, LENGTH, type LookedAt } from "../../../api/batch.ts";
import { type Expression, resultOf } from "../expressions/expression.ts";
import { withoutDefault } from "../expressions/loops.ts";
import type { Path } from "../expressions/uses.ts";
import { has, nodesOf, pathOf } from "../expressions/walk.ts";
import { compilableAt } from "./function-facts.ts";
import { functionsAt, type Graph, type Operator } from "./operators.ts";

/** Marks those whose items or length compiled code reads, before any operator but a filter. */
export function withLoopedLists(lookedAt: LookedAt, source: Operator, graph: Graph): LookedAt {
  const counted = pathsOf(source, graph, countedIn).reduce(
    (all, it) => marked(all, it, LENGTH),
    lookedAt,
  );
  return pathsOf(source, graph, loopedIn).reduce((all, it) => marked(all, it, ITEMS), counted);
}

type FindLists = (root: Expression, reader: Operator) => readonly Expression[];

function pathsOf(parent: Operator, graph: Graph, find: FindLists): Path[] {
  const readers = graph.operators.filter(({ parents }) => parents.includes(parent));
  return readers.flatMap((reader) => {
    if (!/^(map|flatMap|filter)$/.test(reader.kind) || ("field" in reader && reader.field))
      return [];
    const lists = functionsAt(reader).flatMap((f) => {
      const e = compilableAt(graph, reader, f);
      return e ? find(e, reader) : [];
    });
    const own = lists.map((it) => pathOf(withoutDefault(it))).filter((it) => it !== undefined);
    return reader.kind === "filter" ? [...own, ...pathsOf(reader, graph, find)] : own;
  });
}

const countedIn: FindLists = (root) =>
  nodesOf(root).flatMap((e) => (e.kind === "field" && e.name === "length" ? e.of : []));

const loopedIn: FindLists = (root, { kind }) => [
  ...nodesOf(root).flatMap(listOf),
  ...(kind === "flatMap" ? [resultOf(root)] : []),
];

function listOf(e: Expression): readonly Expression[] {
  if (e.kind === "field" && /^\d$/.test(e.name)) return [e.of];
  const isIndexed = e.kind === "operator" && e.name === "[]" && has(e.args[1]!, "variable");
  return e.kind === "loop" ||
    isIndexed ||
    (e.kind === "call" && /^(includes|spread|at)$/.test(e.name))
    ? e.args.slice(0, 1)
    : [];
}

function marked(lookedAt: LookedAt, [name, ...rest]: Path, mark: string): LookedAt {
  const before = name === undefined ? undefined : lookedAt.get(name);
  if (before === undefined) return lookedAt;
  if (rest.length > 0)
    return typeof before === "string"
      ? lookedAt
      : new Map(lookedAt).set(name!, marked(before, rest, mark));
  const mayBeList =
    typeof before === "string" || [...before.keys()].every((it) => /^(\d|length)$/.test(it));
  return mayBeList ? new Map(lookedAt).set(name!, mark) : lookedAt;
}
