/**
 * Finds the records for which the block of a `try` reaches a `throw` statement, also in a helper.
 * A speculative expression gives them to the handler, and makes no error, whose stack takes
 * microseconds. Any other failure still bails out.
 */

import type { Node } from "@babel/types";
import { childrenOf as nodesIn } from "../../../../base/syntax.ts";
import { constant, type Expression, operator, sequence } from "../expression.ts";
import { SELECTS } from "../standard.ts";
import { childrenOf, has } from "../walk.ts";
import { BAILOUT, type Frame, isExpression, type Machine, type Value } from "./machine.ts";
import type { Name } from "./parsed.ts";

export interface Caught {
  readonly test: Expression;
  /** The locals that the block assigns. The handler cannot know whether it has come so far. */
  readonly assigned: readonly number[];
}

/** It grows while a block is evaluated if that has an inner `try`. */
export const triedBlocks: WeakMap<Machine, number> = new WeakMap();

/** `run` evaluates the block alone. Undefined if it has no such statement. */
export function caughtIn(
  machine: Machine,
  frame: Frame,
  node: Node,
  run: () => Value,
): Caught | undefined {
  const [before, count] = [frame.locals, (triedBlocks.get(machine) ?? 0) + 1];
  triedBlocks.set(machine, count);
  frame.locals = new Map(before);
  try {
    return machine.build.attempt(() => {
      const [steps, value] = machine.build.apart(() => machine.settle(run()));
      const block = sequence(steps, value);
      // What an inner block throws is not for this handler.
      if (triedBlocks.get(machine) !== count || has(block, "opaque", "count")) return undefined;
      const test = throwsIn(block, new Map());
      const written = writtenIn(node);
      const assigned = [...before].filter(
        ([id, it]) => written.includes(id) || frame.locals.get(id) !== it,
      );
      // No value stands for a list that may lack its last items.
      if (!test || assigned.some(([, it]) => !isExpression(it))) return undefined;
      return { test, assigned: assigned.map(([id]) => id) };
    });
  } finally {
    frame.locals = before;
  }
}

/** The locals in the targets of assignments. A block may give one its old value back. */
export function writtenIn(node: Node, isTarget = false): number[] {
  const { local } = node as Name;
  if (local) return isTarget ? [local.id] : [];
  const target =
    /^(Assignment|ForIn|ForOf)/.test(node.type) && "left" in node ? node.left : undefined;
  return nodesIn(node).flatMap((it) => writtenIn(it, isTarget || it === target));
}

/** Evaluates `e` up to such a statement, and tells if it has come to one. */
function throwsIn(
  e: Expression,
  known: Map<Expression, Expression | undefined>,
): Expression | undefined {
  if (!known.has(e))
    known.set(
      e,
      testOf(e, (it) => throwsIn(it, known)),
    );
  return known.get(e);
}

function testOf(e: Expression, inner: (e: Expression) => Expression | undefined) {
  if (e.kind === "throw") return e === BAILOUT ? undefined : constant(true);
  const all = /^(loop|variable)$/.test(e.kind) ? [] : childrenOf(e);
  if (!all.some(inner)) return undefined;
  const tests = all.map((it) => inner(it) ?? sequence([it], constant(false)));
  if (e.kind !== "operator" || !SELECTS.test(e.name))
    return tests.reduce((a, b) => operator("||", a, b));
  if (e.name !== "?:") return inner(all[0]!);
  const chosen = operator("?:", all[0]!, tests[1]!, tests[2]!);
  return inner(all[0]!) ? operator("||", tests[0]!, chosen) : chosen;
}
