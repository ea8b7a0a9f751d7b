/**
 * Splits an outer join that keeps the unmatched rows of a small side. Those are known only after
 * all rows of the large side, so both sides would be shuffled. Instead, the large side probes the
 * small one, and an anti join with its distinct keys adds the rest.
 */

import { BROADCAST_RECORDS_MAX } from "../../../../base/limits.ts";
import { INPUT, UNDEFINED } from "../../expressions/expression.ts";
import { field } from "../../expressions/tree.ts";
import type { NodeOf, PlanNode } from "../../logical/plan.ts";
import type { Rule } from "../rule.ts";
import { rescanOf } from "../separate-scans.ts";
import { withDistinctKeys } from "./key-deduplication.ts";

/** The large side has at least this many rows for each of the small one. */
const RATIO_MIN = 16;
const SMALL_ROWS_MAX = BROADCAST_RECORDS_MAX / 4;
const PAIRS_MIN = 1_000_000;

type Join = NodeOf<"join">;

export const outerJoinSplitting: Rule = {
  name: "outer join splitting",
  rewrite(node, context) {
    const { properties, cardinality, skipsNoRecord } = context;
    if (node.kind !== "join" || !/^(left|full)Join$/.test(node.how) || !skipsNoRecord)
      return undefined;
    const isFull = node.how === "fullJoin";
    const isSwapped = isFull && cardinality.rowsOf(node.right) < cardinality.rowsOf(node.left);
    // Its left side is the small one.
    const join = isSwapped ? swapped(node) : node;
    const small = cardinality.rowsOf(join.left);
    const large = Math.min(cardinality.rowsOf(join.right), cardinality.rowsOf(join));
    if (!(small <= SMALL_ROWS_MAX && large >= Math.max(PAIRS_MIN, RATIO_MIN * small)))
      return undefined;
    if (!properties.isTransparent(join, 0) || !properties.isTransparent(join, 1)) return undefined;

    const { site } = node;
    let matched: PlanNode = isFull
      ? { ...swapped(join), how: "leftJoin", method: "" }
      : { ...join, how: "join", method: "" };
    if (isFull && !isSwapped) {
      const args = [field(INPUT, "1"), field(INPUT, "0")];
      matched = properties.projection(matched, { kind: "array", args }, site);
    }
    const right = rescanOf(join.right, properties) ?? join.right;
    // It sees all keys of both sides, so it stands for the call, and checks their types.
    const rest = withDistinctKeys({ ...join, how: "antiJoin", right }, properties);
    const args = isSwapped ? [UNDEFINED, INPUT] : [INPUT, UNDEFINED];
    const padded = properties.projection(rest, { kind: "array", args }, site);
    return { kind: "concat", method: "", site, parents: [matched, padded] };
  },
};

function swapped(join: Join): Join {
  return { ...join, left: join.right, right: join.left, key: join.otherKey, otherKey: join.key };
}
