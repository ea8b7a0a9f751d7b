/**
 * Reorders inner joins, by dynamic programming over the connected sets of relations. The tree may
 * be bushy, so small tables are joined with each other before the largest one probes them. A
 * projection then restores the pairs that the program expects.
 */

import { BROADCAST_RECORDS_MAX } from "../../../../base/limits.ts";
import { type Expression, INPUT } from "../../expressions/expression.ts";
import { fieldOf, inputUse } from "../../expressions/field-uses.ts";
import { field, pathOf } from "../../expressions/tree.ts";
import { commonKeys, type Domain, product, SELECTIVITY } from "../../logical/cardinality.ts";
import type { PlanNode } from "../../logical/plan.ts";
import { readOf, stringsIn } from "../../logical/reads.ts";
import { filtered } from "../place-predicate.ts";
import type { Rule, RuleContext } from "../rule.ts";
import { isOne, JoinGraph, type KeyClass } from "./join-graph.ts";

/** What it costs to store a row and to hash it, if probing with one costs 1. */
const BUILD_COST = 4;
/** What each of its strings adds, unless their table is so small that they travel as codes. */
const [STRING_COST, CODED_ROWS_MAX] = [3, 2048];
/** The written order stays unless another saves this share of the cost, and this much. */
const SAVED_SHARE_MIN = 0.1;
const SAVED_COST_MIN = 50_000;

/** The joins whose order is settled. The rule meets them again on its way down. */
const settled = new WeakMap<RuleContext, Set<PlanNode>>();

export const joinOrder: Rule = {
  name: "join order",
  isTopDown: true,
  rewrite(node, context) {
    const done = settled.get(context) ?? new Set();
    settled.set(context, done);
    if (node.kind !== "join" || done.has(node)) return undefined;
    const graph = new JoinGraph(node, context);
    if (graph.isTooLarge || graph.relations.length < 3 || !hasOwnKeys(graph, context))
      return undefined;
    for (const join of graph.joins) done.add(join.node);
    const rows = cardinalities(graph, context);
    const sizes = { rows, buildCosts: buildCostsOf(node, graph, context) };
    const written = graph.joins.reduce((sum, it) => sum + costOf(sizes, it.left, it.right), 0);
    const { cost, builds } = search(graph, sizes);
    if (!(written - cost > Math.max(SAVED_COST_MIN, SAVED_SHARE_MIN * written))) return undefined;
    const tree = treeOf(graph, builds, context, done);
    return context.properties.projection(tree.node, within(tree, graph.result, context), node.site);
  },
};

/** A node, and where its records have that of each relation. */
interface Tree {
  readonly node: PlanNode;
  readonly paths: readonly (readonly string[])[];
}

function leafOf({ relations }: JoinGraph, set: number): Tree {
  return { node: relations[Math.log2(set)]!, paths: relations.map(() => []) };
}

function within({ node, paths }: Tree, it: Expression, { properties }: RuleContext): Expression {
  const args = paths.map((path) => path.reduce((of, name) => field(of, name), INPUT));
  return properties.composed(it, { kind: "array", args }, node);
}

/** Whether each key can be computed from one relation, before any join has dropped its rows. */
function hasOwnKeys(graph: JoinGraph, context: RuleContext): boolean {
  return graph.classes.every(({ keys, isScalar }) =>
    keys.every(({ set, expression }) => {
      if (!isOne(set)) return false;
      const leaf = leafOf(graph, set);
      const key = within(leaf, expression, context);
      // A key that is compared alone is picked by its name, which never fails.
      return context.properties.isTotal(key, leaf.node) || (!isScalar && pathOf(key)?.length === 1);
    }),
  );
}

function relationsOf({ keys }: KeyClass): number {
  return keys.reduce((all, { set }) => all | set, 0);
}

/** The estimated rows of the join of each set of relations. */
function cardinalities(graph: JoinGraph, context: RuleContext): number[] {
  const { cardinality } = context;
  const classes = graph.classes.map((each) => {
    const domains = new Map<number, Domain>();
    for (const { set, expression } of each.keys) {
      const leaf = leafOf(graph, set);
      domains.set(set, cardinality.domainOf(leaf.node, within(leaf, expression, context)));
    }
    return { set: relationsOf(each), domains, keys: commonKeys([...domains.values()]) };
  });
  const rows = [1];
  for (let set = 1; set < 1 << graph.relations.length; set++) {
    const [added, others] = [set & -set, set & (set - 1)];
    const linking = classes.filter((it) => it.set & added && it.set & others);
    // The parts of a composite key are not independent: a table has no more keys than rows.
    const excesses = graph.relations.map((_, partner) => {
      const shared = linking.filter((it) => it.set & others & (1 << partner));
      const tables = [added, 1 << partner].map((it) => shared[0]?.domains.get(it)?.rows ?? 1);
      return product(shared.map((it) => it.keys)) / Math.min(...tables);
    });
    const keys = product(linking.map((it) => it.keys)) / Math.max(1, ...excesses);
    const filters = graph.predicates.filter(
      (it) => !it.isKey && it.set & added && !(it.set & ~set),
    );
    const pairs = rows[others]! * cardinality.rowsOf(graph.relations[Math.log2(added)]!);
    rows.push((pairs / keys) * SELECTIVITY ** filters.length);
  }
  return rows;
}

