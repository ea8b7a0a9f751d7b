/**
 * Finds the steps that may write an output before its columns are known. Their tasks write with the
 * columns of a sample, and store nothing. If a record does not fit, the next step reads the input
 * again, so every function must give the same records twice.
 */

import { has } from "../expressions/walk.ts";
import type { WholeGraph } from "./add-writers.ts";
import type { GraphStep } from "./next-steps.ts";
import { functionsAt, isCheapToRepeat, type Operator } from "./operators.ts";

/** The writer that waits for the shapes of this step, if the step does nothing else. */
export function guessingWriter(graph: WholeGraph, step: GraphStep): Operator | undefined {
  const { inputs, shuffles, operators, outputs } = step;
  const [records, shapes] = outputs;
  if (inputs.length > 1 || shuffles.length > 0 || outputs.length > 2 || shapes?.kind !== "shapes")
    return undefined;
  const writer = graph.writers[shapes.output]!;
  const hasOtherReaders = graph.operators.some(
    (it) => it !== shapes && it !== writer && [...it.parents, ...it.needs].includes(records!),
  );
  if (hasOtherReaders || writer.parents[0] !== records) return undefined;
  return operators.every((it) => it === shapes || isRepeatable(graph, it)) ? writer : undefined;
}

function isRepeatable({ sources, effects, expressions }: WholeGraph, operator: Operator): boolean {
  if (operator.kind === "source") return sources[operator.source]!.format.pieces === undefined;
  const leavesNoTrace = (f: object): boolean => {
    const { changes = true, reads = true } = effects.get(f) ?? {};
    return !changes && !reads && !has(expressions.get(f)!, "count");
  };
  return (
    /^(map|flatMap|filter|join)$/.test(operator.kind) &&
    isCheapToRepeat(operator) &&
    functionsAt(operator).every(leavesNoTrace)
  );
}
