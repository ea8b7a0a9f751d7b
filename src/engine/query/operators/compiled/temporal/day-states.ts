/**
 * Keeps the number of the day in the place of a `PlainDate` that a loop replaces, as in
 * `day = day.add({ days: 1 })`. A date that has no number stays itself.
 */

import { DAY_MS } from "../../../../../types/times.ts";
import {
  call,
  constant,
  type Expression,
  operator,
  resultOf,
  sequence,
  stepsOf,
} from "../../../expressions/expression.ts";
import { type Loop, loop, partsOf, variable } from "../../../expressions/loops.ts";
import { assumedClasses, temporalClassOf } from "../../../expressions/temporal-classes.ts";
import { childrenOf, nodesOf, transform, withChildren } from "../../../expressions/walk.ts";
import { momentOf, moments } from "./find-moments.ts";
import { numberBy, orReal, valueAt, ZERO } from "./moments.ts";
import { seenIn, unseen } from "./seen-values.ts";

const timeOfState = (state: unknown) => (typeof state === "number" ? state * DAY_MS : Number.NaN);
const dateOfState = (state: unknown) =>
  typeof state === "number" ? valueAt("PlainDate", state * DAY_MS) : state;

export function withDayStates(root: Expression): Expression {
  const fields = nodesOf(root).filter((it) => it.kind === "field");
  return transform(root, (e, original) => {
    if (e.kind !== "loop" || (e.name !== "for" && e.name !== "collect")) return e;
    const isReadAfter = (at: number) =>
      e.name === "for" && fields.some(({ of, name }) => of === original && name === String(at));
    return partsOf(e).states.reduce((it, _, at) => (!isReadAfter(at) && withDay(it, at)) || it, e);
  });
}

/** Undefined if the state is no such date, or if the date itself may be seen. */
function withDay(e: Loop, at: number): Loop | undefined {
  const parts = partsOf(e);
  const [old, state] = [parts.states[at]!, variable("state")];
  const start = heldAs(old.start);
  if (start === undefined) return undefined;
  const date = call("valueBy", constant({ f: dateOfState }), state);
  assumedClasses.set(date, "PlainDate");
  moments.set(date, { type: "PlainDate", time: numberBy(timeOfState, state), nanos: ZERO });
  const turn = transform(parts.body, (it) => (it === old.variable ? date : it));
  const results = childrenOf(resultOf(turn));
  const next = heldAs(results[at]!);
  if (next === undefined) return undefined;
  const body = sequence(stepsOf(turn), withChildren(resultOf(turn), results.with(at, next)));
  if (seenIn(body).has(date)) return undefined;
  return loop(e.name, {
    ...parts,
    body,
    states: parts.states.with(at, { variable: state, start }),
  });
}

function heldAs(date: Expression): Expression | undefined {
  const time = temporalClassOf(date) === "PlainDate" ? momentOf(date)?.time : undefined;
  const day = time && operator("|", operator("/", time, constant(DAY_MS)), ZERO);
  return day && orReal({ number: time, value: day }, unseen(date));
}
