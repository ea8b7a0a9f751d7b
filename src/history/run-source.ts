/**
 * The source of the runs that the web pages show: the history and the running jobs of this machine,
 * or a cluster.
 */

import type { RunRecord, RunSummary } from "./run-record.ts";

export interface RunSource {
  /** Waiting, running and stored runs, the latest first. */
  list(signal: AbortSignal): Promise<readonly RunSummary[]>;
  /** Undefined if the run does not exist, or if only its summary is stored. */
  read(id: string, signal: AbortSignal): Promise<RunRecord | undefined>;
  /** The last 1 MB of an attempt's console output; undefined if it is not stored. */
  readLog(id: string, attempt: AttemptName, signal: AbortSignal): Promise<string | undefined>;
  /** The cluster's workers and masters; absent for this machine. */
  readonly cluster?: (signal: AbortSignal) => Promise<unknown>;
  /** Present only if the pages may cancel jobs. */
  readonly cancel?: (id: string, signal: AbortSignal) => Promise<void>;
}

/** An attempt of a run. */
export interface AttemptName {
  readonly step: number;
  readonly iteration: number;
  readonly phase: "map" | "reduce";
  readonly task: number;
  readonly attempt: number;
}
