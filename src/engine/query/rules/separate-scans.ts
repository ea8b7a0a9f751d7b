/**
 * Gives each input of a join or a `concat`, and each side, its own scan of a Parquet table that
 * they share. One of them must wait for the other, and reading a few columns again costs less than
 * storing them. Each scan can then also have its own predicates.
 */

import { inputsOf, mapInputs, nodesUnder, type PlanNode } from "../logical/plan.ts";
import type { Properties } from "../logical/properties.ts";
import type { Rule } from "./rule.ts";

/** By the nodes of a plan: what each side has become, so that all its readers still share it. */
const sidesIn = new WeakMap<object, Map<PlanNode, PlanNode>>();

export const separateScans: Rule = {
  name: "separate scans",
  rewrite(node, { properties, isShared, skipsNoRecord, nodes }) {
    const inputs = inputsOf(node);
    if (!skipsNoRecord || inputs.length < 2 || node.kind === "repeat") return undefined;
    return mapInputs(node, (input, port) => {
      const others = new Set(nodesUnder(...inputs.toSpliced(port, 1)).map(({ site }) => site));
      const separated = (it: PlanNode): PlanNode => {
        if (isShared(it))
          return (others.has(nodesUnder(it)[0]!.site) && rescanOf(it, properties)) || it;
        // The shuffles below a `concat` can run side by side.
        const waits = node.kind !== "concat" || /^(map|select|filter|flatMap)$/.test(it.kind);
        return waits ? mapInputs(it, separated) : it;
      };
      if (port === 0 || !("sides" in node)) return separated(input);
      const sides = sidesIn.get(nodes) ?? new Map<PlanNode, PlanNode>();
      if (!sides.has(input)) sidesIn.set(nodes, sides.set(input, separated(input)));
      return sides.get(input)!;
    });
  },
};

/** A copy of a Parquet scan and its projections; undefined for any other node. */
export function rescanOf(node: PlanNode, properties: Properties): PlanNode | undefined {
  if (node.kind === "files")
    return node.format.name.startsWith("parquet") ? { ...node } : undefined;
  if (node.kind !== "select" && (node.kind !== "map" || node.sides.size > 0)) return undefined;
  const parent = rescanOf(node.parent, properties);
  return parent && properties.isTransparent(node) ? { ...node, parent } : undefined;
}
