/**
 * Decides whether to load `report/warnings/`. A program that declares all columns has the type
 * checker, and starts sooner without these.
 */

import { otherFieldsOf } from "../../../api/scan.ts";
import { type DataType, someType } from "../../../types/data-type.ts";
import type { Expression } from "../../query/expressions/expression.ts";
import { isCallOf, isStrictNullTest, strictOperandsOf } from "../../query/expressions/walk.ts";
import { type PlanNode, replacedKeyOf } from "../../query/logical/plan.ts";
import { spreadFields } from "../../query/physical/schema/schemas.ts";
import type { Table } from "./optimize-plan.ts";

/** `all` are the parts of the expressions of these nodes. */
export function mayWarn(
  nodes: readonly PlanNode[],
  all: readonly Expression[],
  tables: readonly Table[],
): boolean {
  const mayMisread = tables.some(({ source: { format }, schema }) => {
    if (format.guarantee === "data") return all.length > 0;
    const hasStructs = spreadFields(schema).some(({ type }) =>
      someType(type, (it) => it.kind === "struct"),
    );
    return nodes.length > 1 && (otherFieldsOf(format) !== undefined || hasStructs);
  });
  if (mayMisread || all.some(isStrictNullTest) || nodes.some(replacedKeyOf)) return true;
  const families = new Map<string, string>();
  const hasConcat = nodes.some(({ kind }) => kind === "concat");
  for (const { name, type } of tables.flatMap(({ schema }) => spreadFields(schema))) {
    if (hasConcat && (families.get(name) ?? familyOf(type)) !== familyOf(type)) return true;
    families.set(name, familyOf(type));
  }
  const familyAt = (e: Expression) =>
    e.kind === "field" ? families.get(e.name) : isCallOf(e, "new Date") ? "date" : undefined;
  return all.some((e) => {
    const [left, right] = strictOperandsOf(e).map(familyAt);
    return left && right && (left === "date" || left !== right);
  });
}

function familyOf({ kind }: DataType): string {
  return kind.replace(/^(day|timestamp)$/, "date").replace(/^(int|float|decimal)$/, "number");
}
