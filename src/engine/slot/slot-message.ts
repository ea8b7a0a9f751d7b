/**
 * The messages between the main thread and a slot's thread. They are plain data.
 */

import type { InputFile } from "../../api/input.ts";
import type { RawParams } from "../../api/params.ts";
import type { Counters } from "../../api/results/counters.ts";
import type { Failure } from "../../api/results/failure.ts";
import type { PathUse } from "../../base/used-paths.ts";
import type { JobBundle } from "../bundle/job-bundle.ts";
import type { AttemptMetrics } from "../task/attempt-metrics.ts";
import type { SharedValue } from "../task/step-code.ts";
import type { AnyTaskResult, AnyTaskSpec } from "../task/task-spec.ts";
import type { NondeterministicCall } from "./nondeterminism-watch.ts";

/** The data that a thread is started with. */
export interface SlotData {
  /** The shared memory in which the thread reports its progress (see `ProgressCells`). */
  readonly progress: SharedArrayBuffer;
  /** How much of the heap the job's objects may fill. */
  readonly heapMiB: number;
}

/** The job whose attempts a slot runs. */
export interface SlotJob {
  readonly bundle: JobBundle;
  /** Which of the bundle's definitions is the job, if that has been determined. */
  readonly definitionIndex?: number | undefined;
  readonly params: RawParams;
  readonly taskTimeoutMs: number;
  readonly hasCache?: boolean;
  /** For each input, a file that the thread may open while it waits for its first task. */
  readonly firstFiles?: readonly (InputFile | undefined)[];
  /** The job's `process.env`. If undefined, the job sees the environment of this process. */
  readonly environment?: Readonly<Record<string, string>>;
}

/** Main thread to slot. */
export type SlotRequest =
  /** The job that will probably come. None of its code may run yet, and it has no source map. */
  | { readonly type: "expect"; readonly bundle: JobBundle }
  | ({ readonly type: "load" } & SlotJob)
  | { readonly type: "run"; readonly spec: AnyTaskSpec; readonly sharesValues?: boolean }
  /** Without a value, the thread makes it. `isWanted` answers its offer to share that. */
  | {
      readonly type: "shared";
      readonly key: string;
      readonly value: SharedValue | undefined;
      readonly isWanted?: boolean;
    }
  | { readonly type: "close-resources" };

/** From a slot: the engine is loaded, the job opens its first resource, or all are closed. */
export type ThreadReport =
  | { readonly type: "started" }
  /** A sample may have left state behind, so no task may run in this thread. */
  | { readonly type: "tainted" }
  | { readonly type: "uses"; readonly use: PathUse; readonly paths: readonly string[] }
  | { readonly type: "shared-wanted" | "shared-offered" | "shared-failed"; readonly key: string }
  | { readonly type: "shared-made"; readonly key: string; readonly value: SharedValue }
  | { readonly type: "resource-opened" }
  | { readonly type: "resources-closed"; readonly error: string | undefined };

/** How an attempt ended, and the time and memory that it used. */
export type SlotAnswer = AttemptAnswer & { readonly metrics: AttemptMetrics };

/** The metrics that the thread measures. The main thread adds the elapsed time. */
export type MeasuredInThread = Omit<AttemptMetrics, "elapsedMs">;

export type AttemptAnswer =
  | {
      readonly type: "succeeded";
      readonly result: AnyTaskResult;
      /** The kinds of timers, requests or sockets that the job's code left running. */
      readonly leftRunning: readonly string[];
      /** Present only if the spec sets `reportsNondeterminism`. */
      readonly nondeterministicCalls?: readonly NondeterministicCall[];
    }
  | {
      readonly type: "failed";
      readonly failure: Failure;
      readonly fatal: boolean;
      /** The engine's counters at the time of the failure, as far as they are known. */
      readonly counters: Counters["task"];
      /** The file that could not be read or written, if that was the cause. */
      readonly path: string | undefined;
      /** The console output of the job's code. `failure` contains only the end of it. */
      readonly log: string;
    };

/** Slot to main thread: one answer per `run`, or a report that the thread is ending. */
export type SlotReport = { readonly measured: MeasuredInThread } & (
  | AttemptAnswer
  /** The thread is ending. `failure` contains the reason, but not the record. */
  | {
      readonly type: "died";
      readonly failure: Failure;
      readonly fatal: boolean;
      /** Whether the record that the attempt was processing may be the cause. */
      readonly blamesRecord: boolean;
      readonly log: string;
    }
);
