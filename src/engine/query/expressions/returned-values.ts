/**
 * Finds the values that a function only copies from its record into its result. Their columns can
 * then go on as they are, and the function is called for the other values alone.
 */

import type { Node } from "@babel/types";
import { usesIn } from "./field-uses.ts";
import {
  codeOf,
  type FunctionCode,
  isOnlyRead,
  nameOf,
  partsOfPattern,
  resultOf,
} from "./function-code.ts";
import type { Path, Returned } from "./uses.ts";

/** Undefined if the function may change its record, or uses all of it in another way. */
export function returnedBy(f: object): Returned | undefined {
  const code = codeOf(f);
  if (code === undefined) return undefined;
  const result = resultOf(code);
  const variables = variablesOf(code);
  const pathOf = (node: Node | undefined): Path | undefined => {
    if (node?.type === "Identifier") return variables.get(node.name);
    if (node?.type !== "MemberExpression") return undefined;
    const [before, name] = [pathOf(node.object), nameOf(node.property, node.computed)];
    return before && name !== undefined ? [...before, name] : undefined;
  };
  let spelt = partsOfLiteral(result);
  if (spelt?.some(({ name, node }) => name === undefined && !pathOf(node))) spelt = undefined;
  const all = spelt ?? [{ node: result }];
  const uses = usesIn(code, new Set(all.flatMap(({ node }) => (pathOf(node) ? [node!] : []))));
  return (
    uses && {
      kind: spelt === undefined ? "value" : result!.type === "ArrayExpression" ? "list" : "object",
      parts: all.map(({ node, ...part }) => ({ ...part, path: pathOf(node) })),
      uses,
      isAll: result === code.root.body && code.root.params.every(isPlainPattern),
    }
  );
}

function partsOfLiteral(literal: Node | undefined): { name?: string; node: Node }[] | undefined {
  const parts: { name?: string; node: Node }[] = [];
  if (literal?.type === "ArrayExpression") {
    for (const [index, node] of literal.elements.entries()) {
      if (node === null || node.type === "SpreadElement") return undefined;
      parts.push({ name: String(index), node });
    }
    return parts;
  }
  if (literal?.type !== "ObjectExpression") return undefined;
  for (const property of literal.properties) {
    if (property.type === "SpreadElement") {
      if (property.argument.type !== "NullLiteral") parts.push({ node: property.argument });
      continue;
    }
    if (property.type !== "ObjectProperty") return undefined;
    const name = nameOf(property.key, property.computed);
    if (name === undefined || name === "__proto__") return undefined;
    parts.push({ name, node: property.value });
  }
  return parts;
}

/** The parameters that hold the record or a value of it, and never get another. */
function variablesOf({ root, parents, mentionsOf }: FunctionCode): Map<string, Path> {
  const variables = new Map<string, Path>();
  const isRead = (mention: Node): boolean => {
    const parent = parents.get(mention)!;
    return isOnlyRead(mention, parents) && !("id" in parent && parent.id === mention);
  };
  const visit = (pattern: Node, path: Path): void => {
    if (pattern.type === "Identifier" && mentionsOf(pattern).every(isRead))
      variables.set(pattern.name, path);
    for (const [name, part] of partsOfPattern(pattern) ?? []) visit(part, [...path, name]);
  };
  if (root.params[0] !== undefined) visit(root.params[0], []);
  return variables;
}

/** A default value, or a computed name, may be any code. */
function isPlainPattern(pattern: Node): boolean {
  if (pattern.type === "Identifier") return true;
  return partsOfPattern(pattern)?.every(([, part]) => isPlainPattern(part)) === true;
}
