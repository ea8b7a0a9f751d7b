/**
 * Derives a predicate for each side of a join from one that needs both. For example,
 * `(a.x === 1 && b.y === 2) || (a.x === 3 && b.y === 4)` implies `a.x === 1 || a.x === 3`.
 */

import { type Expression, operator } from "../expressions/expression.ts";
import { pathsOf } from "../expressions/tree.ts";
import type { PlanNode } from "../logical/plan.ts";
import { allOf, anyOf, conjunctsOf, disjunctsOf } from "../logical/predicates.ts";
import type { Properties } from "../logical/properties.ts";
import { routesOf } from "../logical/routes.ts";
import { pushedBelow } from "./place-predicate.ts";
import type { Rule } from "./rule.ts";

/** Deeper nesting is not looked into. */
const DEPTH_MAX = 6;

export const disjunctionPushdown: Rule = {
  name: "disjunction pushdown",
  isTopDown: true,
  rewrite(node, context) {
    const { properties } = context;
    if (node.kind !== "filter" || !properties.isTransparent(node)) return undefined;
    const sideOf = (it: Expression) => joinSideOf(node.parent, it, properties);
    let { parent } = node;
    for (const conjunct of conjunctsOf(properties.expressionOf(node))) {
      for (const side of sideOf(conjunct) === undefined ? [0, 1] : []) {
        const expression = implied(conjunct, (it) => sideOf(it) === side, DEPTH_MAX);
        if (expression === undefined || pathsOf(expression).length === 0) continue;
        parent = pushedBelow(parent, { expression, site: node.site }, context) ?? parent;
      }
    }
    return parent === node.parent ? undefined : { ...node, parent };
  },
};

/** The side of the nearest join that has all values of an expression. */
function joinSideOf(node: PlanNode, it: Expression, properties: Properties): number | undefined {
  const [route] = routesOf(node, it, properties);
  if (route === undefined || node.kind === "join") return route?.port;
  return joinSideOf(route.input, route.expression, properties);
}

/** A predicate of one side that holds wherever the given one does. */
function implied(
  it: Expression,
  isOwn: (it: Expression) => boolean,
  depth: number,
): Expression | undefined {
  if (isOwn(it)) return it;
  if (depth === 0) return undefined;
  const own = (all: Expression[]) => all.flatMap((each) => implied(each, isOwn, depth - 1) ?? []);
  const conjuncts = conjunctsOf(it);
  if (conjuncts.length > 1) {
    const parts = own(conjuncts);
    return parts.length > 0 ? allOf(parts) : undefined;
  }
  let disjuncts = disjunctsOf(it);
  if (disjuncts.length === 1) {
    if (it.kind !== "operator" || it.name !== "?:") return undefined;
    const [test, then, otherwise] = it.args as [Expression, Expression, Expression];
    disjuncts = [allOf([test, then]), allOf([operator("!", test), otherwise])];
  }
  const parts = own(disjuncts);
  return parts.length === disjuncts.length ? anyOf(parts) : undefined;
}
