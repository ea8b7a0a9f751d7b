/**
 * Makes `name?.trim() ?? other` and `name && name.trim()` plain choices, so that a writer stores
 * each outcome in its own way, such as an edited text as bytes.
 */

import { type Expression, operator } from "../../../expressions/expression.ts";
import { infer } from "../../../expressions/typing.ts";
import { DATA, type ValueType } from "../../../expressions/value-type.ts";
import { childrenOf, isMissing, nodesOf, pathOf, transform } from "../../../expressions/walk.ts";

export function withChosenDefaults(root: Expression, record: ValueType): Expression {
  if (!nodesOf(root).some(optionalOf)) return root;
  const { types } = infer(root, record, DATA);
  return transform(root, (e, original) => {
    const [value, given] = [optionalOf(e), optionalOf(original)];
    const type = given && types.get(given);
    if (e.kind !== "operator" || value === undefined || type?.kind !== "string") return e;
    const [left, other] = e.args as [Expression, Expression];
    if (e.name === "&&") return operator("?:", left, value, left);
    const test = childrenOf(left)[0]!;
    if (e.name === "??" && !type.isNullable) return operator("?:", test, other, value);
    const mayRepeat = other.kind === "constant" || pathOf(other) !== undefined;
    return mayRepeat ? operator("?:", test, other, operator(e.name, value, other)) : e;
  });
}

/** That in `path && value`, or in `(test ? undefined : value) ?? other`, also with `||`. */
function optionalOf(e: Expression): Expression | undefined {
  if (e.kind !== "operator" || !/^(\?\?|\|\||&&)$/.test(e.name)) return undefined;
  const [left, right] = e.args as [Expression, Expression];
  if (e.name === "&&") return pathOf(left) && right.kind === "call" ? right : undefined;
  const isOptional = left.kind === "operator" && left.name === "?:" && isMissing(left.args[1]!);
  return isOptional ? left.args[2] : undefined;
}
