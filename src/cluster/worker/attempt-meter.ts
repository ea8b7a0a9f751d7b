/**
 * Measures how an attempt spends its time on the worker, in addition to what its thread measures.
 *
 *     begin ── a reduce waits for maps ── it fetches their last regions ── its thread runs ── end
 */

import { type Counters, TASK_COUNTERS } from "../../api/results/counters.ts";
import type { Clock } from "../../base/clock.ts";
import type { AttemptMetrics } from "../../engine/task/attempt-metrics.ts";
import type { KeyCount } from "../../engine/task/task-spec.ts";
import type { ReportedMetrics } from "../rpc/wire/metrics.ts";

export class AttemptMeter {
  readonly #clock: Pick<Clock, "nowMs">;
  readonly #slot: number;
  readonly #beganMs: number;
  #waitMs = 0;
  #fetchMs = 0;

  /** Starts to measure an attempt that runs in this slot. */
  constructor(clock: Pick<Clock, "nowMs">, slot: number) {
    this.#clock = clock;
    this.#slot = slot;
    this.#beganMs = clock.nowMs();
  }

  /**
   * Measures how long a reduce waits for its regions. `locatedMs` is called afterwards, and returns
   * the time at which the last map ended. The time before that is waiting; the rest is fetching.
   */
  async whileFetching<T>(regions: Promise<T>, locatedMs: () => number): Promise<T> {
    const sinceMs = this.#clock.nowMs();
    const fetched = await regions;
    const nowMs = this.#clock.nowMs();
    const waitedMs = Math.min(nowMs, Math.max(sinceMs, locatedMs()));
    this.#waitMs += waitedMs - sinceMs;
    this.#fetchMs += nowMs - waitedMs;
    return fetched;
  }

  /**
   * Returns the metrics when the attempt ends. `inThread` has the metrics of its last execution in
   * the slot's thread, and `keys` is `ReduceResult.keys`. `counters` is given only if the attempt
   * failed.
   */
  metrics(
    inThread: AttemptMetrics,
    keys: readonly KeyCount[] = [],
    counters?: Counters["task"],
  ): ReportedMetrics {
    const { fetchMs, gcMs, writeMs, memoryBytes, spills, operators } = inThread;
    return {
      slot: this.#slot,
      elapsedMs: Math.round(this.#clock.nowMs() - this.#beganMs),
      waitMs: Math.round(this.#waitMs),
      fetchMs: Math.round(this.#fetchMs + fetchMs),
      gcMs: Math.round(gcMs),
      writeMs: Math.round(writeMs),
      memoryBytes,
      spills,
      endedAgoMs: 0,
      keys,
      ...(operators && { operators }),
      ...(counters && { counters: rounded(counters) }),
    };
  }
}

/** In the middle of a split, a byte count may be an estimate, but messages allow only integers. */
function rounded(counters: Counters["task"]): Counters["task"] {
  const whole = { ...counters };
  for (const name of TASK_COUNTERS) whole[name] = Math.max(0, Math.round(counters[name]) || 0);
  return whole;
}
