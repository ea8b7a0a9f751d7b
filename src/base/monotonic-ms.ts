/** The engine's own clock, for code that runs for each record. */

import { performance } from "node:perf_hooks";

const PROTOTYPE: Partial<typeof performance> = Object.getPrototypeOf(performance);

/**
 * `performance.now()`. In a run with a cache that function is observed, and each call costs a look at
 * the stack. The prototype's method is not.
 */
export function monotonicMs(): number {
  return (PROTOTYPE.now ?? performance.now).call(performance);
}
