/**
 * A program may define a job and run it in one file. Threads load a part of that file as a bundle,
 * so they execute a copy of the program, which calls `run()` again. In a copy, `run()` starts
 * nothing: it only tells the loader of the copy which job the program runs. This file connects the
 * two.
 */

import { oneInProcess } from "../base/one-in-process.ts";
import { countAnew, definedIn } from "./defined-in.ts";

/** What a module exports, by name. */
export type Exports = Readonly<Record<string, unknown>>;

/** The outcome of loading a module, whichever comes first: its exports, or its call of `run()`. */
export type Evaluated = { readonly exports: Exports } | { readonly runs: object };

/** The latest copy of each module, by its URL: what to call when that copy calls `run()`. */
const copies = new Map<string, (job: object) => void>();
/** For each file of a program, the first of its jobs that was passed to `run()`. */
const firstRuns = oneInProcess("first runs of files", () => new Map<string, object>());

/**
 * Evaluates the module at `address`, which may be a copy of a program; `load` does that. If a copy
 * awaits its own `run()`, its evaluation never ends. So its first call of `run()` already settles
 * the result. Only one evaluation of an address may be unsettled at a time.
 */
export function evaluateCopy(address: string, load: () => Promise<Exports>): Promise<Evaluated> {
  return new Promise<Evaluated>((resolve, reject) => {
    countAnew(address);
    copies.set(address, (job) => resolve({ runs: job }));
    load().then((exports) => resolve({ exports }), reject);
  });
}

/**
 * Records that `run()` was called with a job. Returns true if a copy of a program called it. Then
 * `run()` must not start the job.
 */
export function noteRun(job: object): boolean {
  const file = definedIn(job);
  if (file === undefined) return false;
  const copy = copies.get(file);
  copy?.(job);
  if (copy === undefined && !firstRuns.has(file)) firstRuns.set(file, job);
  return copy !== undefined;
}

/**
 * Whether this is the first job of its file that the program runs. A copy of the program reports
 * only the job of its first call of `run()`.
 */
export function isFirstRun(job: object): boolean {
  const file = definedIn(job);
  return file !== undefined && firstRuns.get(file) === job;
}
