/**
 * A list that a function only appends to, and then returns or reads: `out.push(record)`,
 * `seen.add(name)`, or the yields of a generator. It is the concatenation of its segments, and is
 * made once, at the end.
 */

import { call, type Expression, operator } from "../expression.ts";
import type { Frame, ListDraft } from "./machine.ts";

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

export function finished({ segments, isSet }: ListDraft): Expression {
  return isSet ? call("new Set", joined(segments)) : joined(segments);
}

export function joined(segments: readonly Expression[]): Expression {
  if (segments.every((it) => it.kind === "array"))
    return { kind: "array", args: segments.flatMap((it) => it.args) };
  return segments.length === 1 ? segments[0]! : call("concat", ...segments);
}
