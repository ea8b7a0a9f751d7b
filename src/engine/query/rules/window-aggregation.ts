/**
 * Turns a window whose measures all cover their whole groups into an aggregate and a join. If the
 * totals can be broadcast, the records then need no shuffle.
 */

import { AGGREGATES } from "../aggregates/registry.ts";
import { constant, type Expression, INPUT, operator } from "../expressions/expression.ts";
import { field } from "../expressions/tree.ts";
import { typeOf } from "../expressions/typing.ts";
import { keyKindOf, type ValueType } from "../expressions/value-type.ts";
import type { NodeOf, PlanNode } from "../logical/plan.ts";
import { SCALAR_KEYS } from "../logical/routes.ts";
import type { Rule, RuleContext } from "./rule.ts";
import { rescanOf } from "./separate-scans.ts";

const ROWS_MIN = 500_000;
const GROUPS_MAX = 1_000_000;
const GROUP_ROWS_MIN = 8;

export const windowAggregation: Rule = {
  name: "window aggregation",
  rewrite(node, context) {
    const { properties, skipsNoRecord } = context;
    const totals = totalsOf(node, context);
    if (node.kind !== "window" || totals === undefined || !skipsNoRecord) return undefined;
    const { parent, site } = node;
    const [key, otherKey] = [
      joinKeyOf(properties.keyOf(totals.key?.by ?? [], parent), properties.typeOf(parent)),
      joinKeyOf(properties.keyOf(namesOf(totals, context), totals), properties.typeOf(totals)),
    ].map((it) => it && properties.pickerOf(it));
    if (key === undefined || otherKey === undefined) return undefined;
    const sides = { left: rescanOf(parent, properties) ?? parent, right: totals, key, otherKey };
    const join = { kind: "join", how: "join", method: "", isLookup: true, site, ...sides } as const;
    const parts = node.measures.map(({ name }) => ({
      name,
      value: field(field(INPUT, "1"), name),
    }));
    const args = [field(INPUT, "0"), { kind: "object", parts } as const];
    return properties.projection(join, { kind: "array", args }, site);
  },
};

type Estimator = Pick<RuleContext, "properties" | "cardinality">;

/** The aggregate that the rule would join. It asks for the statistics of each candidate. */
export function totalsOf(node: PlanNode, context: Estimator): NodeOf<"aggregate"> | undefined {
  const { properties, cardinality } = context;
  if (node.kind !== "window" || node.orders.length > 0) return undefined;
  const type = properties.typeOf(node.parent);
  if (type.kind !== "object" || type.isNullable || !properties.isTransparent(node))
    return undefined;
  const totals = { ...node, kind: "aggregate" } as const;
  const keys = namesOf(totals, context);
  const areTotals = node.measures.every(
    ({ name, kind, frame }) => !frame && !AGGREGATES[kind].isOrderSensitive && !keys.includes(name),
  );
  if (!areTotals) return undefined;
  const [rows, groups] = [cardinality.rowsOf(node), cardinality.rowsOf(totals)];
  const pays = rows >= ROWS_MIN && groups <= Math.min(GROUPS_MAX, rows / GROUP_ROWS_MIN);
  return pays ? totals : undefined;
}

function namesOf({ key, parent }: NodeOf<"aggregate">, { properties }: Estimator): string[] {
  const fields = properties.keyOf(key?.by ?? [], parent);
  return fields.kind === "object" ? fields.parts.flatMap(({ name }) => name ?? []) : [];
}

/** A join key that is equal where the key of a group is, also in missing values. */
function joinKeyOf(group: Expression, row: ValueType): Expression | undefined {
  if (group.kind !== "object") return undefined;
  const args: Expression[] = [];
  for (const { name, value } of group.parts) {
    const type = typeOf(value, row);
    const [kind, { isNullable }] = [keyKindOf(type), type];
    if (name === undefined || !SCALAR_KEYS.has(kind)) return undefined;
    const flag = operator("?:", operator("==", value, constant(null)), constant(1), constant(0));
    args.push(
      ...(isNullable ? [operator("??", value, constant(SCALAR_KEYS.get(kind))), flag] : [value]),
    );
  }
  return args.length > 1 ? { kind: "array", args } : (args[0] ?? constant(0));
}
