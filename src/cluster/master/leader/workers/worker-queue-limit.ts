/**
 * Decides how many attempts may queue at a worker whose slots are all busy. A task of a few
 * milliseconds ends before the leader can log the next assignment, so its slot would be idle half
 * of the time. A worker that runs only such maps therefore gets a few more in advance, and starts
 * them itself.
 *
 * When all maps are completed, a short reduce may wait behind another one, and fetches its regions
 * meanwhile. While maps are left, nothing may wait behind a reduce: it could be a map whose output
 * that reduce needs. If a reduce waits for a slot, nothing else may wait at that worker
 * (`scheduler/plan/free-slots.ts`).
 */

import type { JobId } from "../../../../base/ids.ts";
import type { AttemptSpeeds } from "../../../../engine/scheduler/liveness/attempt-speeds.ts";
import {
  type AttemptState,
  idleCount,
  type Phase,
  type SchedulerState,
} from "../../../../engine/scheduler/state.ts";

/**
 * Maps that take longer than this on average do not queue: they get the first free slot of any
 * worker.
 */
const SHORT_MS = 50;
/**
 * Reduces that take longer than this on average do not queue, because the idle time between two of
 * them is negligible.
 */
const SHORT_REDUCE_MS = 1000;
/** The most reduces that wait for one slot. */
const REDUCES_PER_SLOT_MAX = 1;
/**
 * Reduces queue only while at least this many of them are idle for each slot of the cluster. The
 * last ones get the first free slot of any worker.
 */
const REDUCES_LEFT_PER_SLOT_MIN = 2;
/** Attempts that must have ended before their average counts. */
const DURATIONS_MIN = 16;
/** The most work that may wait for one slot. */
const WAIT_MS_MAX = 2 * SHORT_MS;
/** The most attempts that may wait for one slot. The worker accepts at least as many. */
const WAITING_PER_SLOT_MAX = 8;

/** Valid for one round of planning, because it caches limits that depend on the task durations. */
export class WorkerQueueLimit {
  readonly #state: Pick<SchedulerState, "active" | "workers">;
  readonly #speeds: Pick<AttemptSpeeds, "durationsMs">;
  /** For each job: how many attempts may wait for a slot that runs one of its maps, or reduces. */
  readonly #waitingPerSlot = { map: new Map<JobId, number>(), reduce: new Map<JobId, number>() };

  constructor(
    state: Pick<SchedulerState, "active" | "workers">,
    speeds: Pick<AttemptSpeeds, "durationsMs">,
  ) {
    this.#state = state;
    this.#speeds = speeds;
  }

  /**
   * How many attempts may wait at a worker with this number of slots and these running attempts.
   */
  of(slots: number, running: ReadonlySet<AttemptState>): number {
    if (running.size < slots) return 0;
    let waitingMax = WAITING_PER_SLOT_MAX;
    for (const { job, phase } of running) {
      waitingMax = Math.min(waitingMax, this.#waitingBehind(job, phase));
    }
    return slots * waitingMax;
  }

  #waitingBehind(job: JobId, phase: Phase): number {
    const known = this.#waitingPerSlot[phase];
    let waitingMax = known.get(job);
    if (waitingMax === undefined) {
      waitingMax = phase === "map" ? this.#behindMaps(job) : this.#behindReduces(job);
      known.set(job, waitingMax);
    }
    return waitingMax;
  }

  #behindMaps(job: JobId): number {
    const averageMs = averageOf(this.#speeds.durationsMs(job, "map"));
    return averageMs <= SHORT_MS ? Math.floor(WAIT_MS_MAX / averageMs) : 0;
  }

  #behindReduces(id: JobId): number {
    const job = this.#state.active.get(id);
    if (job === undefined || job.map.completed < job.map.count) return 0;
    const leftMin = REDUCES_LEFT_PER_SLOT_MIN * this.#state.workers.slots;
    if (idleCount(job.reduce) < leftMin) return 0;
    const averageMs = averageOf(this.#speeds.durationsMs(id, "reduce"));
    return averageMs <= SHORT_REDUCE_MS ? REDUCES_PER_SLOT_MAX : 0;
  }
}

/** The average duration. Infinite if it is not known yet. */
function averageOf(durationsMs: readonly number[]): number {
  if (durationsMs.length < DURATIONS_MIN) return Number.POSITIVE_INFINITY;
  return durationsMs.reduce((sum, each) => sum + each) / durationsMs.length;
}
