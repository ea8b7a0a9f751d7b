/**
 * The messages between the client and the task runners (Node processes on Spark's executors). Spark
 * and Sheaf's Python code carry them as text, and do not read them. Both ends are the same version
 * of Sheaf, because the client sends its own code to the executors.
 */

import type { Split } from "../api/input.ts";
import type { Counters } from "../api/results/counters.ts";
import type { Failure, SkippedRecord } from "../api/results/failure.ts";
import type { StepLabel } from "../api/results/report.ts";
import type { Settings } from "../base/settings.ts";
import type { StepOutput } from "../engine/plan/step-output.ts";
import type { JobFailure, Phase } from "../engine/scheduler/state.ts";
import type { AttemptMetrics } from "../engine/task/attempt-metrics.ts";
import type {
  KeyCount,
  MapResult,
  ReduceResult,
  SampleResult,
  SampleWindow,
} from "../engine/task/task-spec.ts";
import type { RunRegion } from "../files/commit/region.ts";

/** The settings for all tasks of a run, sent as a Spark broadcast. */
export interface SparkJobSetup {
  /** Identifies the run. */
  readonly run: string;
  /** The job's code, from `packBundle`. */
  readonly bundle: Uint8Array;
  /** The job's parameters, from `packParams`. */
  readonly params: Uint8Array;
  /** The variables of `--env`. */
  readonly environment: Readonly<Record<string, string>>;
  /** Environment variables that apply only if the executor does not set them itself. */
  readonly defaults: Readonly<Record<string, string>>;
  readonly settings: Settings;
  /** How many tasks run at once in one executor. */
  readonly executorSlots: number;
  /** How many tasks run at once in all executors. */
  readonly slots: number;
  /** Undefined if the client does not listen for status messages. */
  readonly status: StatusAddress | undefined;
}

/** Where runners send status messages while tasks run. */
export interface StatusAddress {
  readonly host: string;
  readonly port: number;
  /** The pre-shared key for TLS. */
  readonly key: Uint8Array;
}

/** Both ends prove that they have the key, and need no certificate. */
export const STATUS_TLS = {
  ciphers: "ECDHE-PSK-CHACHA20-POLY1305",
  maxVersion: "TLSv1.2",
} as const;

/** The settings for all tasks of a step, sent as a Spark broadcast. */
export interface SparkStepSetup {
  readonly label: StepLabel;
  /** See `StepPlan.work`. */
  readonly work: string | undefined;
  /** See `StepPlan.cache`. */
  readonly cache?: string | undefined;
  readonly mapTasks: number;
  readonly partitions: number;
  readonly previous: Readonly<Record<string, number>>;
  readonly skippedMax: number;
  /** How many bad records earlier steps have skipped. */
  readonly skipped: number;
  readonly boundaries: readonly Uint8Array[] | undefined;
  /** See `StepPlan.runs`. */
  readonly runs: readonly RunRegion[] | undefined;
  readonly output: StepOutput;
}

/** The input of a map or sample task. A reduce task gets its input from Spark's shuffle. */
export type TaskInput =
  | { readonly kind: "map"; readonly split: Split }
  | { readonly kind: "sample"; readonly windows: readonly SampleWindow[] };

/** Identifies one Spark task attempt. Sheaf may retry within it, so it has one or more attempts. */
export interface SparkTask {
  readonly label: StepLabel;
  readonly phase: Phase;
  readonly task: number;
  /** Spark's task attempt id, which is unique in the application. */
  readonly sparkId: number;
  readonly runner: RunnerName;
}

/** Identifies a task runner. */
export interface RunnerName {
  readonly id: string;
  readonly host: string;
  /** Spark's id of the executor. */
  readonly executor: string;
}

