/** Recognizes the syntax of objects that have code: classes, enums, namespaces and methods. */

import type { Class, Node, ObjectExpression } from "@babel/types";
import { isMember } from "../../../../base/syntax.ts";
import { ITERATES, isMethod, REARRANGES } from "../standard.ts";
import { isWritten, memberName, nameOf, treeOf } from "./function-code.ts";
import type { Variable, Variables } from "./variables.ts";

/**
 * For either name of an enum or a namespace, which esbuild writes as
 * `((inner) => { ... })(outer || {})`: all places that use its object.
 */
export function namespaceOf(variable: Variable, variables: Variables): Node[] | undefined {
  const { parents, named } = variables;
  const candidates = [variable.id, ...variable.mentions].map((it) => parents.get(parents.get(it)!));
  const call = candidates.find((it) => it !== undefined && setsUp(it, variables));
  if (call?.type !== "CallExpression" || !("params" in call.callee)) return undefined;
  const [argument] = call.arguments;
  if (argument?.type !== "LogicalExpression") return undefined;
  const [outer, inner] = [named.get(argument.left), named.get(call.callee.params[0]!)];
  if (!outer || !inner || (variable !== outer && variable !== inner)) return undefined;
  const declarator = parents.get(outer.id)!;
  if (declarator.type !== "VariableDeclarator") return undefined;
  const { right } = argument;
  // An enum is the result of the call. A namespace is assigned in its argument.
  const isEnum = declarator.init === call && right.type === "ObjectExpression";
  const isNamespace =
    !declarator.init &&
    parents.get(call)!.type === "ExpressionStatement" &&
    right.type === "AssignmentExpression" &&
    named.get(right.left) === outer &&
    right.right.type === "ObjectExpression";
  const { body } = call.callee;
  const last = body.type === "BlockStatement" ? body.body.at(-1) : undefined;
  const result = last?.type === "ReturnStatement" ? last.argument : undefined;
  const inBody = [...treeOf(body).parents.keys()];
  const returns = inBody.filter(({ type }) => type === "ReturnStatement").length;
  if (isEnum ? !result || named.get(result) !== inner || returns > 1 : !isNamespace)
    return undefined;
  const own = treeOf(argument).parents;
  const isEmpty = [...own.keys()].every((it) => !("properties" in it) || !it.properties.length);
  if (!isEmpty || [...outer.writes, ...inner.writes].some((it) => !own.has(it))) return undefined;
  const all = [...outer.mentions, ...inner.mentions];
  return all.filter((it) => !own.has(it) && !(isEnum && it === result));
}

/** Whether it calls an arrow function of one parameter at once, while the module is loaded. */
export function setsUp(call: Node, variables: Variables): boolean {
  if (call.type !== "CallExpression" || call.callee.type !== "ArrowFunctionExpression")
    return false;
  const { params, async } = call.callee;
  const isUnary = params.length === 1 && call.arguments.length === 1;
  return isUnary && !async && variables.ownerOf(call).type === "Program";
}

/** Whether a module has code that may get from any object to its class. */
const reflects = new WeakMap<Variables, boolean>();

/** Whether only its own code and its variables can reach a class and its prototype. */
export function isClosedClass(node: Node | undefined, variables: Variables): node is Class {
  const reaches = (it: Node) =>
    (it.type === "MetaProperty" && it.meta.name === "new") ||
    (isMember(it) && /^(constructor|__proto__|getPrototypeOf)$/.test(memberName(it, it.object)!));
  if (!reflects.has(variables))
    reflects.set(variables, [...variables.parents.keys()].some(reaches));
  return lineageOf(node, variables) !== undefined && !reflects.get(variables);
}

/** A class and those that it extends. Undefined unless the program declares them all. */
export function lineageOf(first: Node | undefined, variables: Variables): Class[] | undefined {
  const all: Class[] = [];
  for (let node = first; ; node = variables.fixedValueOf(node.superClass)) {
    if (node?.type !== "ClassExpression" && node?.type !== "ClassDeclaration") return undefined;
    if (all.includes(node) || (node.superClass && !onlyCallsSuper(node))) return undefined;
    all.push(node);
    if (!node.superClass) return all;
  }
}

