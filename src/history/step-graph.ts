/**
 * What the history, the terminal and the pages all say about the steps of a run: their names, and
 * how much of what they read comes from the run's input. Browsers run this code, too.
 */

import type { Counters } from "../api/results/counters.ts";
import type { StepCall, StepLabel, StepStarted } from "../api/results/report.ts";

export type DescribedStep = StepLabel & Pick<StepStarted, "description">;

/** Identifies a run of a step in a `Map`. */
export function labelKey({ step, iteration }: StepLabel): string {
  return `${step}.${iteration}`;
}

/** `revenue.ts:14 join` for a step of a dataset, `step 2` for one of a pipeline. */
export function stepName({ step, description }: DescribedStep): string {
  return description === undefined ? `step ${step + 1}` : callName(description.name);
}

export function callName({ place, method }: StepCall): string {
  return `${place} ${method}`.trim();
}

/**
 * What a step has read from the run's input, without the results of earlier steps. Later rounds
 * read the same files again, so they do not count.
 */
export function fileReadsOf(
  { step, iteration, description }: DescribedStep,
  counters: Pick<Counters["task"], "MAP_INPUT_RECORDS" | "MAP_INPUT_BYTES">,
): { readonly records: number; readonly bytes: number } {
  const inputs = description?.inputs ?? [];
  const readsFiles = description ? inputs.some(({ kind }) => kind === "files") : step === 0;
  if (!readsFiles || iteration > 1) return { records: 0, bytes: 0 };
  let { MAP_INPUT_RECORDS: records, MAP_INPUT_BYTES: bytes } = counters;
  for (const input of inputs) {
    if (input.kind !== "step") continue;
    records -= input.records;
    bytes -= input.bytes;
  }
  return { records: Math.max(0, records), bytes: Math.max(0, bytes) };
}
