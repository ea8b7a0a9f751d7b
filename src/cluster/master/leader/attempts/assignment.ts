/**
 * Makes the messages that tell a worker about a step and its attempts, from the step's plan.
 */

import type { SkippedRecord } from "../../../../api/results/failure.ts";
import type { JobId } from "../../../../base/ids.ts";
import { fromStored } from "../../../../base/settings.ts";
import { uploadOf } from "../../../../engine/plan/step-output.ts";
import type { AttemptRef } from "../../../../engine/scheduler/command.ts";
import type { JobSpec } from "../../../rpc/wire/job.ts";
import type { Assignment, JobSetup } from "../../../rpc/wire/task.ts";
import type { PlannedStep } from "../../driver/driver-message.ts";

/** The setup that all attempts of a step share. */
export function setupOf(job: JobId, spec: JobSpec, step: PlannedStep): JobSetup {
  return {
    job,
    bundle: spec.bundle,
    step: step.label.step,
    work: step.work,
    cache: step.cache,
    params: spec.params,
    environment: spec.environment,
    partitions: step.partitions,
    mapTasks: step.splits.length,
    previous: step.previous,
    output: step.output.kind,
    outputPath: step.output.path,
    settings: fromStored(spec),
  };
}

/** The assignment of one attempt. */
export function assignmentOf(
  ref: AttemptRef,
  skip: readonly SkippedRecord[],
  skipsLeft: number,
  { splits, output, runs }: PlannedStep,
): Assignment {
  const base = { attempt: ref, skip, skipsLeft };
  if (ref.phase === "map") return { task: { kind: "map", split: splits[ref.task]! }, ...base };
  const upload = uploadOf(output, ref);
  const run = runs?.[ref.task];
  if (run === undefined) {
    return { task: { kind: "reduce", passThrough: false, upload, input: undefined }, ...base };
  }
  const { path, offset, lengthBytes: sizeBytes, ...sizes } = run;
  const name = `partition ${ref.task} of the step before`;
  const file = {
    path,
    name,
    index: 0,
    sizeBytes: offset + sizeBytes,
    modifiedMs: 0,
    compression: "none",
  } as const;
  const segments = [{ file, start: offset, end: offset + sizeBytes, run: sizes }];
  const input = { index: 0, segments, sizeBytes };
  return { task: { kind: "reduce", passThrough: true, upload, input }, ...base };
}
