/**
 * Turns a `countDistinct` over all records into a `distinct` and a count. Otherwise one reduce task
 * would get all its values. A join puts the results back into one record.
 */

import type { MeasureNode } from "../../../api/dataset/nodes.ts";
import { constant, type Expression, INPUT, operator } from "../expressions/expression.ts";
import { field } from "../expressions/tree.ts";
import { countsAllValues, type NodeOf, type PlanNode } from "../logical/plan.ts";
import type { Properties } from "../logical/properties.ts";
import type { Rule, RuleContext } from "./rule.ts";

/** One task counts fewer values in less time than a further step takes. */
const VALUES_MIN = 500_000;

type Aggregate = NodeOf<"aggregate">;

export const distinctAggregation: Rule = {
  name: "distinct aggregation",
  rewrite(node, context) {
    const { properties } = context;
    const large = largeCounts(node, context);
    if (node.kind !== "aggregate" || large.length === 0) return undefined;
    const others = node.measures.filter((it) => !large.includes(it));
    const parts: PlanNode[] = large.map((it) => counted(node, it, properties));
    if (others.length > 0) parts.push({ ...node, measures: others });
    if (parts.length === 1) return parts[0];
    const [{ site }, key] = [node, properties.functionOf(constant(0))];
    const pair = { kind: "join", how: "join", method: "", site, key, otherKey: key } as const;
    const joined = parts.reduceRight((right, left) => ({ ...pair, left, right }));
    const fields = node.measures.map((it) => {
      const index = large.includes(it) ? large.indexOf(it) : large.length;
      return { name: it.name, value: field(partAt(index, parts.length), it.name) };
    });
    return properties.projection(joined, { kind: "object", parts: fields }, site);
  },
};

/** The measures that the rule would take out. It asks for the statistics of all candidates. */
export function largeCounts(
  node: PlanNode,
  { properties, cardinality }: Pick<RuleContext, "properties" | "cardinality">,
): MeasureNode[] {
  if (!countsAllValues(node) || !properties.isTransparent(node)) return [];
  return node.measures.filter(({ kind, by }) => {
    if (kind !== "countDistinct") return false;
    const { distinct } = cardinality.domainOf(node.parent, properties.picked(by!, node.parent));
    return Math.min(cardinality.rowsOf(node.parent), distinct) >= VALUES_MIN;
  });
}

/** Only a flag travels beside each key, and a long key as its hash. */
function counted(node: Aggregate, measure: MeasureNode, properties: Properties): Aggregate {
  const [value, { site }] = [properties.picked(measure.by!, node.parent), measure];
  const parts = [
    { name: "value", value },
    { name: "counts", value: operator("!=", value, constant(null)) },
  ];
  const values = properties.projection(node.parent, { kind: "object", parts }, site);
  const parent = {
    kind: "distinct",
    method: "distinct",
    site,
    parent: values,
    by: ["value"],
  } as const;
  return { ...node, parent, measures: [{ ...measure, kind: "count", by: "counts" }], orders: [] };
}

/** Of the record `[a, [b, [c, d]]]`, which has so many parts. */
function partAt(index: number, count: number): Expression {
  let part: Expression = INPUT;
  for (let level = 0; level < index; level++) part = field(part, "1");
  return index === count - 1 ? part : field(part, "0");
}
