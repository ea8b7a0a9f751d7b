/**
 * Effects describe what a command has changed, so that the caller of `apply` can act on it. A late
 * or repeated command has no effects. After a change of leader the new leader may act on the same
 * decision again, which must do no harm.
 */

import type { JobId } from "../../base/ids.ts";
import type {
  AttemptState,
  JobState,
  PastIncarnation,
  Phase,
  TaskState,
  WorkerState,
} from "./state.ts";

/** In the order in which things happened. */
export type Effect =
  | { readonly type: "job-submitted"; readonly job: JobState }
  | { readonly type: "worker-registered"; readonly worker: WorkerState }
  /**
   * A worker was declared lost, has left, or was replaced by another incarnation. Its attempts and
   * outputs have effects of their own.
   */
  | { readonly type: "worker-lost"; readonly worker: WorkerState; readonly how: WorkerLossKind }
  | { readonly type: "attempt-assigned"; readonly attempt: AttemptState }
  | AttemptEndEffect
  | { readonly type: "task-completed"; readonly winner: AttemptState; readonly task: TaskState }
  /** All tasks of a phase are completed. This occurs again if a map output was lost in between. */
  | { readonly type: "phase-completed"; readonly job: JobState; readonly phase: Phase }
  /** The output of a completed map is lost, and the job needs it again. */
  | { readonly type: "map-output-lost"; readonly attempt: AttemptState }
  | { readonly type: "job-ended"; readonly job: JobState }
  | { readonly type: "job-forgotten"; readonly job: JobId };

/** An attempt has ended. `attempt.state` says how. */
export interface AttemptEndEffect {
  readonly type: "attempt-ended";
  readonly attempt: AttemptState;
  readonly why: AttemptEndReason;
}

/**
 * Why an attempt has ended: it reported its end (`reported`), another attempt of its task has won
 * (`lost-race`), it was preempted (`preempted`), its job has ended (`job-ended`), or its worker is
 * lost (`worker-lost`).
 */
export type AttemptEndReason = "reported" | "lost-race" | "preempted" | "job-ended" | "worker-lost";

export type WorkerLossKind = PastIncarnation["how"];
