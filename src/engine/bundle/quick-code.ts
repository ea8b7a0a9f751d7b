/**
 * Rewrites four things that V8 runs slowly, for functions that get no compiled loop:
 *
 *     { ...row, x }     { ...null, ...row, x }         1,200 ns on Node 20, and then 170
 *     day <= last       __sheafAtMost(day, last)       147 ns for dates, and then 5
 *     Number(text)      Number(__sheafDecimal(text))   a call into V8's runtime, and then none
 *     line.split(",")   __sheafSplit(line, ",")        550 ns for 7 fields, and then 350; in jobs
 *
 * What always holds: the code means exactly the same, and the source map gives the same places.
 * Only a program that replaces the methods of `Date` or `String` could tell. Packages are not
 * changed, and no line is added before the last.
 */

import type { Node } from "@babel/types";
import { decode, encode, type SourceMapLine } from "@jridgewell/sourcemap-codec";
import { splitBundle, withoutPackages } from "../../base/bundle-files.ts";
import { COMPARISONS, DECIMAL } from "../../base/quick-names.ts";
import { childrenOf } from "../../base/syntax.ts";
import { declaredBy, isFunction, parseProgram } from "./program/syntax.ts";
import { QUICK_FUNCTIONS } from "./quick-functions.ts";

const PARSERS = /^(Number|parseFloat)$/;
const METHODS = /^(filter|map|flatMap|groupBy|sortBy|count|sum|average|min|max)$/;
/** The functions that these get make datasets or measures, and run where they are. */
const BUILDERS = /^(repeat|aggregate|withParams\d*)$/;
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
export function quickCode(
  given: MappedCode,
  isOwn: (source: number) => boolean,
  makesDataset: boolean,
): MappedCode {
  const { code } = given;
  const lines = decode(given.mappings);
  const edits: Edit[] = [];
  const decimals: Edit[] = [];
  let [mayCompare, mayParse] = [true, true];
  const maps = new Set<Node>();
  const handedOn = new Set<string>();
  const placeOf = (node: Node, parent: Node | undefined, outer: Place): Place => {
    if (outer === "sent") return outer;
    const called = parent?.type === "CallExpression" ? parent.callee : undefined;
    if (called && METHODS.test(memberNameOf(called))) return "argument";
    // A dataset may be made within a function that is only called.
    const name = nameOf(parent?.type === "VariableDeclarator" ? parent : node);
    const stays = called
      ? called === node || BUILDERS.test(nameOf(called))
      : name !== "" && !handedOn.has(name);
    return makesDataset && stays ? "other" : "sent";
  };
  const visit = (node: Node, place: Place, parent?: Node): void => {
    const source = place === "top" ? undefined : lines[node.loc!.start.line - 1]?.[0]?.[1];
    if (source !== undefined && isOwn(source)) {
      edits.push(...spreadEdits(node));
      const mayCall = place === "map" || place === "argument";
      if (mayCall && mayCompare) edits.push(...comparisonEdits(node, code));
      if (mayCall) decimals.push(...decimalEdits(node, code));
      if (place === "map") edits.push(...splitEdits(node, code));
    }
    const inner = maps.has(node) ? "map" : isFunction(node) ? placeOf(node, parent, place) : place;
    for (const map of jobMapsOf(node)) maps.add(map);
    for (const child of childrenOf(node)) {
      // Anywhere else, the program may be declaring a function of this name.
      if (isParser(child) && !/^(Call|Member)Expression$/.test(node.type)) mayParse = false;
      // The test of a loop compares numbers.
      if (node.type !== "ForStatement" || child !== node.test) visit(child, inner, node);
    }
  };
  try {
    const program = parseProgram(withoutPackages(code), "bundle.mjs");
    mayCompare = !program.body.flatMap(declaredBy).some((name) => /^(Date|Symbol)$/.test(name));
    // A package may hide a global too.
    const packages = splitBundle(code).packages.join("");
    mayCompare &&= !/^(var|let|const|class|function) (Date|Symbol)\b/m.test(packages);
    mayParse = !/^(var|let|const|class|function) (Number|parseFloat)\b/m.test(packages);
    if (makesDataset) addHandedOn(program, handedOn);
    visit(program, "top");
  } catch {
    // Node may know syntax that the parser does not, and nests deeper.
    return given;
  }
  // An argument may begin with a comparison, whose edit must come second.
  if (mayParse) edits.unshift(...decimals);
  if (edits.length === 0) return given;
  const edited = applied(
    code,
    lines,
    edits.sort((a, b) => a[0] - b[0]),
  );
  return {
    code: edited + (edited.includes("__sheaf") ? QUICK_FUNCTIONS : ""),
    mappings: encode(lines),
  };
}

