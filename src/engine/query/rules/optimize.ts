/** The list of optimizer rules, and the loop that applies each of them to a plan once. */

import type { Cardinality } from "../logical/cardinality.ts";
import { inputsOf, type LogicalPlan, mapInputs, nodesOf, type PlanNode } from "../logical/plan.ts";
import type { Properties } from "../logical/properties.ts";
import { disjunctionPushdown } from "./disjunction-pushdown.ts";
import { distinctAggregation } from "./distinct-aggregation.ts";
import { distinctCounting } from "./distinct-counting.ts";
import { antiJoin } from "./joins/anti-join.ts";
import { joinOrder } from "./joins/join-order.ts";
import { keyDeduplication } from "./joins/key-deduplication.ts";
import { keyInference } from "./joins/key-inference.ts";
import { keySimplification } from "./joins/key-simplification.ts";
import { outerJoinSplitting } from "./joins/outer-join-splitting.ts";
import { partialAggregation } from "./joins/partial-aggregation.ts";
import { runtimeFilters } from "./joins/runtime-filters.ts";
import { limitPushdown } from "./limit-pushdown.ts";
import { pivotAggregation } from "./pivot-aggregation.ts";
import { costlyPushdown, predicatePushdown } from "./predicate-pushdown.ts";
import { quantileSharing } from "./quantile-sharing.ts";
import { rankLimit } from "./rank-limit.ts";
import type { Rule } from "./rule.ts";
import { separateScans } from "./separate-scans.ts";
import { sortElimination } from "./sort-elimination.ts";
import { sortedDistinct } from "./sorted-distinct.ts";
import { spreadPruning } from "./spread-pruning.ts";
import { subplanReuse } from "./subplan-reuse.ts";
import { windowAggregation } from "./window-aggregation.ts";

/** These always pay. They run first, and so decide which statistics are needed. */
export const HEURISTIC_RULES: readonly Rule[] = [
  keySimplification,
  separateScans,
  predicatePushdown,
  disjunctionPushdown,
  antiJoin,
  limitPushdown,
  sortedDistinct,
  sortElimination,
  rankLimit,
  subplanReuse,
  spreadPruning,
  quantileSharing,
];

export const COST_BASED_RULES: readonly Rule[] = [
  costlyPushdown,
  windowAggregation,
  joinOrder,
  keyInference,
  partialAggregation,
  runtimeFilters,
  keyDeduplication,
  outerJoinSplitting,
  distinctCounting,
  distinctAggregation,
  pivotAggregation,
];

export interface Optimized extends LogicalPlan {
  /** The names of the rules that have changed it. */
  readonly rules?: readonly string[];
}

export interface OptimizerOptions {
  readonly properties: Properties;
  readonly cardinality: Cardinality;
  readonly skipsNoRecord: boolean;
  /** Nodes that have run. They stay as they are, with all below them. */
  readonly finished?: ReadonlySet<PlanNode>;
}

export function optimize(
  plan: Optimized,
  rules: readonly Rule[],
  options: OptimizerOptions,
): Optimized {
  return rules.reduce((current, rule) => applied(current, rule, options), plan);
}

function applied(plan: Optimized, rule: Rule, options: OptimizerOptions): Optimized {
  const nodes = nodesOf(plan);
  const [read, shared] = [new Set<PlanNode>(), new Set(options.finished)];
  for (const node of [...plan.outputs.map(({ of }) => of), ...nodes.flatMap(inputsOf)])
    (read.has(node) ? shared : read).add(node);
  const context = { ...options, nodes, isShared: (node: PlanNode) => shared.has(node) };
  const rewrite = (node: PlanNode): PlanNode => {
    const given = rule.isTopDown ? node : mapInputs(node, visit);
    const result = rule.rewrite(given, context) ?? given;
    if (!rule.isTopDown) return result;
    return result !== node && read.has(result) ? visit(result) : mapInputs(result, visit);
  };
  const results = new Map<PlanNode, PlanNode>();
  const visit = (node: PlanNode): PlanNode => {
    if (options.finished?.has(node)) return node;
    if (results.has(node)) return results.get(node)!;
    const result = rewrite(node);
    if (shared.has(node)) shared.add(result);
    results.set(node, result);
    return result;
  };
  if (plan.outputs.every(({ of }) => visit(of) === of)) return plan;
  const outputs = plan.outputs.map((output) => ({ ...output, of: visit(output.of) }));
  return { ...plan, outputs, rules: [...(plan.rules ?? []), rule.name] };
}
