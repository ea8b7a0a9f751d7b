/** What the methods of a dataset do with their arguments. */

import type { Node } from "@babel/types";
import { childrenOf } from "../../base/syntax.ts";
import { nameOf } from "../../engine/query/expressions/syntax/function-code.ts";

export const KEEPS_RECORDS = [
  "filter",
  "take",
  "distinct",
  "sortBy",
  "using",
  "semiJoin",
  "antiJoin",
];
/** Their functions get no single record, and their texts are no fields. */
export const OTHER_ARGUMENTS = ["mapBatches", "repeat", "using", "write"];
/** These methods do not compute with the values that their arguments pick. */
export const COPIES = ["map", "select", "groupBy", "sortBy", "distinct"];

export function propertiesOf(node: Node): (readonly [name: string | undefined, value: Node])[] {
  return childrenOf(node).flatMap((it) =>
    it.type === "ObjectProperty" ? [[nameOf(it.key, it.computed), it.value] as const] : [],
  );
}

/** Whether it is a number, or options such as `{ seed: 1 }`. */
export function holdsNoCode(node: Node): boolean {
  if (node.type !== "ObjectExpression") return node.type === "NumericLiteral";
  return node.properties.every((it) => "value" in it && it.value.type.endsWith("Literal"));
}
