/** Finds what only a module may contain, so that `as-function.ts` can take it out of a bundle. */

import type { Identifier, Node, StringLiteral } from "@babel/types";
import { withoutPackages } from "../../../base/bundle-files.ts";
import { childrenOf } from "../../../base/syntax.ts";
import type { Outline } from "./as-function.ts";
import { importedBy, parseProgram } from "./syntax.ts";

/** `code` is what esbuild wrote: its exports are a list of names, or one default expression. */
export function outlineOf(code: string): Outline {
  const program = parseProgram(code, "bundle.mjs");
  const { body, interpreter } = program;
  const textOf = ({ start, end }: Node): string => code.slice(start!, end!);
  const imports = body.filter(({ type }) => type === "ImportDeclaration");
  const exports = body.filter(({ type }) => type.startsWith("Export"));
  const fields = exports.flatMap((node) => {
    if (node.type === "ExportDefaultDeclaration") return [`default: ${textOf(node.declaration)}`];
    if (node.type !== "ExportNamedDeclaration" || node.source) return [];
    return node.specifiers.flatMap((each) =>
      each.type === "ExportSpecifier" ? [`${keyOf(each.exported)}: ${textOf(each.local)}`] : [],
    );
  });
  const nodes: Node[] = [program];
  for (const node of nodes) for (const child of childrenOf(node)) nodes.push(child);
  const calls = nodes.filter(({ type }) => type === "Import").map(({ start }) => start!);
  const own = withoutPackages(code);
  const needsModule =
    nodes.some((it) => it.type === "MetaProperty" && it.meta.name === "import") ||
    nodes.some((it) => it.type === "Identifier" && BINDS.test(it.name)) ||
    calls.some((at) => own[at] !== " ");
  return {
    removed: [...(interpreter ? [interpreter] : []), ...imports, ...exports]
      .map(({ start, end }) => [start!, end!] as const)
      .sort(([a], [b]) => a - b),
    imports: imports.map(textOf),
    names: imports.flatMap(importedBy),
    fields,
    calls: needsModule ? undefined : calls,
  };
}

/** A script would see its imports change too late, or hide the name that it has for `import`. */
const BINDS = /^(syncBuiltinESMExports|\$mport)$/;

function keyOf(name: Identifier | StringLiteral): string {
  return JSON.stringify(name.type === "Identifier" ? name.name : name.value);
}
