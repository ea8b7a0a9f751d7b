/**
 * Drops a sort of all records before `groupBy`. Groups and windows sort in their own shuffle
 * instead. In an aggregate, `first` and `last` become `minBy` and `maxBy`, which map tasks can
 * fold.
 */

import type { MeasureNode, SortOrder } from "../../../api/dataset/nodes.ts";
import { AGGREGATES } from "../aggregates/registry.ts";
import { type Expression, INPUT } from "../expressions/expression.ts";
import { field, isMovable } from "../expressions/tree.ts";
import { typeOf } from "../expressions/typing.ts";
import { mayBeNull } from "../expressions/value-type.ts";
import type { NodeOf, PlanNode } from "../logical/plan.ts";
import type { Properties } from "../logical/properties.ts";
import { SCALAR_KEYS } from "../logical/routes.ts";
import type { Rule } from "./rule.ts";

export const sortElimination: Rule = {
  name: "sort elimination",
  rewrite(node, { properties, isShared }) {
    if (node.kind === "aggregate")
      return unordered(node, isShared(node.parent) ? node : withoutSort(node), properties);
    if (node.kind !== "groups" && node.kind !== "window") return undefined;
    if (node.parent.kind !== "sort" || isShared(node.parent)) return undefined;
    // Further sort keys would break the ties that these frames see.
    const seesTies = ({ frame = "" }) => /rank|peers|range|duration/i.test(frame);
    if (node.kind === "window" && node.measures.some(seesTies)) return undefined;
    const sorted = withoutSort(node);
    const isPure = (it: Expression) => isMovable(it, properties.typeOf(sorted.parent));
    return properties.evaluatedBy(sorted).every(isPure) ? sorted : undefined;
  },
};

function unordered(
  written: NodeOf<"aggregate">,
  sorted: NodeOf<"aggregate">,
  properties: Properties,
): PlanNode | undefined {
  const { measures, orders } = sorted;
  const isOrdered = ({ kind }: MeasureNode) => AGGREGATES[kind].isOrderSensitive;
  // Such an aggregate ignores its own order.
  if (orders.length === 0 || (written.orders.length > 0 && !measures.some(isOrdered)))
    return undefined;
  const keys = spelledKeys(sorted, properties);
  if (keys === undefined || !properties.isTransparent(sorted)) return undefined;
  const all = [...keys, ...measures];
  const isEnd = ({ kind }: MeasureNode) => orders.length === 1 && /^(first|last)$/.test(kind);
  if (!all.filter(isOrdered).every(isEnd)) return undefined;
  // Without a measure that compares them, an invalid sort key would not fail.
  const isValid = ({ by }: SortOrder) =>
    SCALAR_KEYS.has(
      typeOf(properties.picked(by, sorted.parent), properties.typeOf(sorted.parent)).kind,
    );
  if (!all.some(isOrdered) && !orders.every(isValid)) return undefined;
  const chosen = all.map((it) => (isOrdered(it) ? chosenBy(it, orders[0]!) : it));
  return { ...sorted, measures: chosen, orders: [] };
}

/** Makes a sort of all records the order within each group. */
function withoutSort<Node extends NodeOf<"aggregate" | "groups" | "window">>(node: Node): Node {
  const { parent, orders } = node;
  if (parent.kind !== "sort") return node;
  return { ...node, parent: parent.parent, orders: [...orders, ...parent.orders] };
}

/**
 * A group shows the key of its first record. So each field whose equal values may differ, as null
 * and undefined or 0 and -0 do, gets a `first` that replaces it. Undefined if the fields are not
 * known.
 */
function spelledKeys(
  { key, parent, measures, site }: NodeOf<"aggregate">,
  properties: Properties,
): MeasureNode[] | undefined {
  const e = properties.keyOf(key?.by ?? [], parent);
  const type = typeOf(e, properties.typeOf(parent));
  if (type.kind !== "object" || type.isOpen || type.mayLack || type.isNullable) return undefined;
  return [...type.fields].flatMap(([name, own]) => {
    const hasOneForm = /^(bigint|string|boolean|date)$/.test(own.kind) && !mayBeNull(own);
    if (hasOneForm || measures.some((it) => it.name === name)) return [];
    const by = properties.pickerOf(properties.composed(field(INPUT, name), e, parent));
    return { name, kind: "first", by, site };
  });
}

function chosenBy(measure: MeasureNode, { by, isDescending }: SortOrder): MeasureNode {
  const end = measure.kind === "first" ? "first" : "last";
  return { ...measure, kind: isDescending === (end === "last") ? "minBy" : "maxBy", key: by, end };
}
