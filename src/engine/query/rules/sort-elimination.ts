/**
 * Drops the sort below an aggregate whose only use for it is `first` and `last`. These become
 * `minBy` and `maxBy`, which map tasks can fold.
 */

import type { MeasureNode, SortOrder } from "../../../api/dataset/nodes.ts";
import { AGGREGATES } from "../aggregates/registry.ts";
import { INPUT } from "../expressions/expression.ts";
import { field } from "../expressions/tree.ts";
import { typeOf } from "../expressions/typing.ts";
import { mayBeNull } from "../expressions/value-type.ts";
import type { NodeOf } from "../logical/plan.ts";
import type { Properties } from "../logical/properties.ts";
import type { Rule } from "./rule.ts";

export const sortElimination: Rule = {
  name: "sort elimination",
  rewrite(node, { properties, isShared }) {
    if (node.kind !== "aggregate") return undefined;
    const sorted = isShared(node.parent) ? node : withoutSort(node);
    const { measures, orders } = sorted;
    const ordered = measures.filter(({ kind }) => AGGREGATES[kind].isOrderSensitive);
    const areEnds = ordered.every(({ kind }) => kind === "first" || kind === "last");
    if (orders.length !== 1 || ordered.length === 0 || !areEnds) return undefined;
    const keys = spelledKeys(sorted, properties);
    if (keys === undefined || !properties.isTransparent(sorted)) return undefined;
    const chosen = [...keys, ...measures].map((it) =>
      AGGREGATES[it.kind].isOrderSensitive ? chosenBy(it, orders[0]!) : it,
    );
    return { ...sorted, measures: chosen, orders: [] };
  },
};

/** Makes a sort of all records the order within each group. */
function withoutSort(node: NodeOf<"aggregate">): NodeOf<"aggregate"> {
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
