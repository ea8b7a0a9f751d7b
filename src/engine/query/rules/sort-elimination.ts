/**
 * Drops the sort below an aggregate whose only use for it is `first` and `last`. These become
 * `minBy` and `maxBy`, which map tasks can fold.
 */

import type { MeasureNode, SortOrder } from "../../../api/dataset/nodes.ts";
import { AGGREGATES } from "../aggregates/registry.ts";
import { typeOf } from "../expressions/typing.ts";
import { mayBeNull, type ValueType } from "../expressions/value-type.ts";
import type { NodeOf } from "../logical/plan.ts";
import type { Rule } from "./rule.ts";

export const sortElimination: Rule = {
  name: "sort elimination",
  rewrite(node, { properties, isShared }) {
    if (node.kind !== "aggregate") return undefined;
    const sorted = isShared(node.parent) ? node : withoutSort(node);
    const { parent, key, measures, orders } = sorted;
    const ordered = measures.filter(({ kind }) => AGGREGATES[kind].isOrderSensitive);
    const areEnds = ordered.every(({ kind }) => kind === "first" || kind === "last");
    if (orders.length !== 1 || ordered.length === 0 || !areEnds) return undefined;
    const type = properties.typeOf(parent);
    const group = typeOf(properties.keyOf(key?.by ?? [], parent), type);
    // A group shows the key of its first record, so it must not have both null and undefined.
    const hasOneKey =
      group.kind === "object" &&
      !group.isOpen &&
      !group.mayLack &&
      [...group.fields.values()].every((it) => isScalar(it) && !mayBeNull(it));
    const isSortable = isScalar(typeOf(properties.picked(orders[0]!.by, parent), type));
    if (!hasOneKey || !isSortable || !properties.isTransparent(sorted)) return undefined;
    const chosen = measures.map((it) => (ordered.includes(it) ? chosenBy(it, orders[0]!) : it));
    return { ...sorted, measures: chosen, orders: [] };
  },
};

/** Makes a sort of all records the order within each group. */
function withoutSort(node: NodeOf<"aggregate">): NodeOf<"aggregate"> {
  const { parent, orders } = node;
  if (parent.kind !== "sort") return node;
  return { ...node, parent: parent.parent, orders: [...orders, ...parent.orders] };
}

function isScalar({ kind }: ValueType): boolean {
  return /^(number|bigint|string|boolean|date)$/.test(kind);
}

function chosenBy(measure: MeasureNode, { by, isDescending }: SortOrder): MeasureNode {
  const end = measure.kind === "first" ? "first" : "last";
  return { ...measure, kind: isDescending === (end === "last") ? "minBy" : "maxBy", key: by, end };
}
