/**
 * Restores `name` of the classes and functions that esbuild has renamed: `Rule2` if two modules have
 * a `Rule`, and `_Rule` if a class refers to itself. esbuild's `keepNames` would wrap every closure
 * in a call of 230 ns. Here a pattern finds candidates, the source map confirms them, and only
 * those are parsed and edited. No line is added.
 */

import { parseExpression } from "@babel/parser";
import type { Node } from "@babel/types";
import { decode, encode } from "@jridgewell/sourcemap-codec";
import { childrenOf } from "../../base/syntax.ts";
import { applied, type Edit, type MappedCode } from "./quick-code.ts";

const LINE_END = /\r\n?|[\n\u2028\u2029]/g;
const NAME = /^[\p{ID_Continue}$]+/u;
/** A named class or function, or a variable that may lend its name to an anonymous one. */
const DEFINITION = new RegExp(
  [
    /\b(class |(?:async )?function\*? )([\w$\x80-\uffff]+)/,
    /(?<=[ (\n])([\w$\x80-\uffff]+\d) [|?]*= (?=async|function|class|\(.*(?:=>|[{[]$))/,
  ]
    .map(({ source }) => source)
    .join("|"),
  "gm",
);

export interface Sources {
  readonly names?: readonly string[];
  readonly mappings: string;
  readonly sources: readonly string[];
  readonly sourcesContent?: readonly (string | null)[];
}

export function withOriginalNames(code: string, map: Sources): MappedCode {
  const lines = decode(map.mappings);
  const starts = [0, ...Array.from(code.matchAll(LINE_END), (end) => end.index + end[0].length)];
  const texts: string[][] = [];
  const firstModule = Math.max(0, code.search(/^\/\/ /m));
  // Other code recognizes imports and the comments that name files by the start of their lines.
  const firstStatement = firstModule + code.slice(firstModule).search(/^(?!import )[\w$(]/m);
  const edits: Edit[] = [];
  let line = 0;
  for (const { index, 0: whole, 1: keyword = "", 2: own, 3: variable } of code.matchAll(
    DEFINITION,
  )) {
    const bundled = (own ?? variable)!;
    if (!/^_|\d$/.test(bundled)) continue;
    while (starts[line + 1]! <= index) line++;
    const before = code.slice(starts[line], index);
    const segment = lines[line]?.find(([column]) => column === before.length + keyword.length);
    if (segment === undefined || segment.length === 1) continue;
    const [, source, sourceLine, sourceColumn] = segment;
    texts[source] ??= (map.sourcesContent?.[source] ?? "").split(LINE_END);
    const [name] = NAME.exec(texts[source][sourceLine]?.slice(sourceColumn) ?? "") ?? [];
    if (name === undefined || name === bundled || !/^_?\d*$/.test(bundled.replace(name, "")))
      continue;
    // A package may create its inner functions for each record. CommonJS modules are indented by 4.
    const isInner = keyword.includes("function") && before.startsWith("     ");
    // To parse a package's arrow functions would delay each start, and none is a constructor.
    const isArrow = own === undefined && code[index + whole.length] === "(";
    if ((isInner || isArrow) && map.sources[source]!.includes("node_modules")) continue;
    if (
      keyword.includes("function") &&
      before.trim() === "" &&
      !/[,([]\n$/.test(code.slice(starts[line]! - 2, starts[line]))
    ) {
      // A declaration is hoisted.
      const at = before === "" ? firstStatement : index;
      edits.push([at, at, `Object.defineProperty(${bundled}, ${naming(name)}); `]);
    } else edits.push(...expressionEdits(code, own ? index : index + whole.length, name, own));
  }
  if (edits.length === 0) return { code, mappings: map.mappings };
  edits.sort((a, b) => a[0] - b[0]);
  return { code: applied(code, lines, edits), mappings: encode(lines) };
}

function naming(name: string): string {
  return `"name", { value: "${name}" }`;
}

/** `own` is the name that the class or function at `start` has in the bundle, if it has one. */
function expressionEdits(code: string, start: number, name: string, own?: string): Edit[] {
  const insert = (offset: number, text: string): Edit => [start + offset, start + offset, text];
  let node = leadingExpression(code.slice(start));
  while (node && !/(Function|Class)Expression$/.test(node.type)) {
    // In `x = function () {}.call()`, the function does not get the variable's name.
    if (own === undefined && node.type !== "SequenceExpression") return [];
    node = childrenOf(node).find((child) => child.start === 0);
  }
  if (node?.start !== 0 || (own === undefined && "id" in node && node.id)) return [];
  if (own === undefined) return [insert(0, `{ ${name}: `), insert(node.end!, ` }.${name}`)];
  if (node.type !== "ClassExpression")
    return [insert(0, "(Object.defineProperty("), insert(node.end!, `, ${naming(name)}))`)];
  const isName = (member: Node) =>
    member.type === "ClassMethod" && member.static && member.key.loc?.identifierName === "name";
  if (node.body.body.some(isName)) return [];
  return [
    insert(node.body.start! + 1, ` static { Object.defineProperty(this, ${naming(name)}); }`),
  ];
}

/** The parser stops at the first token after the expression, and its error tells where that is. */
function leadingExpression(text: string, isCut = false): Node | undefined {
  try {
    return parseExpression(text, { sourceType: "module", errorRecovery: true });
  } catch (error) {
    return isCut
      ? undefined
      : leadingExpression(text.slice(0, (error as { pos?: number }).pos), true);
  }
}
