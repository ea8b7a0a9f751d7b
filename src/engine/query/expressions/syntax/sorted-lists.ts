/** Finds the local lists that nothing else refers to for as long as they are sorted or reversed. */

import type { Node } from "@babel/types";
import { isCall, memberName } from "./function-code.ts";
import type { Variable, Variables } from "./variables.ts";

/** Until the last such statement, it is only pushed to or measured. */
export function isSortedInPlace({ id, scope, mentions }: Variable, variables: Variables): boolean {
  const { parents } = variables;
  const nameOf = (mention: Node) => memberName(parents.get(mention)!, mention) ?? "";
  const statementOf = (mention: Node, names: RegExp) => {
    const member = parents.get(mention)!;
    const call = parents.get(member)!;
    const statement = isCall(call) && call.callee === member && parents.get(call)!;
    const isOne = statement && statement.type === "ExpressionStatement";
    return isOne && names.test(nameOf(mention)) ? statement : undefined;
  };
  const sorts = mentions.flatMap((it) => statementOf(it, /^(sort|reverse)$/) ?? []);
  if (sorts.length === 0 || variables.fixedValueOf(id) === undefined) return false;
  // A list from the head of a loop outlasts a turn, which may keep it for the next one to sort.
  if (scope.type === "ForStatement") return false;
  const around = (node: Node): Node[] =>
    node === scope ? [] : [node, ...around(parents.get(node)!)];
  // Such a statement then runs once at most, and in its written order.
  const isStraight = (sort: Node) =>
    around(sort).every(({ type }) => /^(Expression|Block|If)Statement$/.test(type));
  const end = Math.max(...sorts.map((it) => it.end!));
  const keepsNothing = (it: Node) =>
    // A function that is declared later may be called earlier.
    !around(it).some(({ type }) => type === "FunctionDeclaration") &&
    (it.start! >= end ||
      statementOf(it, /^(sort|reverse|push)$/) !== undefined ||
      (nameOf(it) === "length" && variables.ownerOf(it) === variables.ownerOf(id)));
  return sorts.every(isStraight) && mentions.every(keepsNothing);
}
