/**
 * Decides whether to load `report/warnings/`. A program that declares all columns has the type
 * checker, and starts sooner without these.
 */

import { otherFieldsOf } from "../../../api/scan.ts";
import { type DataType, someType } from "../../../types/data-type.ts";
import type { Expression } from "../../query/expressions/expression.ts";
import { equalityOperandsOf, isCallOf, isStrictNullTest } from "../../query/expressions/walk.ts";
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
  const isApart = (e: Expression) => {
    if (isCallOf(e, "includes") || isCallOf(e, "has")) return e.args.map(familyAt)[1] === "date";
    const [left, right] = equalityOperandsOf(e).map(familyAt);
    return left && right && (left === "date" || left !== right);
  };
  return all.some(isApart) || mayMistakeMeaning(all, tables);
}

/** For `meaning-warnings.ts`. */
function mayMistakeMeaning(all: readonly Expression[], tables: readonly Table[]): boolean {
  const declared = tables.flatMap(({ source: { format } }) =>
    typeof format.guarantee === "object" ? Object.values(format.guarantee.columns) : [],
  );
  const hasDecimals = declared.some((it) => it?.startsWith("decimal"));
  const hasTimes = declared.some((it) => it?.startsWith("time("));
  const hasDays = tables.some(({ schema }) => someType(schema, ({ kind }) => kind === "day"));
  const isWest = [0, 6].some((month) => new Date(2024, month).getTimezoneOffset() > 0);
  const shifts = isWest ? /^(get(FullYear|Month|Date|Day)|\w+In)$/ : /^\w+In$/;
  const isLabel = (e: Expression) =>
    e.kind === "constant" &&
    (e.value == null || (typeof e.value === "string" && !/\d/.test(e.value)));
  return (
    hasTimes ||
    all.some((e) => {
      if (e.kind === "call" && hasDays && shifts.test(e.name)) return true;
      const operands =
        isCallOf(e, "includes") || isCallOf(e, "has") ? e.args.slice(1) : equalityOperandsOf(e);
      return hasDecimals && operands.length > 0 && !operands.some(isLabel);
    })
  );
}

function familyOf({ kind }: DataType): string {
  return kind.replace(/^(day|timestamp)$/, "date").replace(/^(int|float|decimal)$/, "number");
}
