/**
 * The commands of the masters' log: the scheduler's commands, and commands about the jobs of
 * clients. A client's job may have several steps. Each run of a step is a job for the scheduler.
 */

import type { Counters } from "../../../api/results/counters.ts";
import type { JobEvent, Progress, SlowRecord, StepLabel } from "../../../api/results/report.ts";
import type { JobId, MemberId, WorkerName } from "../../../base/ids.ts";
import type { StepOutcome } from "../../../engine/plan/executor.ts";
import type {
  AddMaps,
  Command,
  FailAttempt,
  SubmitJob,
  SucceedAttempt,
} from "../../../engine/scheduler/command.ts";
import type { OperatorMetrics } from "../../../engine/task/attempt-metrics.ts";
import type { KeyCount } from "../../../engine/task/task-spec.ts";
import type { JobSpec } from "../../rpc/wire/job.ts";

export type ClusterCommand =
  | Exclude<Command, SucceedAttempt | FailAttempt | AddMaps>
  | TaskSucceeded
  | TaskFailed
  | AcceptJob
  | BeginStep
  | EndStep
  | RestartJob
  | RecordEvent
  | RequestCancel
  | SetMemberAddress;

/**
 * A command with the time at which the leader proposed it, in milliseconds since 1970. In a log
 * from an earlier version, only some commands have a time.
 */
export type TimedCommand = ClusterCommand & { readonly timeMs?: number };

/** The scheduler's command, with a packed result (task-result.ts). */
export interface TaskSucceeded extends SucceedAttempt, Measured {
  readonly result: Uint8Array;
}

export interface TaskFailed extends FailAttempt, Measured {}

export interface Measured {
  /** What the worker has measured of the attempt: see `Measures` in attempt-journal.ts. */
  readonly measures?: readonly number[];
  /** For a reduce: its keys with the most records, if they rank among the step's largest so far. */
  readonly keys?: readonly KeyCount[];
  readonly operators?: readonly OperatorMetrics[];
  /** For a failed attempt: the engine's counters up to the failure. */
  readonly failedCounters?: Counters["task"];
  /** When the attempt ended. */
  readonly timeMs?: number;
}

/** A client submits a job. A repeated submission with the same id is the same job. */
export interface AcceptJob {
  readonly type: "accept-job";
  readonly job: JobId;
  readonly submission: string;
  readonly spec: JobSpec;
  /** Names the job's output before it is published: 16 hexadecimal digits. */
  readonly outputId: string;
  /**
   * The slots of the cluster when the job was accepted. The number of splits depends on them, and
   * must be the same when the job is planned again.
   */
  readonly slots: number;
  readonly timeMs: number;
}

/** A step is planned, and its tasks may be assigned. */
export interface BeginStep {
  readonly type: "begin-step";
  readonly job: JobId;
  readonly label: StepLabel;
  /** The hash of the plan. After a change of leader, the new plan must have the same hash. */
  readonly planHash: string;
  /** The `buildVersion` of the leader and its workers. Absent in the log of an earlier version. */
  readonly build?: string;
  /** The first key of each partition but the first, if the step partitions by range. */
  readonly boundaries: readonly Uint8Array[] | undefined;
  readonly submit: SubmitJob;
}

/** All tasks of a step are completed. The step's outcome replaces them in the state. */
export interface EndStep {
  readonly type: "end-step";
  readonly job: JobId;
  readonly label: StepLabel;
  readonly outcome: KeptOutcome;
  readonly totals: StepTotals | undefined;
}

/** A job drops all its steps, and starts again from its inputs. */
export interface RestartJob {
  readonly type: "restart-job";
  readonly job: JobId;
  /** The `outputId` that is given up. If the job has another one, the command is a repetition. */
  readonly abandoned: string;
  readonly outputId: string;
  /** For the job's clients. */
  readonly message: string;
}

/** The outcome of a step, as the log and the state have it. */
export interface KeptOutcome extends Omit<StepOutcome, "files"> {
  /** See `packFiles`. Present if the step's output is "files". */
  readonly files?: Uint8Array;
}

/** The progress of a step when it ended. */
export interface StepTotals extends Pick<Progress, "map" | "reduce"> {
  /** The slowest input record that the step's last leader saw; absent if no record was slow. */
  readonly slowest?: SlowRecord;
}

/** An event for clients that watch the job. The event `job-ended` ends the job. */
export interface RecordEvent {
  readonly type: "record-event";
  readonly job: JobId;
  readonly event: JobEvent;
  readonly timeMs: number;
  readonly worker: WorkerName | undefined;
  /** With `job-ended`: the progress of the job's last step. */
  readonly totals: StepTotals | undefined;
}

/** The client cancels the job. The job ends when its unfinished output is removed. */
export interface RequestCancel {
  readonly type: "request-cancel";
  readonly job: JobId;
}

/** Sets the address of a master that is not in the flags, or removes it. */
export interface SetMemberAddress {
  readonly type: "set-member-address";
  readonly member: MemberId;
  /** "host:port". Undefined if the master has left the group. */
  readonly address: string | undefined;
}
