/**
 * Retries calls that may succeed later: a limited number of tries, with exponential backoff and
 * random jitter, so that a thousand tasks do not retry at the same moment.
 *
 * What always holds: randomness and time are passed in, so that a test can control them.
 */

import { setTimeout } from "node:timers/promises";

/** The number of tries, and the waits between them. */
export interface RetryPolicy {
  readonly triesMax: number;
  /** The longest wait after the first failure. It doubles with each further failure. */
  readonly firstWaitMs: number;
  /** The longest wait after any failure. */
  readonly waitMsMax: number;
}

/** The source of randomness and waits. */
export interface RetryClock {
  /** In [0, 1). */
  random(): number;
  /** Resolves after this time; rejects at once when the signal aborts. */
  wait(ms: number, signal?: AbortSignal): Promise<void>;
}

/** Real random numbers and waits. */
export const REAL_RETRY_CLOCK: RetryClock = {
  random: Math.random,
  wait: (ms, signal) => setTimeout(ms, undefined, signal === undefined ? {} : { signal }),
};

/** Waits; if the signal aborts, throws the signal's own reason. */
export async function pause(clock: RetryClock, ms: number, signal?: AbortSignal): Promise<void> {
  try {
    await clock.wait(ms, signal);
  } catch (thrown) {
    signal?.throwIfAborted();
    throw thrown;
  }
}

/**
 * The wait before the next try: a random time up to a bound that doubles with each failure ("full
 * jitter").
 */
export function waitMs(failures: number, policy: RetryPolicy, random: number): number {
  const bound = Math.min(policy.waitMsMax, policy.firstWaitMs * 2 ** (failures - 1));
  return Math.ceil(bound * random);
}

/** The options of `retrying`. */
export interface RetryOptions {
  readonly policy: RetryPolicy;
  readonly retryClock: RetryClock;
  /** Whether another try may help. */
  readonly isTransient: (thrown: unknown) => boolean;
  /** The wait that the server has asked for. The random wait is added to it. */
  readonly askedMs?: (thrown: unknown) => number | undefined;
  readonly signal?: AbortSignal;
}

/**
 * Repeats a call until it succeeds. Throws its error if that is permanent, or after the last try.
 */
export async function retrying<T>(
  call: (failures: number) => Promise<T>,
  { policy, retryClock, isTransient, askedMs, signal }: RetryOptions,
): Promise<T> {
  for (let failures = 0; ;) {
    try {
      return await call(failures);
    } catch (thrown) {
      failures++;
      const isOver = failures >= policy.triesMax || signal?.aborted === true;
      if (isOver || !isTransient(thrown)) throw thrown;
      const randomMs = waitMs(failures, policy, retryClock.random());
      await retryClock.wait((askedMs?.(thrown) ?? 0) + randomMs, signal);
    }
  }
}

/** Converts seconds or an HTTP date to a wait in milliseconds; undefined for anything else. */
export function retryAfterMs(value: unknown, nowMs: number): number | undefined {
  if (typeof value !== "number" && typeof value !== "string") return undefined;
  if (String(value).trim() === "") return undefined;
  const seconds = Number(value);
  const ms = Number.isNaN(seconds) ? Date.parse(String(value)) - nowMs : seconds * 1000;
  return Number.isNaN(ms) ? undefined : Math.max(0, ms);
}
