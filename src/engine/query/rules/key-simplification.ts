/** Replaces a join key such as `(row) => row.id` by its name, by which a scan can skip rows. */

import { pathOf } from "../expressions/tree.ts";
import { inputsOf, pickersOf } from "../logical/plan.ts";
import type { Rule } from "./rule.ts";

export const keySimplification: Rule = {
  name: "key simplification",
  rewrite(node, { properties }) {
    if (node.kind !== "join") return undefined;
    const [key, otherKey] = inputsOf(node).map((input, port) => {
      const [by, type] = [pickersOf(node, port)[0]!, properties.typeOf(input)];
      const [name = "", ...rest] = pathOf(properties.picked(by, input)) ?? [];
      const isColumn = type.kind === "object" && !type.isNullable && type.fields.has(name);
      return isColumn && rest.length === 0 ? name : by;
    });
    return key === node.key && otherKey === node.otherKey
      ? undefined
      : { ...node, key: key!, otherKey: otherKey! };
  },
};
