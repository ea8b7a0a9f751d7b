/**
 * Warns of `value === null` where a missing value is `undefined`, as in a column of CSV or Parquet
 * and after an outer join. TypeScript accepts that test, and it never finds a missing value.
 */

import type { Site } from "../../../../api/dataset/nodes.ts";
import type { Expression } from "../../../query/expressions/expression.ts";
import { infer } from "../../../query/expressions/typing.ts";
import { formOf, mayBeNull, type ValueType } from "../../../query/expressions/value-type.ts";
import {
  childrenOf,
  isMissing,
  isStrictNullTest,
  nodesOf,
  pathOf,
} from "../../../query/expressions/walk.ts";
import { inputsOf, type PlanNode } from "../../../query/logical/plan.ts";
import type { Properties } from "../../../query/logical/properties.ts";

export function nullWarnings(nodes: readonly PlanNode[], properties: Properties): [Site, string][] {
  const filters = nodes.filter((it) => it.kind === "filter");
  return nodes.flatMap((node): [Site, string][] => {
    const [input] = inputsOf(node);
    if (input === undefined) return [];
    const all: Expression = { kind: "array", args: properties.evaluatedBy(node) };
    const beside = filters.filter(
      (it) => it === input || (it.parent === node && node.kind === "filter"),
    );
    const tests = [all, ...beside.map((it) => properties.expressionOf(it))];
    const value = missedIn(all, properties.typeOf(input), new Set(tests.flatMap(coveredBy)));
    if (value === undefined) return [];
    const name =
      value.kind === "field" && !/^\d/.test(value.name) ? JSON.stringify(value.name) : "value";
    const message = `A missing ${name} is undefined here, so a strict comparison with null never finds it. Use == null or != null.`;
    return [[node.site, message]];
  });
}

/** The paths that it compares with `undefined` in some way. */
export function coveredBy(root: Expression): string[] {
  return nodesOf(root).flatMap((e) => {
    const value = childrenOf(e).find(pathOf);
    if (e.kind !== "operator" || value === undefined || isStrictNullTest(e)) return [];
    const covers =
      /^(typeof|!|\?\?)$/.test(e.name) || (/^[=!]=/.test(e.name) && e.args.some(isMissing));
    return covers ? String(pathOf(value)) : [];
  });
}

/** A part of the record that is compared with null, and is not covered. */
function missedIn(
  root: Expression,
  record: ValueType,
  covered: ReadonlySet<string>,
): Expression | undefined {
  const strict = nodesOf(root)
    .filter(isStrictNullTest)
    .flatMap((e) => childrenOf(e).find(pathOf) ?? []);
  if (strict.length === 0) return undefined;
  const { types } = infer(root, record);
  return strict.find((it) => {
    const type = types.get(it);
    const isUndefined = type?.isNullable && !mayBeNull(type) && formOf(type) !== "missing";
    return isUndefined && !covered.has(String(pathOf(it)));
  });
}
