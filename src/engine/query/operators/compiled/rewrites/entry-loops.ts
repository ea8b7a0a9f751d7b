/** Finds keyed records (`keyed-records.ts`), and gives their spellings one form. */

import {
  call,
  type Expression,
  operator,
  resultOf,
  sequence,
  stepsOf,
} from "../../../expressions/expression.ts";
import { loop, nextStatesOf, partsOf, variable } from "../../../expressions/loops.ts";
import { partOf } from "../../../expressions/tree.ts";
import { infer } from "../../../expressions/typing.ts";
import { DATA, elementOf, formOf, type ValueType } from "../../../expressions/value-type.ts";
import { childrenOf, field, isCallOf, nodesOf, transform } from "../../../expressions/walk.ts";
import { streamOf } from "./fused-loops.ts";

/** Whether it is a name that a record has only if one of its keys is that very string. */
export function isName(key: Expression): key is { kind: "constant"; value: string } {
  const name = key.kind === "constant" && key.value;
  return typeof name === "string" && !(name in {}) && name !== "undefined" && name !== "null";
}

/** For each node: the values whose fields it may have. */
export function flowsIn(root: Expression): (e: Expression) => readonly Expression[] {
  const ofStates = new Map<Expression, Expression[]>();
  for (const e of nodesOf(root))
    if (e.kind === "loop")
      for (const [at, state] of partsOf(e).states.entries())
        ofStates.set(state.variable, [state.start, nextStatesOf(e)[at]!]);
  return (e) => {
    if (e.kind === "sequence") return e.args.slice(-1);
    if (e.kind === "operator" && e.name === "?:") return e.args.slice(1);
    if (e.kind === "object")
      return e.parts.flatMap((it) => (it.name === undefined ? it.value : []));
    if (e.kind === "loop" && e.name === "reduce") return [partsOf(e).states[0]!.variable];
    if (e.kind === "field" && e.of.kind === "loop" && e.of.name === "for")
      return [partsOf(e.of).states[Number(e.name)]!.variable];
    return isCallOf(e, "withEntry") ? e.args.slice(0, 1) : (ofStates.get(e) ?? []);
  };
}

/** The nodes that may have the fields of a source. */
export function keyedIn(root: Expression, isSource: (e: Expression) => boolean): Set<Expression> {
  const [keyed, flows] = [new Set(nodesOf(root).filter(isSource)), flowsIn(root)];
  for (let size = 0; size < keyed.size;) {
    size = keyed.size;
    for (const e of nodesOf(root)) if (flows(e).some((it) => keyed.has(it))) keyed.add(e);
  }
  return keyed;
}

/** `Object.fromEntries(pairs)` and `new Map(pairs)` become loops that call `withEntry`. */
export function withEntryLoops(root: Expression, input: ValueType): Expression {
  const calls = nodesOf(root).filter(
    (e) => isCallOf(e, "Object.fromEntries") || (isCallOf(e, "new Map") && isOnlyAsked(e, root)),
  );
  if (calls.length === 0) return root;
  const { types } = infer(root, input, DATA);
  const takesPairs = (e: Expression) => {
    const [list, more] = childrenOf(e).map((it) => types.get(it)!);
    const isList = (it: ValueType) => formOf(it) === "array" && !it.isNullable;
    return list !== undefined && !more && isList(list) && isList(elementOf(list));
  };
  const looped = new Set(calls.filter(takesPairs));
  return transform(root, (e, original) => {
    const [[first, key], [owner]] = [childrenOf(e), childrenOf(original)];
    if (looped.has(original)) return loopOver(first!);
    if (e.kind !== "call" || !looped.has(owner!) || !isCallOf(owner!, "new Map")) return e;
    return e.name === "has" ? operator("in", key!, first!) : field(first!, askedBy(e)!);
  });
}

/** The key of `map.get(key)` and `map.has(key)`. */
function askedBy(e: Expression): string | undefined {
  const [, key, more] = isCallOf(e, "get", "has") ? e.args : [];
  return key && !more && isName(key) ? key.value : undefined;
}

function isOnlyAsked(map: Expression, root: Expression): boolean {
  return nodesOf(root).every((user) =>
    user.kind === "sequence"
      ? user.args.at(-1) !== map
      : !childrenOf(user).includes(map) || askedBy(user) !== undefined,
  );
}

function loopOver(pairs: Expression): Expression {
  const [stream, state] = [streamOf(pairs, () => true), variable("state")];
  const pair = resultOf(stream.value);
  const entry = ["0", "1"].map((at) =>
    pair.kind === "array" ? partOf(pair, at, DATA)! : field(pair, at),
  );
  const next = sequence([...stepsOf(stream.value), pair], call("withEntry", state, ...entry));
  return loop("reduce", {
    ...stream,
    body: stream.test ? operator("?:", stream.test, next, state) : next,
    states: [{ variable: state, start: { kind: "object", parts: [] } }],
  });
}
