/**
 * Rewrites three things that V8 runs slowly, for functions that get no compiled loop:
 *
 *     day <= last       __sheafAtMost(day, last)               110 ns for dates, and then 5
 *     Number(text)      Number(__sheafDecimal(text, Number))   a call into V8's runtime, and then none
 *     line.split(",")   __sheafSplit(line, ",")                280 ns for 7 fields, and then 210; in jobs
 *
 * What always holds: the code means exactly the same, and the source map gives the same places.
 * Only a program that replaces the methods of `Date` or `String` could tell. Packages are not
 * changed, and no line is added before the last.
 */

import type { Node } from "@babel/types";
import { decode, encode, type SourceMapLine } from "@jridgewell/sourcemap-codec";
import { withoutPackages } from "../../base/bundle-files.ts";
import { COMPARISONS, DECIMAL } from "../../base/quick-names.ts";
import { CallGraph } from "../query/expressions/syntax/call-graph.ts";
import { isCall, nameOf, treeOf } from "../query/expressions/syntax/function-code.ts";
import { Variables } from "../query/expressions/syntax/variables.ts";
import { parseProgram } from "./program/syntax.ts";
import { QUICK_FUNCTIONS } from "./quick-functions.ts";

const PARSERS = /^(Number|parseFloat)$/;
const METHODS = /^(filter|map|flatMap|groupBy|sortBy|count|sum|average|min|max)$/;
/** The functions that these get make datasets or measures, and run where they are. */
const BUILDERS = /^(repeat|aggregate)$/;
/** Expressions that never give an object. */
const PRIMITIVE =
  /^((Numeric|String|BigInt|Boolean|Template)Literal|(Unary|Binary|Update)Expression)$/;

/** Puts a text in the place of [start, end), which is within one line. */
export type Edit = readonly [start: number, end: number, text: string];

/**
 * The nearest function: a job's `map`, one that is given to a method that datasets have, or
 * another. A "sent" one may go elsewhere as text, as with `page.evaluate`, where the added
 * functions are unknown. So may all that it contains.
 */
type Place = "top" | "map" | "argument" | "other" | "sent";

export interface MappedCode {
  readonly code: string;
  readonly mappings: string;
}

/** `isOwn` tells whether the source with this index is the user's. */
export function quickCode(given: MappedCode, isOwn: (source: number) => boolean): MappedCode {
  const { code } = given;
  const lines = decode(given.mappings);
  const edits: Edit[] = [];
  try {
    const tree = treeOf(parseProgram(withoutPackages(code), "bundle.mjs"));
    const placeOf = placesIn(new Variables(tree));
    for (const node of tree.parents.keys()) {
      const source = lines[node.loc!.start.line - 1]?.[0]?.[1];
      const place = source !== undefined && isOwn(source) ? placeOf(node) : "top";
      if (place !== "map" && place !== "argument") continue;
      const parent = tree.parents.get(node)!;
      // The test of a loop compares numbers.
      if (parent.type !== "ForStatement") edits.push(...comparisonEdits(node, code));
      edits.push(...decimalEdits(node, code));
      if (place === "map") edits.push(...splitEdits(node, code));
    }
  } catch {
    // Node may know syntax that the parser does not, and nests deeper.
    return given;
  }
  if (edits.length === 0) return given;
  // At one place, an inner node's edit follows an outer one's start, and precedes its end.
  const isEnd = ([, , text]: Edit) => text.endsWith(")");
  const ordered = [...edits.filter(isEnd).reverse(), ...edits.filter((it) => !isEnd(it))];
  const edited = applied(
    code,
    lines,
    ordered.sort((a, b) => a[0] - b[0]),
  );
  return {
    code: edited + (edited.includes("__sheaf") ? QUICK_FUNCTIONS : ""),
    mappings: encode(lines),
  };
}

function placesIn(variables: Variables): (node: Node) => Place {
  const { parents, named } = variables;
  const calls = new CallGraph(variables);
  const makesDataset = [...named.keys()].some((it) => calls.sheafName(it) === "from");
  const builds = (callee: Node) =>
    BUILDERS.test(memberNameOf(callee)) || calls.sheafName(callee) === "withParams";
  const stays = (mention: Node): boolean => {
    const call = parents.get(mention)!;
    if (call.type !== "CallExpression") return false;
    const { callee } = call;
    return callee === mention || METHODS.test(memberNameOf(callee)) || builds(callee);
  };
  const placeOfFunction = (f: Node): Place => {
    const parent = parents.get(f)!;
    const around = placeOf(parent);
    const holder = f.type === "ObjectMethod" ? f : parent;
    const call = parents.get(parents.get(holder)!)!;
    const isMap = "key" in holder && nameOf(holder.key, false) === "map" && isCall(call);
    if (isMap && calls.sheafName(call.callee) === "defineJob") return "map";
    if (around === "sent") return around;
    if (isCall(parent) && METHODS.test(memberNameOf(parent.callee))) return "argument";
    // A dataset may be made within a function that is only called.
    const declarer = parent.type === "VariableDeclarator" ? parent : f;
    const variable = "id" in declarer && declarer.id ? named.get(declarer.id) : undefined;
    const mentions = isCall(parent) ? [f] : variable?.mentions;
    return makesDataset && mentions?.every(stays) ? "other" : "sent";
  };
  const places = new Map<Node, Place>();
  const placeOf = (node: Node): Place => {
    const owner = variables.ownerOf(node);
    if (owner.type === "Program") return "top";
    if (!places.has(owner)) places.set(owner, "params" in owner ? placeOfFunction(owner) : "sent");
    return places.get(owner)!;
  };
  return placeOf;
}

