/**
 * Evaluates callbacks and statements over lists whose length is not known, as loops (`loops.ts`).
 * Each function gives undefined if the code must run as written.
 */

import type { Node } from "@babel/types";
import { call, constant, type Expression, operator, UNDEFINED } from "../expression.ts";
import {
  type Loop,
  loop,
  nextStatesOf,
  partsOf,
  type Turn,
  turnOf,
  type Variable,
  variable,
  withoutDefault,
} from "../loops.ts";
import { assumedClasses, temporalClassOf } from "../temporal-classes.ts";
import { typeOf } from "../typing.ts";
import { NO_EFFECTS } from "../uses.ts";
import { ANY } from "../value-type.ts";
import {
  allSourcesOf,
  childrenOf,
  field,
  has,
  isCallOf,
  isNewObject,
  nodesInBody,
  nodesOf,
  onlyReads,
  pathOf,
  sizeOf,
} from "../walk.ts";
import { append, joined } from "./list-drafts.ts";
import {
  type Frame,
  isExpression,
  isOwnList,
  isUnary,
  type ListDraft,
  LOOP,
  type Machine,
  type Value,
} from "./machine.ts";
import { isOwnStart, ownStateOf, ownStates } from "./object-drafts.ts";

const METHODS = /^(some|every|find|findIndex|filter|map|flatMap|reduce)$/;
const TYPED_NODES_MAX = 1000;

/** Whether it is a number, whatever the record is. */
export function isNumber(e: Expression): boolean {
  const type = sizeOf(e) < TYPED_NODES_MAX ? typeOf(e, ANY) : ANY;
  return type.kind === "number" && !type.isNullable;
}

function bodyOf({ build }: Machine, evaluate: () => Expression): Expression | undefined {
  const loose = build.looseObjects();
  const body = build.region(evaluate);
  const nodes = new Set([body]);
  for (const e of nodes)
    for (const [at, it] of (e.kind === "variable" ? [] : childrenOf(e)).entries())
      if (!loose.has(it) || !isDateOrSplit(it) || !onlyReads(e, at)) nodes.add(it);
  return has(body, "opaque") || [...nodes].some((it) => loose.has(it)) ? undefined : body;
}

function isDateOrSplit(e: Expression): boolean {
  return e.kind === "call" && /^(new Date|split)$/.test(e.name);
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
  if (!isOwnList(machine, list) || states.some(({ start }) => has(start, "opaque")))
    return undefined;
  // In a turn, the list is not its default.
  const [turn, unknown] = [turnOf(list), variable("state")];
  const whole = pathOf(withoutDefault(list)) ? withoutDefault(list) : unknown;
  const all = [...states.map((it) => it.variable), turn.item, turn.index, whole];
  const args = isUnary(f) ? all.slice(0, 1) : all;
  const own = states.find(({ start }) => isOwnStart(machine, start, f, maker))?.variable;
  if (own) ownStates.add(own);
  const body = bodyOf(machine, () => machine.settle(machine.invoke(f, args, maker)));
  if (body === undefined || nodesInBody(body).has(unknown)) return undefined;
  // The next turn would change an object that other code may have.
  const changes = (it: Expression) => isCallOf(it, "withEntry") && ownStateOf(it) === own;
  if (own && ownStateOf(body) !== own && nodesOf(body).some(changes)) return undefined;
  const e = loop(name as Loop["name"], { ...turn, body, states });
  return machine.build.make(e, /^(filter|map|flatMap)$/.test(name) ? maker : undefined);
}

/** `reduce` without a first value. Like `forEach`, it skips the holes of a list. */
export function reduced(
  machine: Machine,
  of: Value,
  f: Value,
  maker: Node,
): Expression | undefined {
  if (isExpression(f)) return undefined;
  const list = machine.settle(of);
  if (!isOwnList(machine, list)) return undefined;
  const [turn, state, turns] = [turnOf(list, "forEach"), variable("state"), variable("number")];
  const unknown = variable("state");
  const args = [state, turn.item, turn.index, unknown];
  const next = bodyOf(machine, () => machine.settle(machine.invoke(f, args, maker)));
  if (next === undefined || nodesInBody(next).has(unknown)) return undefined;
  const body: Expression = {
    kind: "array",
    args: [operator("?:", turns, next, turn.item), constant(1)],
  };
  const states = [
    { variable: state, start: UNDEFINED },
    { variable: turns, start: constant(0) },
  ];
  // A `Map` has `forEach` too.
  machine.build.step({ kind: "check", name: "array", args: [list] });
  const last = machine.build.step(loop("for", { ...turn, body, states }));
  const error = call("new TypeError", constant("Reduce of empty array with no initial value"));
  machine.build.step(operator("?:", field(last, "1"), UNDEFINED, { kind: "throw", args: [error] }));
  return field(last, "0");
}

