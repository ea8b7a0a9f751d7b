/** Finds the local lists and sets that are only appended to before any other code sees them. */

import type { Function as FunctionNode, Node } from "@babel/types";
import type { Inline } from "../front-end/parsed.ts";
import { memberName } from "./function-code.ts";
import { isWithin, type Variable, type Variables } from "./variables.ts";

/** The function that evaluates a node, with its inline callbacks. */
export function frameOf(node: Node, variables: Variables): Node {
  const owner = variables.ownerOf(node);
  return (owner as Inline).isInline ? frameOf(variables.parents.get(owner)!, variables) : owner;
}

/**
 * Undefined unless it is such a list. Otherwise the statement of the function's body after which it
 * is complete: the last one if each `return` gives the list, and else the last that appends.
 */
export function endOfDraft(variable: Variable, variables: Variables): Node | undefined {
  const [{ id, scope, mentions, keyword }, { parents }] = [variable, variables];
  const [list, owner] = [variables.fixedValueOf(id), variables.ownerOf(scope)];
  const isSet = list !== undefined && isEmptySet(list, variables);
  if ((list?.type !== "ArrayExpression" && !isSet) || keyword === "var") return undefined;
  const { body } = owner as FunctionNode;
  const statements: Node[] = body.type === "BlockStatement" ? body.body : [];
  if (!statements.includes(parents.get(parents.get(id)!)!)) return undefined;
  const isPush = (mention: Node) => {
    const member = parents.get(mention)!;
    const call = parents.get(member)!;
    return (
      call.type === "CallExpression" &&
      call.callee === member &&
      memberName(member, mention) === (isSet ? "add" : "push") &&
      (!isSet || call.arguments.length === 1) &&
      call.arguments.every(({ type }) => type !== "SpreadElement") &&
      (parents.get(call)!.type === "ExpressionStatement" ||
        (parents.get(call) as Inline).isInline === true)
    );
  };
  const [pushes, others] = [mentions.filter(isPush), mentions.filter((it) => !isPush(it))];
  const isEmptyList = list.type === "ArrayExpression" && list.elements.length === 0;
  if (!isEmptyList && pushes.length === 0) return undefined;
  const isHere = (it: Node) => frameOf(it, variables) === frameOf(owner, variables);
  // After any other, what the list has got might never be evaluated.
  const returns = [...parents.keys()].filter(
    (it) =>
      it.type === "ReturnStatement" && it.start! > id.start! && variables.ownerOf(it) === owner,
  );
  const isResult =
    statements.at(-1)!.type === "ReturnStatement" &&
    others.length === returns.length &&
    others.every((it) => returns.includes(parents.get(it)!));
  if (isResult) return mentions.every(isHere) ? statements.at(-1) : undefined;
  const last = statements.findLast((it) => pushes.some((push) => isWithin(push, it)));
  const isAfter = (it: Node) => it.start! >= last!.end!;
  // A function that is declared later may be called earlier.
  const isHoisted = (it: Node) =>
    statements.some((each) => each.type === "FunctionDeclaration" && isWithin(it, each));
  const isOrderly = last && pushes.every(isHere) && [...others, ...returns].every(isAfter);
  return isOrderly && !others.some(isHoisted) ? last : undefined;
}

function isEmptySet(node: Node, { named }: Variables): boolean {
  const callee = node.type === "NewExpression" && node.arguments.length === 0 && node.callee;
  return callee && callee.type === "Identifier" && callee.name === "Set" && !named.get(callee);
}
