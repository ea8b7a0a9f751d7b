/** Lifts the functions of a graph's operators, and derives what operators ask about them. */

import { generatedFrom } from "../expressions/compile.ts";
import { effectsOf } from "../expressions/effects.ts";
import { type Expression, yieldedBy } from "../expressions/expression.ts";
import { fieldUsesOf, returnedBy } from "../expressions/field-uses.ts";
import { foldVarying } from "../expressions/fold-varying.ts";
import type { FieldsAt } from "../expressions/front-end/machine.ts";
import {
  type BundleText,
  type LiftByFields,
  liftAll,
  liftByFieldsOf,
  liftWithCallsOf,
  type Remember,
  speculationOf,
  tracedUseOf,
} from "../expressions/lift.ts";
import { stateFieldsOf } from "../expressions/state-fields.ts";
import type { Effects, FieldUses, Returned, TracedUse } from "../expressions/uses.ts";
import { has, nodesOf, testsForField } from "../expressions/walk.ts";
import { functionsAt, type Graph, type Operator } from "./operators.ts";

export type { BundleText, Remember };

/** See `Graph`. */
export interface Facts {
  readonly expressions: Map<object, Expression>;
  readonly compilable: Map<object, Expression>;
  readonly byFields: Map<object, LiftByFields>;
  readonly withCalls: Map<object, () => Expression | undefined>;
  readonly uses: Map<object, FieldUses>;
  readonly returns: Map<object, Returned>;
  readonly effects: Map<object, Effects>;
  readonly tracedUses: Map<object, TracedUse>;
  readonly stateFields: Map<object, readonly string[] | undefined>;
}

export async function factsOf(
  operators: readonly Operator[],
  remember: Remember,
  bundle: BundleText,
): Promise<Facts> {
  const facts: Facts = {
    expressions: new Map(),
    compilable: new Map(),
    byFields: new Map(),
    withCalls: new Map(),
    uses: new Map(),
    returns: new Map(),
    effects: new Map(),
    tracedUses: new Map(),
    stateFields: new Map(),
  };
  const resources = new Map<object, string[]>();
  for (const operator of operators) {
    if (operator.kind === "groups" && typeof operator.each === "function")
      facts.tracedUses.set(operator.each, await tracedUseOf(operator.each, { remember, bundle }));
    for (const { fold } of "measures" in operator ? operator.measures : []) {
      if (fold === undefined) continue;
      facts.tracedUses.set(fold, await tracedUseOf(fold.add, { remember, bundle }, "each"));
      const lifted = await liftAll([fold.add], { remember, bundle });
      facts.stateFields.set(fold, stateFieldsOf(lifted.get(fold.add)!));
    }
    const sides = "sides" in operator ? operator.sides : [];
    const names = sides.filter(({ node }) => node.kind === "resource").map(({ name }) => name);
    const keys = sides.flatMap(({ node }) =>
      node.kind === "map" && typeof node.by === "function" ? node.by : [],
    );
    for (const f of [...functionsAt(operator), ...keys])
      resources.set(f, [...(resources.get(f) ?? []), ...names]);
  }
  for (const [f, lifted] of await liftAll([...resources.keys()], { remember, bundle })) {
    const e = foldVarying(lifted);
    addFacts(facts, f, e, effectsOf(e, resources.get(f)));
    if (generatedFrom(f) === undefined && nodesOf(e).some(mayHideUses))
      facts.tracedUses.set(e, await tracedUseOf(f, { remember, bundle }, "first"));
    const exact = (it: Expression) =>
      has(yieldedBy(it) ?? it, "opaque") || effectsOf(it, resources.get(f)).reads ? undefined : it;
    const [speculative, lift] = [speculationOf(lifted), liftByFieldsOf(lifted)];
    const own = exact(speculative ? foldVarying(speculative) : e);
    if (own) facts.compilable.set(f, own);
    const withCalls = liftWithCallsOf(lifted);
    if (withCalls) facts.withCalls.set(f, withCalls);
    if (lift === undefined) continue;
    facts.byFields.set(f, (fieldsAt) => {
      const found = lift(fieldsAt, true);
      return found && exact(foldVarying(found));
    });
  }
  return facts;
}

/** The expression then needs values whole, of which the source may show that parts are enough. */
function mayHideUses(e: Expression): boolean {
  return e.kind === "opaque" || e.kind === "loop" || testsForField(e);
}

export function addFacts(facts: Facts, f: object, e: Expression, effects: Effects): void {
  const [uses, returned] = [fieldUsesOf(e), returnedBy(e)];
  facts.expressions.set(f, e);
  facts.effects.set(f, effects);
  if (uses) facts.uses.set(f, uses);
  if (returned) facts.returns.set(f, returned);
}

/**
 * Undefined if it must run as written. To a `flatMap`, a generator is the list that it yields. Only
 * a function that replaces its record may change that.
 */
export function compilableAt(
  graph: Graph,
  operator: Operator,
  f: object,
  fieldsAt?: FieldsAt,
): Expression | undefined {
  const e = (fieldsAt && graph.byFields.get(f)?.(fieldsAt)) ?? graph.compilable.get(f);
  const replaces =
    (operator.kind === "map" || operator.kind === "flatMap") &&
    !operator.pickers &&
    !operator.field;
  const changes = (it: Expression) => it.kind === "call" && it.name === "requireColumns";
  if (!replaces && e && nodesOf(e).some(changes)) return undefined;
  const list = e && yieldedBy(e);
  return list ? (operator.kind === "flatMap" ? list : undefined) : e;
}
