/**
 * Loops over lists whose length is not known. A loop's arguments are its list, its two variables,
 * its body, and for each state its variable and its first value.
 *
 * What always holds: a body is evaluated anew for each item, but for what was evaluated before the
 * loop. It has no opaque part, and a step has made each new object that it has from outside.
 */

import {
  call,
  type Expression,
  type ExpressionOf,
  resultOf,
  sequence,
  stepsOf,
} from "./expression.ts";
import { childrenOf, makesList, nodesInBody, nodesOf } from "./walk.ts";

export type Loop = ExpressionOf<"loop">;
export type Variable = ExpressionOf<"variable">;

export interface State {
  readonly variable: Expression;
  readonly start: Expression;
}

export interface LoopParts {
  readonly list: Expression;
  readonly item: Expression;
  readonly index: Expression;
  readonly body: Expression;
  readonly states: readonly State[];
}

/** In generated code: a loop's statement, around its body. `enter` binds the variables in it. */
export interface Turns {
  readonly head: string;
  readonly enter: () => void;
  readonly tail?: string;
}

/** How generated code keeps a state. If that takes several variables, a result lists them. */
export interface StateStore {
  /** In a turn, `once` gives their names for it. */
  readonly key: object;
  /** The code of each variable for a value. */
  readonly write: (e: Expression) => readonly string[];
}

export function variable(name: Variable["name"], ...args: Expression[]): Variable {
  return { kind: "variable", name, args };
}

/** The parts that a body is made with. */
export type Turn = Pick<LoopParts, "list" | "item" | "index">;

export function turnOf(list: Expression, index: Variable["name"] = "index"): Turn {
  return { list, item: variable("item", list), index: variable(index) };
}

/** For a loop that only its exit ends. */
export function endlessTurn(): Turn {
  return turnOf(call("turns"));
}

export function isEndless(list: Expression): boolean {
  return list.kind === "call" && list.name === "turns";
}

/** `length` in `Array.from({ length })`. */
export function lengthOf(list: Expression): Expression | undefined {
  const [items, more] = list.kind === "call" && list.name === "Array.from" ? list.args : [];
  const [only, other] = items?.kind === "object" && !more ? items.parts : [];
  return only?.name === "length" && !other ? only.value : undefined;
}

/** Such as `items.filter(test).length`, for which no list needs to be made. */
export function isLengthOfLoop(e: Expression): boolean {
  return e.kind === "field" && e.name === "length" && makesList(e.of);
}

/** Whether a record's values may keep it busy for ever, or nearly so. */
export function mayNotEnd(root: Expression): boolean {
  return nodesOf(root).some((it) => isEndless(it) || lengthOf(it) !== undefined);
}

/** The method that gives the items of a "for" or a "collect"; undefined for the list's iterator. */
export function methodOf(e: Loop): "forEach" | "entries" | undefined {
  const { name } = partsOf(e).index as Variable;
  return name === "forEach" || name === "entries" ? name : undefined;
}

/** The index of the state that may end a loop early, or -1. */
export function exitOf(e: Loop): number {
  return partsOf(e).states.findIndex((it) => (it.variable as Variable).name === "exit");
}

/** The parts of `for (let i = first; i < bound; i += step)`, if `list` has the values of `i`. */
export function rangeOf(list: Expression): Range | undefined {
  if (list.kind !== "call" || list.name !== "range") return undefined;
  const [first, bound, ...rest] = list.args as [Expression, Expression];
  const [test, step] = rest.map((it) => (it as ExpressionOf<"constant">).value) as [string, number];
  return { first, bound, test, step };
}

export interface Range {
  readonly first: Expression;
  readonly bound: Expression;
  /** An operator such as "<". */
  readonly test: string;
  readonly step: number;
}

export function loop(name: Loop["name"], { list, item, index, body, states }: LoopParts): Loop {
  const more = states.flatMap((it) => [it.variable, it.start]);
  return { kind: "loop", name, args: [list, item, index, body, ...more] };
}

export function partsOf({ args }: Loop): LoopParts {
  const [list, item, index, body] = args as [Expression, Expression, Expression, Expression];
  const states: State[] = [];
  for (let at = 4; at < args.length; at += 2)
    states.push({ variable: args[at]!, start: args[at + 1]! });
  return { list, item, index, body, states };
}

/** The value of each state after the steps of a turn. */
export function nextStatesOf(e: Loop): readonly Expression[] {
  const { body, states } = partsOf(e);
  return e.name === "reduce"
    ? [resultOf(body)]
    : childrenOf(resultOf(body)).slice(0, states.length);
}

/** The list that a turn of a "collect" adds. */
export function addedBy(e: Loop): Expression {
  const { body, states } = partsOf(e);
  return states.length === 0 ? body : sequence(stepsOf(body), childrenOf(resultOf(body)).at(-1)!);
}

/** Whether it has a variable of a loop around it. */
export function isOpen(e: Expression): boolean {
  return freeNodesOf(e).some((it) => it.kind === "variable");
}

/** Its nodes, without the variables of its own loops. */
function freeNodesOf(e: Expression): Expression[] {
  const nodes = [...nodesInBody(e)];
  const bound = new Set(nodes.filter((it) => it.kind === "loop").flatMap(variablesOf));
  return nodes.filter((it) => !bound.has(it));
}

/** The largest parts of its body that are wanted, and have the same value in each turn. */
export function invariantsOf(e: Loop, isWanted: (part: Expression) => boolean): Expression[] {
  const { body } = partsOf(e);
  const loops = [e, ...nodesInBody(body)].filter((it) => it.kind === "loop");
  const own = new Set(loops.flatMap(variablesOf));
  const varies = (it: Expression) => own.has(it) || it.kind === "count" || it.kind === "throw";
  const [parts, found] = [new Set([body]), [] as Expression[]];
  for (const part of parts) {
    if (isWanted(part) && !freeNodesOf(part).some(varies)) found.push(part);
    else if (part.kind !== "variable") for (const it of childrenOf(part)) parts.add(it);
  }
  return found;
}

export function variablesOf(e: Loop): Expression[] {
  const { item, index, states } = partsOf(e);
  return [item, index, ...states.map((state) => state.variable)];
}

/** The list in `list ?? []`, or else `e`. */
export function withoutDefault(e: Expression): Expression {
  const [list, otherwise] = e.kind === "operator" && /^(\?\?|\|\|)$/.test(e.name) ? e.args : [];
  return otherwise?.kind === "array" && otherwise.args.length === 0 ? list! : e;
}

/** NaN marks such an invariant as not computed yet, so that V8 keeps it an unboxed double. */
export function isSlowArithmetic(e: Expression): boolean {
  return e.kind === "operator" && (e.name === "%" || e.name === "**");
}
