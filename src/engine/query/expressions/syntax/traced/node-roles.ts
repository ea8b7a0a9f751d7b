/** What the syntax around a value does with it. */

import type { Node } from "@babel/types";
import { isCall, memberName, nameOf } from "../function-code.ts";

export function isResult(node: Node, parent: Node): boolean {
  if (parent.type === "ArrowFunctionExpression") return parent.body === node;
  return parent.type === "ReturnStatement" || parent.type === "YieldExpression";
}

/**
 * Whether it is an object without a getter or an iterator, which could read any field of `this`.
 */
export function isPlainLiteral(node: Node): boolean {
  const isData = (it: Node) =>
    it.type === "SpreadElement" ||
    (it.type === "ObjectProperty" && !it.computed && nameOf(it.key, false) !== "__proto__");
  return node.type === "ObjectExpression" && node.properties.every(isData);
}

/** The fields that an object literal names. */
export function namesIn(node: Node): string[] {
  const all = node.type === "ObjectExpression" ? node.properties : [];
  return all.flatMap((it) => ("key" in it ? (nameOf(it.key, false) ?? []) : []));
}

/** Whether only its truth, its type or its identity matters. */
export function isOnlyTested(node: Node, parent: Node): boolean {
  if (parent.type === "BinaryExpression")
    return (
      /^[=!]==$/.test(parent.operator) ||
      (/^[=!]=$/.test(parent.operator) && parent.right.type === "NullLiteral")
    );
  if (parent.type === "UnaryExpression") return /^(!|typeof)$/.test(parent.operator);
  // An object is not falsy, so it is never the result of `&&`.
  if (parent.type === "LogicalExpression") return parent.operator === "&&" && parent.left === node;
  return parent.type === "ExpressionStatement" || ("test" in parent && parent.test === node);
}

/** The methods of `AskedDate` that make no `Date`. */
const READS_UTC = /^(getUTC(FullYear|Month|Date|Day|Hours|Minutes|Seconds)|getTime|toISOString)$/;

/** Whether a date here is only taken as a number, or asked for its time or a part of that. */
export function isOnlyAsked(node: Node, parent: Node, around: Node): boolean {
  if (parent.type === "BinaryExpression") return /^([<>]=?|-)$/.test(parent.operator);
  if (parent.type === "UnaryExpression") return parent.operator === "+";
  const isPlainCall = isCall(around) && around.callee === parent && around.arguments.length === 0;
  return isPlainCall && READS_UTC.test(memberName(parent, node) ?? "");
}

/** A method gets its owner. */
export function isCalled(member: Node, parent: Node): boolean {
  return ("callee" in parent && parent.callee === member) || "tag" in parent;
}

/** Whether the field is assigned or deleted, whatever value it has. */
export function isReplaced(member: Node, parent: Node): boolean {
  if (parent.type === "UnaryExpression") return parent.operator === "delete";
  return (
    parent.type === "AssignmentExpression" && parent.operator === "=" && parent.left === member
  );
}
