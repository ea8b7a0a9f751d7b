/** Submits a step of a local run to the scheduler, with this machine as the only worker. */

import { jobId, type WorkerId, workerId, workerName } from "../base/ids.ts";
import type { StepPlan } from "../engine/plan/executor.ts";
import { apply } from "../engine/scheduler/apply.ts";
import type { JobState, SchedulerState } from "../engine/scheduler/state.ts";

/** This machine. */
export const HERE: WorkerId = workerId("local");

/** The fields of a plan that the scheduler needs. */
type SubmittedStep = Pick<StepPlan, "label" | "partitions" | "skippedMax" | "skipped"> & {
  readonly splits: { readonly length: number };
};

/** Submits the step. The first step of a state registers this machine. */
export function submitStep(
  state: SchedulerState,
  { label, splits, partitions, skippedMax, skipped }: SubmittedStep,
  { slots, attemptsMax }: { readonly slots: number; readonly attemptsMax: number },
): JobState {
  const job = jobId(`step-${label.step}-${label.iteration}`);
  apply(state, {
    type: "register-worker",
    worker: HERE,
    name: workerName(HERE),
    slots,
    address: "",
    host: "",
    rack: "",
  });
  apply(state, {
    type: "submit-job",
    job,
    mapTasks: splits.length,
    reduceTasks: partitions,
    limits: {
      attemptsMax,
      lossesMax: Number.MAX_SAFE_INTEGER,
      skippedMax,
    },
    skipped,
    priority: 0,
    slowStart: 1,
    speculation: false,
    mapHosts: [],
  });
  return state.jobs.get(job)!;
}
