/**
 * Formats shares and ratios. `src/base` does the same for counts, sizes and durations, also for the
 * command line.
 */

import { withCommas } from "../../../base/wording/numbers.ts";

/** Formats a share: `37 %`, `< 1 %`. */
export function percent(share: number): string {
  return share > 0 && share < 0.01 ? "< 1 %" : `${Math.round(100 * share)} %`;
}

/** Formats a ratio that is followed by "times": `1.3`, `377`. */
export function times(ratio: number): string {
  return ratio < 9.95 ? ratio.toFixed(1) : withCommas(ratio);
}

/** The largest value; 0 if there are none. `Math.max(...values)` fails for very many values. */
export function largest(values: readonly number[]): number {
  return values.reduce((most, value) => Math.max(most, value), 0);
}
