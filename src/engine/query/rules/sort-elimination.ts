/**
 * Drops a sort of all records before `groupBy`. Groups and windows sort in their own shuffle
 * instead. In an aggregate, `first` and `last` become `minBy` and `maxBy`, which map tasks can
 * fold. With `list`, `fold` or several sort keys, it also sorts in its own shuffle.
 */

import type { MeasureNode, SortOrder } from "../../../api/dataset/nodes.ts";
import { AGGREGATES } from "../aggregates/registry.ts";
import { INPUT } from "../expressions/expression.ts";
import { field, isMovable } from "../expressions/tree.ts";
import { typeOf } from "../expressions/typing.ts";
import { keyKindOf, mayBeNull } from "../expressions/value-type.ts";
import type { NodeOf, PlanNode } from "../logical/plan.ts";
import type { Properties } from "../logical/properties.ts";
import { SCALAR_KEYS } from "../logical/routes.ts";
import type { Rule } from "./rule.ts";

export const sortElimination: Rule = {
  name: "sort elimination",
  rewrite(node, { properties, isShared, skipsNoRecord }) {
    if (node.kind === "aggregate") {
      const sorted = isShared(node.parent) ? node : withoutSort(node);
      return (
        unordered(node, sorted, properties) ?? sortingGroups(sorted, properties, skipsNoRecord)
      );
    }
    if (node.kind !== "groups" && node.kind !== "window") return undefined;
    if (node.parent.kind !== "sort" || isShared(node.parent)) return undefined;
    // Further sort keys would break the ties that these frames see.
    const seesTies = ({ frame = "" }) => /rank|peers|range|duration/i.test(frame);
    if (node.kind === "window" && node.measures.some(seesTies)) return undefined;
    const sorted = withoutSort(node);
    return isPure(sorted, properties) ? sorted : undefined;
  },
};

/** Whether its functions may get the records in another order. */
function isPure(node: NodeOf<"aggregate" | "groups" | "window">, properties: Properties): boolean {
  return properties.evaluatedBy(node).every((it) => isMovable(it, properties.typeOf(node.parent)));
}

function sortingGroups(
  node: NodeOf<"aggregate">,
  properties: Properties,
  skipsNoRecord: boolean,
): PlanNode | undefined {
  const { key, orders, measures } = node;
  if (node.sortsGroups || !key || orders.length === 0 || !measures.some(isOrdered))
    return undefined;
  // These need a map task: to skip the record at which they fail, or to spill their values.
  const needsMap = ({ kind }: MeasureNode) =>
    AGGREGATES[kind].callsUser ? !skipsNoRecord : kind !== "list" && AGGREGATES[kind].holdsValues;
  if (measures.some(needsMap) || !isPure(node, properties)) return undefined;
  return { ...node, sortsGroups: true };
}

const isOrdered = ({ kind }: MeasureNode) => AGGREGATES[kind].isOrderSensitive;

function unordered(
  written: NodeOf<"aggregate">,
  sorted: NodeOf<"aggregate">,
  properties: Properties,
): PlanNode | undefined {
  const { measures, orders } = sorted;
  // Such an aggregate ignores its own order.
  if (orders.length === 0 || (written.orders.length > 0 && !measures.some(isOrdered)))
    return undefined;
  const keys = properties.isTransparent(sorted) ? spelledKeys(sorted, properties) : undefined;
  if (keys === undefined) return undefined;
  const all = [...keys, ...measures];
  const isEnd = ({ kind }: MeasureNode) => orders.length === 1 && /^(first|last)$/.test(kind);
  if (!all.filter(isOrdered).every(isEnd)) return undefined;
  // Without a measure that compares them, an invalid sort key would not fail.
  const isValid = ({ by }: SortOrder) =>
    SCALAR_KEYS.has(
      keyKindOf(typeOf(properties.picked(by, sorted.parent), properties.typeOf(sorted.parent))),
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
