/**
 * Recognizes `for (let i = 0; i < list.length; i++)` and its kin, as a loop over the values of `i`.
 * Its bounds follow from constants and lengths, so it soon ends for any record, and may move.
 */

import type { ForStatement, Node } from "@babel/types";
import { call, constant, type Expression, operator } from "../expression.ts";
import { rangeOf, type Turn, turnOf, variable } from "../loops.ts";
import { childrenOf, has, isSame, nodesInBody } from "../walk.ts";
import { isNumber } from "./list-loops.ts";
import { type Frame, Inexact, isExpression, LOOP, type Machine, UNROLLED_MAX } from "./machine.ts";
import type { Name } from "./parsed.ts";

export interface Counter {
  readonly turn: Turn;
  /** Evaluates a turn. @throws Inexact if that changes the counter, its step or its bound. */
  around(body: () => void): void;
}

/** For a loop whose variables are declared. Undefined if it can be unrolled, or has no counter. */
export function counterOf(
  machine: Machine,
  frame: Frame,
  { init, test, update }: ForStatement,
): Counter | undefined {
  const isOwn = init?.type === "VariableDeclaration" && init.kind === "let";
  const id = isOwn ? (init.declarations[0]!.id as Name).local?.id : undefined;
  const [before, probe] = [frame.locals, variable("number")];
  const first = id === undefined ? undefined : before.get(id);
  if (id === undefined || !first || !isExpression(first) || !test || !update) return undefined;
  if (!isNumber(first)) return undefined;
  const tested = () => machine.build.region(() => machine.expression(test, frame));
  frame.locals = new Map(before).set(id, probe);
  const goesOn = tested();
  const onlyTests = frame.locals.get(id) === probe && hasOnlyChanged(frame, before, id);
  const step = onlyTests ? stepIn(machine, frame, update, id) : 0;
  frame.locals = before;
  if (goesOn.kind !== "operator") return undefined;
  const [left, bound] = goesOn.args;
  const ends = step > 0 ? /^<=?$/ : /^>=?$/;
  if (!step || left !== probe || !ends.test(goesOn.name)) return undefined;
  if (!isBounded(first) || !isBounded(bound!)) return undefined;
  if (nodesInBody(bound!).has(probe)) return undefined;
  if (Math.abs((numberIn(bound!) - numberIn(first)) / step) < UNROLLED_MAX) return undefined;
  const turn = turnOf(call("range", first, bound!, constant(goesOn.name), constant(step)));
  frame.locals.delete(id);
  const around = (body: () => void): void => {
    frame.locals.set(id, turn.item);
    if (!isSame(tested(), operator(goesOn.name, turn.item, bound!))) throw new Inexact(LOOP);
    body();
    if (frame.locals.get(id) !== turn.item) throw new Inexact(LOOP);
    if (stepIn(machine, frame, update, id) !== step) throw new Inexact(LOOP);
  };
  return { turn, around };
}

/** What the update would now add to the counter; 0 if it does anything else. */
function stepIn(machine: Machine, frame: Frame, update: Node, id: number): number {
  const [before, probe] = [frame.locals, variable("number")];
  frame.locals = new Map(before).set(id, probe);
  const updated = machine.build.region(() => machine.expression(update, frame));
  const [isAlone, next] = [hasOnlyChanged(frame, before, id), frame.locals.get(id)!];
  frame.locals = before;
  if (!isAlone || !isExpression(next)) return 0;
  const parts = nodesInBody(next);
  const onlySteps = [...nodesInBody(updated)].every((it) => it === updated || parts.has(it));
  return onlySteps ? stepOf(next, probe) : 0;
}

function hasOnlyChanged({ locals }: Frame, before: Frame["locals"], id: number): boolean {
  return [...locals].every(([at, it]) => at === id || it === before.get(at));
}

/** Whether the head of a loop whose variables are declared gives it few turns, for all records. */
export function isShort(machine: Machine, frame: Frame, { test, update }: ForStatement): boolean {
  if (!test || !update) return false;
  const before = frame.locals;
  frame.locals = new Map(before);
  const [, ends] = machine.build.apart(() => {
    for (let at = 0; at <= UNROLLED_MAX; at++) {
      const goesOn = machine.expression(test, frame);
      if (goesOn.kind !== "constant" || goesOn.source) return false;
      if (!goesOn.value) return true;
      machine.value(update, frame);
    }
    return false;
  });
  frame.locals = before;
  return ends;
}

/** NaN for anything but a number that all threads have. */
function numberIn(e: Expression): number {
  return e.kind === "constant" && !e.source && typeof e.value === "number" ? e.value : NaN;
}

/** What `next` adds to the counter; 0 unless that is a constant integer. */
function stepOf(next: Expression, counter: Expression): number {
  if (next.kind !== "operator" || next.args[0] !== counter || next.args.length !== 2) return 0;
  const amount = numberIn(next.args[1]!);
  if (amount !== (amount | 0)) return 0;
  return next.name === "+" ? amount : next.name === "-" ? -amount : 0;
}

function isBounded(e: Expression): boolean {
  if (e.kind === "constant") return Math.abs(numberIn(e)) <= 2 ** 20;
  if (e.kind === "field") return e.name === "length" && !has(e, "count");
  if (e.kind === "variable") return e.name === "item" && rangeOf(e.args[0]!) !== undefined;
  const isSum = e.kind === "operator" && /^([-+]|\?\?)$/.test(e.name);
  const isExtreme = e.kind === "call" && /^Math\.m(in|ax)$/.test(e.name) && e.args.length > 0;
  return (isSum || isExtreme) && childrenOf(e).every(isBounded);
}
