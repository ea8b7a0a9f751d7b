/** Warns of a column that is read after `concat` has mixed its types, so that keys split. */

import type { Site } from "../../../../api/dataset/nodes.ts";
import { type Expression, INPUT } from "../../../query/expressions/expression.ts";
import { field, pathOf } from "../../../query/expressions/walk.ts";
import { inputsOf, type PlanNode } from "../../../query/logical/plan.ts";
import { routesOf } from "../../../query/logical/routes.ts";
import { areApart } from "./comparisons.ts";
import { showPath, typeAt, unconvertedFields } from "./field-reads.ts";
import type { Reading } from "./type-warnings.ts";

const VISITS_MAX = 1000;

export function concatWarnings(nodes: readonly PlanNode[], reading: Reading): [Site, string][] {
  if (!nodes.some(({ kind }) => kind === "concat")) return [];
  const warnings = new Map<string, Site>();
  for (const node of nodes)
    for (const [port, input] of inputsOf(node).entries())
      for (const value of readBy(node, port, reading)) {
        const [first, ...others] = scannedKinds(input, value, reading);
        const other = others.find((it) => areApart(first!, it));
        if (other === undefined) continue;
        const message =
          `The column ${showPath(pathOf(value)!)} has ${first}s in one input of concat() and ` +
          `${other}s in another, which are never equal. Convert it in map(), or declare one type.`;
        warnings.set(message, node.site);
      }
  return Array.from(warnings, ([message, site]) => [site, message]);
}

function readBy(node: PlanNode, port: number, { properties, likely }: Reading): Expression[] {
  if (node.kind !== "distinct" || node.by.length > 0)
    return properties.evaluatedBy(node, port).flatMap(unconvertedFields);
  const first = (it: PlanNode): PlanNode =>
    /^(concat|distinct)$/.test(it.kind) ? first(inputsOf(it)[0]!) : it;
  const record = likely.typeOf(first(node));
  return record.kind === "object" ? [...record.fields.keys()].map((it) => field(INPUT, it)) : [];
}

/** The kinds of the input columns that this value copies. */
function scannedKinds(
  input: PlanNode,
  value: Expression,
  { properties, likely }: Reading,
): string[] {
  const [all, kinds] = [[{ input, expression: value }], [] as string[]];
  for (const { input: node, expression } of all) {
    const path = pathOf(expression);
    if (path === undefined || all.length > VISITS_MAX) continue;
    if (node.kind === "files") kinds.push(typeAt(likely.typeOf(node), path).kind);
    else if (inputsOf(node).length > 0 && properties.isReadOnly(node))
      all.push(...routesOf(node, expression, properties));
  }
  return kinds;
}
