/** Tells which function a call in a module means, and which calls a function has. */

import type {
  CallExpression,
  Function as FunctionNode,
  NewExpression,
  Node,
  OptionalCallExpression,
} from "@babel/types";
import { isMember } from "../../../../base/syntax.ts";
import { isCall, isWritten, memberName, nameOf, treeOf } from "./function-code.ts";
import type { Variables } from "./variables.ts";

export type Call = CallExpression | OptionalCallExpression | NewExpression;

/** These never give a function. */
const DATA = /Literal$|^(Array|Object|Unary|Binary)Expression$/;

export class CallGraph {
  readonly #variables: Variables;

  constructor(variables: Variables) {
    this.#variables = variables;
  }

  #parent(node: Node): Node {
    return this.#variables.parents.get(node)!;
  }

  /** The function that a node stands for, if each argument reaches it as one parameter. */
  functionOf(node: Node): FunctionNode | undefined {
    const f = this.#variables.fixedValueOf(node);
    if (!f || !/^(Arrow)?Function/.test(f.type)) return undefined;
    return isVariadic(f as FunctionNode) ? undefined : (f as FunctionNode);
  }

  /** The expressions that it returns. */
  resultsOf(f: FunctionNode): Node[] {
    if (f.body.type !== "BlockStatement") return [f.body];
    return [...treeOf(f).parents.keys()].flatMap((it) =>
      it.type === "ReturnStatement" && this.#variables.ownerOf(it) === f ? (it.argument ?? []) : [],
    );
  }

  /** Undefined if other code may call it too. */
  callsOf(f: FunctionNode): Call[] | undefined {
    const parent = this.#parent(f);
    const mentionsOf = (id: Node) => this.#variables.named.get(id)?.mentions ?? [f];
    const outer =
      parent.type === "VariableDeclarator"
        ? mentionsOf(parent.id)
        : f.type === "FunctionDeclaration"
          ? []
          : [f];
    const calls: Call[] = [];
    for (const mention of [...outer, ...("id" in f && f.id ? mentionsOf(f.id) : [])]) {
      const call = this.#parent(mention);
      if (isCall(call) && call.callee === mention) calls.push(call);
      else if (call.type !== "ExportSpecifier") return undefined;
    }
    return calls;
  }

  /** Whether a class or an object of the program may have a function of this name. */
  definesMethod(name: string): boolean {
    const { parents } = this.#variables;
    return parents.entries().some(([it, parent]) => {
      if (isMember(it)) return memberName(it, it.object) === name && isWritten(it, parents);
      if (!("key" in it) || nameOf(it.key, false) !== name) return false;
      const value = "value" in it && it.value && this.#variables.fixedValueOf(it.value);
      return parent.type !== "ObjectPattern" && !(value && DATA.test(value.type));
    });
  }

  /** Whether it is the function of Sheaf's `withParams`, which gets new values. */
  getsParams(f: Node): boolean {
    const call = this.#parent(f);
    return isCall(call) && this.sheafName(call.callee) === "withParams";
  }

  /** The export of Sheaf that a node names, if it does. */
  sheafName(node: Node): string | undefined {
    const variable = this.#variables.named.get(node);
    const specifier = variable && this.#parent(variable.id);
    if (specifier?.type !== "ImportSpecifier") return undefined;
    const from = this.#parent(specifier);
    const isSheaf =
      from.type === "ImportDeclaration" && from.source.value === "sheaf-runtime:index";
    return isSheaf ? nameOf(specifier.imported, false) : undefined;
  }

  /** Such as "Set" or "Object.keys". Empty for anything but a global and its members. */
  globalName(node: Node): string {
    if (node.type === "Identifier")
      return node.name in globalThis && !this.#variables.named.get(node) ? node.name : "";
    const owner = node.type === "MemberExpression" && this.globalName(node.object);
    return owner ? `${owner}.${memberName(node, node.object)}` : "";
  }
}

export function hasSpread(call: Call): boolean {
  return call.arguments.some(({ type }) => type === "SpreadElement");
}

export function isVariadic(f: FunctionNode): boolean {
  return (
    f.params.at(-1)?.type === "RestElement" ||
    treeOf(f).variables.some(({ name }) => name === "arguments")
  );
}
