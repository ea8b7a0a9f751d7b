/**
 * Parses JavaScript and TypeScript, and walks the tree. The parser is larger than all other code
 * that most jobs load, so whatever imports this file is loaded only when it is needed.
 */

import { type ParserPlugin, parse } from "@babel/parser";
import type { Function as FunctionNode, Node, Program } from "@babel/types";
import { childrenOf } from "../../../base/syntax.ts";

/** @throws SyntaxError of the parser. */
export function parseProgram(source: string, path: string): Program {
  const plugins: ParserPlugin[] = [
    "decorators-legacy",
    "decoratorAutoAccessors",
    "explicitResourceManagement",
  ];
  if (/\.[cm]?tsx?$/.test(path)) plugins.push("typescript");
  if (/x$/.test(path)) plugins.push("jsx");
  const lenient = { allowAwaitOutsideFunction: true, allowReturnOutsideFunction: true };
  return parse(source, { sourceType: "unambiguous", plugins, ...lenient }).program;
}

export function isFunction(node: Node): node is FunctionNode {
  return /^(Function(Declaration|Expression)|ArrowFunctionExpression)$|Method$/.test(node.type);
}

/** The names that a pattern such as `{ a, b: [c] }` binds. */
export function namesIn(pattern: Node): string[] {
  if (pattern.type === "Identifier") return [pattern.name];
  if (pattern.type === "ObjectProperty") return namesIn(pattern.value);
  if (pattern.type === "AssignmentPattern") return namesIn(pattern.left);
  return childrenOf(pattern).flatMap(namesIn);
}

/** The names that a statement declares in the block that holds it. */
export function declaredBy(node: Node): string[] {
  switch (node.type) {
    case "VariableDeclaration":
      return node.declarations.flatMap(({ id }) => namesIn(id));
    case "ImportDeclaration":
      return node.specifiers.map(({ local }) => local.name);
    case "ExportNamedDeclaration":
    case "ExportDefaultDeclaration":
      return node.declaration ? declaredBy(node.declaration) : [];
    default:
      return /Declaration$/.test(node.type) && "id" in node && node.id?.type === "Identifier"
        ? [node.id.name]
        : varsIn(node);
  }
}

/** The names that `var` declares in a statement, at any depth: they belong to its function. */
function varsIn(node: Node): string[] {
  if (node.type === "VariableDeclaration") return node.kind === "var" ? declaredBy(node) : [];
  return isFunction(node) ? [] : childrenOf(node).flatMap(varsIn);
}
