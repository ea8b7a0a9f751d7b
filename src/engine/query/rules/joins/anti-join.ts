/** Turns a left join into an anti join, if a filter wants only the rows without a match. */

import { type Expression, INPUT, UNDEFINED } from "../../expressions/expression.ts";
import { field, isSame, pathOf } from "../../expressions/tree.ts";
import { isMissing } from "../../expressions/walk.ts";
import { withChangedInput } from "../filtered-input.ts";
import type { Rule } from "../rule.ts";

export const antiJoin: Rule = {
  name: "anti join",
  rewrite: (filter, context) =>
    withChangedInput(filter, context, (join, conjuncts) => {
      const { properties } = context;
      if (join.kind !== "join" || join.how !== "leftJoin" || !conjuncts.some(wantsNoMatch))
        return undefined;
      // A record with a match must be truthy. Of the falsy ones, only "" has a field.
      const [name] = pathOf(properties.evaluatedBy(join, 1)[0]!) ?? [];
      const { kind, isNullable } = properties.typeOf(join.right);
      const hasField = name !== undefined && name !== "length";
      if (!hasField && (kind !== "object" || isNullable)) return undefined;
      const padded: Expression = { kind: "array", args: [INPUT, UNDEFINED] };
      return properties.projection({ ...join, how: "antiJoin" }, padded, join.site);
    }),
};

function wantsNoMatch(test: Expression): boolean {
  if (test.kind !== "operator" || !isSame(test.args[0]!, field(INPUT, "1"))) return false;
  return test.name === "!" || (/^===?$/.test(test.name) && isMissing(test.args[1]!));
}
