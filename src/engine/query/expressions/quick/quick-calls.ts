/**
 * The functions that generated code calls in the place of standard ones. Each gives the same value,
 * and leaves all but the usual arguments to the standard one. A method's receiver comes first.
 */

import type { Expression, ExpressionOf } from "../expression.ts";
import { helperOf, OWN_FUNCTIONS } from "../own-functions.ts";
import { fixedString } from "./fixed-string.ts";
import { isoString } from "./iso-string.ts";
import { FORMATTERS, sharedFormatters, withFormatter, withFormatters } from "./locales.ts";
import { lookupOf } from "./lookups.ts";
import {
  quickDate,
  quickFloat,
  quickInteger,
  quickNumber,
  quickTime,
  quickUtc,
} from "./parsers.ts";
import { quickFlat, quickFromEntries, quickJoin, quickSplit } from "./parts.ts";
import { quickWallTime } from "./wall-clocks.ts";

/** Each with the numbers of arguments that it takes. */
const QUICK_CALLS = new Map<string, readonly [f: unknown, ...counts: number[]]>([
  ["toISOString", [isoString, 1]],
  ["toFixed", [fixedString, 1, 2]],
  ["Number", [quickNumber, 1]],
  ["parseFloat", [quickFloat, 1]],
  ["parseInt", [quickInteger, 1, 2]],
  ["Date.parse", [quickTime, 1]],
  ["Date.UTC", [quickUtc, 3, 4, 5, 6, 7]],
  ["new Date", [quickDate, 1]],
  ["split", [quickSplit, 2]],
  ["Object.fromEntries", [quickFromEntries, 1]],
  ["join", [quickJoin, 2]],
  ["flat", [quickFlat, 1]],
]);

/** What generated code calls for `e`. Undefined for the standard function or method. */
export function calleeOf(e: ExpressionOf<"call">): unknown {
  return helperOf(e)?.f ?? quickCall(e) ?? OWN_FUNCTIONS.get(e.name);
}

/** What that gets. */
export function operandsOfCall(e: ExpressionOf<"call">): readonly Expression[] {
  return helperOf(e) ? e.args.slice(1) : e.args;
}

function quickCall({ name, args }: ExpressionOf<"call">): unknown {
  const [f, ...counts] = QUICK_CALLS.get(name) ?? [undefined, -1];
  if (counts.includes(args.length)) return f;
  const lookup =
    args.length === 2 && args[0]!.kind === "constant" && lookupOf(name, args[0]!.value);
  if (lookup) return lookup.ofString;
  if (name === "wallTime" && args[1]!.kind === "constant")
    return quickWallTime(String(args[1]!.value));
  if (FORMATTERS.test(name) && args.length === 2) return sharedFormatters(name);
  if (!/^(toLocale(Date|Time)?String|localeCompare)$/.test(name)) return undefined;
  const given = args.slice(name === "localeCompare" ? 2 : 1);
  const values = given.flatMap((it) => (it.kind === "constant" ? [it.value] : []));
  if (given.length > 2 || (given.length < 2 && name !== "toLocaleString")) return undefined;
  return values.length === given.length ? withFormatter(name, values) : withFormatters(name);
}
