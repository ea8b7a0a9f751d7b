/**
 * The summary of a run, for lists of runs. It is plain data.
 */

/** The states of a run. `waiting`: no task of it has started yet. */
export type RunState = "waiting" | "running" | "succeeded" | "failed" | "cancelled";

/** One run in a list. */
export interface RunSummary {
  /** `j-…` for a job of a cluster, `r-…` for a run on one machine. */
  readonly id: string;
  /** The name of the job's file, without its extension. Runs with the same name are compared. */
  readonly name: string;
  readonly state: RunState;
  /** Milliseconds since 1970, as are all times of day in this file. */
  readonly submittedMs: number;
  readonly endedMs?: number;
  /** The progress of the running step; absent unless the job is running. */
  readonly progress?: { readonly map: PhaseCount; readonly reduce: PhaseCount };
  /** The input and the output; for a running job, the sums so far. */
  readonly sums: {
    readonly inputRecords: number;
    readonly inputBytes: number;
    readonly outputRecords: number;
    readonly outputBytes: number;
  };
  readonly skippedRecords: number;
  /** Tasks that have failed and will run again. */
  readonly failingTasks?: number;
  /** How long a task has been working on its current record; absent unless that is long. */
  readonly silentMs?: number;
  /** What a job that has not started is waiting for, such as `for a slot`. */
  readonly waits?: string;
  /** A few words on the first problem that the analysis of the run found: `slow: one key`. */
  readonly remark?: string;
  /** Why it failed: an `ErrorCode` or `BUG`, and the message. */
  readonly error?: { readonly code: string; readonly message: string };
  /** The priority of a job on a cluster; absent if it is 0. */
  readonly priority?: number;
}

export interface PhaseCount {
  readonly completed: number;
  readonly tasks: number;
}
