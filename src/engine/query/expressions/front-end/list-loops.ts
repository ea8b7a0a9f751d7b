/**
 * Evaluates callbacks and statements over lists whose length is not known, as loops (`loops.ts`).
 * Each function gives undefined if the code must run as written.
 */

import type { Node } from "@babel/types";
import { type Expression, UNDEFINED } from "../expression.ts";
import {
  type Loop,
  loop,
  nodesInBody,
  type Turn,
  turnOf,
  type Variable,
  variable,
} from "../loops.ts";
import { typeOf } from "../typing.ts";
import { ANY } from "../value-type.ts";
import { field, has, sizeOf } from "../walk.ts";
import { append, joined } from "./list-drafts.ts";
import { type Frame, isExpression, isUnary, type Machine, type Value } from "./machine.ts";

const METHODS = /^(some|every|find|findIndex|filter|map|flatMap|reduce)$/;
const TYPED_NODES_MAX = 1000;

/** Whether it is a number, whatever the record is. */
export function isNumber(e: Expression): boolean {
  const type = sizeOf(e) < TYPED_NODES_MAX ? typeOf(e, ANY) : ANY;
  return type.kind === "number" && !type.isNullable;
}

/** A side or a resource may have methods of these names. */
export function isOwnList(list: Expression): boolean {
  return !has(list, "opaque", "scope");
}

function bodyOf({ build }: Machine, evaluate: () => Expression): Expression | undefined {
  const outer = build.newObjects();
  const body = build.region(evaluate);
  const isRefused = (it: Expression) => it.kind === "opaque" || outer.has(it);
  return [...nodesInBody(body)].some(isRefused) ? undefined : body;
}

export function methodLoop(
  machine: Machine,
  name: string,
  of: Value,
  [f, ...others]: readonly Value[],
  maker: Node,
): Expression | undefined {
  const isCallable = f !== undefined && !isExpression(f);
  if (!METHODS.test(name) || !isCallable || others.length !== Number(name === "reduce"))
    return undefined;
  const list = machine.settle(of);
  const states = others.map((it) => ({ variable: variable("state"), start: machine.settle(it) }));
  if (!isOwnList(list) || states.some(({ start }) => has(start, "opaque"))) return undefined;
  const [turn, whole] = [turnOf(list), variable("state")];
  const all = [...states.map((it) => it.variable), turn.item, turn.index, whole];
  const args = isUnary(f) ? all.slice(0, 1) : all;
  const body = bodyOf(machine, () => machine.settle(machine.invoke(f, args, maker)));
  if (body === undefined || nodesInBody(body).has(whole)) return undefined;
  const e = loop(name as Loop["name"], { ...turn, body, states });
  return machine.build.make(e, /^(filter|map|flatMap)$/.test(name) ? maker : undefined);
}

/**
 * `run` evaluates the statements of one turn. The locals that it assigns become states, or what it
 * appends to a draft is collected. The local `exit` is 0 for as long as the loop goes on.
 */
export function statementLoop(
  machine: Machine,
  frame: Frame,
  turn: Turn,
  run: () => void,
  exit?: number,
): Expression | undefined {
  if (!isOwnList(turn.list)) return undefined;
  const before = frame.locals;
  const states = new Map<number, Variable>();
  // Each pass finds more states, or one that does not stay a number.
  for (;;) {
    const given = new Map(
      Array.from(before, ([id, it]): [number, Value] => [
        id,
        states.get(id) ?? (it.kind === "draft" ? { ...it, segments: [] } : it),
      ]),
    );
    frame.locals = new Map(given);
    let changed: [number, Value][] = [];
    const body = bodyOf(machine, () => {
      run();
      changed = [...frame.locals].filter(
        ([id, it]) => before.has(id) && (states.has(id) || it !== given.get(id)),
      );
      const [, first] = changed[0] ?? [];
      if (first?.kind === "draft") return joined(first.segments);
      return { kind: "array", args: changed.map(([, it]) => (isExpression(it) ? it : UNDEFINED)) };
    });
    frame.locals = new Map(before);
    const hasDraft = changed.some(([, it]) => it.kind === "draft");
    if (body === undefined || (hasDraft && changed.length > 1)) return undefined;
    if (hasDraft) {
      const collected = loop("collect", { ...turn, body, states: [] });
      append(frame, changed[0]![0], collected);
      return collected;
    }
    const starts = changed.map(([id]) => before.get(id)!);
    if (!starts.every(isExpression) || starts.some((it) => has(it, "opaque"))) return undefined;
    if (revised(states, changed, before)) {
      if (states.has(exit!)) states.set(exit!, variable("exit"));
      continue;
    }
    const all = changed.map(([id], at) => ({ variable: states.get(id)!, start: starts[at]! }));
    const e = machine.build.step(loop("for", { ...turn, body, states: all }));
    for (const [at, [id]] of changed.entries()) frame.locals.set(id, field(e, String(at)));
    return e;
  }
}

/** A state is taken for a number until a turn gives it another value. False if all were right. */
function revised(
  states: Map<number, Variable>,
  changed: readonly (readonly [number, Value])[],
  before: ReadonlyMap<number, Value>,
): boolean {
  const mayCount = (value: Value) => isExpression(value) && isNumber(value);
  const misfits = changed.filter(([id, next]) =>
    states.has(id) ? states.get(id)!.name === "number" && !mayCount(next) : true,
  );
  for (const [id] of misfits)
    states.set(id, variable(!states.has(id) && mayCount(before.get(id)!) ? "number" : "state"));
  return misfits.length > 0;
}
