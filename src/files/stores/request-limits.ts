/** The tries and timeouts of requests to remote stores, which environment variables may set. */

import type { RetryPolicy } from "../../base/backoff.ts";
import { usage } from "../../base/error.ts";
import { parseDurationMs } from "../../base/wording/duration.ts";

const TRIES_DEFAULT = 10;
const TRIES_LIMIT = 100;
const STALL_MS_DEFAULT = 30_000;
/** Fewer tries while the user waits, so that a mistyped address is reported soon. */
const PLANNING_TRIES_MAX = 4;

/** The retries while tasks run. They cover an outage of half a minute. @throws `USAGE`. */
export function policyOf(variable: string, text: string | undefined): RetryPolicy {
  const triesMax = text === undefined ? TRIES_DEFAULT : Number(text);
  if (Number.isInteger(triesMax) && triesMax >= 1 && triesMax <= TRIES_LIMIT) {
    return { triesMax, firstWaitMs: 100, waitMsMax: 20_000 };
  }
  throw usage(`${variable} is "${text}"; it must be an integer from 1 to ${TRIES_LIMIT}.`);
}

/** The retries before the first task runs, and after the last one. */
export function shortened(policy: RetryPolicy): RetryPolicy {
  return { ...policy, triesMax: Math.min(policy.triesMax, PLANNING_TRIES_MAX) };
}

/** A request without progress for this time is sent again. @throws `USAGE`. */
export function stallMsOf(variable: string, text: string | undefined): number {
  const stallMs = text === undefined ? STALL_MS_DEFAULT : parseDurationMs(text);
  if (stallMs !== undefined && stallMs >= 1) return stallMs;
  throw usage(`${variable} is "${text}"; it must be a duration such as 30s.`);
}
