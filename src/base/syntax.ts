/** Walks the tree that the parser makes of JavaScript and TypeScript. */

import type { MemberExpression, Node, OptionalMemberExpression } from "@babel/types";

/** For each parse, so that `import()` is a call, as all analyses expect. */
export const IMPORTS_AS_CALLS = { createImportExpressions: false } as const;

/** Fields that hold types or comments, and so no code that runs. */
const NO_CODE = /^(typeAnnotation|returnType|implements)$|[tT]ype(Parameters|Arguments)$|Comments$/;

/** The nodes right below a node, without types. */
export function childrenOf(node: Node): Node[] {
  return Object.entries(node).flatMap(([field, value]: [string, unknown]) =>
    NO_CODE.test(field) ? [] : [value].flat().filter(isNode),
  );
}

export function isMember(node: Node): node is MemberExpression | OptionalMemberExpression {
  return node.type === "MemberExpression" || node.type === "OptionalMemberExpression";
}

/** For `JSON.stringify` of a tree, in which the value of a literal may be a bigint. */
export function withoutBigint(value: unknown): unknown {
  return typeof value === "bigint" ? String(value) : value;
}

function isNode(value: unknown): value is Node {
  return typeof (value as Partial<Node> | null | undefined)?.type === "string";
}
