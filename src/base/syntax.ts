/** Walks the tree that the parser makes of JavaScript and TypeScript. */

import type { Node } from "@babel/types";

/** Fields that hold types or comments, and so no code that runs. */
const NO_CODE = /^(typeAnnotation|returnType|implements)$|[tT]ype(Parameters|Arguments)$|Comments$/;

/** The nodes right below a node, without types. */
export function childrenOf(node: Node): Node[] {
  return Object.entries(node).flatMap(([field, value]: [string, unknown]) =>
    NO_CODE.test(field) ? [] : [value].flat().filter(isNode),
  );
}

function isNode(value: unknown): value is Node {
  return typeof (value as Partial<Node> | null | undefined)?.type === "string";
}
