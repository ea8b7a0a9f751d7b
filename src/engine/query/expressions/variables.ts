/**
 * The variables of a function or of a module: where each is declared, and whether its value is
 * shown to stay the same. A value that is changed, or is handed on to other code, is not constant.
 */

import type { Identifier, Node } from "@babel/types";
import {
  type CodeTree,
  isCall,
  isWritten,
  memberName,
  type Parents,
  partsOfPattern,
} from "./function-code.ts";
import {
  callbacksOf,
  calledName,
  GIVES_NO_PART,
  GIVES_PRIMITIVE,
  READS,
  STANDARD,
} from "./standard-names.ts";

const BLOCK = /^(Program|(Block|Switch|For|ForIn|ForOf)Statement|StaticBlock)$/;
const OPERATION = /^(TemplateLiteral|(Unary|Binary)Expression)$/;
/** The depth of a value of which nothing is known. */
const UNKNOWN = Number.NaN;

interface Variable {
  readonly id: Identifier;
  readonly declarer: Node;
  readonly scope: Node;
  /** All other places that mean it. */
  readonly mentions: Identifier[];
}

export class Variables {
  readonly parents: Parents;
  /** What each name in the code means; undefined if the code does not declare it. */
  readonly named: Map<Node, Variable | undefined> = new Map();

  readonly #objectParams: ReadonlyMap<string, boolean>;

  constructor({ parents, variables }: CodeTree, objectParams = new Map<string, boolean>()) {
    this.#objectParams = objectParams;
    this.parents = parents;
    const declared = new Map<string, Variable[]>();
    for (const id of variables) {
      const declarer = this.#declarerOf(id);
      if (declarer === undefined) continue;
      const variable = { id, declarer, scope: this.#scopeOf(id, declarer), mentions: [] };
      declared.set(id.name, [...(declared.get(id.name) ?? []), variable]);
    }
    const sizeOf = ({ scope }: Variable) => scope.end! - scope.start!;
    for (const all of declared.values()) all.sort((a, b) => sizeOf(a) - sizeOf(b));
    for (const id of variables) {
      const variable = declared.get(id.name)?.find(({ scope }) => isWithin(id, scope));
      if (variable?.id !== id) variable?.mentions.push(id);
      this.named.set(id, variable);
    }
  }

  /** The expression or function that a variable has for all its life; any other node itself. */
  fixedValueOf(node: Node): Node | undefined {
    if (node.type !== "Identifier") return node;
    const variable = this.named.get(node);
    const isSet = (id: Node) => isWritten(id, this.parents) || this.#declarerOf(id);
    if (variable === undefined || variable.mentions.some(isSet)) return undefined;
    const { id, declarer } = variable;
    if (declarer.type !== "VariableDeclarator")
      return "id" in declarer && declarer.id === id ? declarer : undefined;
    const { id: pattern, init } = declarer;
    if (pattern === id) return init ?? undefined;
    const index = Number(partsOfPattern(pattern)?.find(([, part]) => part === id)?.[0]);
    const list = init?.type === "ArrayExpression" ? init.elements : [];
    return list.some((it) => it?.type === "SpreadElement") ? undefined : (list[index] ?? undefined);
  }

  isConstant(name: Identifier): boolean {
    const value = this.fixedValueOf(name);
    if (value === undefined) return this.#isConstantParam(name);
    // These methods of a text leave the `lastIndex` of a pattern at 0, unless it is sticky.
    const isPattern = (id: Node) =>
      /^[^y?]*$/.test(flagsOf(value)) &&
      /^\.(replace(All)?|match(All)?|split)$/.test(calledName(this.parents.get(id)!));
    const depth = depthOf(value);
    const isRead = (id: Node) => isPattern(id) || (depth >= 0 && this.#isOnlyRead(id, depth));
    return this.named.get(name)!.mentions.every(isRead);
  }

  /** Whether it is `params` or `n` of `withParams(schema, params => ...)` or `({ n }) => ...`. */
  #isConstantParam(name: Identifier): boolean {
    const { id, declarer, mentions = [] } = this.named.get(name) ?? {};
    if (!declarer || !("params" in declarer) || !declarer.params[0]) return false;
    if (!/^withParams\d*$/.test(calledName(this.parents.get(declarer)!))) return false;
    const isRead = (node: Node, param: string | undefined) => {
      const isFlat = param !== undefined && this.#objectParams.get(param);
      return isFlat !== false && this.#isOnlyRead(node, isFlat ? 1 : 0);
    };
    const [param] = partsOfPattern(declarer.params[0])?.find(([, part]) => part === id) ?? [];
    return mentions.every((it) => {
      const parent = this.parents.get(it)!;
      return id === declarer.params[0] ? isRead(parent, memberName(parent, it)) : isRead(it, param);
    });
  }

  /** Whether the code around a value of this depth neither changes it nor hands on a part of it. */
  #isOnlyRead(node: Node, depth: number): boolean {
    const parent = this.parents.get(node)!;
    if (isWritten(node, this.parents)) return false;
    if (depth === 0 || parent.type === "ExportSpecifier") return true;
    if ("object" in parent && parent.object === node) {
      const [call, name] = [this.parents.get(parent)!, memberName(parent, node) ?? ""];
      if (!isCall(call) || call.callee !== parent) {
        const inner = /^(length|size)$/.test(name) && depth === Infinity ? 0 : depth - 1;
        return inner < Infinity && this.#isOnlyRead(parent, inner);
      }
      if (/^(has|includes|indexOf)$/.test(name)) return true;
      if (depth === Infinity || !READS.test(name)) return false;
      // The third argument of a callback is the list itself.
      const reads = (f: Node) =>
        f.type === "ArrowFunctionExpression" &&
        f.params.length < 3 &&
        f.params.every((it) => this.#goesTo(it, it.type === "RestElement" ? depth : depth - 1));
      if (!callbacksOf(call).every(reads)) return false;
      if (depth === 1 || GIVES_NO_PART.test(name)) return true;
      return this.#isOnlyRead(call, /^(get|at|find)$/.test(name) ? depth - 1 : depth);
    }
    if (depth === Infinity) return false;
    if (OPERATION.test(parent.type))
      return this.parents.get(parent)!.type !== "TaggedTemplateExpression";
    if (parent.type === "ForOfStatement" && parent.left.type === "VariableDeclaration")
      return this.#goesTo(parent.left.declarations[0]!.id, depth - 1);
    if (parent.type === "VariableDeclarator" && parent.init === node)
      return this.#goesTo(parent.id, depth);
    const name = calledName(parent);
    const copies = parent.type === "SpreadElement" || (STANDARD.test(name) && !/Array$/.test(name));
    return depth === 1 && copies;
  }

  /** Whether the variables of a pattern only read what they get. */
  #goesTo(pattern: Node, depth: number): boolean {
    if (depth === 0) return true;
    const { id, mentions = [] } = this.named.get(pattern) ?? {};
    if (id === pattern) return mentions.every((it) => this.#isOnlyRead(it, depth));
    return partsOfPattern(pattern)?.every(([, part]) => this.#goesTo(part, depth - 1)) ?? false;
  }

  #declarerOf(node: Node): Node | undefined {
    const parent = this.parents.get(node)!;
    if (parent.type === "AssignmentPattern" && parent.left !== node) return undefined;
    if (parent.type === "ObjectProperty" && parent.value !== node) return undefined;
    if (/Pattern$|^(ObjectProperty|RestElement)$/.test(parent.type))
      return this.#declarerOf(parent);
    const { id, param, params = [] } = parent as { id?: Node; param?: Node; params?: Node[] };
    return [id, param, ...params].includes(node) ? parent : undefined;
  }

  #scopeOf(id: Node, declarer: Node): Node {
    const isOwn = declarer.type === "FunctionDeclaration" && declarer.id !== id;
    if (isOwn || !/Declarat/.test(declarer.type)) return declarer;
    let scope = this.parents.get(declarer)!;
    const block =
      scope.type === "VariableDeclaration" && scope.kind === "var" ? /^Program$/ : BLOCK;
    while (!block.test(scope.type) && !("params" in scope)) scope = this.parents.get(scope)!;
    return scope;
  }
}

