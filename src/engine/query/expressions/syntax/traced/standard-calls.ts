/** The calls of global functions through which a record can be followed. */

import type { Node } from "@babel/types";
import { isMember } from "../../../../../base/syntax.ts";
import { isCall, memberName, nameOf } from "../function-code.ts";
import type { Variables } from "../variables.ts";
import { containerOf, contentOf, type Flow, listOf, partOf, within } from "./flow.ts";
import { isPlainLiteral } from "./node-roles.ts";

/** A call whose result has the fields of one of its arguments. */
export interface Copy {
  /** The name that must mean the global. */
  readonly global: string;
  /** The variable whose object gets these fields too. */
  readonly into?: Node;
  readonly isIntoPair?: boolean;
}

/** Such as `structuredClone` or `Array.from`, unless the code declares that name itself. */
export function globalCalledBy(call: Node, { named }: Variables): string | undefined {
  if (!isCall(call)) return undefined;
  const { callee } = call;
  const owner = isMember(callee) ? callee.object : callee;
  if (owner.type !== "Identifier" || named.get(owner)) return undefined;
  return owner === callee ? owner.name : `${owner.name}.${memberName(callee, owner)}`;
}

/**
 * What a global function such as `Map.groupBy` gives for a list or a table as its first argument.
 * Undefined if it is not known.
 */
export function rearrangedBy(name: string | undefined, flow: Flow): Flow | undefined {
  if (containerOf(flow) === "table") {
    if (name === "Object.values") return listOf(contentOf(flow));
    return name === "Object.entries" ? partOf(flow, "entries") : undefined;
  }
  if (name === "Array.from" || name === "Iterator.from") return flow;
  if (name === "Map.groupBy") return within("map", listOf(contentOf(flow)));
  return name === "Object.groupBy" ? within("table", listOf(contentOf(flow))) : undefined;
}

/** The name in `"name" in node` or `Object.hasOwn(node, "name")`. */
export function nameTestedIn(node: Node, parent: Node, variables: Variables): string | undefined {
  const asksIfOwn = isCall(parent) && globalCalledBy(parent, variables) === "Object.hasOwn";
  const isIn = parent.type === "BinaryExpression" && parent.operator === "in";
  const [owner, key] = asksIfOwn ? parent.arguments : isIn ? [parent.right, parent.left] : [];
  return key && owner === node ? nameOf(key, true) : undefined;
}

/**
 * `Object.assign` counts as a spread, so a column named `__proto__` is read only if it is used. A
 * frozen record is needed whole, since deleting a field that it has throws.
 */
export function copyOf(argument: Node, call: Node, variables: Variables): Copy | undefined {
  const name = globalCalledBy(call, variables) ?? "";
  if (!isCall(call) || !/^(Object\.assign|structuredClone)$/.test(name)) return undefined;
  const [global, target] = [name.split(".")[0]!, call.arguments[0]];
  if (target === argument) return { global };
  if (target === undefined || name !== "Object.assign") return undefined;
  if (isPlainLiteral(target)) return { global };
  const variable = variables.named.get(target);
  if (variable === undefined || variable.writes.length > 0) return undefined;
  // Any other object may have a name that the trace does not find.
  const value = variables.fixedValueOf(target);
  if (value !== undefined) return isPlainLiteral(value) ? { global, into: target } : undefined;
  return isInPair(variable.id, variables) ? { global, into: target, isIntoPair: true } : undefined;
}

/** Whether it is declared as in `([left, right]) =>` by the outermost function. */
function isInPair(id: Node, { parents }: Variables): boolean {
  const pattern = parents.get(id)!;
  const f = parents.get(pattern)!;
  const isFirst = "params" in f && f.params[0] === pattern;
  return pattern.type === "ArrayPattern" && isFirst && parents.get(f) === f;
}