function comparisonEdits(node: Node, code: string): Edit[] {
  if (node.type !== "BinaryExpression" || !COMPARISONS.has(node.operator)) return [];
  const { left, right, operator } = node;
  if (isPrimitive(left) || isPrimitive(right)) return [];
  // Parentheses may stand between the operands and the operator.
  const between = code.slice(left.end!, right.start!);
  if (between.replaceAll("(", "").replaceAll(")", "") !== ` ${operator} `) return [];
  const at = left.end! + between.indexOf(" ");
  return [
    [node.start!, node.start!, `${COMPARISONS.get(operator)}(`],
    [at, at + 1 + operator.length, ","],
    [node.end!, node.end!, ")"],
  ];
}

/** Any other value keeps its own call, and so its own error. */
function splitEdits(node: Node, code: string): Edit[] {
  if (node.type !== "CallExpression") return [];
  const { callee, arguments: all } = node;
  const [separator, limit, ...more] = all;
  if (callee.type !== "MemberExpression" || callee.object.type !== "Identifier") return [];
  const isFixed = separator?.type === "StringLiteral" && separator.value !== "" && !more[0];
  const isCount = !limit || (limit.type === "NumericLiteral" && limit.value === limit.value >>> 0);
  const isOneLine = node.loc!.start.line === node.loc!.end.line;
  if (memberNameOf(callee) !== "split" || !isFixed || !isCount || !isOneLine) return [];
  const { name } = callee.object;
  const given = all.map(({ start, end }) => code.slice(start!, end!)).join(", ");
  return [
    [node.start!, node.start!, `(typeof ${name} === "string" ? __sheafSplit(${name}, ${given}) : `],
    [node.end! - 1, node.end! - 1, ")"],
  ];
}

function decimalEdits(node: Node, code: string): Edit[] {
  if (node.type !== "CallExpression" || node.callee.type !== "Identifier") return [];
  if (!PARSERS.test(node.callee.name)) return [];
  const [start, end] = [node.callee.end!, node.end! - 1];
  const [argument, ...more] = node.arguments;
  if (!argument || more.length > 0 || code[start] !== "(") return [];
  if (argument.type === "SpreadElement" || isPrimitive(argument)) return [];
  return [
    [start + 1, start + 1, `${DECIMAL}(`],
    [end, end, `, ${node.callee.name})`],
  ];
}

function isPrimitive(node: Node): boolean {
  const name = memberNameOf(node.type === "CallExpression" ? node.callee : node);
  return PRIMITIVE.test(node.type) || name === "length" || name === "getTime";
}

function memberNameOf(node: Node): string {
  return node.type === "MemberExpression" ? (nameOf(node.property, node.computed) ?? "") : "";
}

/** Returns the edited code, and moves the columns of the source map along. */
export function applied(
  code: string,
  lines: readonly SourceMapLine[],
  edits: readonly Edit[],
): string {
  const pieces: string[] = [];
  let [done, line, lineStart, shift] = [0, 0, 0, 0];
  for (const [start, end, text] of edits) {
    const before = code.slice(done, start);
    for (const { index, 0: lineEnd } of before.matchAll(/\r\n?|[\n\u2028\u2029]/g))
      [line, lineStart, shift] = [line + 1, done + index + lineEnd.length, 0];
    const added = text.length - (end - start);
    const segments = lines[line] ?? [];
    // A call before a parenthesis would belong to what precedes it, perhaps on another line.
    const at = start - lineStart + shift;
    const next = segments.findIndex(([column]) => column >= at);
    if (text.endsWith("(") && code[start] === "(" && next >= 0 && segments[next]![0] > at)
      segments.splice(next, 0, segments[next]!.with(0, at) as SourceMapLine[number]);
    for (const segment of segments) {
      const column = segment[0] - shift + lineStart;
      if (column > start || (column === start && text.endsWith(")"))) segment[0] += added;
    }
    pieces.push(before, text);
    [done, shift] = [end, shift + added];
  }
  return pieces.join("") + code.slice(done);
}
