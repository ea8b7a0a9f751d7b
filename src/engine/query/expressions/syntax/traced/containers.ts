/**
 * Finds the lists, objects and `Map`s that a function stores its records in. Only a container that
 * the function makes itself has no aliases but those that the trace finds.
 */

import type { Node, ObjectExpression, ObjectProperty } from "@babel/types";
import { isMember } from "../../../../../base/syntax.ts";
import { isCall, memberName, nameOf } from "../function-code.ts";
import type { Variables } from "../variables.ts";
import { type Container, containerOf, type Flow, methodOf, within } from "./flow.ts";

export const ASSIGNING: RegExp = /^(|\?\?|\|\||&&)=$/;

/** Such as `target.push(value)`, `target.set(key, value)` or `target.name = value`. */
export interface Store {
  readonly target: Node;
  readonly container: Container;
  readonly values: readonly Node[];
}

export function storeOf(node: Node): Store | undefined {
  if (node.type === "AssignmentExpression" && isMember(node.left)) {
    const container = fieldNamed(memberName(node.left, node.left.object));
    return container && { target: node.left.object, container, values: [node.right] };
  }
  if (!isCall(node) || !isMember(node.callee)) return undefined;
  const [target, values] = [node.callee.object, node.arguments];
  const name = memberName(node.callee, target);
  if (name === "push" || name === "unshift") return { target, container: "list", values };
  if (name !== "set" && name !== "splice") return undefined;
  const first = name === "set" ? 1 : 2;
  // After an earlier spread, no argument has a known place.
  const spread = values.slice(0, first).find(({ type }) => type === "SpreadElement");
  const stored = spread ? [spread] : values.slice(first);
  return { target, container: name === "set" ? "map" : "list", values: stored };
}

/** Undefined for a name that every object inherits. */
export function fieldNamed(name: string | undefined): Container | undefined {
  return name === undefined || name in Object.prototype ? undefined : `.${name}`;
}

/** Whether it is an object with named fields of data, and nothing else. */
export function isFieldsLiteral(node: Node): node is ObjectExpression {
  const isField = (it: Node) =>
    it.type === "ObjectProperty" && fieldNamed(nameOf(it.key, it.computed)) !== undefined;
  return node.type === "ObjectExpression" && node.properties.every(isField);
}

/** The first contents of the container that a node makes. Undefined if it makes no such one. */
export function contentsOf(node: Node, flow: Flow, { named }: Variables): Node[] | undefined {
  const container = containerOf(flow);
  if (node.type === "ArrayExpression" && container === "list")
    return node.elements.filter((it) => it !== null);
  if (node.type === "NewExpression" && container === "map") {
    const isMap = node.callee.type === "Identifier" && node.callee.name === "Map";
    return isMap && !named.get(node.callee) && node.arguments.length === 0 ? [] : undefined;
  }
  if (!isFieldsLiteral(node) || !container?.startsWith(".")) return undefined;
  return (node.properties as ObjectProperty[])
    .filter(({ key, computed }) => fieldNamed(nameOf(key, computed)) === container)
    .map(({ value }) => value);
}

/** One step back from a node with this flow: where it may come from. Undefined if not known. */
export function sourcesOf(
  node: Node,
  flow: Flow,
  variables: Variables,
): (readonly [Node, Flow])[] | undefined {
  if (isMember(node)) {
    const isIndex = node.computed && node.property.type !== "StringLiteral";
    const container = isIndex ? "list" : fieldNamed(memberName(node, node.object));
    return container && [[node.object, within(container, flow, true)]];
  }
  if (isCall(node) && isMember(node.callee)) {
    const name = memberName(node.callee, node.callee.object) ?? "";
    const container = (["list", "map"] as const).find((it) => methodOf(it, name)?.[2] === "item");
    return container && [[node.callee.object, within(container, flow, true)]];
  }
  return valuesOf(node, variables)?.map((it) => [it, flow]);
}

function valuesOf(node: Node, { named, parents }: Variables): Node[] | undefined {
  if (node.type === "NullLiteral" || node.type === "UnaryExpression") return [];
  if (node.type === "ConditionalExpression") return [node.consequent, node.alternate];
  if (node.type === "LogicalExpression" || node.type === "AssignmentExpression")
    return [node.left, node.right];
  const variable = named.get(node);
  if (!variable) return node.type === "Identifier" && node.name === "undefined" ? [] : undefined;
  const values: Node[] = [];
  for (const target of [variable.id, ...variable.writes]) {
    const it = parents.get(target)!;
    const isLooped = /^For(In|Of)/.test(parents.get(parents.get(it)!)!.type);
    if (it.type === "AssignmentExpression") values.push(it.right);
    else if (it.type !== "VariableDeclarator" || isLooped) return undefined;
    else if (it.init) values.push(it.init);
  }
  return values;
}
