/** How the engine calls a `map` that waits for something external, such as a server. */

import { jobInvalid, type SheafError } from "../base/error.ts";
import { show } from "../base/wording/show.ts";
import { checkNames } from "./format-options.ts";

/**
 * How `map` is called when it waits for something external, such as a server: concurrency, retries
 * and rate limiting.
 *
 * The output is the same as with sequential calls. A call's records and counter updates take effect
 * after the call has succeeded, in input order.
 *
 * `perSecond` applies to the whole run, and `concurrency` to each task. Files of up to 64 MB have a
 * single map task, unless `--map-tasks` asks for more. With `partition: range()`, `map` is first
 * called for a sample of the records, one at a time.
 *
 * @example
 * ```ts
 * import { defineJob, identity, int, string, text } from "sheaf";
 *
 * // The status of each address, asked for 16 at a time.
 * export default defineJob({
 *   input: text(),
 *   intermediate: { key: string(), value: int() },
 *   calls: { concurrency: 16, perSecond: 50 },
 *   async map(_position, url, emit) {
 *     if (!URL.canParse(url)) return;
 *     const response = await fetch(url);
 *     if (response.status >= 500) throw new Error("The server failed.", { cause: response });
 *     emit(url, response.status);
 *   },
 *   reduce: identity,
 * });
 * ```
 */
export interface CallOptions {
  /** The number of concurrent `map` calls, from 1 to 1,000; 8 by default. */
  readonly concurrency?: number;
  /**
   * The number of retries per record, from 0 to 100; 4 by default. After that, the job fails, or
   * skips the record with `--skip-bad-records`.
   *
   * The first wait is up to 1 s, and each further one up to twice as long, at most 30 s. If the
   * error has the response of a server, as `cause` or `response`, its `Retry-After` is honoured,
   * up to an hour. A `retryAfter` of the error, in seconds, has the same effect.
   *
   * Permanent errors are not retried: a response with a status from 400 to 499, except 408, 425 and
   * 429; a value that a codec rejects; and mistakes in the code, which throw a `ReferenceError`, or
   * a `TypeError` without a cause.
   */
  readonly retries?: number;
  /** The maximum number of calls per second, retries included; unlimited by default. */
  readonly perSecond?: number;
}

/** `CallOptions` with the defaults filled in. */
export interface CallSettings {
  readonly concurrency: number;
  readonly retries: number;
  readonly perSecond: number;
}

/**
 * Checks the options.
 *
 * @throws SheafError `JOB_INVALID` for unknown or invalid ones.
 */
export function callSettings(
  options: CallOptions,
  otherNames: readonly string[] = [],
): CallSettings {
  if (typeof options !== "object" || options === null) {
    throw jobInvalid(`"calls" must be an object, such as { concurrency: 8 }.`);
  }
  checkNames("calls", options, ["concurrency", "retries", "perSecond", ...otherNames]);
  const { concurrency = 8, retries = 4, perSecond = Number.POSITIVE_INFINITY } = options;
  checkWhole("concurrency", concurrency, 1, 1000);
  checkWhole("retries", retries, 0, 100);
  if (typeof perSecond !== "number" || !(perSecond >= 0.001)) {
    throw refuse("perSecond", perSecond, "a number, such as 50 or 0.5");
  }
  return { concurrency, retries, perSecond };
}

function checkWhole(name: string, value: unknown, least: number, most: number): void {
  if (Number.isInteger(value) && (value as number) >= least && (value as number) <= most) return;
  const range = `from ${least} to ${most === 1000 ? "1,000" : most}`;
  throw refuse(name, value, `an integer ${range}`);
}

function refuse(name: string, value: unknown, what: string): SheafError {
  return jobInvalid(`calls cannot take ${name} ${show(value)}: it must be ${what}.`);
}
