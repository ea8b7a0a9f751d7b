/**
 * Turns the two aggregates of a pivot into one with a conditional measure for each value. That
 * costs each record a test for each value, and spares each cell a second shuffle. If both
 * must stay, the second one gets functions that can be compiled.
 */

import type { MeasureNode, Picker } from "../../../api/dataset/nodes.ts";
import { CELL } from "../../../api/dataset/pivot.ts";
import { constant, type Expression, operator, UNDEFINED } from "../expressions/expression.ts";
import { typeOf } from "../expressions/typing.ts";
import { keyKindOf } from "../expressions/value-type.ts";
import { isPivoted, type NodeOf, type PlanNode } from "../logical/plan.ts";
import type { Properties } from "../logical/properties.ts";
import type { Rule, RuleContext } from "./rule.ts";

/** These skip missing values, and give for none what a pivot has without a cell. */
const SKIPPING = /^(count(Distinct)?|sum|average|min|max|standardDeviation|quantile)$/;
const VALUES_MAX = 64;
const CELLS_MIN = 20_000;
/** A cell of the two aggregates costs as much as so many tests. */
const CELL_COST = 100;

type Aggregate = NodeOf<"aggregate">;

export const pivotAggregation: Rule = {
  name: "pivot aggregation",
  rewrite(node, context) {
    const cells = manyCellsOf(node, context);
    if (node.kind !== "aggregate" || cells === undefined) return undefined;
    const [{ properties }, check] = [context, node.parent as NodeOf<"filter">];
    const own = cells.measures[0]!;
    const isMerged =
      !context.isShared(check) &&
      isAsWritten(cells, node, check.field!) &&
      mayMerge(cells, node.measures.length, context);
    const input = isMerged ? cells.parent : check;
    const measures = node.measures.map(({ name, kind, site, pivoted }) => {
      const test = operator("===", properties.picked(check.field!, input), constant(pivoted));
      const ofCell: MeasureNode = {
        name,
        site,
        kind: kind === "sum" ? kind : "first",
        by: CELL,
      };
      return conditional(isMerged ? { ...own, name } : ofCell, test, input, properties);
    });
    if (!isMerged) return { ...node, measures };
    return { ...cells, parent: { ...check, parent: input }, key: node.key, measures };
  },
};

/** Other rules may have added measures, changed the key, or split the aggregate around a join. */
function isAsWritten({ key, measures }: Aggregate, second: Aggregate, field: string): boolean {
  const names = [...new Set([second.key!.by, field].flat())];
  const hasKey = JSON.stringify(key?.by) === JSON.stringify(names);
  return (
    hasKey &&
    measures.length === 1 &&
    (measures[0]!.kind !== "sum" || measures[0]!.isNullable === true)
  );
}

function mayMerge(cells: Aggregate, values: number, context: RuleContext): boolean {
  const { properties, cardinality, skipsNoRecord, isShared } = context;
  const { kind, end } = cells.measures[0]!;
  const isKnown = SKIPPING.test(kind) || (/^(first|minBy|maxBy)$/.test(kind) && !end);
  if (!isKnown || cells.orders.length > 0 || !skipsNoRecord || isShared(cells)) return false;
  const pays = cardinality.rowsOf(cells) * CELL_COST >= cardinality.rowsOf(cells.parent) * values;
  return pays && properties.isTransparent(cells);
}

/** The measure of the records that pass the test. */
function conditional(
  measure: MeasureNode,
  test: Expression,
  input: PlanNode,
  properties: Properties,
): MeasureNode {
  const tested = (by: Picker | undefined) => {
    const value = by === undefined ? constant(1) : properties.picked(by, input);
    return properties.functionOf(operator("?:", test, value, UNDEFINED));
  };
  const { kind, by, key } = measure;
  if (SKIPPING.test(kind))
    return { ...measure, by: by === undefined ? properties.functionOf(test) : tested(by) };
  return { ...measure, kind: kind === "first" ? "minBy" : kind, key: tested(key) };
}

/** The first aggregate of a pivot, if it has many cells, whose values `===` finds. */
export function manyCellsOf(
  node: PlanNode,
  { properties, cardinality }: Pick<RuleContext, "properties" | "cardinality">,
): Aggregate | undefined {
  if (node.kind !== "aggregate" || !isPivoted(node)) return undefined;
  const check = node.parent;
  if (check.kind !== "filter" || check.method !== "pivot" || check.parent.kind !== "aggregate")
    return undefined;
  const [cells, values] = [check.parent, node.measures.map((it) => it.pivoted)];
  // A pivot also takes 7n for 7.
  const kind = keyKindOf(typeOf(properties.picked(check.field!, cells), properties.typeOf(cells)));
  const isExact = (it: unknown) =>
    typeof it === "string" ||
    (typeof it === kind && Number.isSafeInteger(Number(it)) && kind !== "bigint");
  if (values.length > VALUES_MAX || !values.every(isExact)) return undefined;
  return cardinality.rowsOf(cells) >= CELLS_MIN ? cells : undefined;
}
