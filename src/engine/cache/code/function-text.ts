/**
 * Reads the source of a function: what it does, without its comments and its layout, and the names
 * that it uses. In doubt, a name counts as used.
 */

import { type ParserOptions, parse } from "@babel/parser";
import type { Node } from "@babel/types";
import { COMPARISONS, DECIMAL } from "../../../base/quick-names.ts";
import { childrenOf, IMPORTS_AS_CALLS, withoutBigint } from "../../../base/syntax.ts";
import { isTooDeep, treeOf } from "../../query/expressions/syntax/function-code.ts";
import { Variables } from "../../query/expressions/syntax/variables.ts";
import { digestOf } from "../digest.ts";

export interface FunctionText {
  readonly digest: string;
  /** The names that may be variables around the function. */
  readonly names: ReadonlySet<string>;
  /** Whether it may use values that these names do not lead to. */
  readonly seesMore: boolean;
  /** Whether it is a method that calls one of the prototype of its object. */
  readonly usesSuper?: boolean;
}

/** A method is no program by itself, and neither `super` nor `this.#name` is valid outside it. */
const LENIENT: ParserOptions = {
  sourceType: "module",
  errorRecovery: true,
  attachComment: false,
  ...IMPORTS_AS_CALLS,
};
const LAYOUT = new Set(["start", "end", "loc", "extra", "errors"]);
/** Larger sources take too long to parse. */
const PARSED_CHARS_MAX = 1_000_000;
const INDIRECT = ["eval", "Function", "globalThis", "global"];
/** What an arrow function takes from the function around it. */
const INHERITED = /^(ThisExpression|Super|MetaProperty)$/;
const OPERATORS = new Map(Array.from(COMPARISONS, ([operator, name]) => [name, operator]));

/** Counts as a word of code that uses `env` in another way than with a name written out. */
export const ANY_VARIABLE = "env[]";
const TAKES_ANY_VARIABLE = /\benv\b(?!\??\.[\w$]+\b(?!\()|(\?\.)?\["\w*"\])/;

export function wordsOf(source: string): Set<string> {
  const words = new Set<string>(source.match(/[\p{ID_Continue}$]+/gu));
  return TAKES_ANY_VARIABLE.test(source) ? words.add(ANY_VARIABLE) : words;
}

export function functionText(source: string): FunctionText {
  const node = functionIn(source);
  if (node === undefined) return { ...plainText(source), seesMore: true };
  const names = new Set<string>();
  const { named } = new Variables(treeOf(node));
  // In the module, the name of a declaration may be assigned.
  const isFree = (id: Node) => !named.get(id) || ("id" in node && named.get(id)!.id === node.id);
  let [inherits, usesSuper] = [false, false];
  const visit = (given: Node, hasOwnThis: boolean): void => {
    const each = asWritten(given);
    if (each.type === "Identifier" && isFree(each)) names.add(each.name);
    const isArguments = each.type === "Identifier" && each.name === "arguments";
    inherits ||= !hasOwnThis && (isArguments || INHERITED.test(each.type));
    usesSuper ||= each.type === "Super" && node.type === "ObjectMethod";
    const isOwner = /^(Class|Function|ObjectMethod)/.test(each.type);
    for (const child of childrenOf(each))
      if (!isLabel(child, each)) visit(child, hasOwnThis || isOwner);
  };
  visit(node, false);
  const seesMore = inherits || INDIRECT.some((name) => names.has(name));
  return { digest: treeDigest(node), names, seesMore, usesSuper };
}

/** For code that no user edits. */
export function plainText(source: string): FunctionText {
  const names = wordsOf(source.replace(/(?<!\.)\.[\w$]+/g, ""));
  const isArrow = /^(async\s*)?(\([^)]*\)|[\w$]+)\s*=>/.test(source);
  return { digest: digestOf(source), names, seesMore: isArrow && names.has("this") };
}

/** The digest of a whole module, without its comments. */
export function moduleDigest(code: string): string {
  const program = parsed(code);
  return program === undefined ? digestOf(code) : treeDigest(program);
}

/** Whether a node is the name of a property. */
function isLabel(node: Node, parent: Node): boolean {
  const { computed, key, property } = parent as { computed?: boolean; key?: Node; property?: Node };
  return computed !== true && (node === key || node === property);
}

function functionIn(source: string): Node | undefined {
  const only = (text: string): Node | undefined => {
    const [statement] = parsed(text)?.body ?? [];
    return statement?.type === "ExpressionStatement" ? statement.expression : undefined;
  };
  // `async(x) {}` and `function(x) {}` may be methods, but the second reads the same as a function.
  const expression = only(`(${source}\n)`);
  if (expression !== undefined) return expression;
  const object = only(`({${source}\n})`);
  return object?.type === "ObjectExpression" ? object.properties[0] : undefined;
}

function parsed(text: string) {
  try {
    const program = text.length > PARSED_CHARS_MAX ? undefined : parse(text, LENIENT).program;
    return program && !isTooDeep(treeOf(program)) ? program : undefined;
  } catch {
    return undefined;
  }
}

function treeDigest(node: Node): string {
  const meant = (name: string, value: Node | null | undefined) =>
    LAYOUT.has(name)
      ? undefined
      : value?.type === undefined
        ? withoutBigint(value)
        : asWritten(value);
  return digestOf(JSON.stringify(node, meant));
}

/**
 * Undoes what `bundle/quick-code.ts` may have done to a node. Whether it rewrites a function
 * depends on the rest of the bundle, and the function means the same either way.
 */
function asWritten(node: Node): Node {
  if (node.type !== "CallExpression" || node.callee.type !== "Identifier") return node;
  const [left, right] = node.arguments;
  if (node.callee.name === DECIMAL && left) return asWritten(left);
  const operator = OPERATORS.get(node.callee.name);
  return operator ? ({ type: "BinaryExpression", left, operator, right } as Node) : node;
}
