/** Keeps the time in the place of a date that a loop replaces, as in `day = nextDay(day)`. */

import {
  call,
  type Expression,
  operator,
  resultOf,
  sequence,
  stepsOf,
} from "../../../expressions/expression.ts";
import {
  addedBy,
  type Loop,
  loop,
  nextStatesOf,
  partsOf,
  variable,
} from "../../../expressions/loops.ts";
import { typeOf } from "../../../expressions/typing.ts";
import { childrenOf, nodesOf, onlyReads, transform } from "../../../expressions/walk.ts";
import { type Slot, slotOf } from "../layout.ts";
import { isDateOfValue } from "../runtime/time-functions.ts";

export function withTimeStates(root: Expression, input: Slot): Expression {
  return transform(root, (e) => {
    if (e.kind !== "loop" || e.name !== "collect") return e;
    const isDate = (start: Expression) =>
      isDateOfValue(start) ||
      (slotOf(input, start)?.kind === "date" && !typeOf(start, input.type).isNullable);
    return partsOf(e).states.reduce(
      (it, { start }, at) => (isDate(start) && withTime(it, at)) || it,
      e as Loop,
    );
  });
}

/** Undefined if the date itself may be seen. */
function withTime(e: Loop, at: number): Loop | undefined {
  const parts = partsOf(e);
  const { variable: state, start } = parts.states[at]!;
  const timeOf = (next: Expression): Expression | undefined => {
    if (next === state || isDateOfValue(next)) return call("getTime", next);
    const [test, ...branches] = next.kind === "operator" && next.name === "?:" ? next.args : [];
    const [yes, no] = branches.map(timeOf);
    return yes && no && operator("?:", test!, yes, no);
  };
  const next = nextStatesOf(e);
  const nextTime = timeOf(next[at]!);
  if (nextTime === undefined) return undefined;
  const args = [...next.with(at, nextTime), resultOf(addedBy(e))];
  const body = sequence(stepsOf(parts.body), { kind: "array", args });
  // The first date may have nanoseconds, which its fields and this method show.
  const sees = (user: Expression) =>
    childrenOf(user).some((it, place) => it === state && !onlyReads(user, place)) ||
    (user.kind === "field" && user.of === state) ||
    (user.kind === "call" && user.name === "toJSON");
  if (nodesOf(body).some(sees)) return undefined;
  const time = variable("number");
  const date = call("new Date", time);
  return loop("collect", {
    ...parts,
    body: transform(body, (it) => (it === state ? date : it)),
    states: parts.states.with(at, { variable: time, start: call("getTime", start) }),
  });
}