/**
 * How deep an expression nests standard objects, if it has made all of them: 0 for a primitive, and
 * 1 for a date or a list of texts. `Infinity` for a new list, set or map that may hold any others.
 */
export function depthOf(node: Node): number {
  const name = calledName(node);
  const [first] = "arguments" in node ? node.arguments : [];
  const holding = (parts: readonly (Node | null)[]) =>
    parts.reduce((most, part) => Math.max(most, part ? depthOf(part) + 1 : 1), 1);
  if (node.type === "RegExpLiteral" || name === "new RegExp")
    return /[gy?]/.test(flagsOf(node)) ? UNKNOWN : 1;
  if (node.type.endsWith("Literal") || OPERATION.test(node.type)) return 0;
  if (node.type === "ArrayExpression") return holding(node.elements) || Infinity;
  if (node.type === "ObjectExpression")
    return holding(node.properties.map((it) => ("value" in it ? it.value : it)));
  if (/^new (Set|Map)$/.test(name)) {
    const depth = first ? depthOf(first) || Infinity : 1;
    // A map does not keep the pairs that it is made of.
    return name === "new Map" && depth === 2 ? 1 : depth;
  }
  if (name === "Object.freeze" && first) return depthOf(first);
  if (name === "new Date" || name === ".split") return 1;
  return GIVES_PRIMITIVE.test(name) ? 0 : UNKNOWN;
}

/** `?` unless the node makes a regular expression whose flags are known. */
function flagsOf(node: Node): string {
  if (node.type === "RegExpLiteral") return node.flags;
  const [text, flags] =
    calledName(node) === "new RegExp" && "arguments" in node ? node.arguments : [];
  if (flags !== undefined) return flags.type === "StringLiteral" ? flags.value : "?";
  return text && depthOf(text) === 0 ? "" : "?";
}

export function isWithin(node: Node, outer: Node): boolean {
  return node.start! >= outer.start! && node.end! <= outer.end!;
}
