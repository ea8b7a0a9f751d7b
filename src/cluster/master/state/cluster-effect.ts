/**
 * The effects of a command: the changes of the state that a leader must act on. A late or repeated
 * command has no effects. Followers apply the same commands and ignore the effects.
 */

import type { StepLabel } from "../../../api/results/report.ts";
import type { JobId } from "../../../base/ids.ts";
import type { Effect } from "../../../engine/scheduler/effect.ts";
import type { JobState } from "../../../engine/scheduler/state.ts";
import type { KeptOutcome } from "./cluster-command.ts";
import type { ClusterJob, CurrentStep, EndedStep } from "./cluster-state.ts";

/** In the order in which things happened. */
export type ClusterEffect =
  | Effect
  | { readonly type: "job-accepted"; readonly job: ClusterJob }
  | { readonly type: "job-restarted"; readonly job: ClusterJob; readonly message: string }
  | { readonly type: "cancel-requested"; readonly job: JobId }
  | { readonly type: "step-begun"; readonly job: JobId; readonly label: StepLabel }
  | {
      readonly type: "step-ended";
      readonly job: JobId;
      readonly label: StepLabel;
      readonly outcome: KeptOutcome;
    }
  /** The client's job has ended, with all of its steps. */
  | { readonly type: "job-finished"; readonly job: JobId; readonly run: FinishedRun };

/** The data of a job that has just ended, for the history. The state drops most of it. */
export interface FinishedRun {
  /** The large fields of its `spec` have already been emptied. */
  readonly job: ClusterJob;
  readonly inputs: readonly string[];
  readonly command: readonly string[];
  /** The ended steps, with their journals. */
  readonly steps: readonly EndedStep[];
  /** The steps for which the log has no `end-step`. */
  readonly unended: readonly StepWithTasks[];
}

export interface StepWithTasks {
  readonly step: CurrentStep;
  readonly tasks: JobState;
}
