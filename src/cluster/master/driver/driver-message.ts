/**
 * The messages between a leader and the driver of a job. They are plain data, because a driver runs
 * functions of the job and therefore has a thread of its own.
 */

import type { AttemptLabel } from "../../../api/context.ts";
import type { RecordOrigin } from "../../../api/results/failure.ts";
import type { JobEvent, StepLabel } from "../../../api/results/report.ts";
import type { ErrorCode } from "../../../base/error.ts";
import type { WorkerName } from "../../../base/ids.ts";
import type { StepPlan } from "../../../engine/plan/executor.ts";
import type { InputPlaces } from "../../../engine/plan/input/input-places.ts";
import type { SinkSteps } from "../../../engine/plan/program.ts";
import type { RecordNumber } from "../../../engine/plan/report/find-record.ts";
import type { StepOutput } from "../../../engine/plan/step-output.ts";
import type { JobFailure } from "../../../engine/scheduler/state.ts";
import type { Written } from "../../../files/commit/part/written.ts";
import type { AttemptSideFiles } from "../../../files/commit/side-files.ts";
import type { JobSpec } from "../../rpc/wire/job.ts";
import type { KeptOutcome } from "../state/cluster-command.ts";

/** What a driver starts with. */
export interface DriverData {
  readonly spec: JobSpec;
  /** The driver empties this when it has written the files, which may be large. */
  bundle: Uint8Array;
  /** Where the driver puts the job's files. It is removed when the driver's thread ends. */
  readonly filesFolder?: string;
  readonly outputId: string;
  /** The `outputId` before the latest restart. What is left of that output is removed. */
  readonly abandoned?: string | undefined;
  readonly slots: number;
  readonly submittedMs: number;
  /**
   * Whether the driver of an earlier leader has begun the job. The new driver then takes over the
   * prepared output.
   */
  readonly isResumed: boolean;
  readonly isCancelled: boolean;
}

/** The part of a step's plan that is plain data. */
type PlanData = Pick<
  StepPlan,
  | "label"
  | "work"
  | "cache"
  | "splits"
  | "windows"
  | "partitions"
  | "runs"
  | "inputBytes"
  | "previous"
  | "skippedMax"
  | "skipped"
>;

/** A planned step, as the leader needs it. */
export interface PlannedStep extends PlanData {
  /**
   * The hosts and racks near the input of map tasks. They may differ when the plan is made again.
   */
  readonly mapHosts: InputPlaces["byLabel"];
  /** Identifies the plan. It does not depend on where the input is stored. */
  readonly hash: string;
  /** Of the whole job, if it has a sink. */
  readonly sinks?: SinkSteps | undefined;
  readonly output: StepOutput;
}

/** From the leader to the driver. */
export type ToDriver = ToStep | ToThread;

/** The messages about a step that the driver has planned. */
export type ToStep = { readonly label: StepLabel } & StepMessage;

type StepMessage =
  /** Store an attempt's bad records and console output until it wins, and answer with `kept`. */
  | ({
      readonly type: "keep";
      readonly id: number;
      readonly attempt: AttemptLabel;
    } & AttemptSideFiles)
  /** The attempt is the first of its task to succeed: publish its output. */
  | {
      readonly type: "won";
      readonly attempt: AttemptLabel;
      /** How many attempts the task has had. Each may have left files behind. */
      readonly attempts: number;
      readonly written: Written | undefined;
    }
  | { readonly type: "step-done"; readonly outcome: KeptOutcome }
  | {
      readonly type: "step-failed";
      readonly jobFailure: JobFailure;
      /** The worker of the last attempt; undefined if the state no longer has its name. */
      readonly worker: WorkerName | undefined;
    }
  /** Find this record of the step, and answer with `found-record`. */
  | { readonly type: "find-record"; readonly record: RecordNumber }
  /** The step cannot continue, for a reason that is not an attempt's failure. */
  | { readonly type: "step-impossible"; readonly code: ErrorCode; readonly message: string };

/** The messages about the thread itself. */
type ToThread =
  /** The first message of every thread. */
  | { readonly type: "drive"; readonly data: DriverData }
  | { readonly type: "stop" }
  /**
   * The thread seems to exceed its memory limit. It collects garbage so that only live data counts.
   */
  | { readonly type: "collect-garbage" };

/** From the driver to the leader. */
export type FromDriver =
  | { readonly type: "event"; readonly event: JobEvent }
  | { readonly type: "plan"; readonly plan: PlannedStep }
  | { readonly type: "kept"; readonly id: number }
  /** The answer to `find-record`. Undefined if the driver has no access to the record. */
  | {
      readonly type: "found-record";
      readonly label: StepLabel;
      readonly record: RecordOrigin | undefined;
    };
