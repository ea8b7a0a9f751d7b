/** Answers of simulated slots. */

import { zeroTaskCounters } from "../../src/api/results/counters.ts";
import type { Failure } from "../../src/api/results/failure.ts";
import type { SlotAnswer } from "../../src/engine/slot/slot-message.ts";
import type { AttemptMetrics } from "../../src/engine/task/attempt-metrics.ts";

const NO_TIME = { elapsedMs: 0, fetchMs: 0, gcMs: 0, writeMs: 0 };
export const NO_METRICS: AttemptMetrics = { ...NO_TIME, memoryBytes: 0, spills: 0 };

export function failedAnswer(failure: Failure): SlotAnswer {
  const known = { counters: zeroTaskCounters(), metrics: NO_METRICS, path: undefined, log: "" };
  return { type: "failed", failure, fatal: false, ...known };
}
