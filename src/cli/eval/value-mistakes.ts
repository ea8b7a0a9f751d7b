/** Mistakes with values that JavaScript does not notice: it gives `undefined` or `false`. */

import type { MemberExpression, Node } from "@babel/types";
import { childrenOf } from "../../base/syntax.ts";
import { show } from "../../base/wording/show.ts";
import { comparisonMistake } from "../../engine/plan/report/warnings/comparisons.ts";
import { typeNamed } from "../../types/type-names.ts";
import type { PeekedColumn } from "../peek/peeked-file.ts";

/** A line of a text, or a cell. */
export interface ValueShape {
  readonly kind: "line" | "date" | "number" | "bigint" | "boolean" | "string";
  /** Set if the files spell the column as text, so that it can be read as another type. */
  readonly column?: PeekedColumn | undefined;
  /** Set if only the first records show the kind. */
  readonly isSample?: boolean;
  /** Set for a date without a time. */
  readonly isDay?: boolean;
}

/** The shape of the cells of a column. */
export function cellShape(column: PeekedColumn): ValueShape | undefined {
  const name = column.kind.replace("?", "");
  const kind = name === "bigint" ? name : typeNamed(name)?.family;
  const isDay = name === "day" || column.type?.kind === "day";
  return kind && { kind, column: column.spelt && column, isDay };
}

/** The type in which a column has to be read so that it can match the other key of a join. */
export function reconciled(own: ValueShape, other: ValueShape): string | undefined {
  if (own.column === undefined) return undefined;
  if (own.kind !== "string") return other.kind === "string" ? "string" : undefined;
  const isNumeric = other.kind === "number" || other.kind === "bigint";
  return isNumeric && other.column === undefined ? "bigint" : undefined;
}

/** Warns of a method that depends on the machine's zone. The run itself does so for days. */
export function zoneWarning({ kind, isDay }: ValueShape, method: string): string | undefined {
  const [, part] = /^get(FullYear|Month|Date|Day|Hours)$/.exec(method) ?? [];
  const isUtc = [0, 6].every((month) => new Date(2024, month).getTimezoneOffset() === 0);
  if (kind !== "date" || isDay || part === undefined || isUtc) return undefined;
  return (
    `${method}() uses this machine's time zone, but a date without a zone is read as UTC. Write ` +
    `getUTC${part}(), or name a zone with dayIn(), weekIn() or monthIn().`
  );
}

export function fieldMistake({ kind }: ValueShape, name: string): string | undefined {
  if (kind !== "line" || name in String.prototype || /^\d+$/.test(name)) return undefined;
  return (
    `The rows of a text file are its lines, and a line has no field ${show(name)}. ` +
    'Parse it first, as in rows.map((line) => ({ first: line.split(" ")[0] })).'
  );
}

/** A comparison of a cell with a literal that means such a value, but has another type. */
export function literalMistake(
  { kind }: ValueShape,
  operator: string,
  literal: Node,
): string | undefined {
  if (literal.type === "BigIntLiteral")
    return comparisonMistake(kind, operator, BigInt(literal.value));
  const isKnown = literal.type === "StringLiteral" || literal.type === "NumericLiteral";
  return isKnown ? comparisonMistake(kind, operator, literal.value) : undefined;
}

/** A search for a cell in `[...]` or `new Set([...])`, all of whose literals have another type. */
export function searchMistake(
  shape: ValueShape,
  { object, property }: MemberExpression,
): string | undefined {
  const list = object.type === "NewExpression" ? object.arguments[0] : object;
  const isSearch = property.type === "Identifier" && /^(includes|has)$/.test(property.name);
  if (!isSearch || shape.isSample || list?.type !== "ArrayExpression") return undefined;
  const mistakes = list.elements.map((it) => (it ? literalMistake(shape, "===", it) : undefined));
  return mistakes.every(Boolean) ? mistakes[0] : undefined;
}

/** Whether an expression such as `[1, 2].includes` has literals that are not strings. */
export function hasOtherLiterals(node: Node): boolean {
  return (
    /^(Numeric|Boolean|BigInt)Literal$/.test(node.type) || childrenOf(node).some(hasOtherLiterals)
  );
}
