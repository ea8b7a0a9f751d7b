/**
 * Warns of `value === null` where a missing value is `undefined`, as in a column of CSV or Parquet
 * and after an outer join. TypeScript accepts that test, and it never finds a missing value.
 */

import type { Site } from "../../../api/dataset/nodes.ts";
import { type DataType, memberOf } from "../../../types/data-type.ts";
import type { Expression } from "../../query/expressions/expression.ts";
import { infer } from "../../query/expressions/typing.ts";
import { formOf, mayBeNull, type ValueType } from "../../query/expressions/value-type.ts";
import {
  childrenOf,
  isMissing,
  isStrictNullTest,
  nodesOf,
  pathOf,
} from "../../query/expressions/walk.ts";
import { inputsOf, type LogicalPlan, nodesOf as planNodesOf } from "../../query/logical/plan.ts";
import { Properties } from "../../query/logical/properties.ts";
import { recordTypeOf } from "../../query/physical/schema/record-type.ts";

export function nullWarnings(
  plan: LogicalPlan,
  expressions: ReadonlyMap<object, Expression>,
  schemaOf: (scan: Site) => DataType,
): [Site, string][] {
  const properties = new Properties(expressions, ({ format, site }) =>
    withoutNulls(recordTypeOf(format, schemaOf(site)), schemaOf(site)),
  );
  return planNodesOf(plan).flatMap((node): [Site, string][] => {
    const [input] = inputsOf(node);
    if (input === undefined) return [];
    const all: Expression = { kind: "array", args: properties.evaluatedBy(node) };
    const value = missedIn(all, properties.typeOf(input));
    if (value === undefined) return [];
    const name =
      value.kind === "field" && !/^\d/.test(value.name) ? JSON.stringify(value.name) : "value";
    const message = `A missing ${name} is undefined here, so a strict comparison with null never finds it. Use == null or != null.`;
    return [[node.site, message]];
  });
}

/** Only a column of JSON has nulls. */
function withoutNulls(type: ValueType, schema: DataType): ValueType {
  if (type.kind !== "object") return type;
  const fields = Array.from(type.fields, ([name, it]): [string, ValueType] => {
    const isKnown = !/^(json|encoded|unknown)$/.test(memberOf(schema, name).kind);
    return [name, isKnown ? { ...it, mayBeNull: false } : it];
  });
  return { ...type, fields: new Map(fields) };
}

/** A part of the record that is compared with null, and in no way with `undefined`. */
function missedIn(root: Expression, record: ValueType): Expression | undefined {
  const [strict, covered] = [[] as Expression[], new Set<string>()];
  for (const e of nodesOf(root)) {
    const value = childrenOf(e).find(pathOf);
    if (e.kind !== "operator" || value === undefined) continue;
    if (isStrictNullTest(e)) strict.push(value);
    else if (/^(typeof|!|\?\?)$/.test(e.name) || (/^[=!]=/.test(e.name) && e.args.some(isMissing)))
      covered.add(String(pathOf(value)));
  }
  const { types } = infer(root, record);
  return strict.find((it) => {
    const type = types.get(it);
    const isUndefined = type?.isNullable && !mayBeNull(type) && formOf(type) !== "missing";
    return isUndefined && !covered.has(String(pathOf(it)));
  });
}
