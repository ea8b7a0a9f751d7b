/** Brings the expression of a `flatMap` into the form in which one loop can store all its results. */

import {
  call,
  constant,
  type Expression,
  operator,
  resultOf,
  sequence,
  stepsOf,
} from "../../expressions/expression.ts";
import {
  addedBy,
  type Loop,
  lengthOf,
  loop,
  nextStatesOf,
  partsOf,
  turnOf,
} from "../../expressions/loops.ts";
import { simplify } from "../../expressions/tree.ts";
import { DATA } from "../../expressions/value-type.ts";
import { childrenOf, has, makesList, sharedObjects } from "../../expressions/walk.ts";
import { asChoice, endsOf, NO_RECORDS, speltOut } from "./flat-map-parts.ts";
import { feed, streamOf } from "./fused-loops.ts";

/**
 * The same list as nested steps, choices and "collect" loops around a single `[record]`. Undefined
 * if records are made in places that cannot become one.
 */
export function collectedOf(whole: Expression): Expression | undefined {
  // A part may be evaluated twice, which must not show in a counter or an object's identity.
  if (has(whole, "count") || sharedObjects(whole).size > 0) return undefined;
  return nested(simplify(whole, DATA));
}

function isEmpty(list: Expression): boolean {
  return endsOf(list).every((it) => it.kind === "array" && it.args.length === 0);
}

function nested(given: Expression): Expression | undefined {
  const e = asChoice(given);
  if (e.kind === "throw" || (e.kind === "array" && e.args.length <= 1)) return e;
  if (e.kind === "sequence") {
    const list = nested(resultOf(e));
    return list && sequence(stepsOf(e), list);
  }
  if (e.kind === "operator" && e.name === "?:" && e.args.slice(1).some(isEmpty)) {
    const [yes, no] = e.args.slice(1).map(nested);
    return yes && no && operator("?:", e.args[0]!, yes, no);
  }
  if (isEmpty(e)) return sequence([e], NO_RECORDS);
  if (e.kind === "call" && e.name === "concat") {
    const [only, other] = e.args.filter((it) => it.kind !== "array" || it.args.length > 0);
    if (!other && endsOf(only!).every((it) => it.kind === "array" || makesList(it)))
      return nested(only!);
  }
  if (endsOf(e).every(({ kind }) => kind === "array")) return repeated(e);
  return e.kind === "loop" && e.name === "collect" ? withNested(e) : streamed(e);
}

/** For several records that are spelt out. */
function repeated(e: Expression): Expression | undefined {
  const times = constant(endsOf(e).flatMap(childrenOf).length);
  const turn = turnOf(call("range", constant(0), times, constant("<"), constant(1)));
  const spelt = speltOut(e, turn.item);
  if (spelt === undefined) return undefined;
  const [test, record] = childrenOf(spelt.guarded) as [Expression, Expression];
  const body = operator("?:", test, { kind: "array", args: [record] }, NO_RECORDS);
  return loop("collect", { ...turn, body, states: [] });
}

function withNested(e: Loop): Expression | undefined {
  const [parts, list] = [partsOf(e), nested(resultOf(addedBy(e)))];
  if (list === undefined) return undefined;
  const next = nextStatesOf(e);
  const value: Expression = next.length > 0 ? { kind: "array", args: [...next, list] } : list;
  return loop("collect", { ...parts, body: sequence(stepsOf(parts.body), value) });
}

/** For `filter`, `map` and `flatMap`, and for a list that a standard function gives. */
function streamed(e: Expression): Expression | undefined {
  const isFlattened = e.kind === "loop" && e.name === "flatMap";
  const [stream, body] = isFlattened ? feed(e, () => true) : [streamOf(e, () => true)];
  const records = nested(body ?? { kind: "array", args: [stream.value] });
  if (records === undefined) return undefined;
  const passed = stream.test ? operator("?:", stream.test, records, NO_RECORDS) : records;
  const isArray: Expression = { kind: "check", name: "array", args: [stream.list] };
  const steps = lengthOf(stream.list) ? [] : [isArray];
  return sequence(steps, loop("collect", { ...stream, body: passed, states: [] }));
}
