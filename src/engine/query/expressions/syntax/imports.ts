/**
 * Proves that an imported name keeps its value. The bundler makes a package's export a variable of
 * the bundle, which that package may assign at any time.
 */

import { isBuiltin } from "node:module";
import type { Identifier, Node } from "@babel/types";
import { FILE_START } from "../../../../base/bundle-files.ts";
import { isWritten, moduleTree, nameOf } from "./function-code.ts";
import type { Variables } from "./variables.ts";

/** More takes too long to parse. */
const CHARS_MAX = 100_000;

/** `id` is in the program's own code, and `unread` is the rest of the bundle. */
export function isFixedImport(
  id: Identifier,
  { named, parents }: Variables,
  unread: string,
): boolean {
  const variable = named.get(id);
  if (variable !== undefined) {
    const statement = parents.get(parents.get(variable.id)!)!;
    return statement.type === "ImportDeclaration" && isBuiltin(statement.source.value);
  }
  if (id.name in globalThis) return false;
  const isMention = (it: Node) => it.type === "Identifier" && it.name === id.name;
  if ([...named.keys()].some((it) => isMention(it) && isWritten(it, parents))) return false;
  const files = filesThatMayAssign(id.name, unread);
  if (files.reduce((sum, it) => sum + it.length, 0) > CHARS_MAX) return false;
  return files.map(moduleTree).every((tree) => {
    const isBound = (it: Node) =>
      isWritten(it, tree!.parents) || tree!.parents.get(it)!.type.startsWith("Import");
    return tree?.variables.some((it) => isMention(it) && isBound(it)) === false;
  });
}

/** Whether it means Node's `assert`, which only tests its first argument. */
export function isAssert(id: Identifier, { named, parents }: Variables): boolean {
  const specifier = parents.get(named.get(id)?.id ?? id)!;
  const statement = parents.get(specifier)!;
  if (statement.type !== "ImportDeclaration") return false;
  const name = "imported" in specifier ? nameOf(specifier.imported, false) : specifier.type;
  const isFunction = /^(ok|strict|default|ImportDefaultSpecifier)$/.test(name ?? "");
  return isFunction && /^(node:)?assert(\/strict)?$/.test(statement.source.value);
}

/** No assignment has a name that is declared, called, or next to the dot of a member. */
function filesThatMayAssign(name: string, code: string): string[] {
  const word = name.replaceAll("$", "\\$");
  const doubtful = new RegExp(`(?<![\\w$]|[^.]\\.|^(?:var|function) )${word}(?![\\w$.([])`, "m");
  return code.split(FILE_START).filter((it) => it.includes(name) && doubtful.test(it));
}
