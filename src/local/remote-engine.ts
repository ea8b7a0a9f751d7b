/**
 * The interface of a system that runs the tasks of a job on other machines, such as Spark. This
 * process still plans the job and commits its output, as in a local run.
 */

import type { JobEvent } from "../api/results/report.ts";
import type { JobBundle } from "../engine/bundle/job-bundle.ts";
import type { Executor } from "../engine/plan/executor.ts";
import type { ResolvedOptions } from "../engine/plan/options.ts";
import type { RunRecorder } from "../history/run-recorder.ts";
import type { FailedTasks } from "./replay/failed-tasks.ts";

/** A run whose job is loaded, and whose input and output are checked. */
export interface StartedRun {
  /** Identifies the run. */
  readonly run: string;
  readonly bundle: JobBundle;
  readonly options: ResolvedOptions;
  readonly workDirectory: string;
  readonly signal: AbortSignal;
  readonly onEvent: (event: JobEvent) => void;
  /** Reports each warning once, because every task may cause the same one. */
  readonly warn: (message: string) => void;
  readonly recorder: RunRecorder | undefined;
  readonly failedTasks: FailedTasks | undefined;
}

export interface RemoteRun extends StartedRun {
  readonly inputBytes: number;
  readonly isDataset: boolean;
  /** The inputs and the output, as the user wrote them. */
  readonly locations: readonly string[];
}

export interface RemoteEngine {
  /** The job, if it was bundled earlier. */
  readonly bundle: JobBundle | undefined;
  /** Waits until the engine can run steps. Returns its executor and the options for planning. */
  start(
    run: RemoteRun,
  ): Promise<{ readonly executor: Executor; readonly options: ResolvedOptions }>;
  /** Ends all tasks. It may be called twice, and never throws. */
  close(): Promise<void>;
}
