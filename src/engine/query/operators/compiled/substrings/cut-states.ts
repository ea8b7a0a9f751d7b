/**
 * Finds the states of loops that only ever hold cuts (`find-cuts.ts`) of one column, as `host` does
 * in `for (const part of parts) if (test) host = part.slice(5)`. Such a state is a cut too.
 */

import { type Expression, resultOf } from "../../../expressions/expression.ts";
import { type Loop, nextStatesOf, partsOf } from "../../../expressions/loops.ts";
import { childrenOf, isConstant, nodesOf } from "../../../expressions/walk.ts";
import type { Slot } from "../layout.ts";

/** For each such state, and each field of its loop that reads it: a cut that it may hold. */
export function cutStatesIn(
  root: Expression,
  slotOf: (e: Expression) => Slot | undefined,
): Map<Expression, Expression> {
  const [nodes, found] = [nodesOf(root), new Map<Expression, Expression>()];
  const loops = nodes.filter((it) => it.kind === "loop");
  // Copies of a loop share their variables.
  const variables = loops.flatMap((it) => partsOf(it).states.map(({ variable }) => variable));
  for (const e of loops) {
    if (e.name !== "for" || !isOnlyIndexed(e, root)) continue;
    for (const [at, { variable, start }] of partsOf(e).states.entries()) {
      const [first, ...others] = [start, nextStatesOf(e)[at]!]
        .flatMap(choicesOf)
        .filter((it) => it !== variable && !isConstant(it, undefined) && !isConstant(it, ""));
      const slot = first && slotOf(first);
      const isAlike = (it: Expression) =>
        slotOf(it)?.kind === "text" && slotOf(it)!.index === slot!.index;
      if (slot?.kind !== "text" || !others.every(isAlike)) continue;
      if (variables.indexOf(variable) !== variables.lastIndexOf(variable)) continue;
      const reads = nodes.filter((it) => it.kind === "field" && it.of === e && it.name === `${at}`);
      for (const it of [variable, ...reads]) found.set(it, first!);
    }
  }
  return found;
}

/** The values among which `e` chooses. */
function choicesOf(e: Expression): Expression[] {
  const result = resultOf(e);
  return isChoice(result) ? childrenOf(result).slice(-2).flatMap(choicesOf) : [result];
}

/** Whether its value is one of its last two operands. */
export function isChoice(e: Expression): boolean {
  return e.kind === "operator" && /^(\?:|\?\?|\|\|)$/.test(e.name);
}

function isOnlyIndexed(e: Loop, root: Expression): boolean {
  const onlyAsks = (user: Expression) =>
    user.kind === "field" || (user.kind === "sequence" && user.args.at(-1) !== e);
  return e !== root && nodesOf(root).every((it) => !childrenOf(it).includes(e) || onlyAsks(it));
}
