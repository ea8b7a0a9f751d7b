/**
 * Turns `distinct().groupBy(some of its columns).count()` into a `countDistinct` of the others. One
 * shuffle then does the work of two, and the distinct records are never made or stored.
 */

import type { Picker } from "../../../api/dataset/nodes.ts";
import type { Expression } from "../expressions/expression.ts";
import { childrenOf, isSame } from "../expressions/tree.ts";
import { typeOf } from "../expressions/typing.ts";
import { product } from "../logical/cardinality.ts";
import { countsDistinctRecords, type NodeOf, type PlanNode } from "../logical/plan.ts";
import type { Properties } from "../logical/properties.ts";
import { SCALAR_KEYS } from "../logical/routes.ts";
import type { Rule, RuleContext } from "./rule.ts";

/** With fewer distinct records, a map task's table drops most rows, which is faster. */
const RECORDS_MIN = 500_000;
/** One task counts all values of a group. */
const GROUPS_MIN = 16;

export const distinctCounting: Rule = {
  name: "distinct counting",
  rewrite(node, context) {
    const by = countedBy(node, context);
    if (by === undefined || !countsDistinctRecords(node) || context.isShared(node.parent))
      return undefined;
    const measures = node.measures.map((it) => ({ ...it, kind: "countDistinct" as const, by }));
    return { ...node, parent: node.parent.parent, measures };
  },
};

/** What the rule would count. It asks for the statistics of each candidate. */
export function countedBy(
  node: PlanNode,
  { properties, cardinality }: Pick<RuleContext, "properties" | "cardinality">,
): Picker | undefined {
  if (!countsDistinctRecords(node)) return undefined;
  const [distinct, { parent }] = [node.parent, node.parent];
  if (!properties.isTransparent(node) || !properties.isTransparent(distinct)) return undefined;
  const [all, keys] = [
    identityOf(distinct, properties),
    partsOf(properties.keyOf(node.key!.by, parent)),
  ];
  const others = all.filter((it) => !keys.some((key) => isSame(it, key)));
  if (others.length === 0 || !keys.every((key) => all.some((it) => isSame(it, key))))
    return undefined;
  const valuesOf = (parts: readonly Expression[]) =>
    product(parts.map((it) => cardinality.domainOf(parent, it).distinct));
  const records = Math.min(cardinality.rowsOf(parent), valuesOf(all));
  if (!(records >= RECORDS_MIN && valuesOf(keys) >= GROUPS_MIN)) return undefined;
  // `countDistinct` skips a missing value, but no list.
  const type = typeOf(others[0]!, properties.typeOf(parent));
  const isAlone = others.length === 1 && SCALAR_KEYS.has(type.kind) && !type.isNullable;
  return properties.pickerOf(isAlone ? others[0]! : { kind: "array", args: others });
}

/** The values in which two of its records may differ. None if they are not known. */
function identityOf({ by, parent }: NodeOf<"distinct">, properties: Properties): Expression[] {
  const type = properties.typeOf(parent);
  const isKnown = type.kind === "object" && !type.isOpen && !type.isNullable;
  const pickers = by.length === 0 && isKnown ? [...type.fields.keys()] : by;
  return pickers.flatMap((it) => partsOf(properties.picked(it, parent)));
}

/** Two literals are equal keys if all their parts are. */
function partsOf(e: Expression): readonly Expression[] {
  const names = new Set(e.kind === "object" ? e.parts.map(({ name }) => name) : []);
  const isLiteral = e.kind === "object" && !names.has(undefined) && names.size === e.parts.length;
  return isLiteral || e.kind === "array" ? childrenOf(e) : [e];
}
