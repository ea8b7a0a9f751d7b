/**
 * A function or an instance that a record chooses, as with `HANDLERS[kind]` or `RULES.find(test)`.
 * No expression can stand for it, so what is done with it is evaluated for each side. Only
 * speculative expressions have choices.
 */

import type { BinaryExpression } from "@babel/types";
import { constant, type Expression, operator, UNDEFINED } from "../expression.ts";
import { isMissing } from "../walk.ts";
import { captured } from "./bindings.ts";
import { effectsOfReading, entriesOf } from "./captured.ts";
import {
  BAILOUT,
  type Choice,
  type Frame,
  isExpression,
  type Machine,
  noLocals,
  type Value,
} from "./machine.ts";

const ENTRIES_MAX = 32;

type Entry = readonly [name: string, value: () => Value];

/** `frame` is needed if `evaluate` may assign its variables. */
export function forEachSide(
  machine: Machine,
  { test, yes, no }: Choice,
  evaluate: (side: Value) => Value,
  frame: Frame = noLocals(),
): Value {
  const of = (side: Value) => () => (side === BAILOUT ? side : evaluate(side));
  return machine.branch(test, frame, of(yes), of(no));
}

/** Stands for a value where it only matters whether that is falsy, null or undefined. */
export function presenceOf(machine: Machine, value: Value): Value {
  if (value.kind !== "choice") return value;
  const ofSide = (it: Value) =>
    it.kind === "choice" || isExpression(it) ? presenceOf(machine, it) : constant(true);
  return forEachSide(machine, value, ofSide);
}

/** In a comparison with null or undefined, it only matters whether a chosen value is there. */
export function leftOperandOf(machine: Machine, node: BinaryExpression, frame: Frame): Expression {
  const [left, { right }] = [machine.value(node.left, frame), node];
  const word =
    right.type === "UnaryExpression" && right.operator === "void" ? right.argument : right;
  const asksIfMissing =
    left.kind === "choice" &&
    /^[=!]==?$/.test(node.operator) &&
    /^(NullLiteral|NumericLiteral|Identifier)$/.test(word.type) &&
    isMissing(machine.expression(right, frame));
  return machine.settle(asksIfMissing ? presenceOf(machine, left) : left);
}

/** Looks a key up in a captured table that is no constant. Undefined for anything else. */
export function entryOf(
  machine: Machine,
  table: Value,
  given: Value,
  type: "Object" | "Map",
): Value | undefined {
  if (!machine.isSpeculative || table.kind !== "captured" || !isExpression(given)) return undefined;
  const entries =
    effectsOfReading(table.value, table.changeable) && entriesOf(table, type, ENTRIES_MAX);
  if (!entries) return undefined;
  const all = entries.map(({ name, value, changeable }): Entry => {
    return [name, () => captured(`${table.name}.${name}`, value, changeable)];
  });
  return choiceByName(machine, given, all, type);
}

/** A branch for each entry of an object or a map. It bails out at an inherited name. */
export function choiceByName(
  machine: Machine,
  given: Expression,
  entries: readonly Entry[],
  type: "Object" | "Map",
): Value {
  const { build } = machine;
  const key = build.step(type === "Map" ? given : build.make(operator("`", constant(""), given)));
  const from = (at: number): Value => {
    if (at === entries.length) return missing(machine, key, type);
    const [name, found] = entries[at]!;
    const test = build.make(operator("===", key, constant(name)));
    return machine.branch(test, noLocals(), found, () => from(at + 1));
  };
  return from(0);
}

function missing({ build }: Machine, key: Expression, type: "Object" | "Map"): Value {
  if (type === "Object")
    build.step(operator("?:", operator("in", key, constant({})), BAILOUT, UNDEFINED));
  return UNDEFINED;
}
