/** Finds the iterators for which a list can stand, since they are read at once and only once. */

import type { Node } from "@babel/types";
import { isMember } from "../../../../base/syntax.ts";
import type { Listed } from "../front-end/parsed.ts";
import { calledMethodOf, isCall } from "./function-code.ts";
import type { Variables } from "./variables.ts";

/** Marks a call that gives such an iterator, and the end of the helpers that follow it. */
export function markListed(node: Listed, variables: Variables): void {
  const method = calledMethodOf(node) ?? "";
  if (!/^(matchAll|keys|values|entries)$/.test(method)) return;
  const listedBy = listerOf(node, variables) ?? (method === "matchAll" && chained(node, variables));
  if (listedBy) node.listedBy = listedBy;
}

function listerOf(node: Node, { parents }: Variables): Listed["listedBy"] {
  const parent = parents.get(node)!;
  if (parent.type === "SpreadElement")
    return parents.get(parent)!.type !== "ObjectExpression" || undefined;
  if (parent.type === "ForOfStatement") return parent.right === node || undefined;
  const isFirst =
    isCall(parent) && parent.arguments[0] === node && calledMethodOf(parent) === "from";
  const owner = isFirst && isMember(parent.callee) ? parent.callee.object : undefined;
  return owner?.type === "Identifier" ? owner : undefined;
}

/** A list's `map` and `filter` go through all items, so what follows them must too. */
function chained(first: Listed, variables: Variables): Listed["listedBy"] {
  const { parents } = variables;
  first.isChained = true;
  let last = first;
  let next = methodCallOn(last, variables);
  for (; next && takesCallback(next, /^(map|filter)$/); next = methodCallOn(last, variables))
    last = next;
  const parent = parents.get(last)!;
  if (
    parent.type === "ReturnStatement" ||
    (parent.type === "ArrowFunctionExpression" && parent.body === last)
  )
    last.endsList = "returned";
  else if (next && calledMethodOf(next) === "toArray" && isCall(next) && !next.arguments[0])
    next.endsList = "toArray";
  else if (
    !(next && takesCallback(next, last === first ? /^(some|every|find|reduce)$/ : /^reduce$/))
  )
    return parent.type === "ForOfStatement" ? undefined : listerOf(last, variables);
  return true;
}

function methodCallOn(receiver: Node, { parents }: Variables): Listed | undefined {
  const member = parents.get(receiver)!;
  if (member.type !== "MemberExpression" || member.object !== receiver) return undefined;
  const call = parents.get(member)!;
  return call.type === "CallExpression" && call.callee === member ? call : undefined;
}

/** Unlike a list, an iterator does not give itself to the callback. */
function takesCallback(call: Node, methods: RegExp): boolean {
  const name = calledMethodOf(call) ?? "";
  const [f, ...others] = isCall(call) && methods.test(name) ? call.arguments : [];
  const states = Number(name === "reduce");
  if (f?.type !== "ArrowFunctionExpression" || others.length !== states) return false;
  const isSpread = [...f.params, ...others].some(({ type }) => /^(Rest|Spread)Element$/.test(type));
  return !isSpread && f.params.length <= 2 + states;
}
