/** What the operators on groups need of their records, given what is needed of their results. */

import type { MeasureNode } from "../../../api/dataset/nodes.ts";
import { AGGREGATES } from "../aggregates/registry.ts";
import { fieldOf } from "../expressions/field-uses.ts";
import { bothUses, type FieldUse, itemUse, listUse, useAt } from "../expressions/uses.ts";
import type { Graph, Operator, OperatorOf } from "./operators.ts";

/** What an operator that gets whole records really uses. A group takes its key from the first. */
export function wholeUseOf(graph: Graph, operator: Operator, wanted: FieldUse): FieldUse {
  if (operator.kind !== "groups") return "kept";
  const keys = (operator.grouping.names ?? []).map((name) => useAt([name], "kept"));
  return keys.reduce<FieldUse | undefined>(bothUses, functionUseOf(graph, operator, wanted))!;
}

/** What the function of a group uses of its records. */
export function functionUseOf(
  { tracedUses }: Graph,
  { each }: OperatorOf<"groups">,
  wanted: FieldUse,
): FieldUse {
  return (typeof each === "function" && tracedUses.get(each)?.(listUse(wanted))) || "kept";
}

/**
 * What an aggregate or a window needs of each picked value, if its results have this use. A measure
 * may only list its values, choose among them, or fold some fields. Undefined if it needs all
 * whole.
 */
export function pickedUses(
  { tracedUses }: Graph,
  operator: Operator,
  wanted: FieldUse,
): FieldUse[] | undefined {
  if (!("measures" in operator)) return undefined;
  const results = operator.kind === "window" ? fieldOf(wanted, "1") : wanted;
  const { picked, measures } = operator;
  const uses = picked.fields.map((_, at): FieldUse => {
    const measure = measures[at - picked.fields.length + measures.length];
    if (measure === undefined) return "kept";
    const { kind, name, fold } = measure;
    const use = fold ? tracedUses.get(fold)?.("kept") : useOfValues(kind, fieldOf(results, name));
    return typeof use === "object" && use.size > 0 ? use : "kept";
  });
  return uses.some((it) => it !== "kept") ? uses : undefined;
}

function useOfValues(
  kind: MeasureNode["kind"],
  result: FieldUse | undefined,
): FieldUse | undefined {
  return kind === "list" ? itemUse(result) : AGGREGATES[kind].chooses && result;
}
