/**
 * What follows from a step's `work` without running it. The planner asks too, and so need not load
 * the operators.
 */

import type { InputFormat, Split } from "../../../api/input.ts";
import type { WholeGraph } from "../physical/add-writers.ts";
import { functionsAt, isRangeSort, type Operator } from "../physical/operators.ts";
import { storedFormat } from "./vectors/stored-chunks.ts";
import type { Work } from "./work.ts";

/** The format that reads a split. A split without segments is read as an empty run. */
export function formatOf(
  graph: WholeGraph,
  work: Work,
  split: Split,
): InputFormat<unknown, unknown> {
  const source = split.segments.length === 0 ? undefined : sourceOf(graph, work, split);
  return source?.format ?? storedFormat();
}

/** Undefined if the split has stored records. */
export function sourceOf(
  { sources }: WholeGraph,
  { inputs }: Work,
  { input = 0 }: Pick<Split, "input">,
): WholeGraph["sources"][number] | undefined {
  const { root, isStored } = inputs[input]!;
  return isStored ? undefined : sources.find(({ operator }) => operator.id === root);
}

export function isSort({ operators }: WholeGraph, { shuffles }: Work): boolean {
  return shuffles.some((id) => isRangeSort(operators[id]!));
}

export function changesNothing({ effects }: WholeGraph, operator: Operator): boolean {
  return functionsAt(operator).every((f) => effects.get(f)?.changes === false);
}

/** Whether the reader and the functions of a sample change nothing outside themselves. */
export function isSamplePure(graph: WholeGraph, work: Work): boolean {
  if (!isSort(graph, work)) return true;
  const source = sourceOf(graph, work, { input: 0 });
  if (source?.format.pieces !== undefined && source.records === undefined) return false;
  return work.inputs[0]!.links.every(([, to]) => changesNothing(graph, graph.operators[to]!));
}

const LARGE_SIDES_RECORDS_MIN = 50_000;

export function hasLargeSides({ sides }: Work): boolean {
  const runs = sides.flatMap((side) => side.runs);
  return runs.reduce((sum, run) => sum + run.records, 0) >= LARGE_SIDES_RECORDS_MIN;
}

/** The kinds of work that an operator does, by which the cache of compiled code is extended. */
export function featuresOf({ sources }: WholeGraph, operator: Operator): string[] {
  if (operator.kind === "source") return [sources[operator.source]!.format.name];
  if (operator.kind === "join") return [operator.how];
  const measures = "measures" in operator ? operator.measures : [];
  return [operator.kind, ...measures.map(({ kind }) => `${operator.kind} ${kind}`)];
}

/** Those of a step. A join that is shuffled has other code than one that is not. */
export function stepFeaturesOf(graph: WholeGraph, work: Work): string[] {
  const { inputs, reduced, shuffles, destinations } = work;
  const links = [...inputs.flatMap((it) => it.links), ...reduced];
  const ids = new Set([...inputs.map(({ root }) => root), ...links.map(([, to]) => to)]);
  return [...ids].flatMap((id) => {
    const operator = graph.operators[id]!;
    if (operator.kind === "write") return `write ${destinations[operator.output]!.format}`;
    return featuresOf(graph, operator).map((it) => (shuffles.includes(id) ? `shuffled ${it}` : it));
  });
}
