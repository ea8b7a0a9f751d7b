/** Rule `slow-worker`: the maps of one worker took longer than those of the others. */

import { median } from "../../base/wording/numbers.ts";
import type { Finding } from "../finding.ts";
import { type StepFacts, timesInWords } from "./step-facts.ts";

const RATIO_MIN = 1.3;
/** With fewer maps on a worker, their median depends on chance. */
const MAPS_MIN = 5;

export function findSlowWorker({ step, maps, runMs }: StepFacts): Finding | undefined {
  const { workers } = step;
  if (workers.length < 2) return undefined;
  const times = timesByWorker(workers, maps);
  const medians = times.map((own) => (own.length < MAPS_MIN ? 0 : median(own)));
  const slowest = medians.indexOf(Math.max(...medians));
  const others = medians.filter((ms, index) => index !== slowest && ms > 0);
  const ratio = medians[slowest]! / median(others);
  if (others.length === 0 || ratio < RATIO_MIN) return undefined;
  return {
    rule: "slow-worker",
    // The time that the run would have saved if this worker had been as fast as the others.
    costMs: ((step.description ? step.elapsedMs : runMs) * (1 - 1 / ratio)) / workers.length,
    remark: `slow: ${workers[slowest]!.name}`,
    sentences: [
      [{ strong: `${workers[slowest]!.name} was ${timesInWords(ratio)} times slower at maps.` }],
      ["Other programs on that machine, its disk or its cooling may be the cause."],
    ],
  };
}

/** Returns the durations of the successful map attempts, grouped by worker. */
function timesByWorker(
  workers: StepFacts["step"]["workers"],
  maps: StepFacts["maps"],
): readonly number[][] {
  const workerOfSlot = workers.flatMap(({ slots }, worker) =>
    Array.from({ length: slots }, () => worker),
  );
  const times: number[][] = workers.map(() => []);
  for (const { slot, runMs, gcMs, outcome } of maps) {
    if (outcome === "succeeded") times[workerOfSlot[slot] ?? 0]!.push(runMs + gcMs);
  }
  return times;
}
