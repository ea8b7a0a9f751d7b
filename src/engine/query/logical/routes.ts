/**
 * Restates an expression of a node's results in terms of its inputs. Predicates and runtime filters
 * descend along these routes, and estimates follow them to the statistics of a table.
 */

import { type Expression, INPUT } from "../expressions/expression.ts";
import { childrenOf, isSame, pathsOf } from "../expressions/tree.ts";
import type { Path } from "../expressions/uses.ts";
import { inputsOf, type NodeOf, type PlanNode } from "./plan.ts";
import type { Properties } from "./properties.ts";

export interface Route {
  readonly port: number;
  readonly input: PlanNode;
  readonly expression: Expression;
}

const TREE_NODES_MAX = 2000;

/** Each projection that reads a column twice doubles what is composed with it. */
export function isTooLarge(root: Expression): boolean {
  const tree = [root];
  for (const each of tree) if (tree.push(...childrenOf(each)) > TREE_NODES_MAX) return true;
  return false;
}

/**
 * None if the node computes the value from several records. Only `concat` has more than one. A
 * filter passes groups only by their keys; an estimate, with `byAnyField`, also by their records.
 */
export function routesOf(
  node: PlanNode,
  of: Expression,
  properties: Properties,
  byAnyField = false,
): Route[] {
  const inputs = inputsOf(node);
  const via = (port: number, result?: Expression): Route[] => {
    const input = inputs[port]!;
    const expression = result ? properties.composed(of, result, input) : of;
    return result && isTooLarge(expression) ? [] : [{ port, input, expression }];
  };
  const readsOnly = (names: readonly unknown[]) =>
    pathsOf(of).every(([name]) => name !== undefined && names.includes(name));
  switch (node.kind) {
    case "filter":
    case "sort":
      return via(0);
    case "concat":
      return inputs.flatMap((_, port) => via(port));
    case "map":
      properties.traced.add(node.f);
      return via(0, properties.expressionOf(node));
    case "select":
      return via(0, properties.expressionOf(node));
    case "distinct":
      return byAnyField || node.by.length === 0 || readsOnly(node.by) ? via(0) : [];
    case "groups":
      if (typeof node.each !== "number") return [];
      return byAnyField || readsOnly([node.key.by].flat()) ? via(0) : [];
    case "aggregate": {
      const key = node.key && properties.keyOf(node.key.by, node.parent);
      if (key?.kind !== "object") return [];
      const isKey = (name: string | undefined) => node.measures.every((it) => it.name !== name);
      return readsOnly(key.parts.map(({ name }) => name).filter(isKey)) ? via(0, key) : [];
    }
    case "window": {
      const keys: readonly unknown[] = [node.key?.by ?? []].flat();
      const passes = ([item, name]: Path) => item === "0" && (byAnyField || keys.includes(name));
      return pathsOf(of).every(passes) ? via(0, { kind: "array", args: [INPUT] }) : [];
    }
    case "join": {
      if (node.how === "semiJoin" || node.how === "antiJoin") return via(0);
      const port = [0, 1].find((side) => readsOnly([String(side)]));
      return port === undefined ? [] : via(port, { kind: "array", args: [INPUT, INPUT] });
    }
    default:
      return [];
  }
}

/** Whether an outer join gives `undefined` for this input where it has no match. */
export function isPadded(node: PlanNode, port: number): boolean {
  return node.kind === "join" && (node.how === "fullJoin" || (node.how !== "join" && port > 0));
}

/** The kinds of values that a join compares without a cast, each with one such value. */
export const SCALAR_KEYS: ReadonlyMap<string, unknown> = new Map(
  Object.entries({ number: 0, bigint: 0n, string: "", boolean: false, date: new Date(0) }),
);

/** The values that a join compares: its keys, or the items of keys that are both array literals. */
export function keyPairsOf(join: NodeOf<"join">, properties: Properties): Expression[][] {
  const [left, right] = [0, 1].map((port) => properties.evaluatedBy(join, port)[0]!);
  return left?.kind === "array" && right?.kind === "array" && left.args.length === right.args.length
    ? left.args.map((item, index) => [item, right.args[index]!])
    : [[left!, right!]];
}

/** If the value of a route is a key of the join, the route to the equal key of the other side. */
export function oppositeOf(join: NodeOf<"join">, route: Route, properties: Properties): Route[] {
  const port = 1 - route.port;
  const pair = keyPairsOf(join, properties).find((it) => isSame(it[route.port]!, route.expression));
  return pair ? [{ port, input: inputsOf(join)[port]!, expression: pair[port]! }] : [];
}
