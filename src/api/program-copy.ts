/**
 * The file that `sheaf run` gets may be a program that calls `run()` with its own job. Each thread
 * then executes a copy of that program. In a copy, `run()` starts nothing: it only tells the loader
 * which job the program runs.
 */

import { countAnew, definedIn } from "./defined-in.ts";

/** What a module exports, by name. */
export type Exports = Readonly<Record<string, unknown>>;

/** The outcome of loading a module, whichever comes first: its exports, or its call of `run()`. */
export type Evaluated = { readonly exports: Exports } | { readonly runs: object };

/** The latest copy of each module, by its URL: what to call when that copy calls `run()`. */
const copies = new Map<string, (job: object) => void>();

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

/** Returns true if a copy of a program passes this job to `run()`, which must then not start it. */
export function noteRun(job: object): boolean {
  const copy = copies.get(definedIn(job) ?? "");
  copy?.(job);
  return copy !== undefined;
}
