/** Rejects surplus arguments, which JavaScript would drop silently. Jobs are not type-checked. */

import { jobInvalid } from "../base/error.ts";
import { show } from "../base/wording/show.ts";

/** @throws SheafError `JOB_INVALID` if an argument after the first `count` is defined. */
export function checkMethodArity(call: string, given: ArrayLike<unknown>, count: number): void {
  for (let index = count; index < given.length; index++) {
    if (given[index] === undefined) continue;
    const allowed = ["no arguments", "one argument"][count] ?? `at most ${count} arguments`;
    throw jobInvalid(`${call} takes ${allowed}, so it cannot use ${show(given[index])}.`);
  }
}

/**
 * The same for a function that can be a callback. `list.map(f)` adds an index and the list, and
 * `Array.from(list, f)` adds an index.
 */
export function checkArity(call: string, given: ArrayLike<unknown>, count: number): void {
  const isCallback = Number.isInteger(given[1]) && (given.length === 2 || Array.isArray(given[2]));
  if (!isCallback) checkMethodArity(call, given, count);
}
