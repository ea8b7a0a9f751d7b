/** Lets a rule change the join or window below a filter, knowing which of its rows are wanted. */

import type { Expression } from "../expressions/expression.ts";
import type { PlanNode } from "../logical/plan.ts";
import { allOf, conjunctsOf } from "../logical/predicates.ts";
import { routesOf } from "../logical/routes.ts";
import type { RuleContext } from "./rule.ts";

/**
 * Descends from a filter through projections and filters. `change` gets the join or window below,
 * and conjuncts on its records. A record that fails one of them has no effect, so the node may drop
 * it. The filter stays.
 */
export function withChangedInput(
  filter: PlanNode,
  { properties, isShared }: RuleContext,
  change: (node: PlanNode, conjuncts: readonly Expression[]) => PlanNode | undefined,
): PlanNode | undefined {
  if (filter.kind !== "filter") return undefined;
  const changed = (node: PlanNode, wanted: () => Expression[]): PlanNode | undefined => {
    if (isShared(node)) return undefined;
    if (node.kind === "join" || node.kind === "window") return change(node, wanted());
    if (node.kind !== "map" && node.kind !== "select" && node.kind !== "filter") return undefined;
    const below = () =>
      wanted().flatMap((it) => routesOf(node, it, properties)[0]?.expression ?? []);
    const parent = changed(node.parent, below);
    return parent && properties.isTransparent(node) ? { ...node, parent } : undefined;
  };
  const parent = changed(filter.parent, () => {
    const conjuncts = conjunctsOf(properties.expressionOf(filter));
    while (conjuncts.length > 0 && !properties.isTotal(allOf(conjuncts), filter.parent))
      conjuncts.pop();
    return conjuncts;
  });
  return parent && { ...filter, parent };
}
