/**
 * The record of a run, which the web pages, the report, the findings and the history are based on.
 * A running job has a record too, which grows. A record is plain data: everything except the packed
 * attempts can be written as JSON.
 */

import type { Counters } from "../api/results/counters.ts";
import type { Failure, RecordOrigin } from "../api/results/failure.ts";
import type { StepDescription, StepLabel } from "../api/results/report.ts";
import type { RunSummary } from "../api/results/run-summary.ts";
import type { OperatorMetrics } from "../engine/task/attempt-metrics.ts";
import type { Finding } from "./finding.ts";
import type { Amount } from "./step-graph.ts";

export type { PhaseCount, RunState, RunSummary } from "../api/results/run-summary.ts";

/** The complete record of a run. */
export interface RunRecord extends RunSummary {
  /** The version of Sheaf that ran it. */
  readonly sheaf: string;
  /** True if the run is in one machine's history, false if it is in a cluster's history. */
  readonly isLocal: boolean;
  /** The value of `--on`: the engine that ran the tasks on other machines. */
  readonly on?: "spark" | undefined;
  /** The id that this engine has given the run. */
  readonly application?: string | undefined;
  /** The command that starts it again, one entry for each argument. */
  readonly command: readonly string[];
  readonly inputs: readonly string[];
  readonly files: number;
  readonly output: string;
  /** For a dataset that has succeeded, what each output holds. An only output has no name. */
  readonly outputs?: readonly (Amount & { readonly name: string })[];
  /** `--memory`: the buffer memory of one slot. */
  readonly memoryBytes: number;
  /** In the order of their starts. Of a long run, the first round and the last ones are kept. */
  readonly steps: readonly StepRecord[];
  /** The user counters. */
  readonly userCounters: Readonly<Record<string, number>>;
  readonly warnings: readonly string[];
  /**
   * The findings that the pages and the summary on the terminal show first; the costliest comes
   * first.
   */
  readonly findings: readonly Finding[];
  /** Whether records, keys and console output are left out (`--no-records`). */
  readonly isWithoutRecords?: boolean;
}

/** Whether the tasks of a run ran on the machine that started it, and not on workers. */
export function ranHere({ isLocal, on }: Pick<RunRecord, "isLocal" | "on">): boolean {
  return isLocal && on === undefined;
}

/** One execution of a step. A step that is repeated has a record for each iteration. */
export interface StepRecord extends StepLabel {
  /** The name of the step, or of the job if it has only one. */
  readonly name: string;
  /** Present if the step is one of a dataset. Then its name is the line that the user wrote. */
  readonly description?: StepDescription;
  /** See `StepStarted.cacheReason`. */
  readonly cacheReason?: string;
  readonly state: "running" | "succeeded" | "failed" | "cancelled";
  /** When the step started, counted from the submission of the run. */
  readonly startMs: number;
  readonly elapsedMs: number;
  readonly maps: number;
  readonly reduces: number;
  /** `AttemptRow.slot` numbers the slots of all these workers consecutively, in this order. */
  readonly workers: readonly { readonly name: string; readonly slots: number }[];
  /** See `unpackAttempts`. Base64 in JSON. */
  readonly attempts: Uint8Array;
  readonly counters: Counters["task"];
  /** The summed counters of the failed attempts. `counters` does not include them. */
  readonly failedCounters?: Counters["task"];
  /** For a dataset: summed over the attempts that have succeeded. */
  readonly operators?: readonly OperatorMetrics[];
  /** The reduce input of each partition. Empty if no map has ended. */
  readonly partitions: {
    readonly records: readonly number[];
    readonly bytes: readonly number[];
  };
  /** The keys with the most records, the largest first; up to ten. */
  readonly keys: readonly HotKey[];
  /** The record that took longest, if one took ten seconds or more. */
  readonly slowestRecord?: {
    readonly phase: "map" | "reduce";
    readonly task: number;
    readonly elapsedMs: number;
    readonly record: RecordOrigin | undefined;
  };
  /** Failed and lost attempts, one entry for each message. */
  readonly failures: readonly FailureGroup[];
}

export interface HotKey {
  /** As text, cut to 200 characters. Absent if it is longer than 4 KB, or records are left out. */
  readonly key?: string;
  readonly records: number;
  readonly partition: number;
}

/** Attempts that ended with the same message. */
export interface FailureGroup {
  /** The failure of the last of these attempts. */
  readonly failure: Failure;
  readonly attempts: readonly FailedAttempt[];
  /** The number of all attempts with this message; `attempts` has the last hundred. */
  readonly count: number;
}

export interface FailedAttempt {
  readonly phase: "map" | "reduce";
  readonly task: number;
  readonly attempt: number;
  /** Whether the task ran again. */
  readonly retry: boolean;
}
