/**
 * Gives each input of a join or a `concat`, and each side, its own scan of a Parquet table that they
 * share. One of them must wait for the other, and reading a few columns again costs less than
 * storing them. Each scan can then also have its own predicates.
 */

import { inputsOf, mapInputs, nodesUnder, type PlanNode } from "../logical/plan.ts";
import type { Rule } from "./rule.ts";

export const separateScans: Rule = {
  name: "separate scans",
  rewrite(node, { properties, isShared, mayRescan }) {
    const inputs = inputsOf(node);
    if (!mayRescan || inputs.length < 2 || node.kind === "repeat") return undefined;
    return mapInputs(node, (input, port) => {
      const others = new Set(nodesUnder(...inputs.toSpliced(port, 1)).map(({ site }) => site));
      const copyOf = (it: PlanNode): PlanNode | undefined => {
        if (it.kind === "files")
          return it.format.name.startsWith("parquet") && others.has(it.site)
            ? { ...it }
            : undefined;
        if (it.kind !== "select" && (it.kind !== "map" || it.sides.size > 0)) return undefined;
        const parent = copyOf(it.parent);
        return parent && properties.isTransparent(it) ? { ...it, parent } : undefined;
      };
      const separated = (it: PlanNode): PlanNode => {
        if (isShared(it)) return copyOf(it) ?? it;
        // The shuffles below a `concat` can run side by side.
        const waits = node.kind !== "concat" || /^(map|select|filter|flatMap)$/.test(it.kind);
        return waits ? mapInputs(it, separated) : it;
      };
      return separated(input);
    });
  },
};
