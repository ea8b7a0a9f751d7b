/**
 * Parses JavaScript and TypeScript. The parser is larger than all other code
 * that most jobs load, so whatever imports this file is loaded only when it is needed.
 */

import { type ParserPlugin, parse } from "@babel/parser";
import type { Function as FunctionNode, Node, Program } from "@babel/types";
import { IMPORTS_AS_CALLS } from "../../../base/syntax.ts";

/** @throws SyntaxError of the parser. */
export function parseProgram(source: string, path: string): Program {
  const plugins: ParserPlugin[] = ["decorators-legacy", "decoratorAutoAccessors"];
  if (/\.[cm]?tsx?$/.test(path)) plugins.push("typescript");
  if (/x$/.test(path)) plugins.push("jsx");
  const lenient = { allowAwaitOutsideFunction: true, allowReturnOutsideFunction: true };
  return parse(source, { sourceType: "unambiguous", plugins, ...lenient, ...IMPORTS_AS_CALLS })
    .program;
}

export function isFunction(node: Node): node is FunctionNode {
  return /^(Function(Declaration|Expression)|ArrowFunctionExpression)$|Method$/.test(node.type);
}

/** The variables that a statement imports. */
export function importedBy(node: Node): string[] {
  return node.type === "ImportDeclaration" ? node.specifiers.map(({ local }) => local.name) : [];
}
