/**
 * Aggregates one side of a join by its key first, if the measures read only that side and the
 * groups only the other (Yan and Larson, "Eager Aggregation and Lazy Aggregation", 1995).
 *
 * It takes counts, minima and maxima. A sum is rounded once, so partial sums would change it.
 */

import type { MeasureNode } from "../../../../api/dataset/nodes.ts";
import { BROADCAST_RECORDS_MAX } from "../../../../base/limits.ts";
import { constant, type Expression, INPUT, operator } from "../../expressions/expression.ts";
import { field, pathsOf } from "../../expressions/tree.ts";
import { typeOf } from "../../expressions/typing.ts";
import { keyKindOf } from "../../expressions/value-type.ts";
import { inputsOf, type NodeOf, type PlanNode } from "../../logical/plan.ts";
import { isPadded, SCALAR_KEYS } from "../../logical/routes.ts";
import type { Rule, RuleContext } from "../rule.ts";

/** The extra shuffle must leave at most this share of at least this many pairs. */
const SHARE_MAX = 0.25;
const PAIRS_MIN = 100_000;

export const partialAggregation: Rule = {
  name: "partial aggregation",
  rewrite(node, context) {
    if (node.kind !== "aggregate" || node.orders.length > 0) return undefined;
    const join = node.parent;
    if (join.kind !== "join" || context.isShared(join)) return undefined;
    const ports = join.how === "join" ? [1, 0] : join.how === "leftJoin" ? [1] : [];
    const port = ports.find(
      (it) => isSplittable(node, join, it, context) && pays(join, it, context),
    );
    return port === undefined ? undefined : split(node, join, port, context);
  },
};

type Aggregate = NodeOf<"aggregate">;
type Join = NodeOf<"join">;

function isSplittable(
  node: Aggregate,
  join: Join,
  port: number,
  { properties, skipsNoRecord }: RuleContext,
) {
  const input = inputsOf(join)[port]!;
  const reads = (it: Expression, side: number) =>
    pathsOf(it).every(([name]) => name === String(side));
  const isOwn = ({ kind, by }: MeasureNode): boolean => {
    const value = by === undefined ? constant(true) : properties.picked(by, join);
    const type = typeOf(value, properties.typeOf(join)).kind;
    const isExtreme = (kind === "min" || kind === "max") && (type === "number" || type === "date");
    if (!(kind === "count" || isExtreme) || !reads(value, port)) return false;
    // Below the join it also gets missing records, which find no match.
    const below = properties.composed(value, { kind: "array", args: [INPUT, INPUT] }, input);
    return properties.isTotal(below, input);
  };
  const key = properties.evaluatedBy(join, port)[0]!;
  return (
    node.measures.every(isOwn) &&
    properties.isTransparent(node) &&
    properties.isTransparent(join, port) &&
    // A record with an invalid key can be skipped only before it is in a group.
    (skipsNoRecord || SCALAR_KEYS.has(keyKindOf(typeOf(key, properties.typeOf(input))))) &&
    reads(properties.keyOf(node.key?.by ?? [], join), 1 - port)
  );
}

function pays(join: Join, port: number, { cardinality }: RuleContext): boolean {
  const [rows, pairs] = [cardinality.rowsOf(inputsOf(join)[port]!), cardinality.rowsOf(join)];
  const others = cardinality.rowsOf(inputsOf(join)[1 - port]!);
  // Rows that probe a small table for one match each are as quickly joined as aggregated.
  const isCostly = isPadded(join, port) || pairs > 2 * rows || others > BROADCAST_RECORDS_MAX;
  return (
    isCostly &&
    pairs >= Math.max(PAIRS_MIN, rows / 2) &&
    cardinality.keysOf(join) <= SHARE_MAX * rows
  );
}

function split(node: Aggregate, join: Join, port: number, { properties }: RuleContext): PlanNode {
  const parent = inputsOf(join)[port]!;
  const valueFor = ({ by }: MeasureNode, record: Expression, input: PlanNode) =>
    by === undefined
      ? constant(true)
      : properties.composed(
          properties.picked(by, join),
          { kind: "array", args: [record, record] },
          input,
        );
  const parts = [{ name: "key", value: properties.evaluatedBy(join, port)[0]! }];
  const partial: Aggregate = {
    ...node,
    parent,
    key: {
      by: properties.functionOf({ kind: "object", parts }),
      site: node.key?.site ?? node.site,
    },
    measures: node.measures.map((measure) => ({
      ...measure,
      name: `partial_${measure.name}`,
      by:
        measure.by === undefined
          ? undefined
          : properties.functionOf(valueFor(measure, INPUT, parent)),
    })),
  };
  const side = field(INPUT, String(port));
  const measures = node.measures.map((measure, index): MeasureNode => {
    const isCount = measure.kind === "count";
    let value = field(side, partial.measures[index]!.name);
    if (isPadded(join, port)) {
      const alone = valueFor(measure, constant(undefined), join);
      const padding = isCount ? operator("?:", alone, constant(1), constant(0)) : alone;
      value = operator("?:", operator("===", side, constant(undefined)), padding, value);
    }
    return { ...measure, kind: isCount ? "sum" : measure.kind, by: properties.functionOf(value) };
  });
  const sides = port === 0 ? { left: partial, key: "key" } : { right: partial, otherKey: "key" };
  return { ...node, parent: { ...join, ...sides }, measures };
}
