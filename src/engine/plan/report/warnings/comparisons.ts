/** Comparisons that JavaScript accepts, and whose result is the same for every record. */

import { EACH_ITEM } from "../../../../api/batch.ts";
import { show } from "../../../../base/wording/show.ts";
import { constant, type Expression } from "../../../query/expressions/expression.ts";
import { field, isCallOf, isVarying } from "../../../query/expressions/walk.ts";

export interface Compared {
  readonly left: Expression;
  readonly operator: string;
  readonly right: Expression;
}

const ITEMS_MAX = 16;

/** What an operator compares, both ways round, or what `includes` and `has` do. */
export function comparedIn(e: Expression): Compared[] {
  if (e.kind === "operator" && /^([=!]==?|[<>]=?)$/.test(e.name)) {
    const [left, right] = e.args as [Expression, Expression];
    const turned = e.name.replace(/[<>]/, (it) => (it === "<" ? ">" : "<"));
    return [
      { left, operator: e.name, right },
      { left: right, operator: turned, right: left },
    ];
  }
  const [list, item] = isCallOf(e, "includes") || isCallOf(e, "has") ? e.args : [];
  if (!list || !item) return [];
  const items = itemsOf(list);
  if (items) return items.map((right) => ({ left: item, operator: "===", right }));
  const isNumber = item.kind === "constant" && typeof item.value === "number";
  return isNumber ? [{ left: field(list, EACH_ITEM), operator: "===", right: item }] : [];
}

/** The first items of a literal, or of a constant that is no secret. */
function itemsOf(list: Expression): readonly Expression[] | undefined {
  if (list.kind === "array") return list.args.slice(0, ITEMS_MAX);
  const all = list.kind === "constant" && !isVarying(list) ? list.value : undefined;
  const isListed = Array.isArray(all) || all instanceof Set;
  return isListed ? [...all].slice(0, ITEMS_MAX).map((it) => constant(it)) : undefined;
}

/** `kind` is that of a field. `value` is a constant that means such a field, but has another type. */
export function comparisonMistake(
  kind: string,
  operator: string,
  value: unknown,
): string | undefined {
  const isEquality = /^[=!]==?$/.test(operator);
  if (!isEquality && !/^[<>]=?$/.test(operator)) return undefined;
  if (kind === "date" && typeof value === "string" && /^\d/.test(value)) {
    const date = `new Date(${JSON.stringify(value)})`;
    const advice = isEquality ? `${date}, and compare the getTime() of both` : date;
    return `A date cannot be compared with the string ${show(value)}. Write ${advice}.`;
  }
  if (value instanceof Date && kind === "string")
    return "A string cannot be compared with a date. Convert it with new Date().";
  if (value instanceof Date && kind === "date" && isEquality)
    return `Two dates are two objects, so ${operator} never finds them equal. Compare the getTime() of both.`;
  if (kind === "number" && !isEquality && typeof value === "string" && Number.isNaN(Number(value)))
    return `A number cannot be compared with the string ${show(value)}.`;
  const advice = operator.length === 3 ? adviceOn(kind, value) : undefined;
  return advice && `A ${kind} never equals the ${typeof value} ${show(value)}. ${advice}`;
}

/** For `===` or `==` between the values of two fields. */
export function equalityMistake(left: string, right: string, operator: string): string | undefined {
  if (left === "date" && right === "date") return comparisonMistake(left, operator, new Date(0));
  return operator.length === 3 && areApart(left, right)
    ? `A ${left} never equals a ${right}. Convert one.`
    : undefined;
}

/** Whether values of these kinds are never equal, not even as keys. */
export function areApart(left: string, right: string): boolean {
  return left !== right && [left, right].every((it) => /^(number|string|date|boolean)$/.test(it));
}

function adviceOn(kind: string, value: unknown): string | undefined {
  switch (`${kind} ${typeof value}`) {
    case "string number":
      return `Write "${value}" in quotes, or use Number().`;
    case "string boolean":
      return `Write "${value}" in quotes.`;
    case "bigint number":
      return Number.isInteger(value) ? `Write ${value}n, or use Number().` : undefined;
    case "number bigint":
      // A reader gives a larger integer as a bigint.
      return Number.isSafeInteger(Number(value)) ? `Write ${value}.` : undefined;
    case "boolean string":
    case "boolean number":
      return "Write true or false.";
    case "number string":
    case "bigint string": {
      const isNumber = String(Number(value)) === value && value !== "NaN";
      return isNumber ? `Write ${value}${kind === "bigint" ? "n" : ""} without quotes.` : undefined;
    }
    default:
      return undefined;
  }
}
