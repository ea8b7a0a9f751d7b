/**
 * Tells a window that a filter wants only the first ranks of each group, as SQL's `QUALIFY` does.
 * Map tasks then drop the records that are beaten. The filter stays.
 */

import type { MeasureNode } from "../../../api/dataset/nodes.ts";
import { TOP_RECORDS_MAX } from "../../../base/limits.ts";
import { AGGREGATES } from "../aggregates/registry.ts";
import type { Expression } from "../expressions/expression.ts";
import { pathOf } from "../expressions/tree.ts";
import { typeOf } from "../expressions/typing.ts";
import { isVarying } from "../expressions/walk.ts";
import type { NodeOf, PlanNode } from "../logical/plan.ts";
import type { Properties } from "../logical/properties.ts";
import { withChangedInput } from "./filtered-input.ts";
import type { Rule } from "./rule.ts";

export const rankLimit: Rule = {
  name: "rank limit",
  rewrite: (filter, context) =>
    withChangedInput(filter, context, (node, conjuncts) =>
      node.kind === "window" ? withLimit(node, conjuncts, context.properties) : undefined,
    ),
};

function withLimit(
  window: NodeOf<"window">,
  conjuncts: readonly Expression[],
  properties: Properties,
): PlanNode | undefined {
  const { measures, orders, key, site } = window;
  const looksBack = ({ kind, frame }: MeasureNode) =>
    frame !== undefined &&
    /^(running|rows|lag|rank|denseRank)$/.test(frame) &&
    !AGGREGATES[kind].callsUser;
  if (orders.length === 0 || !measures.every(looksBack)) return undefined;
  for (const conjunct of conjuncts) {
    const [name, count = 0] = upperBoundOf(conjunct) ?? [];
    const { kind, frame, by } = measures.find((it) => it.name === name) ?? {};
    const isRowNumber = kind === "count" && frame === "running" && by === undefined;
    const isRank = frame === "rank" || (frame === "denseRank" && count === 1);
    if (!(count >= 1 && Number.isSafeInteger(count) && (isRowNumber || isRank))) continue;
    if (key !== undefined) return { ...window, limit: count };
    if (!isRowNumber || count > TOP_RECORDS_MAX || !takesAnyRecord(window, properties)) continue;
    const sort = { kind: "sort", method: "sortBy", site, parent: window.parent, orders } as const;
    return { ...window, parent: { kind: "take", method: "", site, parent: sort, count } as const };
  }
  return undefined;
}

/** Whether the window cannot fail on the records that a `take` keeps from it. */
function takesAnyRecord(window: NodeOf<"window">, properties: Properties): boolean {
  const row = properties.typeOf(window.parent);
  const isValid = ({ by }: MeasureNode) =>
    by === undefined || typeOf(properties.picked(by, window.parent), row).kind === "number";
  const isObject = row.kind === "object" && !row.isNullable;
  return isObject && properties.isTransparent(window) && window.measures.every(isValid);
}

/** The name of a window's result, and the greatest integer that the test lets it be. */
function upperBoundOf(test: Expression): [name: string, count: number] | undefined {
  if (test.kind !== "operator" || !/^(<=?|===?)$/.test(test.name)) return undefined;
  const [[item, name, ...rest] = [], bound] = [pathOf(test.args[0]!), test.args[1]!];
  if (item !== "1" || name === undefined || rest.length > 0) return undefined;
  if (bound.kind !== "constant" || isVarying(bound) || typeof bound.value !== "number")
    return undefined;
  return [name, test.name === "<" ? Math.ceil(bound.value) - 1 : Math.floor(bound.value)];
}
