/** Boolean algebra on expressions of which only the truthiness counts. */

import { type Expression, operator } from "../expressions/expression.ts";
import { isConstant as is } from "../expressions/walk.ts";

export function allOf(conjuncts: readonly Expression[]): Expression {
  return conjuncts.reduce((all, next) => operator("&&", all, next));
}

export function anyOf(disjuncts: readonly Expression[]): Expression {
  return disjuncts.reduce((any, next) => operator("||", any, next));
}

/** The operands of `&&`, in the order of their evaluation. Early returns count as such. */
export function conjunctsOf(predicate: Expression): Expression[] {
  return operandsOf(predicate, true);
}

export function disjunctsOf(predicate: Expression): Expression[] {
  return operandsOf(predicate, false);
}

function not(it: Expression): Expression {
  return it.kind === "operator" && it.name === "!" ? it.args[0]! : operator("!", it);
}

/** `neutral` is the value that an operand can have without deciding the result. */
function operandsOf(it: Expression, neutral: boolean): Expression[] {
  if (it.kind !== "operator") return [it];
  const split = (first: Expression, second: Expression) =>
    operandsOf(first, neutral).concat(is(second, neutral) ? [] : operandsOf(second, neutral));
  const [a, b, c] = it.args as [Expression, Expression, Expression];
  if (it.name === (neutral ? "&&" : "||"))
    return it.args.flatMap((each) => operandsOf(each, neutral));
  if (it.name === "!") return operandsOf(a, !neutral).map(not);
  if (it.name !== "?:") return [it];
  if (is(c, !neutral)) return split(neutral ? a : not(a), b);
  return is(b, !neutral) ? split(neutral ? not(a) : a, c) : [it];
}
