/** Lifts the functions of a graph's operators, and derives what operators ask about them. */

import { effectsOf } from "../expressions/effects.ts";
import type { Expression } from "../expressions/expression.ts";
import { fieldUsesOf, returnedBy } from "../expressions/field-uses.ts";
import { foldVarying } from "../expressions/fold-varying.ts";
import { type BundleText, groupUseOf, liftAll, type Remember } from "../expressions/lift.ts";
import type { Effects, FieldUse, FieldUses, Returned } from "../expressions/uses.ts";
import { functionsAt, type Operator } from "./operators.ts";

export type { BundleText, Remember };

/** See `Graph`. */
export interface Facts {
  readonly expressions: Map<object, Expression>;
  readonly uses: Map<object, FieldUses>;
  readonly returns: Map<object, Returned>;
  readonly effects: Map<object, Effects>;
  readonly groupUses: Map<object, FieldUse>;
}

export async function factsOf(
  operators: readonly Operator[],
  remember: Remember,
  bundle: BundleText,
): Promise<Facts> {
  const facts: Facts = {
    expressions: new Map(),
    uses: new Map(),
    returns: new Map(),
    effects: new Map(),
    groupUses: new Map(),
  };
  const resources = new Map<object, string[]>();
  for (const operator of operators) {
    if (operator.kind === "groups" && typeof operator.each === "function")
      facts.groupUses.set(operator.each, await groupUseOf(operator.each, { remember, bundle }));
    const sides = "sides" in operator ? operator.sides : [];
    const names = sides.filter(({ node }) => node.kind === "resource").map(({ name }) => name);
    for (const f of functionsAt(operator))
      resources.set(f, [...(resources.get(f) ?? []), ...names]);
  }
  for (const [f, lifted] of await liftAll([...resources.keys()], { remember, bundle })) {
    const e = foldVarying(lifted);
    addFacts(facts, f, e, effectsOf(e, resources.get(f)));
  }
  return facts;
}

export function addFacts(facts: Facts, f: object, e: Expression, effects: Effects): void {
  const [uses, returned] = [fieldUsesOf(e), returnedBy(e)];
  facts.expressions.set(f, e);
  facts.effects.set(f, effects);
  if (uses) facts.uses.set(f, uses);
  if (returned) facts.returns.set(f, returned);
}
