/**
 * Evaluates `=`, `+=`, `++` and their kin. The computed key of a target is evaluated when the value
 * is stored, and so after the value, or a second time. Code that could show this is not followed.
 */

import type { AssignmentExpression, Node, UpdateExpression } from "@babel/types";
import { call, constant, operator } from "../expression.ts";
import { SELECTS } from "../standard.ts";
import { has } from "../walk.ts";
import { bind } from "./bindings.ts";
import { isNumber } from "./list-loops.ts";
import { type Frame, type Machine, Unreadable, type Value } from "./machine.ts";

export function assign(machine: Machine, node: AssignmentExpression, frame: Frame): Value {
  const [{ left, right }, name] = [node, node.operator.slice(0, -1)];
  const hasKey = checkTarget(machine, left, frame);
  const store = (evaluate: () => Value) => {
    const value = hasKey ? withoutAssignments(frame, evaluate) : evaluate();
    bind(machine, left, value, frame);
    return value;
  };
  const given = () => machine.value(right, frame);
  if (name === "") return store(given);
  const old = withoutAssignments(frame, () => machine.expression(left, frame));
  if (SELECTS.test(name)) return machine.logical(name, old, frame, () => store(given));
  return store(() => machine.build.make(operator(name, old, machine.expression(right, frame))));
}

export function update(machine: Machine, node: UpdateExpression, frame: Frame): Value {
  const { build } = machine;
  checkTarget(machine, node.argument, frame);
  const old = withoutAssignments(frame, () => machine.expression(node.argument, frame));
  const by = (amount: number) => build.make(call("stepped", old, constant(amount)));
  const [isPlain, sign] = [isNumber(old), node.operator[0]!];
  const now = isPlain ? build.make(operator(sign, old, constant(1))) : by(Number(`${sign}1`));
  bind(machine, node.argument, now, frame);
  return node.prefix ? now : isPlain ? old : by(0);
}

/** Returns whether it has a computed key that is no literal. */
function checkTarget(machine: Machine, target: Node, frame: Frame): boolean {
  if (target.type !== "MemberExpression" || !target.computed) return false;
  if (/^(String|Numeric)Literal$/.test(target.property.type)) return false;
  const [steps] = machine.build.apart(() =>
    withoutAssignments(frame, () => machine.expression(target.property, frame)),
  );
  if (steps.some((it) => has(it, "count"))) throw new Unreadable("counts within an assignment");
  return true;
}

function withoutAssignments<T>(frame: Frame, evaluate: () => T): T {
  const before = new Map(frame.locals);
  const result = evaluate();
  if ([...frame.locals].some(([id, it]) => before.get(id) !== it))
    throw new Unreadable("assigns within an assignment");
  return result;
}
