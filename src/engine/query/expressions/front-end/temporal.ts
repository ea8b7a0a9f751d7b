/** Turns the getters and methods of values of `Temporal` into calls. */

import { call, type Expression } from "../expression.ts";
import { isMethod } from "../standard.ts";
import { temporalClassOf, temporalMemberOf } from "../temporal-classes.ts";
import { TEMPORAL_GETTERS, TEMPORAL_MEMBER, TEMPORAL_METHODS } from "../temporal-members.ts";
import { has, pathOf } from "../walk.ts";
import { isTemporalNative } from "./natives.ts";

/** `of[name]`, or with `args` its call. Undefined unless the class of `of` has that member. */
export function temporalCallOf(
  of: Expression,
  name: string,
  args?: readonly Expression[],
): Expression | undefined {
  const owner = (args ? TEMPORAL_METHODS : TEMPORAL_GETTERS).has(name) && temporalClassOf(of);
  if (!owner || !(name in Temporal[owner].prototype) || has(of, "opaque")) return undefined;
  return call(TEMPORAL_MEMBER + name, of, ...(args ?? []));
}

/** No other data has methods of these names. */
const CONVERSIONS = /^(to(Plain|Zoned|Instant)\w*|startOfDay)$/;

/**
 * The same for a method of a record's value, whose class only a compiled loop knows. A package's
 * `add` or `subtract` may change its receiver, so no plan relies on such a name.
 */
export function temporalCallOnField(
  of: Expression,
  name: string,
  args: readonly Expression[],
  isSpeculative: boolean,
): Expression | undefined {
  const isOfRecord = pathOf(of) !== undefined || (of.kind === "call" && temporalMemberOf(of.name));
  if (!isOfRecord || !TEMPORAL_METHODS.has(name) || isMethod(name)) return undefined;
  const isKnown = (isSpeculative || CONVERSIONS.test(name)) && !temporalClassOf(of);
  return isKnown && isTemporalNative() ? call(TEMPORAL_MEMBER + name, of, ...args) : undefined;
}
