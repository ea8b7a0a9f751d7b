/**
 * Turns `sortBy(order).distinct(key)` into the first record of each group. Map tasks then drop the
 * others, and no shuffle sorts them all.
 */

import { simplified } from "./joins/key-simplification.ts";
import type { Rule } from "./rule.ts";

export const sortedDistinct: Rule = {
  name: "sorted distinct",
  rewrite(node, { properties, isShared }) {
    if (node.kind !== "distinct" || node.parent.kind !== "sort" || isShared(node.parent))
      return undefined;
    const [{ site }, { parent, orders }] = [node, node.parent];
    const by = node.by.map((it) => simplified(it, parent, properties));
    if (by.length === 0 || !by.every((it) => typeof it === "string")) return undefined;
    return {
      kind: "groups",
      parent,
      key: { by, site },
      orders,
      each: 1,
      sides: new Map(),
      method: "take",
      site,
    };
  },
};
