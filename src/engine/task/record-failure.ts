/**
 * Errors that carry the record at which they occurred. Attempts throw them when the user's
 * function, or the decoding of a record, fails.
 */

import type { RecordReader, Segment, Split } from "../../api/input.ts";
import type { RecordOrigin } from "../../api/results/failure.ts";
import { AssertionError } from "../../base/assert.ts";
import { messageOf, SheafError } from "../../base/error.ts";
import { RECORD_EXCERPT_CHARS_MAX } from "../../base/limits.ts";
import { isPiece } from "../../formats/source/piece.ts";

/** `cause` is the original error. */
export class RecordFailure extends Error {
  override readonly name = "RecordFailure";
  readonly origin: RecordOrigin;

  constructor(origin: RecordOrigin, cause: unknown) {
    super(messageOf(cause), { cause });
    this.origin = origin;
  }
}

/** A record that cannot be decoded. Another attempt would fail too. */
export class UndecodableRecord extends RecordFailure {}

/** Every call of `map` failed for this record. No retry is left, or a retry would not help. */
export class FinalFailure extends RecordFailure {
  readonly calls: number;

  constructor(origin: RecordOrigin, cause: unknown, calls: number) {
    super(origin, cause);
    this.calls = calls;
  }
}

/**
 * The first bad record beyond the number that the job may skip. Another attempt would fail at the
 * same record.
 */
export class TooManyBadRecords extends RecordFailure {}

/**
 * An error of a function that processes many records at once: a combiner, or a partitioner of
 * combined records. No single record caused it, so skipping one would not help.
 */
export class SharedFailure extends Error {
  override readonly name = "SharedFailure";
  /** The function whose result was invalid; undefined if the function threw. */
  readonly madeBy: ((...args: never[]) => unknown) | undefined;

  constructor(cause: unknown, madeBy?: (...args: never[]) => unknown) {
    super(messageOf(cause), { cause });
    this.madeBy = madeBy;
  }
}

/** A `SharedFailure` that another attempt would only repeat. */
export class FinalSharedFailure extends SharedFailure {}

/**
 * A broken file. It counts as one bad record, because it is unknown which of its contents are
 * intact.
 */
export class BrokenFile extends SheafError {
  constructor(cause: SheafError) {
    super("INPUT_CORRUPT", cause.message, { data: cause.data, cause });
  }
}

/** Wraps a function so that its errors are not blamed on a record. */
export function withSharedFailures<A extends unknown[], R>(
  call: (...args: A) => R,
): (...args: A) => R {
  return (...args) => {
    try {
      return call(...args);
    } catch (error) {
      throw new SharedFailure(error);
    }
  };
}

/** The original error, without the errors that wrap it. */
export function rootCauseOf(thrown: unknown): unknown {
  const isWrapped = thrown instanceof RecordFailure || thrown instanceof SharedFailure;
  return isWrapped ? rootCauseOf(thrown.cause) : thrown;
}

/** If one of the job's functions caused the error by an invalid result, returns that function. */
export function makerOf(thrown: unknown): SharedFailure["madeBy"] {
  if (thrown instanceof SharedFailure && thrown.madeBy !== undefined) return thrown.madeBy;
  const isWrapped = thrown instanceof RecordFailure || thrown instanceof SharedFailure;
  return isWrapped ? makerOf(thrown.cause) : undefined;
}

/** Errors that would also occur in another attempt on the same machine. */
const FATAL_CODES = new Set([
  "NO_SPACE",
  "OUTPUT_FAILED",
  "STORE_DENIED",
  "INPUT_MISSING",
  "INPUT_UNREADABLE",
  "INPUT_CHANGED",
  "INPUT_CORRUPT",
  "JOB_INVALID",
  "USAGE",
]);

/** Whether trying again is pointless. */
export function isFatal(thrown: unknown): boolean {
  if (thrown instanceof TooManyBadRecords || thrown instanceof UndecodableRecord) return true;
  if (thrown instanceof FinalFailure || thrown instanceof FinalSharedFailure) return true;
  const root = rootCauseOf(thrown);
  return (
    root instanceof AssertionError || (root instanceof SheafError && FATAL_CODES.has(root.code))
  );
}

/** Whether a record caused the error, so that skipping it would help. */
export function isCausedByRecord(thrown: unknown): boolean {
  if (thrown instanceof AssertionError || thrown instanceof SharedFailure) return false;
  if (!(thrown instanceof SheafError) || thrown instanceof BrokenFile) return true;
  return (
    thrown.code === "RECORD_INVALID" ||
    thrown.code === "RECORD_TOO_LARGE" ||
    thrown.code === "VALUE_INVALID" ||
    thrown.code === "USER_CODE"
  );
}

/**
 * The origin of the reader's current record, for messages. It never throws, because it is called
 * while an error is handled.
 */
export function originOf(
  reader: RecordReader<unknown, unknown>,
  split: Split,
  ordinal: number,
  hasExcerpt = true,
): RecordOrigin {
  try {
    const { path, fileIndex, offset } = reader.position;
    const segment = split.segments.find(({ file }) => file.index === fileIndex);
    const excerpt = hasExcerpt ? reader.excerpt(RECORD_EXCERPT_CHARS_MAX) : "";
    return {
      ordinal,
      file: segment === undefined ? path : shownPath(segment, path),
      offset,
      excerpt,
    };
  } catch {
    return { ordinal, file: "", offset: 0, excerpt: "" };
  }
}

/** The path of the record's file, which may be inside an archive. */
function shownPath({ file, run }: Segment, name: string): string {
  // Users cannot open these two by a path: an earlier step's run file is removed at the end, and a
  // piece of a `source()` input is not a file.
  if (run !== undefined || isPiece(file)) return file.name;
  return name.startsWith(`${file.name}/`) ? file.path + name.slice(file.name.length) : file.path;
}
