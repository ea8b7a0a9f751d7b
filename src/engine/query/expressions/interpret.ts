/**
 * Defines what an expression means. It folds constants, and runs where Node forbids generated code.
 */

import type { Expression, ExpressionOf } from "./expression.ts";
import { exitOf, type Loop, methodOf, partsOf } from "./loops.ts";
import { BINARY, UNARY } from "./operations.ts";
import { globalNamed, isMethod } from "./standard.ts";

type Callable = (...args: unknown[]) => unknown;
type Evaluate = (e: Expression) => unknown;
type EvaluateWith = (body: Expression, variables: [Expression, unknown][]) => unknown;

export function interpret(root: Expression, input?: unknown, scope?: unknown): unknown {
  let values = new Map<Expression, unknown>();
  const evaluate: Evaluate = (e) => {
    if (values.has(e)) return values.get(e);
    const value = compute(e);
    values.set(e, value);
    return value;
  };
  const evaluateWith: EvaluateWith = (body, variables) => {
    const outer = values;
    values = new Map([...outer, ...variables]);
    try {
      return evaluate(body);
    } finally {
      values = outer;
    }
  };
  const compute: Evaluate = (e) => {
    switch (e.kind) {
      case "input":
        return input;
      case "scope":
        return scope;
      case "constant":
        return e.value;
      case "field": {
        const of = evaluate(e.of) as Record<string, unknown>;
        return e.isOptional ? of?.[e.name] : of[e.name];
      }
      case "object":
        return e.parts.reduce<object>((before, { name, value, except = [] }) => {
          const added =
            name === undefined ? without(evaluate(value), except) : { [name]: evaluate(value) };
          return Object.defineProperties(before, Object.getOwnPropertyDescriptors(added));
        }, {});
      case "array":
        return e.args.map(evaluate);
      case "sequence":
        return e.args.map(evaluate).at(-1);
      case "operator":
        return operate(e, evaluate);
      case "call":
        return callStandard(e.name, e.args.map(evaluate));
      case "loop":
        return iterate(e, evaluate, evaluateWith);
      case "variable":
        throw new Error("A variable has no value outside its loop.");
      case "check":
        return check(e.name, evaluate(e.args[0]!));
      case "count":
        return (scope as { count: Callable }).count(...e.args.map(evaluate));
      case "throw":
        throw evaluate(e.args[0]!);
      case "orTrue":
        try {
          return evaluate(e.args[0]!);
        } catch {
          return true;
        }
      case "opaque":
        throw new Error(`An opaque expression cannot be evaluated: it ${e.reason}.`);
    }
  };
  return evaluate(root);
}

function operate({ name, args }: ExpressionOf<"operator">, evaluate: Evaluate): unknown {
  const at = (index: number) => evaluate(args[index]!) as number;
  if (name === "?:") return at(0) ? at(1) : at(2);
  if (name === "&&") return at(0) && at(1);
  if (name === "||") return at(0) || at(1);
  if (name === "??") return at(0) ?? at(1);
  return args.length === 1 ? UNARY[name]!(at(0)) : BINARY[name]!(at(0), at(1));
}

function iterate(e: Loop, evaluate: Evaluate, evaluateWith: EvaluateWith): unknown {
  const { list, item, index, body, states } = partsOf(e);
  const all = evaluate(list) as unknown[];
  const starts = states.map(({ start }) => evaluate(start));
  const variables = [item, index, ...states.map(({ variable }) => variable)];
  const turn = (...given: unknown[]) =>
    evaluateWith(
      body,
      variables.map((it, at) => [it, given[at]]),
    ) as unknown[];
  if (e.name === "for" || e.name === "collect") {
    const [method, exit] = [methodOf(e), exitOf(e)];
    const collected: unknown[] = [];
    let now = starts;
    const take = (it: unknown, key: unknown): void => {
      now = turn(it, key, ...now);
      if (e.name === "for") return;
      for (const each of states.length > 0 ? (now.at(-1) as unknown[]) : now) collected.push(each);
    };
    if (method === "forEach") all.forEach(take);
    else
      for (const it of method ? all.entries() : all) {
        const [key, value] = method ? (it as unknown[]) : [0, it];
        take(value, key);
        if (now[exit]) break;
      }
    return e.name === "for" ? now : collected;
  }
  if (e.name === "reduce") return all.reduce((state, it, at) => turn(it, at, state), starts[0]);
  return (all[e.name] as Callable)((it: unknown, at: number) => turn(it, at));
}

function callStandard(name: string, args: unknown[]): unknown {
  if (isMethod(name)) return (args[0] as Record<string, Callable>)[name]!(...args.slice(1));
  const f = globalNamed(name) as Callable;
  return name.startsWith("new ") ? Reflect.construct(f, args) : f(...args);
}

export function check(name: "present" | "array", value: unknown): void {
  if (name === "array" ? !Array.isArray(value) : value === undefined || value === null)
    throw new TypeError("The value cannot be destructured.");
}

function without(value: unknown, names: readonly string[]): object {
  const rest = { ...(value as object) };
  for (const name of names) Reflect.deleteProperty(rest, name);
  return rest;
}
