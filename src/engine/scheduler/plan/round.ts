/**
 * What the jobs share in one round of planning: the free slots, and how many backups may still
 * start.
 */

import type { AssignTask } from "../command.ts";
import type { Liveness } from "../liveness/liveness.ts";
import type { SchedulerState } from "../state.ts";
import { FreeSlots } from "./free-slots.ts";

/** The share of the cluster's slots that backups may take. */
const BACKUPS_SHARE = 1 / 10;

export class Round {
  readonly state: SchedulerState;
  readonly liveness: Liveness;
  readonly nowMs: number;
  /** How many more backups the cluster may run. */
  backupsLeft: number;
  /** Attempts that run, or wait at a worker for a slot. */
  #held = 0;
  #free: FreeSlots | undefined;

  constructor(state: SchedulerState, liveness: Liveness, nowMs: number) {
    this.state = state;
    this.liveness = liveness;
    this.nowMs = nowMs;
    this.backupsLeft = Math.max(1, Math.floor(state.workers.slots * BACKUPS_SHARE));
    for (const { map, reduce } of state.active.values()) {
      this.#held += map.running.size + reduce.running.size;
      // Each task in progress has one first attempt. All others are backups.
      this.backupsLeft -= map.running.size - map.inProgress;
      this.backupsLeft -= reduce.running.size - reduce.inProgress;
    }
  }

  /** An attempt was assigned to a worker. */
  assigned({ worker, phase }: AssignTask): void {
    this.free.take(this.state.workers.live.get(worker)!, phase);
    this.#held++;
  }

  /**
   * Converts a number of attempts into slots. If the cluster has more attempts than slots, some
   * attempts wait, so each counts as less than one slot. `more` attempts are added first.
   */
  slotsOf(attempts: number, more = 0): number {
    return (attempts + more) / Math.max(1, (this.#held + more) / this.state.workers.slots);
  }

  /** Created on first use, because most rounds have no free slot or no waiting task. */
  get free(): FreeSlots {
    this.#free ??= new FreeSlots(this.state, this.liveness.free, this.liveness.excluded);
    return this.#free;
  }

  get hasRoom(): boolean {
    return this.#free === undefined ? this.liveness.free.size > 0 : !this.#free.isEmpty;
  }
}