/** Adds the names that are used for more than to declare, to call, or to give to a dataset. */
function addHandedOn(node: Node, names: Set<string>): void {
  const callee = node.type === "CallExpression" ? node.callee : undefined;
  const keeps = callee && (METHODS.test(memberNameOf(callee)) || BUILDERS.test(nameOf(callee)));
  const { id, key, property, computed } = node as unknown as Record<string, unknown>;
  for (const child of childrenOf(node)) {
    const isLabel = child === id || (!computed && (child === key || child === property));
    if (child.type !== "Identifier") addHandedOn(child, names);
    else if (!keeps && child !== callee && !isLabel) names.add(child.name);
  }
}

/** The name of a variable, a member or a declaration; otherwise empty. */
function nameOf(node: Node): string {
  const isDeclaration = node.type === "FunctionDeclaration" || node.type === "VariableDeclarator";
  const named = isDeclaration ? node.id : node;
  return named?.type === "Identifier" ? named.name : memberNameOf(node);
}

/** The function `map` of a call of `defineJob`. */
function jobMapsOf(node: Node): Node[] {
  if (node.type !== "CallExpression" || node.callee.type !== "Identifier") return [];
  const [definition] = /^defineJob\d*$/.test(node.callee.name) ? node.arguments : [];
  const parts = definition?.type === "ObjectExpression" ? definition.properties : [];
  return parts.flatMap<Node>((part) => {
    if (part.type === "SpreadElement" || part.key.type !== "Identifier") return [];
    if (part.key.name !== "map") return [];
    return part.type === "ObjectMethod" ? part : part.value;
  });
}

function spreadEdits(node: Node): Edit[] {
  const [first, second] = node.type === "ObjectExpression" ? node.properties : [];
  return first?.type === "SpreadElement" && second
    ? [[first.start!, first.start!, "...null, "]]
    : [];
}

function comparisonEdits(node: Node, code: string): Edit[] {
  if (node.type !== "BinaryExpression" || !COMPARISONS.has(node.operator)) return [];
  const { left, right, operator } = node;
  if (isPrimitive(left) || isPrimitive(right)) return [];
  // Parentheses may stand between the operands and the operator.
  const between = code.slice(left.end!, right.start!);
  if (!/^\)* [<>]=? \(*$/.test(between)) return [];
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
  const text = code.slice(node.start!, node.end!);
  const [, name, given] =
    /^([\w$]+)\.split\(((?:"(?:[^"\\]|\\[tn])+"|'"')(?:, \d{1,9})?)\)$/.exec(text) ?? [];
  if (name === undefined || name === "super") return [];
  return [
    [node.start!, node.start!, `(typeof ${name} === "string" ? __sheafSplit(${name}, ${given}) : `],
    [node.end! - 1, node.end! - 1, ")"],
  ];
}

function decimalEdits(node: Node, code: string): Edit[] {
  if (node.type !== "CallExpression" || !isParser(node.callee)) return [];
  const [start, end] = [node.callee.end!, node.end! - 1];
  const [argument, ...more] = node.arguments;
  if (!argument || more.length > 0 || code[start] !== "(") return [];
  if (argument.type === "SpreadElement" || isPrimitive(argument)) return [];
  return [
    [start + 1, start + 1, `${DECIMAL}(`],
    [end, end, ")"],
  ];
}

function isParser(node: Node): boolean {
  return node.type === "Identifier" && PARSERS.test(node.name);
}

function isPrimitive(node: Node): boolean {
  const name = memberNameOf(node.type === "CallExpression" ? node.callee : node);
  return PRIMITIVE.test(node.type) || name === "length" || name === "getTime";
}

function memberNameOf(node: Node): string {
  return node.type === "MemberExpression" && node.property.type === "Identifier"
    ? node.property.name
    : "";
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
      if (column > start || (column === start && text.startsWith(")"))) segment[0] += added;
    }
    pieces.push(before, text);
    [done, shift] = [end, shift + added];
  }
  return pieces.join("") + code.slice(done);
}
