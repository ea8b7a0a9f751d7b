/**
 * The expressions of a `map`, a `flatMap` or a `filter`, from those of its functions. Compiled loops
 * are kept by expression, so all tasks of a thread get the same one for an operator.
 */

import { type Expression, INPUT, UNDEFINED } from "../expressions/expression.ts";
import { foldVarying } from "../expressions/fold-varying.ts";
import { foreignCall, isEvaluable, referenceTo } from "../expressions/front-end/foreign-calls.ts";
import type { FieldsAt } from "../expressions/front-end/machine.ts";
import { field as fieldOf, has, transform } from "../expressions/walk.ts";
import { compilableAt } from "../physical/function-facts.ts";
import { functionsAt, type Graph, type OperatorOf } from "../physical/operators.ts";

export type Narrow = OperatorOf<"map" | "flatMap" | "filter">;

type Find = (graph: Graph, operator: Narrow) => Expression | undefined;

function once(find: Find): Find {
  const known = new WeakMap<Narrow, Expression | undefined>();
  return (graph, operator) => {
    if (!known.has(operator)) known.set(operator, find(graph, operator));
    return known.get(operator);
  };
}

/** All that an operator computes of a record; undefined if a function must run as written. */
export const expressionOf: Find = once(combined);

/** The same for records with these fields. */
export function combined(
  graph: Graph,
  operator: Narrow,
  fieldsAt?: FieldsAt,
): Expression | undefined {
  return composed(operator, (f) => compilableAt(graph, operator, f, fieldsAt));
}

/** The same with foreign calls, for an operator with an opaque function. */
export const expressionWithCalls: Find = once((graph, operator) => {
  if (!functionsAt(operator).some((f) => graph.withCalls.has(f))) return undefined;
  return composed(operator, (f) => {
    const own = graph.expressions.get(f)!;
    // A function that is picked twice is evaluated twice.
    if (!has(own, "opaque")) return transform(own, (it) => ({ ...it }));
    const e = graph.withCalls.get(f)?.();
    if (e && isEvaluable(e)) return foldVarying(e);
    if (operator.pickers === undefined) return undefined;
    const call = foreignCall("call", [referenceTo(f), INPUT], own);
    const { kind, parts = [] } = graph.returns.get(f) ?? {};
    const names = parts.flatMap(({ name }) => name ?? []);
    if (kind !== "object" || names.length === 0 || names.length < parts.length) return call;
    return { kind: "object", parts: names.map((name) => ({ name, value: fieldOf(call, name) })) };
  });
});

function composed(
  operator: Narrow,
  of: (f: object) => Expression | undefined,
): Expression | undefined {
  const { f, field, pickers, getters } = operator;
  const named = (name: string): Expression => ({
    kind: "field",
    of: INPUT,
    name,
    isOptional: true,
  });
  if (pickers === undefined) {
    const e = functionsAt(operator).length > 0 ? of(f) : undefined;
    if (e === undefined || field === undefined) return e;
    return transform(e, (it) => (it.kind === "input" ? named(field) : it));
  }
  const values = pickers.map((by) =>
    typeof by === "string" ? named(by) : by ? of(by) : UNDEFINED,
  );
  const hasFunction = pickers.some((by) => typeof by === "function");
  if (!hasFunction || !values.every((it) => it !== undefined)) return undefined;
  const row: Expression = {
    kind: "array",
    args: getters!.length > pickers.length ? [...values, INPUT] : values,
  };
  // A picker gets no second argument.
  return has(row, "count")
    ? undefined
    : transform(row, (it) => (it.kind === "scope" ? UNDEFINED : it));
}
