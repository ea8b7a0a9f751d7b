/** Finds the local variables whose dates nothing else refers to for as long as they are set. */

import type { Node } from "@babel/types";
import { DATE_SETTERS } from "../standard.ts";
import { isCall, memberName } from "./function-code.ts";
import { isWithin, type Variable, type Variables } from "./variables.ts";

/**
 * Undefined unless it is such a variable. Otherwise the mentions that pass it to a function before
 * its last setter has run. Only the front end can tell whether that function keeps it.
 */
export function lentMentionsOf(variable: Variable, variables: Variables): Node[] | undefined {
  const [{ id, scope, mentions }, { parents }] = [variable, variables];
  if (variables.fixedValueOf(id)?.type !== "NewExpression") return undefined;
  const around = (node: Node): Node[] =>
    node === scope ? [node] : [node, ...around(parents.get(node)!)];
  const isOrderly = (it: Node) =>
    variables.ownerOf(it) === variables.ownerOf(scope) &&
    !around(it).some(({ type }) => type.endsWith("Pattern"));
  if (!mentions.every(isOrderly)) return undefined;
  const callOf = (mention: Node) => {
    const member = parents.get(mention)!;
    const call = parents.get(member)!;
    return isCall(call) && call.callee === member ? call : undefined;
  };
  const methodOf = (it: Node) => (callOf(it) && memberName(parents.get(it)!, it)) ?? "";
  const setters = mentions.filter((it) => DATE_SETTERS.test(methodOf(it)));
  // A loop goes back to earlier code, and a switch evaluates its tests before its statements.
  const jumps = ({ type }: Node) => /^(For|While|DoWhile|Switch)\w*Statement$/.test(type);
  const lastSet = Math.max(
    0,
    ...setters.map((it) => (around(it).findLast(jumps) ?? callOf(it)!).end!),
  );
  const lent: Node[] = [];
  for (const mention of mentions) {
    if (mention.start! >= lastSet || setters.includes(mention)) continue;
    const user = callOf(mention) ?? parents.get(mention)!;
    if (setters.some((it) => isWithin(it, user))) return undefined;
    if (/^(get|to)[A-Z]|^valueOf$/.test(methodOf(mention)) || takesTime(user, variables)) continue;
    if (user.type !== "CallExpression" || user.callee.type !== "Identifier") return undefined;
    lent.push(mention);
  }
  return lent;
}

/** Whether it converts its operands, and keeps none. */
function takesTime(user: Node, { named }: Variables): boolean {
  if (user.type === "UnaryExpression" || user.type === "BinaryExpression")
    return /^([<>]=?|[-+*/%])$/.test(user.operator);
  const callee = user.type === "NewExpression" ? user.callee : undefined;
  return callee?.type === "Identifier" && callee.name === "Date" && !named.get(callee);
}
