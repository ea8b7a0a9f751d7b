/** Turns the getters and methods of values of `Temporal` into calls. */

import { call, type Expression } from "../expression.ts";
import { temporalClassOf } from "../temporal-classes.ts";
import { TEMPORAL_GETTERS, TEMPORAL_MEMBER, TEMPORAL_METHODS } from "../temporal-members.ts";
import { has } from "../walk.ts";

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
