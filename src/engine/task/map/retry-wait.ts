/**
 * Repeats a call of `map` that failed, if it may succeed later. It waits as long as the server asks
 * for in `Retry-After`, or a random time that doubles with each failure.
 */

import { type RetryPolicy, retryAfterMs, waitMs } from "../../../base/backoff.ts";
import { SheafError } from "../../../base/error.ts";
import { isCausedByRecord } from "../record-failure.ts";

const POLICY: RetryPolicy = {
  triesMax: Number.POSITIVE_INFINITY,
  firstWaitMs: 1000,
  waitMsMax: 30_000,
};
/** If a server asks for a longer wait, the call is not repeated. */
const RETRY_AFTER_MS_MAX = 60 * 60 * 1000;
/** The statuses from 400 to 499 after which the same request may succeed later. */
const TEMPORARY = new Set([408, 425, 429]);

/** The fields of a response, as `fetch` and other libraries name them. */
interface ResponseLike {
  readonly status?: unknown;
  readonly statusCode?: unknown;
  readonly headers?: unknown;
}

/**
 * Repeats a call until it succeeds. Throws its error after `retries` retries, or if a retry would
 * not help. `pause` waits before each retry.
 */
export async function callAgain<T>(
  retries: number,
  call: () => T | Promise<T>,
  pause: (ms: number) => Promise<unknown>,
): Promise<T> {
  for (let failures = 1; ; failures++) {
    try {
      return await call();
    } catch (error) {
      const mayRepeat = failures <= retries && isCausedByRecord(error);
      const ms = mayRepeat ? retryWaitMs(error, failures, Math.random()) : undefined;
      if (ms === undefined) throw error;
      await pause(ms);
    }
  }
}

/**
 * How long to wait before the call is made again; undefined if that would not help. `failures` is
 * how often it has failed, and `random` a number in [0, 1).
 */
export function retryWaitMs(thrown: unknown, failures: number, random: number): number | undefined {
  if (isPermanent(thrown)) return undefined;
  const error = (thrown ?? {}) as { cause?: unknown; response?: unknown; retryAfter?: unknown };
  const response = [error.response, error.cause, error].find(isResponse);
  const status = Number(response?.status ?? response?.statusCode);
  if (status >= 400 && status < 500 && !TEMPORARY.has(status)) return undefined;
  const askedMs = retryAfterMs(error.retryAfter ?? headerOf(response?.headers), Date.now());
  if (askedMs === undefined) return waitMs(failures, POLICY, random);
  return askedMs > RETRY_AFTER_MS_MAX ? undefined : askedMs;
}

/** Mistakes in the job, which another call would only repeat. */
function isPermanent(thrown: unknown): boolean {
  if (thrown instanceof SheafError || thrown instanceof ReferenceError) return true;
  // `fetch` throws a TypeError with a cause for a connection that fails.
  return thrown instanceof TypeError && thrown.cause === undefined;
}

function isResponse(value: unknown): value is ResponseLike {
  if (typeof value !== "object" || value === null) return false;
  return "status" in value || "statusCode" in value;
}

/** Reads `Retry-After` from a `Headers` object or a plain object. */
function headerOf(headers: unknown): unknown {
  if (typeof headers !== "object" || headers === null) return undefined;
  const { get } = headers as { get?: unknown };
  if (typeof get === "function") return get.call(headers, "retry-after") as unknown;
  return Object.entries(headers).find(([name]) => name.toLowerCase() === "retry-after")?.[1];
}
