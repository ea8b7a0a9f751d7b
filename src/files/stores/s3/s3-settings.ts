/**
 * The limits of S3 requests: tries, waits and timeouts. Two of them can be set by environment
 * variables, for endpoints that are far away or slow.
 */

import type { RetryPolicy } from "../../../base/backoff.ts";
import { policyOf, shortened, stallMsOf } from "../request-limits.ts";

export interface S3Settings {
  /** The retries of requests while tasks run. They cover an outage of half a minute. */
  readonly policy: RetryPolicy;
  /** A request without progress for this time is sent again. */
  readonly stallMs: number;
}

let settings: S3Settings | undefined;

/**
 * The limits, including those from the environment. @throws SheafError `USAGE` for an invalid
 * variable.
 */
export function s3Settings(): S3Settings {
  settings ??= readSettings(process.env);
  return settings;
}

/** The retries of requests before the first task runs. */
export function planningPolicy(): RetryPolicy {
  return shortened(s3Settings().policy);
}

/** See `s3Settings`. */
export function readSettings(env: Readonly<Record<string, string | undefined>>): S3Settings {
  return {
    policy: policyOf("AWS_MAX_ATTEMPTS", env.AWS_MAX_ATTEMPTS),
    stallMs: stallMsOf("SHEAF_S3_TIMEOUT", env.SHEAF_S3_TIMEOUT),
  };
}
