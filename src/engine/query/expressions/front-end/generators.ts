/**
 * A generator stands for the list that it yields only where it is *drained*: read to its end at
 * once, and only once. Anywhere else its body may run later, or in part.
 */

import type { Function as FunctionNode, Node, YieldExpression } from "@babel/types";
import {
  call,
  callOf,
  type Expression,
  resultOf,
  sequence,
  stepsOf,
  UNDEFINED,
  yieldedBy,
} from "../expression.ts";
import { NO_EFFECTS } from "../uses.ts";
import { has, withChildren } from "../walk.ts";
import { append, YIELDED } from "./list-drafts.ts";
import { type Frame, Inexact, isExpression, LAZY, type Machine, type Value } from "./machine.ts";
import { isNative } from "./natives.ts";
import type { Listed } from "./parsed.ts";

const drainedCalls = new WeakSet<Node>();
const drainedLists = new WeakSet<Value>();

export function isDrained(maker: Node): boolean {
  return drainedCalls.has(maker);
}

/** A method may pass its call on to a callback, whose result it does not drain. */
function isPlainCall(node: Node): boolean {
  return node.type === "CallExpression" && node.callee.type === "Identifier";
}

/** Whether a function ends by returning this call. It is then as good as that generator. */
export function endsWith({ body }: FunctionNode, maker: Node): boolean {
  const last = body.type === "BlockStatement" ? body.body.at(-1) : body;
  return (last?.type === "ReturnStatement" ? last.argument : last) === maker && isPlainCall(maker);
}

/**
 * Whether the call of a standard function drains its first argument, as a spread does. A callback
 * that is written in place is exact or makes the function opaque, so its turns may come afterwards.
 */
export function isListing(name: string, [, f, more]: readonly Node[]): boolean {
  return name === "Array.from" && !more && (!f || "params" in f) && isNative(name);
}

/** The value of `node` for a spread. */
export function drained(machine: Machine, node: Node, frame: Frame): Value {
  if (isPlainCall(node)) drainedCalls.add(node);
  const value = machine.value(node, frame);
  const list = isDrained(node) && isExpression(value) && yieldedBy(value);
  if (!list) return value;
  for (const step of stepsOf(list)) machine.build.step(step);
  drainedLists.add(resultOf(list));
  return resultOf(list);
}

/** Whether `drained` has just made this list. Only the spread that gets it first needs no copy. */
export function takeDrained(value: Value | undefined): boolean {
  return drainedLists.delete(value!);
}

/** `[...list]`. */
export function copyOf(list: Expression): Expression {
  return takeDrained(list) ? list : call("spread", list);
}

/**
 * A generator whose body `evaluate` runs. It stays opaque, since its result is no list.
 *
 * @throws Inexact if a part must run as written, if it counts, which depends on how far it is read,
 *   or if a helper returns a value, which `yield*` would give.
 */
export function generatorOf(
  machine: Machine,
  frame: Frame,
  isHelper: boolean,
  evaluate: () => Value,
): Expression {
  const { build } = machine;
  frame.locals.set(YIELDED, { kind: "draft", segments: [] });
  const list = build.region(() => {
    const result = machine.settle(evaluate());
    if (isHelper && !givesNothing(result)) throw new Inexact(LAZY);
    build.step(result);
    return machine.settle(frame.locals.get(YIELDED)!);
  });
  if (has(list, "opaque", "count")) throw new Inexact(LAZY);
  return iteratorOf(list, LAZY);
}

function iteratorOf(list: Expression, reason: string): Expression {
  return { kind: "opaque", reason, args: [list], effects: NO_EFFECTS, isGenerator: true };
}

/** The value of a method's call, if that may end a chain of `syntax/listed-iterators.ts`. */
export function endOfChain(machine: Machine, of: Value, node: Listed, follow: () => Value): Value {
  if (node.endsList === "toArray" && isListOfMatches(of)) return of;
  const list = follow();
  if (node.endsList !== "returned" || !isListOfMatches(list)) return list;
  const reason = callOf("matchAll");
  return has(list, "count") ? machine.build.opaque(reason, [list]) : iteratorOf(list, reason);
}

/** A program may have a `matchAll` of its own. */
function isListOfMatches(e: Value): e is Expression {
  return e.kind === "loop"
    ? isListOfMatches(e.args[0]!)
    : e.kind === "call" && e.name === "allMatches";
}

/** A generator that is the result of a function takes over the steps before it. */
export function withStepsInside(e: Expression): Expression {
  const [steps, list] = [stepsOf(e), yieldedBy(resultOf(e))];
  if (!list || steps.some((it) => has(it, "opaque", "count"))) return e;
  return withChildren(resultOf(e), [sequence(steps, list)]);
}

function givesNothing(given: Expression): boolean {
  const e = resultOf(given);
  if (e.kind === "operator" && e.name === "?:") return e.args.slice(1).every(givesNothing);
  return e.kind === "constant" && e.value === undefined;
}

export function yieldOf(machine: Machine, node: YieldExpression, frame: Frame): Value {
  const { argument, delegate } = node;
  if (!frame.isExact) {
    const args = argument ? [machine.expression(argument, frame)] : [];
    return { ...machine.build.opaque("", args), isYield: !delegate };
  }
  if (!argument) throw new Inexact(LAZY);
  const list: Expression = delegate
    ? copyOf(machine.settle(drained(machine, argument, frame)))
    : { kind: "array", args: [machine.expression(argument, frame)] };
  append(frame, YIELDED, list);
  return UNDEFINED;
}
