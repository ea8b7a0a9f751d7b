/** Estimates what the rest of a plan reads of a node's records. It affects speed alone. */

import { fieldOf, inputUse } from "../expressions/field-uses.ts";
import { bothUses, type FieldUse, NO_USES } from "../expressions/uses.ts";
import type { ValueType } from "../expressions/value-type.ts";
import { inputsOf, type PlanNode } from "./plan.ts";
import type { Properties } from "./properties.ts";
/** `nodes` are those of the plan, each after its inputs. */
export function readOf(
  target: PlanNode,
  nodes: readonly PlanNode[],
  properties: Properties,
): FieldUse {
  const above = new Set([target]);
  for (const node of nodes) if (inputsOf(node).some((it) => above.has(it))) above.add(node);
  const uses = new Map<PlanNode, FieldUse | undefined>();
  for (const node of [...above].slice(1).reverse()) {
    const wanted = uses.get(node) ?? "kept";
    for (const [port, input] of inputsOf(node).entries()) {
      if (!above.has(input)) continue;
      const own = properties
        .evaluatedBy(node, port)
        .map((it) => inputUse(it, node.kind === "map" ? wanted : "kept"));
      uses.set(input, [uses.get(input), passedBy(node, port, wanted), ...own].reduce(bothUses));
    }
  }
  return uses.get(target) ?? "kept";
}

function passedBy(node: PlanNode, port: number, wanted: FieldUse): FieldUse {
  if (/^(map|flatMap|select|aggregate)$/.test(node.kind)) return NO_USES;
  if (node.kind !== "join") return wanted;
  if (node.how === "semiJoin" || node.how === "antiJoin") return port === 0 ? wanted : NO_USES;
  return fieldOf(wanted, String(port)) ?? NO_USES;
}

/** How many strings of such a value are read. */
export function stringsIn(type: ValueType, use: FieldUse | undefined): number {
  if (use === undefined) return 0;
  if (type.kind !== "object" && type.kind !== "tuple") return Number(type.kind === "string");
  const parts = type.kind === "object" ? [...type.fields] : Object.entries(type.items);
  return parts.reduce((sum, [name, it]) => sum + stringsIn(it, fieldOf(use, name)), 0);
}
