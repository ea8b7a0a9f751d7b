/**
 * Turns a slot's answer into the message for the leader: a result without local paths, or a failure
 * of the right kind (the job's own code, or this machine).
 */

import { relative } from "node:path";
import { zeroTaskCounters } from "../../api/results/counters.ts";
import { failureInWords, mayBeFaultOfMachine } from "../../api/results/failure.ts";
import { SheafError } from "../../base/error.ts";
import { ATTEMPT_LOG_BYTES_MAX } from "../../base/limits.ts";
import { cut } from "../../base/wording/cut.ts";
import { withCommas } from "../../base/wording/numbers.ts";
import type { SlotAnswer } from "../../engine/slot/slot-message.ts";
import type { AnyTaskResult } from "../../engine/task/task-spec.ts";
import { TASK_FILES_BYTES_MAX } from "../rpc/limits.ts";
import type { AnyAttemptRef } from "../rpc/wire/attempt.ts";
import { columnsOf } from "../rpc/wire/region.ts";
import { listedBytes, type ReportedOutput, type ReportedResult } from "../rpc/wire/result.ts";
import type { AttemptEnd } from "./ended-attempts.ts";
import { boundedFailure, boundedResult } from "./report-bounds.ts";

type Succeeded = Extract<SlotAnswer, { readonly type: "succeeded" }>;
type Failed = Extract<SlotAnswer, { readonly type: "failed" }>;
type FailedEnd = Extract<AttemptEnd, { readonly type: "attempt-failed" }>;

/** The message for an attempt that succeeded. */
export function successEnd(
  attempt: AnyAttemptRef,
  { result, leftRunning }: Succeeded,
): Extract<AttemptEnd, { readonly type: "attempt-succeeded" }> {
  const reported = boundedResult({
    leftRunning,
    ...resultWithoutOutput(result),
    output: outputOf(result),
  });
  return { type: "attempt-succeeded", attempt, result: reported };
}

/** The error for a result whose list of files does not fit a message. */
export function tooManyFiles(result: AnyTaskResult): SheafError | undefined {
  const files = result.kind === "sample" ? undefined : result.files;
  if (files === undefined || listedBytes(files) <= TASK_FILES_BYTES_MAX) return undefined;
  return new SheafError(
    "LIMIT_REACHED",
    `The task has written ${withCommas(files.length)} files, and their names do not fit a message ` +
      "to the masters. Give partitionBy fields with fewer or shorter values.",
  );
}

function resultWithoutOutput(
  result: AnyTaskResult,
): Omit<ReportedResult, "leftRunning" | "output"> {
  if (result.kind !== "sample") return result;
  const counters = { task: zeroTaskCounters(), user: {} };
  return { counters, spills: 0, bad: [], skipped: 0, lastSkipped: undefined, log: "" };
}

function outputOf(result: AnyTaskResult): ReportedOutput {
  switch (result.kind) {
    case "sample":
      return { kind: "sample", boundaries: result.boundaries };
    case "map":
      return { kind: "map", regions: columnsOf(result.output.regions) };
    case "reduce":
      return result.written ?? { kind: "files" };
  }
}

/**
 * The message for an attempt that failed in its slot. If the failure concerns one of the worker's
 * own files, the attempt is lost, not failed: it does not count against the job's code.
 */
export function failureEnd(
  attempt: AnyAttemptRef,
  { failure, fatal, path, log }: Failed,
  workFolder: string,
): FailedEnd {
  const isWorkerFile = path !== undefined && isBelow(workFolder, path);
  return {
    type: "attempt-failed",
    attempt,
    failure: boundedFailure(isWorkerFile ? { ...failure, kind: "lost" } : failure),
    fatal: fatal && !isWorkerFile && !mayBeFaultOfMachine(failure.code),
    log: cut(log, ATTEMPT_LOG_BYTES_MAX),
  };
}

/**
 * The message for an attempt that could not start the job's code, because this worker lacks
 * something that the attempt needs. An error that is a bug is rethrown.
 */
export function lostEnd(attempt: AnyAttemptRef, thrown: unknown): FailedEnd {
  if (!(thrown instanceof SheafError)) throw thrown;
  const isJobError = thrown.code === "JOB_INVALID" || thrown.code === "MESSAGE_INVALID";
  const kind = isJobError ? "failed" : "lost";
  const failure = boundedFailure(failureInWords(kind, thrown.code, thrown.message));
  return { type: "attempt-failed", attempt, failure, fatal: isJobError, log: "" };
}

/**
 * The message for an attempt after which its job cannot go on: the job has thrown an uncaught
 * error, has called emit after the end of an attempt, or has a result that cannot be reported.
 */
export function fatalEnd(attempt: AnyAttemptRef, error: SheafError): FailedEnd {
  const failure = boundedFailure(failureInWords("failed", error.code, error.message));
  return { type: "attempt-failed", attempt, failure, fatal: true, log: "" };
}

function isBelow(folder: string, path: string): boolean {
  const pathInFolder = relative(folder, path);
  return pathInFolder !== "" && !pathInFolder.startsWith("..");
}
