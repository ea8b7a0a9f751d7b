/**
 * A list that a function only appends to, and then returns or reads: `out.push(record)`, or the
 * yields of a generator. It is the concatenation of its segments, and is made once, at the end.
 */

import { call, type Expression, operator } from "../expression.ts";
import { NO_EFFECTS } from "../uses.ts";
import { has } from "../walk.ts";
import { type Frame, Inexact, LAZY, type ListDraft, type Machine, type Value } from "./machine.ts";

/** The place of a generator's draft among its locals. */
export const YIELDED = -1;

export function append(frame: Frame, id: number, list: Expression): void {
  const draft = frame.locals.get(id) as ListDraft;
  frame.locals.set(id, { ...draft, segments: [...draft.segments, list] });
}

/** `test ? yes : no`, for two continuations of one draft. */
export function eitherDraft(test: Expression, yes: ListDraft, no: ListDraft): ListDraft {
  const common = yes.segments.filter((it, at) => it === no.segments[at]);
  const rests = [yes, no].map((it) => joined(it.segments.slice(common.length)));
  return { ...yes, segments: [...common, operator("?:", test, ...rests)] };
}

export function joined(segments: readonly Expression[]): Expression {
  if (segments.every((it) => it.kind === "array"))
    return { kind: "array", args: segments.flatMap((it) => it.args) };
  return segments.length === 1 ? segments[0]! : call("concat", ...segments);
}

/**
 * A generator whose body `evaluate` runs. It stays opaque, since its result is no list.
 *
 * @throws Inexact if a part must run as written, or it counts, which depends on how far it is read.
 */
export function generatorOf(machine: Machine, frame: Frame, evaluate: () => Value): Expression {
  const { build } = machine;
  frame.locals.set(YIELDED, { kind: "draft", segments: [] });
  const list = build.region(() => {
    build.step(machine.settle(evaluate()));
    return machine.settle(frame.locals.get(YIELDED)!);
  });
  if (has(list, "opaque", "count")) throw new Inexact(LAZY);
  return { kind: "opaque", reason: LAZY, args: [list], effects: NO_EFFECTS, isGenerator: true };
}
