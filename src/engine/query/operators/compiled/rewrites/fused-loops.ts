/**
 * Joins a chain such as `list.filter(test).map(f).reduce(add, 0)` to one loop, if the items of
 * `list` are a column, or substrings. Then no list is made in between.
 */

import {
  constant,
  type Expression,
  operator,
  resultOf,
  sequence,
  stepsOf,
} from "../../../expressions/expression.ts";
import {
  exitOf,
  type Loop,
  loop,
  partsOf,
  type Turn,
  turnOf,
  variable,
  withoutDefault,
} from "../../../expressions/loops.ts";
import { partOf } from "../../../expressions/tree.ts";
import { DATA, type ValueType } from "../../../expressions/value-type.ts";
import {
  childrenOf,
  codeSizeOf,
  has,
  nodesInBody,
  nodesOf,
  transform,
} from "../../../expressions/walk.ts";
import { type Slot, slotOf } from "../layout.ts";
import { hasSubstrings } from "./split-lists.ts";

type MayJoin = (link: Expression) => boolean;

/** Each link multiplies the tree of the value by the uses of its item. */
const JOINED_NODES_MAX = 1000;

/** A list that has `value` for each item of another one which passes `test`. */
export interface Stream extends Turn {
  readonly test: Expression | undefined;
  readonly value: Expression;
}

/** Follows `filter` and `map` for as long as `mayJoin` allows. */
export function streamOf(e: Expression, mayJoin: MayJoin, record: ValueType = DATA): Stream {
  const isLink = e.kind === "loop" && /^(filter|map)$/.test(e.name) && mayJoin(e);
  if (!isLink) {
    const turn = turnOf(e);
    return { ...turn, test: undefined, value: turn.item };
  }
  const [stream, body] = feed(e, mayJoin, record);
  if (e.name === "map") return { ...stream, value: body };
  return { ...stream, test: stream.test ? operator("&&", stream.test, body) : body };
}

/** The stream of a loop's list, and the loop's body for a value of that stream. */
export function feed(
  e: Loop,
  mayJoin: MayJoin,
  record: ValueType = DATA,
): [stream: Stream, body: Expression] {
  const { list, item, index, body } = partsOf(e);
  const joined = streamOf(list, mayJoin, record);
  // The index counts the items that have passed, so these must become a list.
  const isCounted = joined.test && nodesInBody(body).has(index);
  const isLarge =
    codeSizeOf(sequence([joined.test ?? joined.item], joined.value)) > JOINED_NODES_MAX;
  const stream = isCounted || isLarge ? streamOf(list, () => false) : joined;
  const made = resultOf(stream.value);
  const bound = transform(body, (it, original) => {
    if (original === item) return stream.value;
    if (original === index) return stream.index;
    const isOfLiteral = original.kind === "field" && original.of === item && made.kind === "object";
    return (isOfLiteral && partOf(made, original.name, record)) || it;
  });
  return [stream, sequence(stream.value === stream.item ? [] : [stream.value], bound)];
}

export function fusedLoops(root: Expression, input: Slot): Expression {
  const mayLoop = (e: Expression) =>
    e.kind === "loop" || (e.kind === "call" && e.name === "includes");
  if (!nodesOf(root).some(mayLoop) || has(root, "count")) return root;
  const uses = new Map<Expression, number>();
  for (const e of nodesOf(root))
    if (e.kind !== "variable")
      for (const it of childrenOf(e)) uses.set(it, (uses.get(it) ?? 0) + 1);
  const single = new Set<Expression>();
  const mayJoin = (link: Expression) => single.has(link);
  return transform(root, (e, original) => {
    const result = fused(e, input, mayJoin) ?? e;
    if (uses.get(original) === 1) single.add(result);
    return result;
  });
}

function fused(e: Expression, input: Slot, mayJoin: MayJoin): Expression | undefined {
  const isColumn = (list: Expression) =>
    slotOf(input, withoutDefault(list))?.item !== undefined || hasSubstrings(list);
  if (e.kind === "field" && e.name === "length" && e.of.kind === "loop") {
    const [stream, state] = [streamOf(e.of, mayJoin, input.type), variable("number")];
    if (!isColumn(stream.list) || stream.list === e.of) return undefined;
    const next = sequence([stream.value], operator("+", state, constant(1)));
    const body = stream.test ? operator("?:", stream.test, next, state) : next;
    return loop("reduce", { ...stream, body, states: [{ variable: state, start: constant(0) }] });
  }
  if (e.kind === "call" && e.name === "includes" && e.args.length === 2 && isColumn(e.args[0]!)) {
    const [turn, wanted] = [turnOf(e.args[0]!), e.args[1]!];
    // Unlike `===`, it finds NaN.
    if (wanted.kind !== "constant" || Number.isNaN(wanted.value)) return undefined;
    return loop("some", { ...turn, body: operator("===", turn.item, wanted), states: [] });
  }
  if (e.kind !== "loop" || !/^(reduce|for)$/.test(e.name) || isColumn(e.args[0]!)) return undefined;
  // A `map` would fail also for the items after an exit.
  const [stream, next] = (exitOf(e) < 0 && feed(e, mayJoin, input.type)) || [];
  if (!stream || !next || !isColumn(stream.list)) return undefined;
  const { states } = partsOf(e);
  if (stream.test === undefined) return loop(e.name, { ...stream, body: next, states });
  if (states.length !== 1) return undefined;
  const [test, state] = [stream.test, states[0]!.variable];
  const only = e.name === "for" ? sequence(stepsOf(next), childrenOf(resultOf(next))[0]!) : next;
  const chosen = operator("?:", test, only, state);
  const body: Expression = e.name === "for" ? { kind: "array", args: [chosen] } : chosen;
  return loop(e.name, { ...stream, body, states });
}
