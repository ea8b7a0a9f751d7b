/** Mistakes with values that JavaScript does not notice: it gives `undefined` or `false`. */

import type { Node } from "@babel/types";
import { show } from "../../base/wording/show.ts";

/** A line of a text, or a cell. */
export interface ValueShape {
  readonly kind: "line" | "date" | "number" | "string";
}

/** The shape of the cells of a column of this kind, such as `int?`. */
export function cellShape(kind: string): ValueShape | undefined {
  const name = kind.replace("?", "").replace(/^int$/, "number");
  return name === "date" || name === "number" || name === "string" ? { kind: name } : undefined;
}

export function fieldMistake({ kind }: ValueShape, name: string): string | undefined {
  if (kind !== "line" || name in String.prototype || /^\d+$/.test(name)) return undefined;
  return (
    `The rows of a log or a text are its lines, and a line has no field ${show(name)}. ` +
    'Take it apart, as in rows.map((line) => ({ first: line.split(" ")[0] })).'
  );
}

/** A comparison of a cell with a literal that means such a value, but has another type. */
export function comparisonMistake(
  { kind }: ValueShape,
  operator: string,
  literal: Node,
): string | undefined {
  const isStrict = /^[=!]==$/.test(operator);
  if (literal.type === "NumericLiteral" && kind === "string" && isStrict) {
    const { value } = literal;
    return `A text never equals the number ${value}. Write "${value}" in quotes, or use Number().`;
  }
  if (literal.type !== "StringLiteral") return undefined;
  const text = literal.value;
  if (kind === "number" && isStrict && String(Number(text)) === text && text !== "NaN")
    return `A number never equals the text ${show(text)}. Write ${text} without quotes.`;
  if (kind !== "date" || !/^([<>]=?|[=!]==?)$/.test(operator) || !/^\d/.test(text))
    return undefined;
  const date = `new Date(${JSON.stringify(text)})`;
  const advice = /^[<>]/.test(operator) ? date : `${date}, and compare the getTime() of both`;
  return `A date cannot be compared with the text ${show(text)}. Write ${advice}.`;
}
