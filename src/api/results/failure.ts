/**
 * A failure of an attempt: what went wrong, in whose code, and at which record. It is plain data,
 * so that it can be sent to other threads and machines.
 */

import type { ErrorCode } from "../../base/error.ts";

/** Why an attempt ended without a result. Events of type `attempt-failed` have one. */
export interface Failure {
  /** `failed`: the job's code threw an error. `lost`: the attempt ended for any other reason. */
  readonly kind: "failed" | "lost";
  readonly code: ErrorCode;
  /** The error as text: `TypeError: Cannot read properties of undefined (reading 'x')`. */
  readonly message: string;
  /** The stack frames in the user's code, at their source positions, one per line. */
  readonly stack: string;
  /** The source line that failed, with the lines around it and a caret, if it is known. */
  readonly codeFrame: string | undefined;
  /** The record that the attempt was processing, if any. */
  readonly record: RecordOrigin | undefined;
  /** The last lines that the attempt wrote to the console. */
  readonly logTail: string;
}

/** A failure whose message is known, but not its code frame or record. */
export function failureInWords(kind: Failure["kind"], code: ErrorCode, message: string): Failure {
  const unknown = { codeFrame: undefined, record: undefined } as const;
  return { kind, code, message, stack: "", logTail: "", ...unknown };
}

const MACHINE_CODES: ReadonlySet<ErrorCode> = new Set([
  "NO_SPACE",
  "OUTPUT_FAILED",
  "INPUT_MISSING",
  "INPUT_UNREADABLE",
  "STORE_DENIED",
]);

/**
 * Whether the attempt's machine may have caused a failure. The task may succeed on another machine,
 * so in a job on several machines such a failure is never immediately fatal.
 */
export function mayBeFaultOfMachine(code: ErrorCode): boolean {
  return MACHINE_CODES.has(code);
}

/**
 * Identifies the record that an attempt was processing: an input record, or a group of a reduce
 * task.
 */
export interface RecordOrigin {
  /** The index of the record within its task, from 0. A task's `skip` list holds such indices. */
  readonly ordinal: number;
  /**
   * The path of the input file. In a later pipeline step, it describes the previous step's
   * partition instead. Empty for a group.
   */
  readonly file: string;
  /**
   * The offset of the record in its file, or the record's index in the partition; 0 for a group. An
   * offset counts bytes, unless `JobStarted.offsetUnit` names another unit.
   */
  readonly offset: number;
  /** The text of the record, or of the group's key, truncated to 200 characters. */
  readonly excerpt: string;
}

/** A record that failed twice and will be skipped, with the message of its second failure. */
export interface SkippedRecord {
  readonly ordinal: number;
  readonly error: string;
}

/** A skipped record or group; `_bad/` has a line for each. */
export interface BadRecord extends Omit<RecordOrigin, "ordinal"> {
  /** See `RecordOrigin.ordinal`. Absent if another machine has sent the record. */
  readonly ordinal?: number;
  readonly phase: "map" | "reduce";
  readonly task: number;
  /** The bytes of the record in the file; undefined if there are more than Sheaf keeps. */
  readonly content: Uint8Array | undefined;
  readonly error: string;
}
