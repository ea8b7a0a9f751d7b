/** Converts the answer of a slot into the `EndedAttempt` that the run's recorder stores. */

import type { AttemptLabel } from "../api/context.ts";
import type { SlotAnswer } from "../engine/slot/slot-message.ts";
import type { EndedAttempt } from "../history/attempt-recorder.ts";

/**
 * `isKilled` means that the result is discarded, because the attempt mapped a record that had been
 * given to another task.
 */
export function recordedEnd(
  { phase, task, attempt }: AttemptLabel,
  answer: SlotAnswer,
  isKilled: boolean,
): EndedAttempt {
  // Object spread would add almost 1% to the time of an empty task.
  const { metrics } = answer;
  if (answer.type === "failed") {
    const { failure, counters } = answer;
    return { phase, task, attempt, metrics, outcome: failure.kind, counters };
  }
  const { result } = answer;
  if (isKilled || result.kind === "sample")
    return { phase, task, attempt, metrics, outcome: "killed" };
  const [outcome, counters] = ["succeeded", result.counters.task] as const;
  return result.kind === "map"
    ? { phase, task, attempt, metrics, outcome, counters, regions: result.output.regions }
    : { phase, task, attempt, metrics, outcome, counters, keys: result.keys };
}
