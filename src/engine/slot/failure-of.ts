/**
 * Converts an attempt's error to plain data. The result names the record that caused it and, if the
 * user's code threw it, the line in the user's source.
 */

import type { Failure } from "../../api/results/failure.ts";
import { type ErrorCode, messageOf, SheafError } from "../../base/error.ts";
import type { JobBundle } from "../bundle/job-bundle.ts";
import { describeUserError } from "../bundle/user-error.ts";
import { tailOf } from "../task/attempt-log.ts";
import {
  FinalFailure,
  isCausedByRecord,
  makerOf,
  RecordFailure,
  rootCauseOf,
  TooManyBadRecords,
} from "../task/record-failure.ts";

/** `log` is the attempt's console output. */
export function failureOf(thrown: unknown, bundle: JobBundle | undefined, log = ""): Failure {
  const record = thrown instanceof RecordFailure ? thrown.origin : undefined;
  const root = rootCauseOf(thrown);
  const calls = thrown instanceof FinalFailure ? thrown.calls : 1;
  const { message, stack, codeFrame } =
    bundle === undefined || isSelfExplanatory(root)
      ? { message: messageOf(root), stack: "", codeFrame: undefined }
      : describeUserError(root, bundle, makerOf(thrown));
  return {
    kind: "failed",
    code: codeOf(thrown),
    message: calls === 1 ? message : `${message}\n  after ${calls} calls`,
    stack,
    codeFrame,
    record,
    logTail: tailOf(log),
  };
}

/** The failure of an attempt whose code calls `process.exit(code)`, with the line of the call. */
export function exitFailure(
  code: number | string | null | undefined,
  bundle: JobBundle | undefined,
): Failure {
  const words = `The job's code called process.exit(${code ?? ""}).`;
  return failureOf(new SheafError("THREAD_DIED", words), bundle);
}

/**
 * Whether the message alone explains the error. No line of the job's code causes a full disk or a
 * damaged file.
 */
function isSelfExplanatory(root: unknown): boolean {
  return root instanceof SheafError && root.code !== "THREAD_DIED" && !isCausedByRecord(root);
}

function codeOf(thrown: unknown): ErrorCode {
  if (thrown instanceof TooManyBadRecords) return "TOO_MANY_BAD_RECORDS";
  const root = rootCauseOf(thrown);
  return root instanceof SheafError ? root.code : "USER_CODE";
}
