/**
 * Orders the joins that have not run again, with the real sizes of what has. The stored results
 * become the leaves of the new plan.
 *
 * What always holds: no operator runs twice, except that a key without effects may be computed
 * again. The new plan follows from the old one and the numbers of rows, so a new leader agrees.
 */

import { type Expression, INPUT } from "../../query/expressions/expression.ts";
import { field, isMovable } from "../../query/expressions/tree.ts";
import {
  mapInputs,
  type NodeOf,
  nodesUnder,
  type PlanNode,
  pickersOf,
} from "../../query/logical/plan.ts";
import type { Properties } from "../../query/logical/properties.ts";
import type { WholeGraph } from "../../query/physical/add-writers.ts";
import type { StoredSize } from "../../query/physical/join-choice.ts";
import { functionsAt, type Operator, pickersAt } from "../../query/physical/operators.ts";
import { covers, storedProjection } from "../../query/physical/projections.ts";
import { Remaining } from "../../query/physical/remaining.ts";
import { joinOrder } from "../../query/rules/joins/join-order.ts";
import { runtimeFilters } from "../../query/rules/joins/runtime-filters.ts";
import { optimize } from "../../query/rules/optimize.ts";
import type { BoundGraph } from "./bind-tables.ts";

/** For each side of a join, the node that stands for its stored rows `[key, record]`, if any. */
type KeyedSides = readonly (PlanNode | undefined)[];

/** Undefined if the plan stays. `stored` is what the operators of each graph have stored. */
export async function revisePlan<Stored extends StoredSize>(
  { graph, plan, revising }: BoundGraph,
  stored: ReadonlyMap<Operator, Stored>,
): Promise<{ bound: BoundGraph; stored: Map<Operator, Stored> } | undefined> {
  const left = remainingOf(graph, stored);
  const joins = left.filter((it) => it.kind === "join" && it.how === "join");
  if (revising === undefined || joins.length < 2 || !mayBeReplaced(graph, stored)) return undefined;
  const read = new Set(left.flatMap(({ parents, needs }) => [...parents, ...needs]));
  const results = [...stored].filter(([operator]) => read.has(operator));
  const nodes = new Map([...graph.ids].map(([node, id]) => [id, node as PlanNode]));
  const nodeOf = (it: Operator) => nodes.get((pickersAt(it) ? it.parents[0]! : it).id);
  if (results.some(([operator]) => nodeOf(operator) === undefined)) return undefined;

  const { properties } = revising;
  const [keyed, holders] = [new Map<PlanNode, KeyedSides>(), new Map<Operator, PlanNode>()];
  for (const [it] of results) if (!pickersAt(it)) holders.set(it, nodeOf(it)!);
  for (const { id, parents } of joins) {
    const sides = parents.map((side, port) => {
      if (!stored.has(side) || !pickersAt(side) || !isPure(side, graph)) return undefined;
      const key = properties.picked(pickersOf(nodes.get(id)!, port)[0]!, nodeOf(side)!);
      holders.set(side, mapped(nodeOf(side)!, { kind: "array", args: [key, INPUT] }, properties));
      return holders.get(side);
    });
    if (sides.some(Boolean)) keyed.set(nodes.get(id)!, sides);
  }
  const rows = new Map(results.map(([operator, { records }]) => [nodeOf(operator)!, records]));
  const cardinality = revising.cardinality.given(rows);
  const finished = new Set([...rows.keys(), ...holders.values()]);
  const options = { ...revising, cardinality, finished };
  const reopened = reopener(finished, keyed, properties);
  const open = { ...plan, outputs: plan.outputs.map((it) => ({ ...it, of: reopened(it.of) })) };
  const ordered = optimize(open, [joinOrder], options);
  if (ordered === open) return undefined;
  const bound = await revising.bind(optimize(ordered, [runtimeFilters], options), cardinality);
  if (bound === undefined) return undefined;

  const { operators, ids } = bound.graph;
  const inherited = new Map<Operator, Stored>();
  for (const [operator, records] of results) {
    const holder = holders.get(operator);
    const parent = ids.get(nodeOf(operator)!);
    const heir = holder
      ? operators[ids.get(holder) ?? -1]
      : operators.find((it) => it.parents[0]?.id === parent && picksTheSame(it, operator));
    if (heir === undefined && (holder || isPure(operator, graph))) continue;
    if (!heir || !covers(storedProjection(graph, operator), storedProjection(bound.graph, heir)))
      return undefined;
    inherited.set(heir, records);
  }
  const ran = new Set(nodesUnder(...finished).map((node) => ids.get(node)));
  const repeats = remainingOf(bound.graph, inherited).some(({ id }) => ran.has(id));
  return repeats ? undefined : { bound, stored: inherited };
}

function remainingOf({ writers, sources }: WholeGraph, stored: ReadonlyMap<Operator, StoredSize>) {
  return new Remaining(writers, stored, { sourceBytes: sources.map(() => 0) }).operators;
}

/** Rounds, written parts and open resources belong to their graph. */
function mayBeReplaced({ operators }: WholeGraph, stored: ReadonlyMap<Operator, unknown>): boolean {
  return !operators.some(
    (it) =>
      it.kind === "repeat" ||
      (it.kind === "write" && stored.has(it)) ||
      ("sides" in it && it.sides.some(({ node }) => node.kind === "resource")),
  );
}

function hasRecords(operator: Operator): boolean {
  return operator.kind === "map" && operator.getters!.length > operator.pickers!.length;
}

function isPure(operator: Operator, { expressions }: WholeGraph): boolean {
  return functionsAt(operator).every((f) => isMovable(expressions.get(f)!));
}

function picksTheSame(a: Operator, b: Operator): boolean {
  const [ones, others] = [pickersAt(a), pickersAt(b)!];
  const areSame = ones?.length === others.length && ones.every((it, at) => it === others[at]);
  return areSame && hasRecords(a) === hasRecords(b);
}

function mapped(parent: PlanNode, e: Expression, properties: Properties): PlanNode {
  return properties.projection(parent, e, parent.site);
}

/** Takes out the runtime filters, which were placed for the old order, and uses the stored keys. */
function reopener(
  finished: ReadonlySet<PlanNode>,
  keyed: ReadonlyMap<PlanNode, KeyedSides>,
  properties: Properties,
): (node: PlanNode) => PlanNode {
  const done = new Map([...finished].map((node) => [node, node]));
  const rebuilt = (node: PlanNode): PlanNode => {
    if (node.kind === "join" && node.isRuntimeFilter) return reopened(node.left);
    const sides = keyed.get(node);
    const own = mapInputs(node, (input, port) => sides?.[port] ?? reopened(input));
    if (sides === undefined) return own;
    const [key, otherKey] = sides.map((side, port) =>
      side ? properties.functionOf(field(INPUT, "0")) : pickersOf(node, port)[0]!,
    );
    const args = sides.map((side, port) => {
      const row = field(INPUT, String(port));
      return side ? field(row, "1") : row;
    });
    const join = { ...(own as NodeOf<"join">), key: key!, otherKey: otherKey! };
    return mapped(join, { kind: "array", args }, properties);
  };
  const reopened = (node: PlanNode): PlanNode => {
    if (!done.has(node)) done.set(node, rebuilt(node));
    return done.get(node)!;
  };
  return reopened;
}
