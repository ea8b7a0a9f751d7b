/**
 * Turns the two aggregates of a pivot into one with a conditional measure for each value. That
 * costs each record a test for each value, and spares each cell a second shuffle. If both
 * stay, the second one finds the column of each cell in a table.
 */

import type { MeasureNode, Picker } from "../../../api/dataset/nodes.ts";
import { CELL } from "../../../api/dataset/pivot.ts";
import {
  constant,
  type Expression,
  INPUT,
  operator,
  UNDEFINED,
} from "../expressions/expression.ts";
import { typeOf } from "../expressions/typing.ts";
import { keyKindOf, type ValueType } from "../expressions/value-type.ts";
import { field } from "../expressions/walk.ts";
import { isPivoted, type NodeOf, type PlanNode } from "../logical/plan.ts";
import type { Properties } from "../logical/properties.ts";
import type { Rule, RuleContext } from "./rule.ts";

/** These skip missing values, and give for none what a pivot has without a cell. */
const SKIPPING = /^(count(Distinct)?|sum|average|min|max|standardDeviation|quantile)$/;
/** As written, each cell is tested for each value. */
const TESTS_MIN = 20_000;
/** A cell of the two aggregates costs as much as so many tests. */
const CELL_COST = 8;

type Aggregate = NodeOf<"aggregate">;

export const pivotAggregation: Rule = {
  name: "pivot aggregation",
  rewrite(node, context) {
    const cells = manyCellsOf(node, context);
    if (node.kind !== "aggregate" || cells === undefined) return undefined;
    const [{ properties }, check] = [context, node.parent as NodeOf<"filter">];
    const isMerged =
      !context.isShared(check) &&
      isAsWritten(cells, node, check.field!) &&
      findsValues(node, properties.picked(check.field!, cells), properties.typeOf(cells)) &&
      mayMerge(cells, node.measures.length, context);
    if (!isMerged) return gathered(node, check.field!, properties);
    const [own, input] = [cells.measures[0]!, cells.parent];
    const measures = node.measures.map(({ name, pivoted }) => {
      const test = operator("===", properties.picked(check.field!, input), constant(pivoted));
      return conditional({ ...own, name }, test, input, properties);
    });
    return { ...cells, parent: { ...check, parent: input }, key: node.key, measures };
  },
};

/** The second aggregate with one measure for all values, and a projection that takes it apart. */
function gathered(node: Aggregate, key: string, properties: Properties): PlanNode {
  const [columns, { kind, site }] = [node.measures.map(({ name }) => name), node.measures[0]!];
  const isNullable = kind !== "sum";
  const all: MeasureNode = { name: CELL, kind: "pivot", by: CELL, key, columns, isNullable, site };
  const parts = [
    ...(node.key!.by as readonly string[]).map((name) => ({ name, value: field(INPUT, name) })),
    ...columns.map((name, at) => ({ name, value: field(field(INPUT, CELL), String(at)) })),
  ];
  return properties.projection({ ...node, measures: [all] }, { kind: "object", parts }, node.site);
}

/** Whether `===` finds the listed values. A pivot also takes 7n for 7. */
function findsValues({ measures }: Aggregate, found: Expression, record: ValueType): boolean {
  const kind = keyKindOf(typeOf(found, record));
  return measures.every(
    ({ pivoted: it }) =>
      typeof it === "string" ||
      (typeof it === kind && Number.isSafeInteger(Number(it)) && kind !== "bigint"),
  );
}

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

/** The first aggregate of a pivot, if it has many cells. */
export function manyCellsOf(
  node: PlanNode,
  { cardinality }: Pick<RuleContext, "cardinality">,
): Aggregate | undefined {
  if (node.kind !== "aggregate" || !isPivoted(node)) return undefined;
  const check = node.parent;
  if (check.kind !== "filter" || check.method !== "pivot" || check.parent.kind !== "aggregate")
    return undefined;
  const tests = cardinality.rowsOf(check.parent) * node.measures.length;
  const isWritten = node.measures.every(({ pivoted }) => pivoted !== undefined);
  return isWritten && tests >= TESTS_MIN ? check.parent : undefined;
}
