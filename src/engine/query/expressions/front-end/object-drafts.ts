/**
 * Follows the changes of an object that only one variable refers to (`syntax/drafts.ts`). The
 * variable gets a changed copy, which nothing can tell from the changed object.
 */

import type { CallExpression, Node } from "@babel/types";
import {
  call,
  constant,
  type Expression,
  INPUT,
  operator,
  type Property,
  resultOf,
  UNDEFINED,
} from "../expression.ts";
import { isCallOf } from "../walk.ts";
import { BAILOUT, type Frame, isExpression, type Machine, type Value } from "./machine.ts";
import type { Name } from "./parsed.ts";

const changedDrafts = new WeakSet<Expression>();
/** For each unrolled `reduce` that is in a turn: what its state has been in it, if it is a draft. */
const turns: Set<Expression>[] = [];

/** False if `variable` is no draft. `change` gets the parts of a literal that equals its object. */
export function changeDraft(
  machine: Machine,
  frame: Frame,
  [variable, maker]: readonly [Node, Node],
  change: (parts: readonly Property[]) => readonly Property[],
): boolean {
  const { local } = variable as Name;
  const old = local?.isDraft && frame.isExact ? machine.expression(variable, frame) : undefined;
  if (!old || old.kind === "opaque" || !mayChange(machine, variable as Name, old)) return false;
  const changed = machine.build.make({ kind: "object", parts: change(partsOf(old)) }, maker);
  changedDrafts.add(changed);
  turnOf(old)?.add(changed);
  frame.locals.set(local!.id, changed);
  return true;
}

/**
 * `test ? yes : no`, if both have only added fields to one draft. A choice between whole objects
 * would double with each such test.
 */
export function eitherObject(
  { build }: Machine,
  test: Expression,
  yes: Expression,
  no: Expression,
): Expression | undefined {
  if (yes.kind !== "object" || no.kind !== "object") return undefined;
  const [longer, shorter] = yes.parts.length > no.parts.length ? [yes, no] : [no, yes];
  const maker = build.makerOf(longer);
  const isStart = shorter.parts.every((it, at) => it === longer.parts[at]);
  if (!maker || !changedDrafts.has(longer) || !isStart) return undefined;
  const rests = [yes, no].map(
    (it): Expression => ({ kind: "object", parts: it.parts.slice(shorter.parts.length) }),
  );
  const parts = [...shorter.parts, { value: operator("?:", test, ...rests) }];
  const merged = build.make({ kind: "object", parts }, maker);
  changedDrafts.add(merged);
  if (turnOf(yes) === turnOf(no)) turnOf(yes)?.add(merged);
  return merged;
}

/** Whether the call is `reduce((all) => ..., {})`, and only a result hands `all` on. */
export function isOwnStart({ build }: Machine, start: Value, f: Value, maker: Node): boolean {
  const literal = "arguments" in maker ? maker.arguments[1] : undefined;
  if (literal?.type !== "ObjectExpression" || start.kind !== "object") return false;
  if (f.kind !== "closure" || !build.isMadeBy(start, literal)) return false;
  return (f.node.params[0] as Name | undefined)?.local?.isDraft === true;
}

/** Unrolls such a call. The state is a draft for as long as each turn returns it. */
export function reducedDraft(
  start: Value,
  count: number,
  next: (state: Value, index: number) => Value,
): Value {
  let [state, isOwn] = [start, true];
  for (let index = 0; index < count; index++) {
    const turn = new Set(isOwn && isExpression(state) ? [resultOf(state)] : []);
    turns.push(turn);
    try {
      state = next(state, index);
      isOwn = isExpression(state) && turnOf(state) === turn;
    } finally {
      turns.pop();
    }
  }
  return state;
}

function turnOf(whole: Expression): Set<Expression> | undefined {
  const e = resultOf(whole);
  const own = turns.find((it) => it.has(e));
  if (own || e.kind !== "operator" || e.name !== "?:") return own;
  const [yes, no] = e.args.slice(1).map(turnOf);
  return yes === no ? yes : undefined;
}

/** The states of `reduce` that begin as a new literal, and that only their callback has. */
export const ownStates: WeakSet<Expression> = new WeakSet();

/** The one of those that `whole` always is, perhaps with further entries. */
export function ownStateOf(whole: Expression): Expression | undefined {
  const e = resultOf(whole);
  if (isCallOf(e, "withEntry")) return ownStateOf(e.args[0]!);
  if (e.kind !== "operator" || e.name !== "?:") return ownStates.has(e) ? e : undefined;
  const [yes, no] = e.args.slice(1).map(ownStateOf);
  return yes === no ? yes : undefined;
}

/** `variable[key] = value`, with any key. False if it is no draft, or unless speculative. */
export function addEntry(
  machine: Machine,
  frame: Frame,
  variable: Node,
  [old, ...entry]: readonly Expression[],
): boolean {
  const { local } = variable as Name;
  if (!machine.isSpeculative || !frame.isExact || !local?.isDraft) return false;
  if (local.isParameter && !ownStateOf(old!)) return false;
  frame.locals.set(local.id, machine.build.step(call("withEntry", old!, ...entry)));
  return true;
}

/** `Object.assign` of a literal or a draft. Undefined for any other call, or unless speculative. */
export function assigned(
  machine: Machine,
  [target, ...sources]: readonly Expression[],
  maker: Node,
): Expression | undefined {
  if (!machine.isSpeculative || maker.type !== "CallExpression") return undefined;
  const { callee, arguments: given }: CallExpression = maker;
  const isDirect = "property" in callee && (callee.property as Name).name === "assign";
  if (!isDirect || !target || target.kind === "opaque") return undefined;
  const variable = given[0] as Name;
  const isDraft = variable.local?.isDraft && mayChange(machine, variable, target);
  if (!isDraft && given[0]!.type !== "ObjectExpression") return undefined;
  // Unlike a spread, it would take such a field for the prototype.
  for (const source of sources.flatMap(spreadIn)) {
    const isThere = operator("!=", source, constant(null));
    const hasField = call("Object.hasOwn", source, constant("__proto__"));
    machine.build.step(operator("?:", operator("&&", isThere, hasField), BAILOUT, UNDEFINED));
  }
  const parts = [...partsOf(target), ...sources.map((value) => ({ value }))];
  const changed = machine.build.make({ kind: "object", parts }, maker);
  turnOf(target)?.add(changed);
  return changed;
}

/** A caller sees the changes of an argument, unless that is such a state or has only columns. */
function mayChange(machine: Machine, { local }: Name, old: Expression): boolean {
  if (!local!.isParameter || turnOf(old)) return true;
  if (!machine.isSpeculative || !machine.isRecord(local!.id)) return false;
  machine.build.step(call("requireColumns", INPUT));
  return true;
}

function partsOf(e: Expression): readonly Property[] {
  return e.kind === "object" ? e.parts : [{ value: e }];
}

/** The values that may give it a field named `__proto__`. */
function spreadIn(e: Expression): readonly Expression[] {
  if (e.kind !== "object" || e.parts.some(({ name }) => name === "__proto__")) return [e];
  return e.parts.flatMap(({ name, value }) => (name === undefined ? spreadIn(value) : []));
}
