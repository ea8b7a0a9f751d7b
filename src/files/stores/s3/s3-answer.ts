/**
 * Classifies the errors of S3 requests: their code and status, and whether a retry may help. AWS's
 * library throws errors of many shapes, and only this file inspects them.
 */

import { SheafError, systemCodeOf } from "../../../base/error.ts";
import { Stalled } from "../../../base/stall-watch.ts";

/** S3 error codes that allow a retry, in addition to the HTTP statuses below. */
const TRANSIENT_CODES = new Set([
  "ConditionalRequestConflict",
  "Error", // the library's code for a refusal whose text was cut off
  "InternalError",
  "OperationAborted",
  "RequestLimitExceeded",
  "RequestTimeTooSkewed", // the library corrects its clock by the answer
  "RequestTimeout",
  "ServiceUnavailable",
  "SlowDown",
  "Throttling",
  "ThrottlingException",
  "UnknownError", // the library also uses this code for a refusal whose text was cut off
]);
/** The library reports `NotFound` for a 404 to a HEAD request, whose answer has no body. */
const ABSENT_CODES = new Set(["NoSuchKey", "NoSuchUpload", "NotFound"]);
const TRANSIENT_STATUSES = new Set([408, 429, 500, 502, 503, 504]);
/** Connection errors after which a retry may succeed. */
const CONNECTION_CODES = new Set([
  "EAI_AGAIN",
  "ECONNABORTED",
  "ECONNREFUSED",
  "ECONNRESET",
  "EHOSTUNREACH",
  "ENETUNREACH",
  "ENOTFOUND",
  "EPIPE",
  "ERR_STREAM_PREMATURE_CLOSE",
  "ETIMEDOUT",
]);

/** The answer of an endpoint is incomplete or cannot be understood. */
export class BrokenAnswer extends Error {
  override readonly name = "BrokenAnswer";
}

/** An error that the endpoint answered. */
export class S3Refusal extends Error {
  override readonly name = "S3Refusal";
  /**
   * The error code: `NoSuchKey`, `SlowDown`, ...; `NotFound` for a HEAD request, whose answer has
   * no body.
   */
  readonly code: string;
  /** The HTTP status. */
  readonly status: number;
  /** The region of the bucket, if the answer names it. */
  readonly region: string | undefined;

  constructor(code: string, status: number, region: string | undefined) {
    super(`${status} ${code}`);
    this.code = code;
    this.status = status;
    this.region = region;
  }
}

/** The shape of the library's errors. */
interface LibraryError {
  readonly name?: string;
  readonly Code?: string;
  readonly Region?: string;
  readonly $metadata?: { readonly httpStatusCode?: number };
  readonly $response?: {
    readonly statusCode?: number;
    readonly headers?: Readonly<Record<string, string | undefined>>;
  };
}

/**
 * Converts an error of the library to an error that does not contain the request. The request's
 * headers hold the session token, which would be shown whenever the error is printed.
 */
export function withoutRequest(thrown: unknown): unknown {
  if (!(thrown instanceof Error)) return thrown;
  const { Code, name = "", Region, $metadata, $response } = thrown as LibraryError;
  const status = $metadata?.httpStatusCode ?? $response?.statusCode;
  if (status !== undefined) {
    const region = Region ?? $response?.headers?.["x-amz-bucket-region"];
    return new S3Refusal(Code ?? name, status, region);
  }
  if (!("$metadata" in thrown || "$response" in thrown)) return thrown;
  const bare = new Error(thrown.message);
  return Object.assign(bare, { name, code: connectionCode(thrown) ?? systemCodeOf(thrown) });
}

/** The S3 error code; undefined if the endpoint answered no error. */
export function answerCode(thrown: unknown): string | undefined {
  return thrown instanceof S3Refusal ? thrown.code : undefined;
}

/** The HTTP status of an error answer; undefined if there was no answer. */
export function httpStatusOf(thrown: unknown): number | undefined {
  return thrown instanceof S3Refusal ? thrown.status : undefined;
}

/** The system's code for a failed connection: `ECONNREFUSED`, ... */
export function connectionCode(thrown: unknown): string | undefined {
  const code = systemCodeOf(thrown);
  if (code !== undefined && CONNECTION_CODES.has(code)) return code;
  // If a name has several addresses, Node wraps the error of each.
  if (thrown instanceof AggregateError) return thrown.errors.map(connectionCode).find(Boolean);
  return thrown instanceof Error && thrown.cause !== undefined
    ? connectionCode(thrown.cause)
    : undefined;
}

/** Whether the request timed out. */
export function isTimeout(thrown: unknown): boolean {
  return thrown instanceof Stalled || (thrown instanceof Error && thrown.name === "TimeoutError");
}

/** Whether the same request may succeed a moment later. */
export function isTransient(thrown: unknown): boolean {
  // A `SheafError` is thrown only after all retries.
  if (thrown instanceof SheafError) return false;
  if (thrown instanceof BrokenAnswer || isTimeout(thrown)) return true;
  if (connectionCode(thrown) !== undefined) return true;
  const status = httpStatusOf(thrown);
  if (status === undefined) return isUnreadable(thrown);
  // An error with a 2xx status means that the body was truncated, or contains an error.
  return (
    status < 300 || TRANSIENT_STATUSES.has(status) || TRANSIENT_CODES.has(answerCode(thrown) ?? "")
  );
}

/** The connection ended in the middle of an answer. Node reports this only in the message. */
function isUnreadable(thrown: unknown): boolean {
  return thrown instanceof Error && /^aborted$|socket hang up/.test(thrown.message);
}

/** Whether the endpoint does not support conditional writes. Older servers do not. */
export function isNotImplemented(thrown: unknown): boolean {
  return httpStatusOf(thrown) === 501 || answerCode(thrown) === "NotImplemented";
}

/** Whether the object or the upload does not exist. A missing bucket is a different error. */
export function isAbsent(thrown: unknown): boolean {
  return ABSENT_CODES.has(answerCode(thrown) ?? "");
}

/** Whether the condition of a request does not hold. */
export function isConditionFailed(thrown: unknown): boolean {
  return httpStatusOf(thrown) === 412;
}
