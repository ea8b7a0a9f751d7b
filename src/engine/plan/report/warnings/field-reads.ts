/** The fields that the functions of a plan read, and the tables that they come from. */

import { EACH_ITEM } from "../../../../api/batch.ts";
import type { Site } from "../../../../api/dataset/nodes.ts";
import { show } from "../../../../base/wording/show.ts";
import { effectsOf } from "../../../query/expressions/effects.ts";
import { type Expression, resultOf } from "../../../query/expressions/expression.ts";
import { withoutDefault } from "../../../query/expressions/loops.ts";
import type { Path } from "../../../query/expressions/uses.ts";
import { DATA, fieldType, type ValueType } from "../../../query/expressions/value-type.ts";
import {
  childrenOf,
  field,
  has,
  nodesOf,
  pathOf,
  spliced,
  transform,
} from "../../../query/expressions/walk.ts";
import { inputsOf, type NodeOf, type PlanNode, pickersOf } from "../../../query/logical/plan.ts";
import type { Properties } from "../../../query/logical/properties.ts";
import { routesOf } from "../../../query/logical/routes.ts";
import { coveredBy } from "./null-warnings.ts";

/** What `find` says of each input of each node. A message that repeats is given once. */
export async function warningsOfInputs(
  nodes: readonly PlanNode[],
  find: (node: PlanNode, port: number, input: PlanNode) => Promise<(string | undefined)[]>,
): Promise<[Site, string][]> {
  const warnings = new Map<string, Site>();
  for (const node of nodes.toReversed())
    for (const [port, input] of inputsOf(node).entries())
      for (const it of await find(node, port, input)) if (it) warnings.set(it, node.site);
  return Array.from(warnings, ([message, site]) => [site, message]);
}

/**
 * What the functions of a node compute, with the field `EACH_ITEM` for the items of a list. It
 * leaves out those whose opaque code may add or replace fields before it reads them. A task itself
 * warns of a field that is given by its name.
 */
export function functionsAt(node: PlanNode, port: number, properties: Properties): Expression[] {
  const pickers = pickersOf(node, port);
  const withItems = (e: Expression) =>
    e.kind === "variable" && e.name === "item" ? field(e.args[0]!, EACH_ITEM) : e;
  return properties
    .evaluatedBy(node, port)
    .filter((_, at) => typeof pickers[at] === "function")
    .filter((it) => !has(it, "opaque") || !effectsOf(it).changes)
    .map((it) => transform(it, withItems));
}

/** The fields that it reads without a default. */
export function requiredFields(root: Expression): Expression[] {
  const optional = new Set([...coveredBy(root), ...nodesOf(root).flatMap(optionalPaths)]);
  return nodesOf(root).filter((e) => pathOf(e)?.length && !optional.has(String(pathOf(e))));
}

/** The path `a` of `r.a ?? b`, `r.a || b`, `"a" in r` and `r.a ? f(r.a) : b`. */
function optionalPaths(e: Expression): string[] {
  if (e.kind !== "operator") return [];
  const [first, second] = e.args;
  const paths = e.args.map((it) => String(pathOf(it)));
  if (e.name === "??" || e.name === "||") return paths;
  if (e.name === "in" && first?.kind === "constant")
    return [String(pathOf(second!)?.concat(String(first.value)))];
  const guarded = e.name === "?:" ? nodesOf(second!) : [];
  return guarded.map((it) => String(pathOf(it))).filter((path) => path === paths[0]);
}

/** The paths whose type it tests. It then expects several. */
export function testedPaths(root: Expression): string[] {
  return nodesOf(root).flatMap((e) =>
    e.kind === "operator" && /^(typeof|instanceof)$/.test(e.name) ? String(pathOf(e.args[0]!)) : [],
  );
}

/** The fields that it reads without testing or converting their type. */
export function unconvertedFields(root: Expression): Expression[] {
  const converts = (e: Expression) =>
    "name" in e && /^(String|Number|BigInt|toString|`)$/.test(e.name);
  const converted = nodesOf(root).filter(converts).flatMap(childrenOf);
  const spared = new Set([...testedPaths(root), ...converted.map((it) => String(pathOf(it)))]);
  return nodesOf(root).filter((e) => pathOf(e)?.length && !spared.has(String(pathOf(e))));
}

/** The items of a literal may all differ, and those of a string are not what `includes` finds. */
export function typeAt(record: ValueType, path: Path): ValueType {
  const itemOf = (list: ValueType) => (list.kind === "data" && list.element) || DATA;
  return path.reduce((of, name) => (name === EACH_ITEM ? itemOf(of) : fieldType(of, name)), record);
}

/** The scan whose records have a value of this node's, and its path there. */
export function scannedPath(
  node: PlanNode,
  value: Expression,
  properties: Properties,
): [scan: NodeOf<"files">, path: Path] | undefined {
  const path = pathOf(pastSpreads(value));
  if (!path?.length) return undefined;
  if (node.kind === "files") return node.withKeys ? undefined : [node, path];
  const list = node.kind === "flatMap" && withoutDefault(resultOf(properties.expressionOf(node)));
  if (list && pathOf(list))
    return scannedPath(inputsOf(node)[0]!, [EACH_ITEM, ...path].reduce(field, list), properties);
  const mayFollow = inputsOf(node).length > 0 && properties.isReadOnly(node);
  const [route, other] = mayFollow ? routesOf(node, pastSpreads(value), properties) : [];
  return route && !other ? scannedPath(route.input, route.expression, properties) : undefined;
}

/** `r.a` for `{ ...r, b }.a`. */
export function pastSpreads(root: Expression): Expression {
  return transform(root, pastSpread);
}

function pastSpread(e: Expression): Expression {
  if (e.kind !== "field" || e.of.kind !== "object") return e;
  const [part, other] = spliced(e.of).filter(({ name }) => name === undefined || name === e.name);
  const isCopied = part && !other && part.name === undefined && !part.except?.includes(e.name);
  return isCopied ? pastSpread(field(part.value, e.name)) : e;
}

export function showPath(path: Path): string {
  return show(path.join(".").replaceAll(`.${EACH_ITEM}`, "[]"));
}

/** Those that are not undefined. */
export function valuesAt(sample: readonly unknown[], path: Path): unknown[] {
  const inner = (value: unknown, name: string) => {
    if (typeof value !== "object" || value === null) return [];
    return name === EACH_ITEM && Array.isArray(value) ? value : [Reflect.get(value, name)];
  };
  const found = path.reduce((all, name) => all.flatMap((it) => inner(it, name)), sample);
  return found.filter((it) => it !== undefined);
}
