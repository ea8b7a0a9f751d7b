/**
 * The syntax of a user's function, for what the planner wants to know about it. The parser is
 * large, so whatever imports this file is loaded only when it is needed.
 */

import { type ParserOptions, parse, parseExpression } from "@babel/parser";
import type { CallExpression, Identifier, Node, OptionalCallExpression } from "@babel/types";
import { FILE_START, splitBundle } from "../../../../base/bundle-files.ts";
import { childrenOf, IMPORTS_AS_CALLS, isMember } from "../../../../base/syntax.ts";

/** They reach a variable without its name. */
const HIDING = new Set(["arguments", "eval"]);
const WRITING = new Set(["UpdateExpression", "ArrayPattern", "RestElement"]);
/** More takes too long to parse. A large file is usually data, and is left out like a package. */
const CHARS_MAX = { file: 200_000, module: 1_000_000 };
/** The analyses recurse, and deeper syntax could overflow the stack. */
const DEPTH_MAX = 800;

export type Parents = ReadonlyMap<Node, Node>;

export interface CodeTree {
  readonly root: Node;
  /** Every node in the code, and the node that holds it. */
  readonly parents: Parents;
  /** Each place that has the name of a variable. */
  readonly variables: readonly Identifier[];
  /** The names that may be used by own files which were left out. */
  readonly foreign?: ReadonlySet<string>;
}

/** Undefined if the code is not known, or may reach its parameters without their names. */
export function functionTree(text: string): CodeTree | undefined {
  const root = functionIn(text);
  const tree = root && treeOf(root);
  if (tree === undefined || isTooDeep(tree)) return undefined;
  return tree.variables.some(({ name }) => HIDING.has(name)) ? undefined : tree;
}

/** A bundle without its packages, which are large and cannot name the program's variables. */
export function ownCodeOf(
  bundleCode: string,
): (CodeTree & { readonly text: string; readonly unread: string }) | undefined {
  const { own, packages } = splitBundle(bundleCode);
  const isLarge = (file: string) => file.length > CHARS_MAX.file;
  const [files, foreign] = [own.split(FILE_START), new Set<string>()];
  const [text, large] = [files.filter((it) => !isLarge(it)).join(""), files.filter(isLarge)];
  for (const file of large.filter((it) => !/^.*\.json\n/.test(it)))
    for (const [word] of file.matchAll(/[\p{ID_Continue}$]{1,1000}/gu)) foreign.add(word);
  const tree = text.length > CHARS_MAX.module ? undefined : moduleTree(text);
  if (!tree || isTooDeep(tree) || foreign.has("eval")) return undefined;
  if (tree.variables.some(({ name }) => name === "eval")) return undefined;
  return { ...tree, text, foreign, unread: [...packages, ...large].join("") };
}

/** Undefined if it is no valid module. */
export function moduleTree(text: string): CodeTree | undefined {
  const root = parsed(text, (...given) => parse(...given).program);
  return root && treeOf(root);
}

/** The analyses ask for the tree of a function at each of its calls. */
const trees = new WeakMap<Node, CodeTree>();

export function treeOf(root: Node): CodeTree {
  if (!trees.has(root)) trees.set(root, newTree(root));
  return trees.get(root)!;
}

function newTree(root: Node): CodeTree {
  const parents = new Map<Node, Node>([[root, root]]);
  for (const node of parents.keys()) for (const child of childrenOf(node)) parents.set(child, node);
  const variables = [...parents.keys()].flatMap((node) =>
    node.type === "Identifier" && !isPropertyName(node, parents.get(node)!) ? [node] : [],
  );
  return { root, parents, variables };
}

export function isTooDeep({ parents }: CodeTree): boolean {
  // The last node is among the deepest.
  let [node, depth] = [[...parents.keys()].at(-1)!, 0];
  for (; parents.get(node) !== node; depth++) node = parents.get(node)!;
  return depth > DEPTH_MAX;
}

/** Undefined for a native function. */
function functionIn(text: string): Node | undefined {
  const node = parsed(text) ?? parsed(`{${text}}`);
  if (/^(ArrowFunction|Function|Class)Expression$/.test(node?.type ?? "")) return node;
  const [method] = node?.type === "ObjectExpression" ? node.properties : [];
  return method?.type === "ObjectMethod" ? method : undefined;
}

function parsed(
  text: string,
  read: (text: string, options: ParserOptions) => Node = parseExpression,
): Node | undefined {
  try {
    return read(text, {
      sourceType: "module",
      allowUndeclaredExports: true,
      attachComment: false,
      ...IMPORTS_AS_CALLS,
    });
  } catch {
    return undefined;
  }
}

export function isCall(node: Node): node is CallExpression | OptionalCallExpression {
  return node.type === "CallExpression" || node.type === "OptionalCallExpression";
}

function isPropertyName(node: Node, parent: Node): boolean {
  if (isMember(parent)) return parent.property === node && !parent.computed;
  if ("label" in parent) return parent.label === node;
  return "key" in parent && parent.key === node && !("computed" in parent && parent.computed);
}

export function nameOf(key: Node, isComputed: boolean): string | undefined {
  if (key.type === "StringLiteral" || key.type === "NumericLiteral") return String(key.value);
  return key.type === "Identifier" && !isComputed ? key.name : undefined;
}

/** `name` if the node is `object.name`. */
export function memberName(node: Node, object: Node): string | undefined {
  return isMember(node) && node.object === object
    ? nameOf(node.property, node.computed)
    : undefined;
}

/** Whether a variable or a field may be assigned or deleted here. */
export function isWritten(node: Node, parents: Parents): boolean {
  const parent = parents.get(node)!;
  if (parent.type === "UnaryExpression") return parent.operator === "delete";
  if (parent.type === "ObjectProperty")
    return parent.value === node && parents.get(parent)!.type === "ObjectPattern";
  if (/^(Assignment|ForIn|ForOf)/.test(parent.type))
    return "left" in parent && parent.left === node;
  return WRITING.has(parent.type);
}

/** What a pattern takes out of an object or a list, by name; undefined if that is not known. */
export function partsOfPattern(pattern: Node): (readonly [string, Node])[] | undefined {
  if (pattern.type === "ArrayPattern") {
    if (pattern.elements.at(-1)?.type === "RestElement") return undefined;
    return pattern.elements.flatMap((part, index) =>
      part ? [[String(index), part] as const] : [],
    );
  }
  if (pattern.type !== "ObjectPattern") return undefined;
  const parts = pattern.properties.flatMap((part) => {
    if (part.type !== "ObjectProperty") return [];
    const name = nameOf(part.key, part.computed);
    return name === undefined ? [] : [[name, part.value] as const];
  });
  return parts.length === pattern.properties.length ? parts : undefined;
}

export function calledMethodOf(node: Node): string | undefined {
  return isCall(node) && isMember(node.callee)
    ? memberName(node.callee, node.callee.object)
    : undefined;
}
