/** Proves that the function of a group begins by making an array of its records. */

import type { Node } from "@babel/types";
import { isCall } from "../function-code.ts";
import type { FunctionSyntax } from "./found.ts";
import { globalCalledBy } from "./standard-calls.ts";

/** Each of these evaluates all its parts, and only once. */
const STRAIGHT = new Set([
  ...["Array", "Object", "Call", "New", "Member", "Yield"].map((it) => `${it}Expression`),
  ...["SpreadElement", "ObjectProperty", "VariableDeclarator", "VariableDeclaration"],
  ...["ReturnStatement", "ExpressionStatement"],
]);

/**
 * Whether its only use of them is `[...records]` or `Array.from(records)`, which nothing skips or
 * repeats. It then cannot tell an array from an iterator. The name `Array` must mean the global.
 */
export function listsRecords({ root, variables }: FunctionSyntax): boolean {
  const param = "params" in root ? root.params[1] : undefined;
  const [mention, other] = (param && variables.named.get(param)?.mentions) ?? [];
  if (!mention || other) return false;
  const parentOf = (node: Node) => variables.parents.get(node)!;
  const user = parentOf(mention);
  const isSpread = user.type === "SpreadElement" && parentOf(user).type === "ArrayExpression";
  const isGiven = isCall(user) && user.arguments.length === 1 && user.arguments[0] === mention;
  if (!isSpread && !(isGiven && globalCalledBy(user, variables) === "Array.from")) return false;
  const runsOnce = (node: Node): boolean => {
    const parent = parentOf(node);
    if (parent === root) return "body" in root && root.body === node;
    if (parent.type === "ForOfStatement") return parent.right === node && runsOnce(parent);
    if (parent.type !== "BlockStatement") return STRAIGHT.has(parent.type) && runsOnce(parent);
    const before = parent.body.filter((it) => it.end! <= node.start!);
    return before.every(({ type }) => type === "VariableDeclaration") && runsOnce(parent);
  };
  return runsOnce(mention);
}
