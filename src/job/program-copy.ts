/**
 * A program may define a job and run it in one file. Threads load that file as a bundle, so they
 * execute a copy of the program, which calls `run()` again. In a copy, `run()` starts nothing: it
 * only tells the loader of the copy which job the program runs. This file connects the two.
 */

import { oneInProcess } from "../base/one-in-process.ts";
import { definedIn } from "./defined-in.ts";

/** What a module exports, by name. */
export type Exports = Readonly<Record<string, unknown>>;

/** The outcome of loading a module, whichever comes first: its exports, or its call of `run()`. */
export type Evaluated = { readonly exports: Exports } | { readonly runs: object };

interface Copy {
  /** Settles once: every load gets the same result, and a later call of `run()` changes nothing. */
  readonly evaluated: Promise<Evaluated>;
  readonly runs: (job: object) => void;
}

/** The loaded copies, by module URL. */
const copies = new Map<string, Copy>();
/** For each file of a program, the first of its jobs that was passed to `run()`. */
const firstRuns = oneInProcess("first runs of files", () => new Map<string, object>());

/**
 * Evaluates the module at `address`, which may be a copy of a program; `load` imports it. If a copy
 * awaits its own `run()`, its evaluation never ends, no matter how often it is imported. So the
 * call of `run()` already settles the result.
 */
export function evaluateCopy(address: string, load: () => Promise<Exports>): Promise<Evaluated> {
  const known = copies.get(address);
  if (known !== undefined) return known.evaluated;
  let runs: Copy["runs"] = () => undefined;
  const evaluated = new Promise<Evaluated>((resolve, reject) => {
    runs = (job) => resolve({ runs: job });
    load().then((exports) => resolve({ exports }), reject);
  });
  copies.set(address, { evaluated, runs });
  return evaluated;
}

/**
 * Records that `run()` was called with a job. Returns true if a copy of a program called it. Then
 * `run()` must not start the job.
 */
export function noteRun(job: object): boolean {
  const file = definedIn(job);
  if (file === undefined) return false;
  const copy = copies.get(file);
  copy?.runs(job);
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
