/** Finds the variables whose objects no other variable of the function ever refers to. */

import type { Function as FunctionNode, Node } from "@babel/types";
import { isWritten, memberName } from "./function-code.ts";
import { frameOf } from "./pushed-lists.ts";
import { isWithin, type Variable, type Variables } from "./variables.ts";

/** Whether it holds a literal, a clone or the first argument, which only a result hands on. */
export function isDraft(variable: Variable, variables: Variables): boolean {
  const [{ id, scope, mentions, writes }, { parents }] = [variable, variables];
  const [owner, declarer] = [variables.ownerOf(scope), parents.get(id)!];
  const isResult = (node: Node) =>
    variables.ownerOf(node) === owner &&
    (parents.get(node)!.type === "ReturnStatement" || (owner as FunctionNode).body === node);
  const isChangedIn = (node: Node) =>
    mentions.some((it) => isWithin(it, node) && isWritten(parents.get(it)!, parents));
  const staysHere = (mention: Node) => {
    const parent = parents.get(mention)!;
    const around = parents.get(parent)!;
    if (frameOf(mention, variables) !== frameOf(owner, variables)) return false;
    if (isResult(mention)) return true;
    if (parent.type === "ObjectProperty") return isResult(around) && !isChangedIn(around);
    if (parent.type === "VariableDeclarator")
      return parent.id.type === "ObjectPattern" && !isChangedIn(parent);
    if (parent.type === "SpreadElement") return around.type === "ObjectExpression";
    if (targetOf(parent, variables) === mention) return isResult(parent) && !isChangedIn(parent);
    if (listsFields(parent, variables)) return true;
    const isReceiver = ("callee" in around && around.callee === parent) || "tag" in around;
    const isOwner =
      parent.type.endsWith("MemberExpression") && "object" in parent && parent.object === mention;
    return !isReceiver && isOwner && memberName(parent, mention) !== "__proto__";
  };
  const isArgument = "params" in declarer && declarer.params[0] === id && writes.length === 0;
  const value = variables.fixedValueOf(id);
  const isNew = value?.type === "ObjectExpression" || isClone(value, variables);
  return (isArgument || isNew) && mentions.every(staysHere);
}

function isClone(node: Node | undefined, { named }: Variables): boolean {
  const callee = node?.type === "CallExpression" ? node.callee : undefined;
  return callee?.type === "Identifier" && callee.name === "structuredClone" && !named.get(callee);
}

/** `target` in `Object.assign(target, ...)`. */
function targetOf(node: Node, variables: Variables): Node | undefined {
  const isAssign = node.type === "CallExpression" && objectMethodOf(node, variables) === "assign";
  return isAssign ? node.arguments[0] : undefined;
}

function listsFields(node: Node, variables: Variables): boolean {
  return /^(keys|values|entries)$/.test(objectMethodOf(node, variables) ?? "");
}

/** `keys` for the call `Object.keys(...)`. One of another `Object` is opaque. */
function objectMethodOf(node: Node, { named }: Variables): string | undefined {
  if (node.type !== "CallExpression" || node.callee.type !== "MemberExpression") return undefined;
  const { object } = node.callee;
  const isGlobal = object.type === "Identifier" && object.name === "Object" && !named.get(object);
  return isGlobal ? memberName(node.callee, object) : undefined;
}
