/**
 * Commands are the only way to change the scheduler's state. They are plain data, because a log
 * stores and replicates them. Each names the attempt or the worker incarnation that it is about, so
 * that a late or repeated command is recognized and ignored.
 */

import type { Failure } from "../../api/results/failure.ts";
import type { JobId, TaskIndex, WorkerId, WorkerName } from "../../base/ids.ts";
import type { AttemptRef, JobLimits } from "./state.ts";

export type { AttemptRef } from "./state.ts";

export type Command =
  | SubmitJob
  | AddMaps
  | RegisterWorker
  | LoseWorker
  | AssignTask
  | SucceedAttempt
  | FailAttempt
  | KillAttempt
  | LoseMapOutput
  | CancelJob
  | ForgetJob;

/** Submits a job with its numbers of tasks. */
export interface SubmitJob {
  readonly type: "submit-job";
  readonly job: JobId;
  readonly mapTasks: number;
  readonly reduceTasks: number;
  readonly limits: JobLimits;
  /** Bad records that earlier steps of the same run have skipped. They count towards the limit. */
  readonly skipped: number;
  /** From -100 to 100. When slots are scarce, jobs of a higher priority are served first. */
  readonly priority: number;
  /** The share of the maps, from 0 to 1, that must be completed before reduces are assigned. */
  readonly slowStart: number;
  /** Whether slow attempts get backups. */
  readonly speculation: boolean;
  /**
   * For each host or rack, the maps whose input is there, in increasing order. Empty if nothing is
   * known.
   */
  readonly mapHosts: readonly { readonly label: string; readonly tasks: readonly number[] }[];
}

/**
 * Adds map tasks after all others, because running maps have given away a part of their input. Only
 * a run on one machine uses it, so the masters' log never contains it.
 */
export interface AddMaps {
  readonly type: "add-maps";
  readonly job: JobId;
  readonly count: number;
}

/**
 * Registers a worker incarnation, unless the cluster is full. It replaces an earlier incarnation
 * with the same name.
 */
export interface RegisterWorker {
  readonly type: "register-worker";
  /** Identifies this incarnation. */
  readonly worker: WorkerId;
  /** Names the worker. All its incarnations have the same name. */
  readonly name: WorkerName;
  readonly slots: number;
  /** The address at which others fetch regions. The scheduler does not use it. */
  readonly address: string;
  /** The worker's host and rack, as `SubmitJob.mapHosts` names them. Empty if unknown. */
  readonly host: string;
  readonly rack: string;
}

/**
 * Ends a worker incarnation, whose map outputs are lost with it. The incarnation never comes back.
 */
export interface LoseWorker {
  readonly type: "lose-worker";
  readonly worker: WorkerId;
  /**
   * The worker has shut down in good order, so its lost attempts do not count against their tasks.
   */
  readonly hasLeft?: boolean;
}

/**
 * Assigns an attempt of a task to a worker. A task in progress can get one more attempt, a backup.
 */
export interface AssignTask extends AttemptRef {
  readonly type: "assign-task";
  readonly worker: WorkerId;
  /** Whether this attempt is a backup, which starts while another attempt of the task runs. */
  readonly backup: boolean;
}

/** An attempt has succeeded. The first success of a task wins. */
export interface SucceedAttempt extends AttemptRef {
  readonly type: "succeed-attempt";
  readonly result: unknown;
  /** How many bad records the attempt skipped while it ran. */
  readonly skipped: number;
  /** The failure at the last skipped record. It is shown if too many records were skipped. */
  readonly lastSkipped: Failure | undefined;
}

/** An attempt has failed or was lost. */
export interface FailAttempt extends AttemptRef {
  readonly type: "fail-attempt";
  readonly failure: Failure;
  /** The failure would occur again, so the job fails at once. */
  readonly fatal: boolean;
}

/** Preempts an attempt. Nothing counts against its task. */
export interface KillAttempt extends AttemptRef {
  readonly type: "kill-attempt";
}

/** The output of a completed map cannot be fetched, though its worker lives. */
export interface LoseMapOutput {
  readonly type: "lose-map-output";
  readonly job: JobId;
  readonly task: TaskIndex;
  /**
   * The attempt that wrote the output. The command does nothing if another attempt has won since.
   */
  readonly attempt: AttemptRef["attempt"];
}

/** The client cancels the job. */
export interface CancelJob {
  readonly type: "cancel-job";
  readonly job: JobId;
}

/**
 * Removes an ended job from the state, completely. The submitter must make sure that a late
 * `submit-job` does not start it again.
 */
export interface ForgetJob {
  readonly type: "forget-job";
  readonly job: JobId;
}