/** Announces the start or the end of an attempt. `atMs` is a time on the runner's own clock. */
export type AttemptNote = { readonly atMs: number } & (
  | { readonly type: "started" }
  | {
      readonly type: "succeeded";
      readonly metrics: AttemptMetrics;
      readonly counters: Counters["task"];
      readonly keys: readonly KeyCount[] | undefined;
    }
  | {
      readonly type: "failed";
      readonly metrics: AttemptMetrics | undefined;
      readonly counters: Counters["task"] | undefined;
      readonly failure: Failure;
      readonly retry: boolean;
      readonly log: string;
    }
);

/** The progress of a running attempt. */
export interface RunnerProgress {
  readonly records: number;
  readonly bytes: number;
  readonly spills: number;
  /** The current record, and how long the attempt has been stuck on it. */
  readonly record: { readonly ordinal: number; readonly elapsedMs: number } | undefined;
}

/** A message from a runner directly to the client. Only displays and the history depend on it. */
export type StatusMessage = { readonly sparkTask: SparkTask } & (
  | { readonly type: "note"; readonly note: AttemptNote }
  | { readonly type: "progress"; readonly progress: RunnerProgress }
);

/** A runner sends this if it cannot close a resource of the job. */
export interface RunnerWarning {
  readonly type: "warning";
  readonly message: string;
}

/** The final report of a task. Spark carries it to the client. */
export interface TaskReport {
  readonly sparkTask: SparkTask;
  /** All notes of the task, in case the client has not received them directly. */
  readonly notes: readonly AttemptNote[];
  readonly atMs: number;
  /** The records that were skipped because attempts had failed at them. */
  readonly skip: readonly SkippedRecord[];
  readonly end: TaskEnd;
}

export type TaskEnd =
  | Succeeded
  | { readonly type: "sampled"; readonly boundaries: SampleResult["boundaries"] }
  | { readonly type: "failed"; readonly jobFailure: JobFailure }
  /** An error that needs no further description ends the job. */
  | { readonly type: "job-error"; readonly failure: Pick<Failure, "code" | "message"> }
  /** A reduce task did nothing, because a map task has failed. */
  | { readonly type: "abandoned" };

export interface Succeeded {
  readonly type: "succeeded";
  readonly result: Omit<MapResult, "output"> | ReduceResult;
  /** The number in the name of the file that a reduce task has written. */
  readonly file: number;
  /** The total shuffle data that a map task has sent, or a reduce task has received. */
  readonly regions: { readonly records: number; readonly bytes: number };
  readonly leftRunning: readonly string[];
}

/** Encodes a message as one line of JSON. Bytes become base64. */
export function encode(message: unknown): string {
  const text = JSON.stringify(message, function (this: Record<string, unknown>, name, value) {
    // For a Buffer, `value` is already the result of its `toJSON`.
    const original = this[name];
    if (!(original instanceof Uint8Array)) return value;
    const { buffer, byteOffset, length } = original;
    return { $bytes: Buffer.from(buffer, byteOffset, length).toString("base64") };
  });
  // Some versions of Node end a line at these characters.
  return text.replaceAll("\u2028", "\\u2028").replaceAll("\u2029", "\\u2029");
}

export function decode<Message>(text: string): Message {
  return JSON.parse(text, (_name, value) =>
    typeof value?.$bytes === "string" ? Buffer.from(value.$bytes, "base64") : value,
  );
}

const LOST = /SHEAF-LOST:([\w-]+):END/;

/**
 * A task throws an exception with this text to make Spark retry it on another machine. The text
 * begins with the message, which the Spark UI shows. It ends with the encoded report, which the
 * client reads if Spark gives up.
 */
export function lostText(message: string, report: TaskReport): string {
  return `${message}\nSHEAF-LOST:${Buffer.from(encode(report)).toString("base64url")}:END`;
}

/** The report in an error of Spark, if there is one. */
export function lostReport(sparkError: string): TaskReport | undefined {
  const packed = LOST.exec(sparkError)?.[1];
  return packed === undefined ? undefined : decode(Buffer.from(packed, "base64url").toString());
}