/** Any other use of `super` reaches an instance or a class without `this` and without a name. */
function onlyCallsSuper(node: Class): boolean {
  const { parents } = treeOf(node);
  const isCallee = (it: Node) => Reflect.get(parents.get(it)!, "callee") === it;
  return [...parents].every(
    ([it, parent]) =>
      it.type !== "Super" ||
      isCallee(it) ||
      (isCallee(parent) && !((memberName(parent, it) ?? "valueOf") in Object.prototype)),
  );
}

/** Each `this` in the static members of a class, or in the others. */
export function selvesIn({ body }: Class, isStatic: boolean): Node[] {
  return body.body
    .filter((it) => !isNaming(it))
    .filter((it) => (it.type === "StaticBlock" || ("static" in it && it.static)) === isStatic)
    .flatMap((it) => [...treeOf(it).parents.keys()])
    .filter(({ type }) => type === "ThisExpression");
}

/** Without those that the constructor fills. Undefined if it may return another object. */
export function instancesIn(node: Class, variables: Variables): Node[] | undefined {
  const { parents } = variables;
  const isInConstructor = (it: Node) => {
    const owner = variables.ownerOf(it);
    return owner.type === "ClassMethod" && owner.kind === "constructor";
  };
  const returns = (it: Node) => it.type === "ReturnStatement" && isInConstructor(it);
  const isFilled = (it: Node) => isInConstructor(it) && isWritten(parents.get(it)!, parents);
  if ([...treeOf(node).parents.keys()].some(returns)) return undefined;
  return selvesIn(node, false).filter((it) => !isFilled(it));
}

/** The bundler restores a name with `static { Object.defineProperty(this, "name", ...); }`. */
function isNaming(member: Node): boolean {
  const [only, other] = member.type === "StaticBlock" ? member.body : [];
  const call = only?.type === "ExpressionStatement" && !other ? only.expression : undefined;
  if (call?.type !== "CallExpression" || call.callee.type !== "MemberExpression") return false;
  const selves = [...treeOf(call).parents.keys()].filter(({ type }) => type === "ThisExpression");
  const [callee, [self, key]] = [call.callee, call.arguments];
  return (
    callee.object.type === "Identifier" &&
    `${callee.object.name}.${memberName(callee, callee.object)}` === "Object.defineProperty" &&
    selves.every((it) => it === self) &&
    key?.type === "StringLiteral" &&
    key.value === "name"
  );
}

/** Whether a call of this method counts as one that only reads. */
export function isReading(name: string): boolean {
  return isMethod(name) || ITERATES.test(name) || REARRANGES.test(name);
}

/** Whether code may reach the properties of a literal through `this`, when it is only read. */
export function hasThis(literal: ObjectExpression, variables: Variables): boolean {
  const names = literal.properties.map((it) =>
    "key" in it ? nameOf(it.key, it.computed) : undefined,
  );
  // A prototype, a spread or a computed key may bring a method whose name the code does not show.
  if (names.includes("__proto__") || (names.includes(undefined) && hasMixins(variables)))
    return true;
  const mayPose = literal.properties.some(
    (it) =>
      it.type === "ObjectProperty" &&
      (isReading(nameOf(it.key, it.computed) ?? "") || isWellKnownSymbol(it.key)) &&
      !/Literal$|^(Arr|Object|Unary|Binary)/.test(it.value.type),
  );
  return (
    mayPose || [...treeOf(literal).parents.keys()].some(({ type }) => /^(This|Super)/.test(type))
  );
}

const mixes = new WeakMap<Variables, boolean>();

/** Whether a module has a function with `this` that any object may get as a reading method. */
export function hasMixins(variables: Variables): boolean {
  const isInMixin = (node: Node): boolean => {
    const owner = variables.ownerOf(node);
    if (owner.type === "ArrowFunctionExpression") return isInMixin(variables.parents.get(owner)!);
    if (owner.type !== "ObjectMethod") return owner.type.startsWith("Function");
    const name = nameOf(owner.key, owner.computed);
    return name === undefined || isReading(name);
  };
  return mixes.getOrInsertComputed(variables, ({ parents }) =>
    parents.keys().some((it) => it.type === "ThisExpression" && isInMixin(it)),
  );
}

/** The language calls such a method by itself. */
function isWellKnownSymbol(key: Node): boolean {
  return isMember(key) && key.object.type === "Identifier" && key.object.name === "Symbol";
}
