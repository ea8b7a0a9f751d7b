/** The warning for a `repeat` that has reached its limit before its condition has ended it. */

import { withCommas } from "../../../base/wording/numbers.ts";

export function unconverged(times: number, condition: "while" | "until", place = ""): string {
  const state = condition === "while" ? "still gives records" : "is still false";
  return (
    `repeat()${place && ` at ${place}`} has not converged: "${condition}" ${state} after round ` +
    `${withCommas(times)}. The result is that of this round. Raise "times" to continue.`
  );
}
