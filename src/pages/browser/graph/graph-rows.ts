/**
 * The graph of a run as a list of rows: inputs, steps and outputs, each after what it reads. A step
 * that repeats is one row with all its runs. A pipeline is the graph in which each step reads the
 * one before it.
 */

import type { StepInput } from "../../../api/results/report.ts";
import { type Amount, inputKey } from "../../../history/step-graph.ts";
import type { SentRun } from "../../api.ts";
import type { SentStep } from "../job/step-view.ts";

export type GraphRow = {
  readonly key: string;
  /** The keys of the rows that it reads. For a `side`, each slot has all records of that row. */
  readonly reads: Map<string, "step" | "side">;
} & (
  | { readonly kind: "input"; readonly input: StepInput & { kind: "files" } }
  | { readonly kind: "step"; readonly runs: SentStep[] }
  | { readonly kind: "output"; readonly name: string; readonly amount: Amount | undefined }
);

export function graphRows(run: SentRun["run"]): GraphRow[] {
  const rows = new Map<string, GraphRow>();
  const outputs = new Map<string, GraphRow>();
  const lastStep = run.steps.at(-1)?.step;
  for (const step of run.steps) {
    const key = stepRowKey(step.step);
    const row: GraphRow = rows.get(key) ?? { key, kind: "step", runs: [], reads: new Map() };
    for (const input of step.description?.inputs ?? pipelineInputs(run, step)) {
      const from = input.kind === "files" ? `input ${inputKey(input)}` : stepRowKey(input.step);
      if (input.kind === "files" && !rows.has(from))
        rows.set(from, { key: from, kind: "input", input, reads: new Map() });
      if (row.reads.get(from) !== "step")
        row.reads.set(from, input.kind === "side" ? "side" : "step");
    }
    if (row.kind === "step") row.runs.push(step);
    rows.set(key, row);
    const isLast = step.step === lastStep && run.state === "succeeded";
    for (const name of step.description?.outputs ?? (isLast ? [""] : [])) {
      if (!outputs.has(name)) outputs.set(name, outputRow(run, name));
      outputs.get(name)!.reads.set(key, "step");
    }
  }
  return [...rows.values(), ...outputs.values()];
}

export function stepRowKey(step: number): string {
  return `step ${step}`;
}

function outputRow({ state, sums, outputs, output }: SentRun["run"], name: string): GraphRow {
  const whole = { records: sums.outputRecords, bytes: sums.outputBytes };
  const amount = name === "" ? whole : outputs?.find((it) => it.name === name);
  return {
    ...{ key: `output ${name}`, kind: "output", name: name || output, reads: new Map() },
    amount: state === "succeeded" ? amount : undefined,
  };
}

function pipelineInputs(run: SentRun["run"], { step, iteration }: SentStep): StepInput[] {
  if (step > 0 || iteration > 1) {
    const before = iteration > 1 ? step : step - 1;
    return [{ kind: "step", step: before, iteration, records: 0, bytes: 0 }];
  }
  const { inputs, files, sums } = run;
  return [{ kind: "files", name: inputs[0] ?? "input", format: "", files, bytes: sums.inputBytes }];
}
