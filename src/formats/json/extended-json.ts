/**
 * The values that `mongoexport` wraps in objects, such as `{"$numberLong": "12"}` (MongoDB Extended
 * JSON, versions 1 and 2). A column with a type gets the value within.
 */

import type { TypeName } from "../../types/type-names.ts";

const NUMBERS = /^\$number(?:Int|Long|Double|Decimal)$/;
const TEXTS = /^\$(?:oid|uuid|symbol|numberLong|numberDecimal)$/;
const NUMBER = /^(?:NaN|-?Infinity|-?\d+(?:\.\d+)?(?:e[+-]?\d+)?)$/i;

/** Finds such a value in JSON text, and captures the name of its wrapper. */
export const WRAPPED = /\{\s*"(\$(?:number(?:Int|Long|Double|Decimal)|oid|date))"\s*:/;

/**
 * The value within a wrapper, as a column of this kind needs it; any other value as it is. A date
 * is a text in ISO 8601 for a string, and milliseconds since 1970 for a number.
 */
export function unwrapped(held: unknown, kind: TypeName): unknown {
  // Spark and PostgreSQL write these numbers as strings.
  if (held === "NaN" || held === "Infinity" || held === "-Infinity") return Number(held);
  if (typeof held !== "object" || held === null || kind === "json") return held;
  const [entry, other] = Object.entries(held);
  if (entry === undefined || other !== undefined) return held;
  const [name, inner] = entry as [string, unknown];
  if (name === "$date") return dateOf(inner, kind) ?? held;
  if (typeof inner !== "string") return held;
  if (kind === "string") return TEXTS.test(name) ? inner : held;
  if (!NUMBERS.test(name) || !NUMBER.test(inner)) return held;
  return numberIn(inner);
}

/** An integer beyond 2^53 - 1 is a bigint. */
export function numberIn(text: string): number | bigint {
  const number = Number(text);
  return /^-?\d+$/.test(text) && !Number.isSafeInteger(number) ? BigInt(text) : number;
}

function dateOf(inner: unknown, kind: TypeName): string | number | undefined {
  const time =
    typeof inner === "object" && !Object.hasOwn(inner ?? {}, "$date")
      ? unwrapped(inner, "int")
      : inner;
  if (typeof time !== "string" && typeof time !== "number") return undefined;
  const date = new Date(time);
  if (Number.isNaN(date.getTime())) return undefined;
  return kind === "string" ? date.toISOString() : date.getTime();
}