/** By set of relations. */
interface Sizes {
  readonly rows: readonly number[];
  readonly buildCosts: readonly number[];
}

function buildCostsOf(
  root: PlanNode,
  graph: JoinGraph,
  { nodes, properties, cardinality }: RuleContext,
): number[] {
  const read = inputUse(graph.result, readOf(root, nodes, properties));
  const costs = [BUILD_COST];
  for (const [index, relation] of graph.relations.entries()) {
    const strings = stringsIn(properties.typeOf(relation), fieldOf(read, String(index)));
    const added = cardinality.rowsOf(relation) > CODED_ROWS_MAX ? STRING_COST * strings : 0;
    costs.push(...costs.map((cost) => cost + added));
  }
  return costs;
}

function costOf({ rows, buildCosts }: Sizes, one: number, other: number): number {
  const [build, probe] = rows[one]! <= rows[other]! ? [one, other] : [other, one];
  const resultCost = rows[build]! > BROADCAST_RECORDS_MAX ? BUILD_COST : 1;
  return buildCosts[build]! * rows[build]! + rows[probe]! + resultCost * rows[one | other]!;
}

/** `builds` has, for each set, the smaller side of the last join in its cheapest tree. */
function search({ classes }: JoinGraph, sizes: Sizes) {
  const { rows } = sizes;
  const sets = classes.map(relationsOf);
  const costs = rows.map((_, set) => (isOne(set) ? 0 : Number.POSITIVE_INFINITY));
  const builds = rows.map(() => 0);
  for (let set = 3; set < rows.length; set++) {
    for (let build = (set - 1) & set; build > 0; build = (build - 1) & set) {
      const probe = set - build;
      const cost = costs[build]! + costs[probe]! + costOf(sizes, build, probe);
      if (!(cost < costs[set]!) || rows[build]! > rows[probe]!) continue;
      const linking = classes.filter((_, at) => sets[at]! & build && sets[at]! & probe);
      if (linking.length === 1 || (linking.length > 1 && linking.every((it) => it.isScalar)))
        [costs[set], builds[set]] = [cost, build];
    }
  }
  return { cost: costs.at(-1)!, builds };
}

function treeOf(
  graph: JoinGraph,
  builds: number[],
  context: RuleContext,
  done: Set<PlanNode>,
): Tree {
  const open = new Set(graph.predicates);
  const joined = (sets: readonly [probe: number, build: number]): Tree => {
    const trees = sets.map(build);
    const linking = graph.classes.filter((it) => sets.every((set) => relationsOf(it) & set));
    const keys = sets.map((set) => {
      // A composite key that comes from one table has the better estimate.
      const from = linking.reduce((all, it) => all & relationsOf(it), set);
      return linking.map((it) => it.keys.find((key) => key.set & (from & -from || set))!);
    });
    const [key, otherKey] = trees.map((tree, port) => {
      const args = keys[port]!.map(({ expression }) => within(tree, expression, context));
      return context.properties.pickerOf(args.length === 1 ? args[0]! : { kind: "array", args });
    });
    // It stands for the call that first brought these keys together.
    const both = keys[0]![0]!.set | keys[1]![0]!.set;
    const call = graph.joins.find(({ left, right }) => left & both && right & both)!.node;
    const node = {
      ...call,
      left: trees[0]!.node,
      right: trees[1]!.node,
      key: key!,
      otherKey: otherKey!,
    };
    done.add(node);
    const paths = graph.relations.map((_, index) => {
      const port = (sets[1] >> index) & 1;
      return [String(port), ...trees[port]!.paths[index]!];
    });
    return { node, paths };
  };
  const build = (set: number): Tree => {
    let tree = isOne(set) ? leafOf(graph, set) : joined([set - builds[set]!, builds[set]!]);
    for (const predicate of open) {
      if (predicate.set & ~set) continue;
      open.delete(predicate);
      const expression = within(tree, predicate.expression, context);
      tree = { ...tree, node: filtered(tree.node, { ...predicate, expression }, context) };
    }
    return tree;
  };
  return build(builds.length - 1);
}
