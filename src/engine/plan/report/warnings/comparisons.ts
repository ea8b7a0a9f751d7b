/** Comparisons that JavaScript accepts, and whose result is the same for every record. */

import { show } from "../../../../base/wording/show.ts";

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

/** For `===` between the values of two fields. */
export function equalityMistake(left: string, right: string): string | undefined {
  if (left === "date" && right === "date") return comparisonMistake(left, "===", new Date(0));
  return areApart(left, right) ? `A ${left} never equals a ${right}. Convert one.` : undefined;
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
