/** Replaces a join key such as `(row) => row.id` by its name, by which a scan can skip rows. */

import type { Picker } from "../../../../api/dataset/nodes.ts";
import { pathOf } from "../../expressions/tree.ts";
import { inputsOf, type PlanNode, pickersOf } from "../../logical/plan.ts";
import type { Properties } from "../../logical/properties.ts";
import type { Rule } from "../rule.ts";

export const keySimplification: Rule = {
  name: "key simplification",
  rewrite(node, { properties }) {
    if (node.kind !== "join") return undefined;
    const [key, otherKey] = inputsOf(node).map((input, port) =>
      simplified(pickersOf(node, port)[0]!, input, properties),
    );
    return key === node.key && otherKey === node.otherKey
      ? undefined
      : { ...node, key: key!, otherKey: otherKey! };
  },
};

export function simplified(by: Picker, input: PlanNode, properties: Properties): Picker {
  const type = properties.typeOf(input);
  const [name = "", ...rest] = pathOf(properties.picked(by, input)) ?? [];
  const isColumn = type.kind === "object" && !type.isNullable && type.fields.has(name);
  return isColumn && rest.length === 0 ? name : by;
}
