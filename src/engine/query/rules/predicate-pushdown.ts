/**
 * Splits a filter at `&&`, and moves each conjunct down through projections, joins, groups and
 * sorts. If the filter may fail or has opaque parts, it stays as written, and copies descend. So
 * does a `flatMap` such as `test ? [record] : []`.
 */

import { orTrue } from "../expressions/compile.ts";
import { type Expression, operator, yieldedBy } from "../expressions/expression.ts";
import { isCostlyCall } from "../expressions/standard.ts";
import { isMovable, pathsOf } from "../expressions/tree.ts";
import { mayFail } from "../expressions/typing.ts";
import type { ValueType } from "../expressions/value-type.ts";
import { nodesOf } from "../expressions/walk.ts";
import { type NodeOf, nodesUnder } from "../logical/plan.ts";
import { allOf, conjunctsOf } from "../logical/predicates.ts";
import { filtered, pushedBelow } from "./place-predicate.ts";
import type { Rule, RuleContext } from "./rule.ts";

const COSTLY_SHARE_MAX = 0.25;

type Selecting = NodeOf<"filter" | "map" | "flatMap">;

export const predicatePushdown: Rule = {
  name: "predicate pushdown",
  rewrite(node, context) {
    if (node.kind !== "filter" && node.kind !== "flatMap") return undefined;
    const [{ parts, isAll }, { site }] = [partsOf(node, context), node];
    let { parent } = node;
    const residual: Expression[] = [];
    for (const expression of parts) {
      const pushed =
        !needsEstimates(expression, node) && pushedBelow(parent, { expression, site }, context);
      if (pushed) parent = pushed;
      else residual.push(expression);
    }
    if (parent === node.parent) return undefined;
    // The functions that compute a side run even if no predicate reads it.
    if (!isAll || node.kind === "flatMap" || node.sides.size > 0) return { ...node, parent };
    if (residual.length === 0) return parent;
    return filtered(parent, { expression: allOf(residual), site }, context);
  },
};

/** Moves the copies that parse or format, but only to a side of a join that has far fewer rows. */
export const costlyPushdown: Rule = {
  name: "costly pushdown",
  rewrite(node, context) {
    if (node.kind !== "filter" && node.kind !== "flatMap") return undefined;
    if (!needsEstimates(context.properties.expressionOf(node), node)) return undefined;
    const [{ site }, rowsMax] = [node, COSTLY_SHARE_MAX * context.cardinality.rowsOf(node.parent)];
    let { parent } = node;
    for (const expression of partsOf(node, context).parts)
      if (needsEstimates(expression, node))
        parent = pushedBelow(parent, { expression, site, rowsMax }, context) ?? parent;
    return parent === node.parent ? undefined : { ...node, parent };
  },
};

/** Below a join, it would also get the rows that the join drops, which may be nearly all. */
function needsEstimates(predicate: Expression, { parent }: Selecting): boolean {
  return (
    nodesOf(predicate).some((it) => it.kind === "call" && isCostlyCall(it.name)) &&
    nodesUnder(parent).some(({ kind }) => kind === "join")
  );
}

function partsOf(node: Selecting, { properties }: RuleContext): ReturnType<typeof split> {
  const own = properties.expressionOf(node);
  const tests = node.kind === "filter" ? [own] : guardsOf(yieldedBy(own) ?? own);
  return split(tests.flatMap(conjunctsOf), properties.typeOf(node.parent));
}

/** The tests that the function of a `flatMap` makes first, and without which it gives no record. */
function guardsOf(results: Expression): Expression[] {
  if (results.kind !== "operator" || results.name !== "?:") return [];
  const [test, yes, no] = results.args as [Expression, Expression, Expression];
  const isEmpty = (it: Expression) => it.kind === "array" && it.args.length === 0;
  if (isEmpty(no)) return [test, ...guardsOf(yes)];
  return isEmpty(yes) ? [operator("!", test), ...guardsOf(no)] : [];
}

/**
 * Predicates that cannot fail, each of which rejects only rows that the filter rejects without an
 * effect or an error. With `isAll`, they replace it.
 */
function split(
  conjuncts: readonly Expression[],
  row: ValueType,
): { parts: Expression[]; isAll: boolean } {
  const parts: Expression[] = [];
  const fallible: Expression[] = [];
  for (const conjunct of conjuncts) {
    if (!isMovable(conjunct, row)) return { parts, isAll: false };
    // In `name !== undefined && name.length > 3`, the second conjunct needs the first.
    const guards = mayFail(conjunct, row) ? parts.filter((it) => isAbout(it, conjunct)) : [];
    const part = allOf([...fallible, ...guards, conjunct]);
    parts.push(mayFail(part, row) ? orTrue(part) : part);
    if (mayFail(allOf([...guards, conjunct]), row)) fallible.push(conjunct);
  }
  return { parts, isAll: fallible.length === 0 };
}

/** Whether a guard reads only values that the conjunct reads or looks into. */
function isAbout(guard: Expression, conjunct: Expression): boolean {
  const paths = pathsOf(conjunct);
  return pathsOf(guard).every((path) =>
    paths.some((it) => path.every((name, at) => it[at] === name)),
  );
}
