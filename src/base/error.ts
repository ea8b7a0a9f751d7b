/**
 * The error class for all expected failures. The message says what could not be done, why, and what
 * to do. The code is stable, so that programs can check it. Sheaf never shows a stack trace of its
 * own code for these errors.
 */

/**
 * Stable names of the expected failures.
 *
 * - `USAGE`: the command or call is wrong, such as a flag, a number or an impossible path
 * - `JOB_INVALID`: the job file cannot be loaded or does not define a job
 * - `INPUT_MISSING`: an input file does not exist, or a glob matches nothing
 * - `INPUT_UNREADABLE`: an input cannot be read, for example because the operating system, S3 or
 *   HDFS rejects it
 * - `INPUT_CHANGED`: an input file was shortened, replaced or overwritten during the run
 * - `INPUT_CORRUPT`: an input file ends too early or fails its own checksum
 * - `RECORD_INVALID`: a record of the input cannot be decoded
 * - `RECORD_TOO_LARGE`: a line, a file, a key or a value is larger than its limit
 * - `OUTPUT_EXISTS`: the output folder already has data
 * - `OUTPUT_FAILED`: the output cannot be written, for example because the operating system, S3 or
 *   HDFS rejects it
 * - `NO_SPACE`: the disk is full
 * - `STORE_DENIED`: S3 or HDFS denied access: the credentials are missing or wrong, or lack a
 *   permission
 * - `STORE_UNREACHABLE`: S3 or HDFS did not answer, or only with errors, in all tries
 * - `VALUE_INVALID`: a codec cannot encode a value that the job emitted
 * - `USER_CODE`: a function of the job threw an error
 * - `TASK_TIMEOUT`: a function of the job made no progress for too long
 * - `THREAD_DIED`: a function of the job ended its thread
 * - `TOO_MANY_BAD_RECORDS`: more records failed than the run may skip
 * - `REGION_CORRUPT`: intermediate data does not match its checksum or length
 * - `DATA_IN_USE`: another process owns the data folder of a master
 * - `DATA_MISMATCH`: the data folder of a master belongs to another member, cluster or version
 * - `DATA_FAILED`: the data folder of a master cannot be read or written; the process must end
 * - `CANCELLED`: the run was cancelled
 * - `CLUSTER_UNREACHABLE`: no master answered in time, or Spark has not started or has ended
 * - `SPARK_FAILED`: Spark has given up the job, for example because its executors keep dying
 * - `ACCESS_DENIED`: the cluster refused a certificate or a token, or it lacks a permission
 * - `NOT_LEADER`: this master is not the leader; `data.leader` names the leader, if it is known
 * - `NOT_FOUND`: the cluster has no job, bundle or service with this name
 * - `REGION_UNAVAILABLE`: intermediate data cannot be fetched from the worker that should have it
 * - `MESSAGE_INVALID`: a message between client, master and worker is not valid
 * - `LIMIT_REACHED`: a message is too large, or a machine has too much load
 */
export type ErrorCode =
  | "USAGE"
  | "JOB_INVALID"
  | "INPUT_MISSING"
  | "INPUT_UNREADABLE"
  | "INPUT_CHANGED"
  | "INPUT_CORRUPT"
  | "RECORD_INVALID"
  | "RECORD_TOO_LARGE"
  | "OUTPUT_EXISTS"
  | "OUTPUT_FAILED"
  | "NO_SPACE"
  | "STORE_DENIED"
  | "STORE_UNREACHABLE"
  | "VALUE_INVALID"
  | "USER_CODE"
  | "TASK_TIMEOUT"
  | "THREAD_DIED"
  | "TOO_MANY_BAD_RECORDS"
  | "REGION_CORRUPT"
  | "DATA_IN_USE"
  | "DATA_MISMATCH"
  | "DATA_FAILED"
  | "CANCELLED"
  | "CLUSTER_UNREACHABLE"
  | "SPARK_FAILED"
  | "ACCESS_DENIED"
  | "NOT_LEADER"
  | "NOT_FOUND"
  | "REGION_UNAVAILABLE"
  | "MESSAGE_INVALID"
  | "LIMIT_REACHED";

/** Facts about an error, besides its message; every field is plain data. */
export type ErrorData = Readonly<Record<string, string | number | boolean | undefined>>;

/**
 * An expected failure: the error that `run()` and the functions of this package throw. The message
 * says what could not be done, why, and what to do. Programs should check `code`. Any other error
 * is a bug in Sheaf, or was thrown by your own callback.
 *
 * @example
 * ```ts
 * import { run, SheafError } from "sheaf";
 *
 * try {
 *   await run("./word-count.ts", { inputs: ["missing.txt"], output: "out" });
 * } catch (error) {
 *   if (error instanceof SheafError && error.code === "INPUT_MISSING") console.error(error.message);
 * }
 * ```
 */
export class SheafError extends Error {
  override readonly name = "SheafError";
  /** Identifies the failure. Codes stay the same in later versions; messages may change. */
  readonly code: ErrorCode;
  /** Facts about the failure, if there are any: a path, a number, a limit. */
  readonly data: ErrorData;

  constructor(
    code: ErrorCode,
    message: string,
    options: { data?: ErrorData; cause?: unknown } = {},
  ) {
    super(message, options.cause === undefined ? undefined : { cause: options.cause });
    this.code = code;
    this.data = options.data ?? {};
  }
}

/**
 * `instanceof` also accepts errors of another copy of Sheaf in the process (see
 * `one-in-process.ts`).
 */
Object.defineProperty(SheafError, Symbol.hasInstance, {
  value(this: unknown, thrown: unknown): boolean {
    if (this === SheafError && thrown instanceof Error && thrown.name === "SheafError") return true;
    return Function.prototype[Symbol.hasInstance].call(this as () => void, thrown);
  },
});

/** The error for a wrong call: a flag, an option or an argument. */
export function usage(message: string, cause?: unknown): SheafError {
  return new SheafError("USAGE", message, { cause });
}

/** The error for a job that is defined wrongly. */
export function jobInvalid(message: string, cause?: unknown): SheafError {
  return new SheafError("JOB_INVALID", message, { cause });
}

/** The message of anything that was thrown. */
export function messageOf(thrown: unknown): string {
  return thrown instanceof Error ? thrown.message : String(thrown);
}

/** The code of a failed system call (`ENOENT`, `ENOSPC`, ...); undefined for other errors. */
export function systemCodeOf(thrown: unknown): string | undefined {
  const code = thrown instanceof Error ? (thrown as { readonly code?: unknown }).code : undefined;
  return typeof code === "string" ? code : undefined;
}
