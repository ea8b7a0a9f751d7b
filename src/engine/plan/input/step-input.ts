/** The input of a step: the job's input files, or the sorted runs that the previous step wrote. */

import { asStored, type InputFile, type Split, sizeOf } from "../../../api/input.ts";
import type { PipelineStep } from "../../../api/pipeline.ts";
import type { StepLabel } from "../../../api/results/report.ts";
import type { RunRegion } from "../../../files/commit/region.ts";
import type { SampleWindow } from "../../task/task-spec.ts";
import type { ResolvedOptions } from "../options.ts";
import type { ReadyStep } from "../ready-steps.ts";
import { splitsOfFiles } from "./file-splits.ts";
import { fileWindows, pieceWindows, stepWindows } from "./sample-windows.ts";

/** Splits in input order, and the pieces that are sampled for a range partitioner. */
export interface PlannedInput {
  readonly splits: readonly Split[];
  readonly windows: readonly SampleWindow[];
  readonly sizeBytes: number;
}

/** The input of the first step. */
export function inputOfFiles(
  ready: ReadyStep,
  found: readonly InputFile[],
  options: ResolvedOptions,
): PlannedInput {
  const files = ready.format.takesStored ? found.map(asStored) : found;
  const withFirst = firstAdder(ready.format, files);
  const splits = splitsOfFiles(ready, files, options).map(withFirst);
  const { splittable, pieces } = ready.format;
  const takeWindows = () =>
    pieces === undefined ? fileWindows(files, splittable) : pieceWindows(splits);
  const taken = usesRange(ready.step) ? takeWindows() : [];
  const windows = taken.map((window) => ({ ...window, split: withFirst(window.split) }));
  return { splits, windows, sizeBytes: sizeOf(splits) };
}

/** Returns a function that gives a split its `first`, if the format needs it. */
export function firstAdder(
  format: ReadyStep["format"],
  files: readonly InputFile[],
): (split: Split) => Split {
  const first = format.needsFirst ? files.find(({ sizeBytes }) => sizeBytes > 0) : undefined;
  return (split) => (first === undefined ? split : { ...split, first });
}

/** The results of a step that the next step reads: a sorted run for each partition. */
export interface PreviousStep {
  readonly label: StepLabel;
  readonly runs: readonly RunRegion[];
}

/** The input of a later step: a split for each run that is not empty. */
export function inputOfRuns({ step }: ReadyStep, { label, runs }: PreviousStep): PlannedInput {
  const splits: Split[] = [];
  const iteration = label.iteration > 1 ? `, iteration ${label.iteration}` : "";
  let records = 0;
  for (const [index, run] of runs.entries()) {
    const sizeBytes = run.lengthBytes;
    if (sizeBytes === 0) continue;
    const file: InputFile = {
      path: run.path,
      name: `partition ${index} of the output of step ${label.step + 1}${iteration}`,
      index,
      sizeBytes,
      modifiedMs: 0,
      compression: "none",
    };
    const segment = { file, start: run.offset, end: run.offset + sizeBytes, run };
    splits.push({ index: splits.length, segments: [segment], sizeBytes });
    records += run.records;
  }
  const windows = usesRange(step) ? stepWindows(splits, records) : [];
  return { splits, windows, sizeBytes: sizeOf(splits) };
}

function usesRange(step: PipelineStep): boolean {
  const { partition } = step.job.definition;
  return typeof partition !== "function" && partition.kind === "range";
}
