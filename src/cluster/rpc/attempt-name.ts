/**
 * The names of an attempt: as a key of a map, as the name of a file, and in messages for people.
 */

import type { AnyAttemptRef } from "./wire/attempt.ts";

/** A unique key for the attempt. */
export function attemptKey(ref: AnyAttemptRef): string {
  return `${ref.job}/${attemptFileName(ref)}`;
}

/**
 * The attempt's name within its job. It is safe as a file name, because all ids are checked when
 * they arrive.
 */
export function attemptFileName({ phase, task, attempt }: AnyAttemptRef): string {
  return `${phase}-${task}-${attempt}`;
}

/** For people: `map task 3 (attempt 0, job j-1)`. */
export function attemptInWords({ job, phase, task, attempt }: AnyAttemptRef): string {
  return `${phase} task ${task} (attempt ${attempt}, job ${job})`;
}
