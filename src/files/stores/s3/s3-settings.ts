/**
 * The limits of S3 requests: tries, waits and timeouts. Two of them can be set by environment
 * variables, for endpoints that are far away or slow.
 */

import type { RetryPolicy } from "../../../base/backoff.ts";
import { SheafError } from "../../../base/error.ts";
import { parseDurationMs } from "../../../base/wording/duration.ts";

export interface S3Settings {
  /** The retries of requests while tasks run. They cover an outage of half a minute. */
  readonly policy: RetryPolicy;
  /** A request without progress for this time is sent again. */
  readonly stallMs: number;
}

const TRIES_DEFAULT = 10;
const TRIES_LIMIT = 100;
/** Fewer tries while a job is planned, so that a mistyped endpoint is reported soon. */
const PLANNING_TRIES_MAX = 4;
const FIRST_WAIT_MS = 100;
const WAIT_MS_MAX = 20_000;
const STALL_MS_DEFAULT = 30_000;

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
  const { policy } = s3Settings();
  return { ...policy, triesMax: Math.min(policy.triesMax, PLANNING_TRIES_MAX) };
}

/** See `s3Settings`. */
export function readSettings(env: Readonly<Record<string, string | undefined>>): S3Settings {
  const { AWS_MAX_ATTEMPTS, SHEAF_S3_TIMEOUT } = env;
  const triesMax = AWS_MAX_ATTEMPTS === undefined ? TRIES_DEFAULT : Number(AWS_MAX_ATTEMPTS);
  if (!Number.isInteger(triesMax) || triesMax < 1 || triesMax > TRIES_LIMIT) {
    throw new SheafError(
      "USAGE",
      `AWS_MAX_ATTEMPTS is "${AWS_MAX_ATTEMPTS}"; it must be a whole number from 1 to ${TRIES_LIMIT}.`,
    );
  }
  const stallMs =
    SHEAF_S3_TIMEOUT === undefined ? STALL_MS_DEFAULT : parseDurationMs(SHEAF_S3_TIMEOUT);
  if (stallMs === undefined || stallMs < 1) {
    throw new SheafError(
      "USAGE",
      `SHEAF_S3_TIMEOUT is "${SHEAF_S3_TIMEOUT}"; it must be a duration such as 30s.`,
    );
  }
  return { policy: { triesMax, firstWaitMs: FIRST_WAIT_MS, waitMsMax: WAIT_MS_MAX }, stallMs };
}
