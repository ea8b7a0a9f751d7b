/**
 * The replicated state of the masters: the result of applying the log's commands to an empty state,
 * and so the same on each master. Plain data. apply-command.ts changes it.
 */

import type { JobEnded, StepLabel } from "../../../api/results/report.ts";
import { assert } from "../../../base/assert.ts";
import {
  type Incarnation,
  incarnation,
  type JobId,
  jobId,
  type MemberId,
  ownerOf,
  type WorkerId,
  workerId,
} from "../../../base/ids.ts";
import type { AttemptRef } from "../../../engine/scheduler/command.ts";
import {
  attemptOf,
  emptyState,
  type SchedulerState,
  type WorkerState,
} from "../../../engine/scheduler/state.ts";
import type { NumberedEvent } from "../../rpc/wire/event.ts";
import type { ClusterJobState, JobSpec } from "../../rpc/wire/job.ts";
import type { AttemptJournal } from "./attempt-journal.ts";
import type { KeptOutcome, StepTotals } from "./cluster-command.ts";

export interface ClusterState {
  readonly scheduler: SchedulerState;
  /** In the order in which they were accepted. */
  readonly jobs: Map<JobId, ClusterJob>;
  /** By submission id. */
  readonly submissions: Map<string, JobId>;
  /** The addresses of masters that joined after the group began. */
  readonly members: Map<MemberId, string>;
}

/** A client's job. Snapshots store its field names, so these must not change. */
export interface ClusterJob {
  readonly id: JobId;
  readonly submission: string;
  /**
   * What the client submitted. After the job has ended, the large fields that only a run needs are
   * empty.
   */
  spec: JobSpec;
  outputId: string;
  /** The `outputId` before each restart. Late attempts from then cannot reach the new output. */
  abandoned?: readonly string[];
  /** The build that has begun its steps; absent if that is not known. */
  build?: string;
  readonly slots: number;
  readonly submittedMs: number;
  standing: ClusterJobState;
  isCancelled: boolean;
  /** The steps that have ended, in order. After the job has ended, only the last one. */
  steps: EndedStep[];
  /** The steps that have begun and not ended, in order. Only a dataset has more than one. */
  running: CurrentStep[];
  /** The progress of the step that ended last. */
  totals: StepTotals | undefined;
  /** The events for clients that watch the job, in the order of their numbers. */
  readonly events: NumberedEvent[];
  ended: { readonly event: JobEnded; readonly timeMs: number } | undefined;
}

export interface EndedStep {
  readonly label: StepLabel;
  readonly outcome: KeptOutcome;
  /** Of a step that writes files. The driver of a new leader must plan the same. */
  readonly planHash?: string;
  /** Absent after the job has ended, and if an earlier version began the step. */
  readonly journal?: AttemptJournal;
}

/** A running step. */
export interface CurrentStep {
  readonly label: StepLabel;
  readonly planHash: string;
  readonly boundaries: readonly Uint8Array[] | undefined;
  /** Absent if an earlier version began the step. */
  readonly journal?: AttemptJournal;
}

/** The state before the first command. */
export function emptyClusterState(): ClusterState {
  return {
    scheduler: emptyState(),
    jobs: new Map(),
    submissions: new Map(),
    members: new Map(),
  };
}

/** The scheduler's id for one run of a step. It is new after a restart, so workers reuse nothing. */
export function stepJobId(
  { id, abandoned }: Pick<ClusterJob, "id" | "abandoned">,
  { step, iteration }: StepLabel,
): JobId {
  return jobId(`${id}.${step}.${iteration}${abandoned ? `.${abandoned.length}` : ""}`);
}

/** The running step that the scheduler knows by this id. */
export function currentStep(state: ClusterState, stepJob: JobId): CurrentStep | undefined {
  const job = state.jobs.get(ownerOf(stepJob));
  return job?.running.find(({ label }) => stepJobId(job, label) === stepJob);
}

/** The running steps of a job, each with its tasks. */
export function runningSteps({ scheduler }: ClusterState, job: ClusterJob) {
  return job.running.map((step) => ({
    step,
    tasks: scheduler.jobs.get(stepJobId(job, step.label))!,
  }));
}

export function isSameStep(a: StepLabel, b: StepLabel): boolean {
  return a.step === b.step && a.iteration === b.iteration;
}

/** What the client submitted for the job that a step belongs to. */
export function specOf(state: ClusterState, stepJob: JobId): JobSpec {
  const job = state.jobs.get(ownerOf(stepJob));
  assert(job !== undefined, "a step exists only while its job exists");
  return job.spec;
}

/** The state of a registered worker incarnation. Undefined if it has ended. */
export function workerOf({ scheduler }: ClusterState, id: Incarnation): WorkerState | undefined {
  return scheduler.workers.live.get(workerId(id));
}

/** Converts the scheduler's worker id to an incarnation id. Both are the same string. */
export function incarnationOf(worker: WorkerId): Incarnation {
  return incarnation(worker);
}

/** The worker on which an attempt runs. Undefined if it does not run. */
export function workerRunning({ scheduler }: ClusterState, ref: AttemptRef): WorkerId | undefined {
  const attempt = attemptOf(scheduler, ref);
  return attempt?.state === "running" ? attempt.worker : undefined;
}

/** Whether an attempt is running. */
export function isRunning(state: ClusterState, ref: AttemptRef): boolean {
  return workerRunning(state, ref) !== undefined;
}