/**
 * `run` evaluates the statements of one turn. The locals that it assigns become states, and what it
 * appends to a draft is collected. The local `exit` is 0 for as long as the loop goes on.
 */
export function statementLoop(
  machine: Machine,
  frame: Frame,
  turn: Turn,
  run: () => void,
  exit?: number,
): Expression | undefined {
  if (!isOwnList(machine, turn.list)) return undefined;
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
    let drafts: [number, Value][] = [];
    const body = bodyOf(machine, () => {
      run();
      const all = [...frame.locals].filter(
        ([id, it]) => before.has(id) && (states.has(id) || it !== given.get(id)),
      );
      changed = all.filter(([, it]) => it.kind !== "draft");
      drafts = all.filter(([, it]) => it.kind === "draft");
      const added = drafts.map(([, it]) => joined((it as ListDraft).segments));
      const next = changed.map(([, it]) => (isExpression(it) ? it : UNDEFINED));
      return (next.length === 0 && added[0]) || { kind: "array", args: [...next, ...added] };
    });
    frame.locals = new Map(before);
    const starts = changed.map(([id]) => before.get(id)!);
    if (body === undefined || drafts.length > 1) return undefined;
    if (!starts.every(isExpression) || starts.some((it) => has(it, "opaque"))) return undefined;
    if (revised(states, changed, before)) {
      if (states.has(exit!)) states.set(exit!, variable("exit"));
      continue;
    }
    const all = changed.map(([id], at) => ({ variable: states.get(id)!, start: starts[at]! }));
    const parts = { ...turn, body, states: all };
    const last = loop("for", parts);
    for (const [at, [id]] of changed.entries()) {
      const value = field(last, String(at));
      // A state that is read after a "collect" takes a second run of the loop.
      const isExact = drafts.length === 0 || isRepeatable(last, at);
      const opaque = { kind: "opaque", reason: LOOP, args: [value], effects: NO_EFFECTS } as const;
      frame.locals.set(id, isExact ? value : opaque);
    }
    if (drafts.length === 0) return machine.build.step(last);
    const collected = loop("collect", parts);
    append(frame, drafts[0]![0], collected);
    return collected;
  }
}

/** Whether a second run counts nothing, and leaves the same value in this state. */
function isRepeatable(e: Loop, at: number): boolean {
  const { list, body, states } = partsOf(e);
  if (has(body, "count")) return false;
  if (/^(number|exit)$/.test((states[at]!.variable as Variable).name)) return true;
  const values = [list, ...nextStatesOf(e), ...states.map(({ start }) => start)];
  const isCopied = (it: Expression) => isNewObject(it) && !(it === list && hasPrimitives(it));
  return !values.some((it) => [...allSourcesOf(it)].some(isCopied));
}

function hasPrimitives(list: Expression): boolean {
  return list.kind === "call" && /^(split|match|range)$/.test(list.name);
}

/**
 * A state is taken for a number, or a class of `Temporal`, until a turn gives it another value.
 * False if all were right.
 */
function revised(
  states: Map<number, Variable>,
  changed: readonly (readonly [number, Value])[],
  before: ReadonlyMap<number, Value>,
): boolean {
  const mayCount = (value: Value) => isExpression(value) && isNumber(value);
  const classOf = (value: Value) => (isExpression(value) ? temporalClassOf(value) : undefined);
  const fits = (state: Variable, next: Value) =>
    state.name === "number" ? mayCount(next) : !classOf(state) || classOf(state) === classOf(next);
  const misfits = changed.filter(([id, next]) => !states.has(id) || !fits(states.get(id)!, next));
  for (const [id] of misfits) {
    const first = states.has(id) ? UNDEFINED : before.get(id)!;
    const state = variable(mayCount(first) ? "number" : "state");
    if (classOf(first)) assumedClasses.set(state, classOf(first)!);
    states.set(id, state);
  }
  return misfits.length > 0;
}
