/**
 * Guesses what `mapAsync` and `mapBatches` give for one record, as the expressions of ordinary
 * functions of that record. They are for lineage alone, and are never evaluated.
 */

import { callOf, type Expression, INPUT, resultOf } from "../../expressions/expression.ts";
import { partsOf } from "../../expressions/loops.ts";
import { transform } from "../../expressions/walk.ts";
import type { Operator, OperatorOf } from "../operators.ts";
import { isLocal } from "./likely-origins.ts";

const NOT_FOLLOWED: Expression = { kind: "opaque", reason: "", args: [INPUT] };

/** Also those of groups, which have no expression in the graph either. */
export function functionsOfCalls(operators: readonly Operator[]): object[] {
  return operators.flatMap((it): object[] => {
    if (it.kind === "groups") return typeof it.each === "function" ? [it.each] : [];
    return it.kind === "calls" ? [it.f, it.otherwise ?? []].flat() : [];
  });
}

export function resultsOfCall(
  { f, otherwise, batchRecords }: OperatorOf<"calls">,
  expressions: ReadonlyMap<object, Expression>,
): Expression[] {
  const settledOf = (it: object) => transform(expressions.get(it)!, settled);
  const own = batchRecords === undefined ? settledOf(f) : itemOf(resultOf(settledOf(f)));
  return otherwise ? [own, settledOf(otherwise)] : [own];
}

/** The value of a promise in the place of the promise. */
function settled(e: Expression): Expression {
  if (e.kind !== "opaque") return e;
  const [first, second] = e.args;
  if (e.reason === "" && first && !second) return first;
  if (e.reason === callOf("all") && second) return second;
  return (e.reason === callOf("then") && returnedBy(second)) || e;
}

function returnedBy(callback: Expression | undefined): Expression | undefined {
  return callback?.kind === "opaque" ? callback.args[0] : undefined;
}

/** An item of the list that a function of a batch returns. */
function itemOf(list: Expression): Expression {
  if (list.kind !== "loop" && list.kind !== "opaque") return NOT_FOLLOWED;
  const body =
    list.kind === "loop"
      ? list.name === "map" && partsOf(list).body
      : list.reason === callOf("map") && returnedBy(list.args[1]);
  if (!body) return NOT_FOLLOWED;
  const isOverBatch = list.args[0]!.kind === "input";
  const isRecord = (e: Expression) =>
    e.kind === "opaque"
      ? isOverBatch && isLocal(e)
      : (e.kind === "variable" || e.kind === "operator") &&
        /^(item|\[\])$/.test(e.name) &&
        e.args[0]?.kind === "input";
  return transform(body, (e, original) => (isRecord(original) ? INPUT : e));
}
