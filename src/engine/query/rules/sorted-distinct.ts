/**
 * Turns `sortBy(order).distinct(key)` into the first record of each group. Map tasks then drop the
 * others, and no shuffle sorts them all.
 */

import type { Picker } from "../../../api/dataset/nodes.ts";
import { isMovable } from "../expressions/tree.ts";
import { simplified } from "./joins/key-simplification.ts";
import type { Rule } from "./rule.ts";

export const sortedDistinct: Rule = {
  name: "sorted distinct",
  rewrite(node, { properties, isShared, skipsNoRecord }) {
    if (node.kind !== "distinct" || node.parent.kind !== "sort" || isShared(node.parent))
      return undefined;
    const [{ site }, { parent, orders }] = [node, node.parent];
    const by = node.by.map((it) => simplified(it, parent, properties));
    // They get the records in another order, and before these have been copied.
    const mayMove = (it: Picker) =>
      typeof it === "string" ||
      (skipsNoRecord && isMovable(properties.picked(it, parent), properties.typeOf(parent)));
    if (by.length === 0 || !by.every(mayMove)) return undefined;
    return {
      kind: "groups",
      parent,
      key: { by, site },
      orders,
      each: 1,
      sides: new Map(),
      method: "distinct",
      site,
    };
  },
};
