/**
 * Calls the functions of a job that run while it is planned: `times`, `until`, `located`, `pieces`,
 * and `input` and `output` if they are functions. Their errors are reported with the line of the
 * user's code.
 */

import { AssertionError } from "../../base/assert.ts";
import { SheafError } from "../../base/error.ts";
import type { JobBundle } from "../bundle/job-bundle.ts";
import { describeUserError, formatUserError } from "../bundle/user-error.ts";
import { interruptible, signalsDelivered } from "./interruptible.ts";

/** Calls a function of the job. `name` is its name in error messages. Throws `USER_CODE`. */
export function callJobFunction<T>(bundle: JobBundle, name: string, call: () => T): T {
  try {
    return call();
  } catch (thrown) {
    throw jobFailure(bundle, name, thrown);
  }
}

/** Converts an error from a function of the job to the error that the user sees. */
export function jobFailure(bundle: JobBundle, name: string, thrown: unknown): unknown {
  if (thrown instanceof AssertionError) return thrown;
  const code = thrown instanceof SheafError ? thrown.code : "USER_CODE";
  if (code === "CANCELLED") return thrown;
  const text = formatUserError(describeUserError(thrown, bundle));
  return new SheafError(code, `The job's "${name}" function threw.\n\n${text}`, { cause: thrown });
}

/**
 * Like `callJobFunction`, but for a main thread, where Ctrl-C ends the call. The result is wrapped
 * in a list, so that `await` does not unwrap a returned promise. Most callers must reject a promise
 * as a result.
 */
export async function callInterruptibly<T>(
  bundle: JobBundle,
  name: string,
  call: () => T,
): Promise<readonly [T]> {
  // The signals of the caller's program are its own business.
  if (bundle.isLive) return [callJobFunction(bundle, name, call)];
  await signalsDelivered();
  return [callJobFunction(bundle, name, () => interruptible(call))];
}
