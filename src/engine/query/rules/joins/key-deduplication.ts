/**
 * Reduces the right side of a semi join or an anti join to its distinct keys, if they repeat. Map
 * tasks then drop the repeats, and the side is small enough to be broadcast.
 */

import type { NodeOf } from "../../logical/plan.ts";
import type { Properties } from "../../logical/properties.ts";
import type { Rule } from "../rule.ts";

/** The extra shuffle must leave at most this share of at least this many rows. */
const SHARE_MAX = 1 / 16;
const ROWS_MIN = 1_000_000;

type Join = NodeOf<"join">;

export const keyDeduplication: Rule = {
  name: "key deduplication",
  rewrite(join, { properties, cardinality, skipsNoRecord }) {
    if (join.kind !== "join" || !/^(semi|anti)Join$/.test(join.how)) return undefined;
    if (join.isRuntimeFilter || !skipsNoRecord || !properties.isTransparent(join, 1))
      return undefined;
    const rows = cardinality.rowsOf(join.right);
    const pays = rows >= ROWS_MIN && cardinality.keysOf(join) <= SHARE_MAX * rows;
    return pays ? withDistinctKeys(join, properties) : undefined;
  },
};

/** The right key must be total. One that is a name keeps it, for messages. */
export function withDistinctKeys(join: Join, properties: Properties): Join {
  const { site } = join;
  const name = typeof join.otherKey === "string" ? join.otherKey : "key";
  const parts = [{ name, value: properties.evaluatedBy(join, 1)[0]! }];
  const by = name === join.otherKey ? [name] : properties.functionOf({ kind: "object", parts });
  const fields = { key: { by, site }, measures: [], orders: [] };
  const right = { kind: "aggregate", method: "", site, parent: join.right, ...fields } as const;
  return { ...join, right, otherKey: name };
}
