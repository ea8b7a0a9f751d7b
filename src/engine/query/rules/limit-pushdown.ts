/** Moves a `take` below projections to its `sortBy`. The two then run as a top-k in each task. */

import type { PlanNode } from "../logical/plan.ts";
import type { Rule } from "./rule.ts";

export const limitPushdown: Rule = {
  name: "limit pushdown",
  rewrite(take, { properties, isShared }) {
    if (take.kind !== "take" || take.parent.kind === "sort") return undefined;
    const limited = (node: PlanNode): PlanNode | undefined => {
      if (isShared(node)) return undefined;
      if (node.kind === "sort") return { ...take, parent: node };
      if (node.kind !== "map" && node.kind !== "select") return undefined;
      const parent = properties.isTransparent(node) ? limited(node.parent) : undefined;
      return parent && { ...node, parent };
    };
    return limited(take.parent);
  },
};
