/** Names the operators of a step, for the rows and times that its tasks report by id. */

import type { StepInput, StepOperator } from "../../../api/results/report.ts";
import { cut } from "../../../base/wording/cut.ts";
import type { JobBundle } from "../../bundle/job-bundle.ts";
import { userLineOf } from "../../bundle/user-line.ts";
import { opaqueCauses } from "../../query/expressions/print.ts";
import { functionsAt, type Graph, type Operator } from "../../query/physical/operators.ts";
import type { LabelledStep } from "../../query/physical/plan-graph.ts";
import { OPERATORS_MAX, STORE_ID } from "../../task/attempt-metrics.ts";

const CHARS_MAX = 100;
const ADDED: Partial<Record<Operator["kind"], string>> = { best: "top-k", shapes: "infer types" };

/** `read` describes the inputs of the step. */
export function describeOperators(
  { graph, bundle }: { readonly graph: Graph; readonly bundle: JobBundle },
  step: LabelledStep,
  read: readonly StepInput[],
): StepOperator[] {
  const roots = new Map(step.inputs.map(({ root }, index) => [root, read[index]!]));
  const all = [...new Set([...roots.keys(), ...step.operators])].sort((a, b) => a.id - b.id);
  const describe = (operator: Operator): StepOperator => {
    const [{ id, calls, site }, input] = [operator, roots.get(operator)];
    if (input !== undefined) {
      const name = input.kind === "files" ? `scan ${input.name}` : `read step ${input.step + 1}`;
      return { id, name: cut(name, CHARS_MAX), place: "" };
    }
    const [reason] = functionsAt(operator)
      .flatMap((f) => graph.expressions.get(f) ?? [])
      .flatMap(opaqueCauses);
    return {
      id,
      name: nameOf(operator, step),
      place: userLineOf(calls.at(-1)?.site ?? site, bundle).place,
      ...(reason !== undefined && { opaque: cut(reason, CHARS_MAX) }),
    };
  };
  const storeOf = (it: Operator) =>
    it.kind !== "write" && step.outputs.includes(it)
      ? [{ id: STORE_ID + it.id, name: "store", place: "" }]
      : [];
  return all.flatMap((it) => [describe(it), ...storeOf(it)]).slice(0, OPERATORS_MAX);
}

function nameOf(operator: Operator, { broadcasts, outputs }: LabelledStep): string {
  const writes = outputs.some((it) => it.kind === "write" && it.needs.includes(operator));
  if (writes) return "infer types, write";
  if (operator.kind === "join" && operator.isRuntimeFilter) return "runtime filter";
  if (operator.kind === "join")
    return `${broadcasts.has(operator) ? "broadcast" : "shuffle"} ${operator.how}`;
  // Most of its time is that of the shuffle.
  if (operator.kind === "groups" && typeof operator.each === "function") return "shuffle, flatMap";
  if (operator.kind === "map" && operator.pickers) return "compute keys and values";
  return ADDED[operator.kind] ?? operator.calls.at(-1)?.method ?? operator.kind;
}
