/**
 * `{ ...left, ...right }` after an outer join makes records of two shapes, which have no common
 * columns. An aggregate that reads fields by name cannot tell a lacking one from `undefined`, so
 * its projection may make just these.
 */

import type { Expression, ExpressionOf, Property } from "../expressions/expression.ts";
import { isMovable, partOf } from "../expressions/tree.ts";
import { typeOf } from "../expressions/typing.ts";
import { isMissing, pathsOf } from "../expressions/walk.ts";
import { hasHiddenCode } from "../logical/properties.ts";
import type { Rule } from "./rule.ts";
export const spreadPruning: Rule = {
  name: "spread pruning",
  rewrite(node, { properties, isShared }) {
    if (node.kind !== "aggregate" || node.parent.kind !== "map") return undefined;
    const map = node.parent;
    const [record, type] = [properties.expressionOf(map), properties.typeOf(map.parent)];
    if (record.kind !== "object" || !spreadsOf(record).some((it) => typeOf(it, type).isNullable))
      return undefined;
    if (isShared(map) || !properties.isTransparent(map) || hasHiddenCode(node)) return undefined;
    const evaluated: Expression = { kind: "array", args: properties.evaluatedBy(node) };
    const paths = pathsOf(evaluated);
    if (!isMovable(evaluated) || paths.some((path) => path.length === 0)) return undefined;
    const parts: Property[] = [];
    for (const name of new Set(paths.map((path) => path[0]!))) {
      const value = partOf(record, name, type);
      // A misspelt name keeps its warning.
      if (value === undefined || isMissing(value)) return undefined;
      parts.push({ name, value });
    }
    return { ...node, parent: { ...map, f: properties.functionOf({ kind: "object", parts }) } };
  },
};

function spreadsOf({ parts }: ExpressionOf<"object">): Expression[] {
  return parts.flatMap(({ name, value }) => (name === undefined ? value : []));
}
