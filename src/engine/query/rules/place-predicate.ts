/** Finds the lowest place in a plan at which a predicate can run. The pushdown rules share it. */

import type { Site } from "../../../api/dataset/nodes.ts";
import { functionOf, orTrue } from "../expressions/compile.ts";
import type { Expression } from "../expressions/expression.ts";
import { childrenOf, isMovable, isSame, pathOf } from "../expressions/tree.ts";
import { mayFail, typeOf } from "../expressions/typing.ts";
import type { ValueType } from "../expressions/value-type.ts";
import { isScan, mapInputs, type NodeOf, type PlanNode } from "../logical/plan.ts";
import { allOf, conjunctsOf } from "../logical/predicates.ts";
import { namesMatch } from "../logical/properties.ts";
import { isPadded, type Route, routesOf } from "../logical/routes.ts";
import type { RuleContext } from "./rule.ts";

/** An expression that cannot fail on the rows that reach its filter, and the filter's line. */
export interface Predicate {
  readonly expression: Expression;
  readonly site: Site;
  /** Set if it may run only where at most so many rows are expected. */
  readonly rowsMax?: number;
}

/**
 * Puts a filter directly above a node. A row on which it fails would not have come far: it stays.
 */
export function filtered(node: PlanNode, predicate: Predicate, context: RuleContext): PlanNode {
  const [{ properties }, { expression, site }] = [context, predicate];
  const own = mayFail(expression, properties.typeOf(node)) ? orTrue(expression) : expression;
  const earlier = node.kind === "filter" && node.site === site && properties.generated.get(node.f);
  if (earlier && !context.isShared(node)) {
    const known = conjunctsOf(earlier);
    const added = conjunctsOf(own).filter((it) => !known.some((each) => isSame(each, it)));
    return { ...node, f: properties.functionOf(allOf([earlier, ...added])) };
  }
  const f = properties.functionOf(own);
  return {
    kind: "filter",
    method: "filter",
    site,
    parent: node,
    f,
    field: undefined,
    sides: new Map(),
  };
}

/**
 * The node with the predicate somewhere below it. Undefined unless that takes it below a shuffle or
 * a join, or through a projection to a scan, which can then skip data.
 */
export function pushedBelow(
  given: PlanNode,
  predicate: Predicate,
  context: RuleContext,
): PlanNode | undefined {
  const { properties } = context;
  if (context.isShared(given)) return undefined;
  let node = given;
  const routes = routesOf(node, predicate.expression, properties);
  if (routes.length === 0) return undefined;
  if (node.kind === "join" && isPadded(node, routes[0]!.port)) {
    const how = unpadded(node, routes[0]!.port, predicate);
    if (how === undefined) return undefined;
    node = { ...node, how };
  }
  const hasKeys = /^(aggregate|distinct|groups|window)$/.test(node.kind);
  if (hasKeys && !treatsKeysAlike(predicate.expression, properties.typeOf(node))) return undefined;
  const inputs = new Map<number, PlanNode>();
  for (const route of routes) {
    const expression = guarded(node, route, context);
    if (expression === undefined) return undefined;
    const moved = { ...predicate, expression };
    const below = pushedBelow(route.input, moved, context);
    if (below === undefined && !gains(node, predicate, route, context)) return undefined;
    inputs.set(route.port, below ?? filtered(route.input, moved, context));
  }
  return mapInputs(node, (input, port) => inputs.get(port) ?? input);
}

function gains(
  node: PlanNode,
  predicate: Predicate,
  { input, expression }: Route,
  { cardinality }: RuleContext,
): boolean {
  if (predicate.rowsMax !== undefined && !(cardinality.rowsOf(input) <= predicate.rowsMax))
    return false;
  if (node.kind !== "map" && node.kind !== "select") return node.kind !== "filter";
  // A predicate on a computed column would compute it a second time.
  return isScan(input) && operationsIn(expression) <= operationsIn(predicate.expression);
}

function operationsIn(root: Expression): number {
  const all = new Set([root]);
  for (const each of all) for (const child of childrenOf(each)) all.add(child);
  return [...all].filter((each) => pathOf(each) === undefined).length;
}

/**
 * The predicate to run before the node. It keeps the rows whose join key fails, so they still do.
 */
function guarded(
  node: PlanNode,
  route: Route,
  { properties }: RuleContext,
): Expression | undefined {
  const type = properties.typeOf(route.input);
  if (!isMovable(route.expression, type)) return undefined;
  if (namesMatch(node) || properties.isTransparent(node, route.port)) return route.expression;
  const keys: Expression = { kind: "array", args: properties.evaluatedBy(node, route.port) };
  return node.kind === "join" && isMovable(keys, type)
    ? orTrue(allOf([keys, route.expression]))
    : undefined;
}

/** An outer join need not make the padded pairs that a predicate on one side rejects. */
function unpadded({ how }: NodeOf<"join">, port: number, { expression }: Predicate) {
  if (functionOf(orTrue(expression))([undefined, undefined])) return undefined;
  return how === "leftJoin" ? "join" : port === 0 ? "leftJoin" : undefined;
}

/** Whether it cannot tell apart values that are one key: 0 and -0, 1 and 1n, null and undefined. */
function treatsKeysAlike(it: Expression, row: ValueType, parent?: Expression): boolean {
  if (pathOf(it) === undefined)
    return childrenOf(it).every((each) => treatsKeysAlike(each, row, it));
  const { kind, isNullable } = typeOf(it, row);
  const name = parent && "name" in parent ? parent.name : "";
  const isExact = (other: Expression) =>
    other.kind === "constant" &&
    typeof other.value !== "object" &&
    [kind, "string"].includes(typeof other.value);
  if (/^[=!]==$/.test(name) && childrenOf(parent!).some(isExact)) return true;
  if (isNullable) return false;
  if (kind === "number") return /^([<>]=?|[=!]==?)$|\b(includes|has)$/.test(name);
  return /^(string|boolean|date|bigint)$/.test(kind);
}
