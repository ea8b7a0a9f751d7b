/** Evaluates both sides of a condition, and joins their values and their variables. */

import { constant, type Expression, operator, sequence, UNDEFINED } from "../expression.ts";
import { has } from "../walk.ts";
import { effectsOfReading } from "./captured.ts";
import { eitherDraft } from "./list-drafts.ts";
import {
  BAILOUT,
  type Frame,
  Inexact,
  isExpression,
  type Machine,
  Unreadable,
  type Value,
} from "./machine.ts";
import { eitherObject } from "./object-drafts.ts";

/** Each call in a chain such as `state.next(a).next(b)` may double the sides of a choice. */
const SIDES_MAX = 72;

type Evaluate = () => Value;

interface Side {
  /** Its steps, and its value if that is an expression. */
  readonly e: Expression;
  readonly value: Value;
  readonly locals: Frame["locals"];
}

export function branch(
  machine: Machine,
  test: Value,
  frame: Frame,
  yes: Evaluate,
  no: Evaluate,
): Value {
  const known = knownOf(machine, test);
  if (known) return known.value ? yes() : no();
  const condition = machine.settle(test);
  const [one, other] = fork(machine, condition, frame, yes, no, machine.isSpeculative);
  const e = operator("?:", condition, one.e, other.e);
  if (isExpression(one.value) && isExpression(other.value)) return e;
  machine.build.step(e);
  const choice: Value = { kind: "choice", test: condition, yes: one.value, no: other.value };
  return sidesOf(choice) > SIDES_MAX ? machine.settle(choice) : choice;
}

function sidesOf(value: Value): number {
  return value.kind === "choice" ? sidesOf(value.yes) + sidesOf(value.no) : 1;
}

export function logical(
  machine: Machine,
  name: string,
  left: Value,
  frame: Frame,
  right: Evaluate,
): Value {
  const known = knownOf(machine, left);
  if (known)
    return (name === "??" ? known.value == null : Boolean(known.value) === (name === "&&"))
      ? right()
      : left;
  const first = machine.settle(left);
  const test =
    name === "&&"
      ? first
      : name === "||"
        ? operator("!", first)
        : operator("==", first, constant(null));
  const before = frame.locals;
  const [{ e: second }] = fork(machine, test, frame, right, () => UNDEFINED, false);
  // A variable's new value is evaluated under `test`, so the steps that lead to it must be too.
  const assigns = [...frame.locals].some(([id, it]) => before.get(id) !== it);
  return assigns
    ? machine.build.step(operator("?:", test, second, first))
    : operator(name, first, second);
}

function knownOf({ build }: Machine, test: Value): { value: unknown } | undefined {
  if (isExpression(test)) return build.known(test);
  return test.kind === "captured" && test.source ? undefined : { value: true };
}

function fork(
  machine: Machine,
  test: Expression,
  frame: Frame,
  yes: Evaluate,
  no: Evaluate,
  mayChoose: boolean,
): [Side, Side] {
  const before = frame.locals;
  const [one, other] = [yes, no].map((evaluate) => {
    const take = (): Side => {
      frame.locals = new Map(before);
      const [steps, value] = machine.build.apart(() => {
        const given = evaluate();
        return mayChoose && isChosen(given) ? given : machine.settle(given);
      });
      const e = sequence(steps, isExpression(value) ? value : UNDEFINED);
      return { e, value, locals: frame.locals };
    };
    if (!machine.isSpeculative) return take();
    return (
      machine.build.attempt(() => ifExact(take)) ?? { e: BAILOUT, value: BAILOUT, locals: before }
    );
  }) as [Side, Side];
  frame.locals = new Map(before);
  if (one.e === BAILOUT && other.e === BAILOUT)
    return [{ ...one, e: machine.build.opaque("", []) }, other];
  for (const [id, a] of one.locals) {
    const b = other.locals.get(id);
    if (b && a !== b && isExpression(a) && isExpression(b))
      frame.locals.set(id, eitherObject(machine, test, a, b) ?? operator("?:", test, a, b));
    else if (a !== b && a.kind === "draft" && b?.kind === "draft")
      frame.locals.set(id, eitherDraft(test, a, b));
    else if (a === b) frame.locals.set(id, a);
  }
  return [one, other];
}

/** See `choices.ts`. */
function isChosen(value: Value): boolean {
  if (value.kind !== "captured") return /^(choice|standard|selection|instance)$/.test(value.kind);
  return effectsOfReading(value.value, value.changeable) !== undefined;
}

function ifExact(take: () => Side): Side | undefined {
  try {
    const side = take();
    return has(side.e, "opaque") ? undefined : side;
  } catch (error) {
    if (error instanceof Inexact || error instanceof Unreadable) return undefined;
    throw error;
  }
}
