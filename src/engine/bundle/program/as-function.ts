/**
 * Turns a bundle into a module that exports one function, which evaluates the bundle's code. Node
 * evaluates a module only once and never frees it. With this function, each run in a process gets
 * variables of its own, and they are freed after the run. Lines and columns stay as they are, but
 * for the columns of the first line.
 */

import type { Identifier, Node, StringLiteral } from "@babel/types";
import { parseProgram, without } from "./syntax.ts";

/** `code` is what esbuild wrote: its exports are a list of names, or one default expression. */
export function asFunction(code: string): string {
  const { body, interpreter } = parseProgram(code, "bundle.mjs");
  const textOf = ({ start, end }: Node): string => code.slice(start!, end!);
  const imports = body.filter(({ type }) => type === "ImportDeclaration");
  const exports = body.filter(({ type }) => type.startsWith("Export"));
  const fields = exports.flatMap((node) => {
    if (node.type === "ExportDefaultDeclaration") return [`default: ${textOf(node.declaration)}`];
    if (node.type !== "ExportNamedDeclaration" || node.source) return [];
    return node.specifiers.flatMap((each) =>
      each.type === "ExportSpecifier" ? [`${keyOf(each.exported)}: ${each.local.name}`] : [],
    );
  });
  const rest = without(code, [...imports, ...exports, ...(interpreter ? [interpreter] : [])]);
  const end = [`return { ${fields.join(", ")} };`, "};", ...imports.map(textOf)];
  return `export default async () => {${rest}\n${end.join("\n")}`;
}

function keyOf(name: Identifier | StringLiteral): string {
  return JSON.stringify(name.type === "Identifier" ? name.name : name.value);
}
