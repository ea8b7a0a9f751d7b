/** Finds the values of `Temporal` that must be made, since a function may keep or compare them. */

import { call, constant, type Expression } from "../../../expressions/expression.ts";
import { helperOf } from "../../../expressions/own-functions.ts";
import {
  childrenOf,
  equalityOperandsOf,
  isCallOf,
  isConditional,
  isMissing,
  isTemporalCall,
  nodesOf,
} from "../../../expressions/walk.ts";

/** Whether the node turns its operands into texts. */
export function spells(e: Expression): boolean {
  return (e.kind === "operator" && e.name === "`") || (isCallOf(e, "String") && !e.args[1]);
}

/** Whether it matters only that the operand does not fail, and whether it is missing. */
export function asksIfPresent(user: Expression, at: number): boolean {
  if (user.kind === "sequence") return at < user.args.length - 1;
  if (user.kind === "check") return user.name === "present";
  if (user.kind !== "operator") return isCallOf(user, "Boolean");
  return (at === 0 && /^(!|\?:)$/.test(user.name)) || equalityOperandsOf(user).some(isMissing);
}

/** Its last operands, which are its value or parts of it. */
export function passedBy(e: Expression): readonly Expression[] {
  const isLiteral =
    e.kind === "array" || (e.kind === "object" && e.parts.every(({ name }) => name));
  return isLiteral || e.kind === "sequence" || isConditional(e)
    ? childrenOf(e).slice(isLiteral ? 0 : e.kind === "sequence" ? -1 : 1)
    : [];
}

/** The same value, for a place in which nothing can tell it from a copy. */
export function unseen(e: Expression): Expression {
  return call("valueBy", constant({ f: (value: unknown) => value }), e);
}

export function seenIn(root: Expression): Set<Expression> {
  const seen = new Set([root]);
  for (const user of nodesOf(root).toReversed()) {
    if (isTemporalCall(user) || spells(user) || helperOf(user)) continue;
    const all = childrenOf(user);
    const firstPassed = all.length - passedBy(user).length;
    for (const [at, it] of all.entries())
      if (at >= firstPassed ? seen.has(user) : !asksIfPresent(user, at)) seen.add(it);
  }
  return seen;
}
