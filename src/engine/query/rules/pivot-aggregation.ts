/**
 * Turns the two aggregates of a pivot into one with a conditional measure for each value. That
 * costs each record a test for each value, and spares each cell a second shuffle.
 */

import type { MeasureNode } from "../../../api/dataset/nodes.ts";
import { constant, operator, sequence, UNDEFINED } from "../expressions/expression.ts";
import { isMovable } from "../expressions/tree.ts";
import { typeOf } from "../expressions/typing.ts";
import { keyKindOf } from "../expressions/value-type.ts";
import { isPivoted, type NodeOf, type PlanNode } from "../logical/plan.ts";
import type { Rule, RuleContext } from "./rule.ts";

/** All but `first` skip missing values, and give for none what a pivot has without a cell. */
const MEASURES = /^(count(Distinct)?|sum|average|min|max|first|standardDeviation|quantile)$/;
const VALUES_MAX = 64;
const CELLS_MIN = 20_000;
/** A cell of the two aggregates costs as much as so many tests. */
const CELL_COST = 100;

export const pivotAggregation: Rule = {
  name: "pivot aggregation",
  rewrite(node, context) {
    const { properties, skipsNoRecord, isShared } = context;
    const cells = manyCellsOf(node, context);
    if (node.kind !== "aggregate" || cells === undefined || !skipsNoRecord) return undefined;
    const [check, { parent }, measure] = [
      node.parent as NodeOf<"filter">,
      cells,
      cells.measures[0]!,
    ];
    if (isShared(check) || isShared(cells)) return undefined;
    const found = properties.picked(check.field!, parent);
    const value = measure.by === undefined ? undefined : properties.picked(measure.by, parent);
    const measures = node.measures.map(({ name, pivoted }): MeasureNode => {
      const test = operator("===", found, constant(pivoted));
      if (measure.kind === "first") {
        const key = properties.functionOf(operator("?:", test, constant(0), UNDEFINED));
        return { ...measure, name, kind: "minBy", key };
      }
      const by = value ? sequence([value], operator("?:", test, value, UNDEFINED)) : test;
      return { ...measure, name, by: properties.functionOf(by) };
    });
    return { ...cells, parent: { ...check, parent }, key: node.key, measures };
  },
};

/** The first aggregate of a pivot, if the rule can replace it, and that pays. */
export function manyCellsOf(
  node: PlanNode,
  { properties, cardinality }: Pick<RuleContext, "properties" | "cardinality">,
): NodeOf<"aggregate"> | undefined {
  if (node.kind !== "aggregate" || !isPivoted(node)) return undefined;
  const check = node.parent;
  if (check.kind !== "filter" || check.method !== "pivot" || check.parent.kind !== "aggregate")
    return undefined;
  const [cells, values] = [check.parent, node.measures.map((it) => it.pivoted)];
  if (cells.orders.length > 0 || !MEASURES.test(cells.measures[0]!.kind)) return undefined;
  const { parent } = cells;
  if (!properties.evaluatedBy(cells).every((it) => isMovable(it))) return undefined;
  // A pivot also takes 7n for 7.
  const kind = keyKindOf(
    typeOf(properties.picked(check.field!, parent), properties.typeOf(parent)),
  );
  const isExact = (it: unknown) =>
    typeof it === "string" ||
    (typeof it === kind && Number.isSafeInteger(Number(it)) && kind !== "bigint");
  if (values.length > VALUES_MAX || !values.every(isExact)) return undefined;
  const tests = cardinality.rowsOf(parent) * values.length;
  return cardinality.rowsOf(cells) >= Math.max(CELLS_MIN, tests / CELL_COST) ? cells : undefined;
}
