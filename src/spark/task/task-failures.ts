/**
 * After a failed attempt within one Spark task, decides whether to retry (perhaps skipping a
 * record) or to fail the job. It feeds the failures to Sheaf's scheduler, as a job with one task,
 * so that the same rules apply as in any other run.
 */

import type { Failure, SkippedRecord } from "../../api/results/failure.ts";
import { attemptNumber, taskIndex } from "../../base/ids.ts";
import { apply } from "../../engine/scheduler/apply.ts";
import {
  emptyState,
  type JobFailure,
  type JobState,
  skipListOf,
} from "../../engine/scheduler/state.ts";
import { HERE, submitStep } from "../../local/submit-step.ts";
import type { SparkStepSetup } from "../messages.ts";

const ONLY_TASK = { phase: "map", task: taskIndex(0) } as const;

export class TaskFailures {
  readonly #state = emptyState();
  readonly #job: JobState;
  #count = 0;

  constructor({ label, skippedMax, skipped }: SparkStepSetup, attemptsMax: number) {
    const step = { label, splits: { length: 1 }, partitions: 1, skippedMax, skipped };
    this.#job = submitStep(this.#state, step, { slots: 1, attemptsMax });
  }

  /** The records that the next attempt must skip. */
  get skip(): readonly SkippedRecord[] {
    return skipListOf(this.#job.map, ONLY_TASK.task);
  }

  /** How many more records this task may skip. The client checks the sum of all tasks. */
  get skipsLeft(): number {
    return Math.max(0, this.#job.limits.skippedMax - this.#job.skipped);
  }

  /** Counts a failed attempt. Returns the reason if the job has failed. */
  add(failure: Failure, fatal: boolean): Omit<JobFailure, "phase" | "task"> | undefined {
    const ref = { ...ONLY_TASK, job: this.#job.id, attempt: attemptNumber(this.#count++) };
    apply(this.#state, { type: "assign-task", ...ref, worker: HERE, backup: false });
    apply(this.#state, { type: "fail-attempt", ...ref, failure, fatal });
    return this.#job.jobFailure;
  }
}
