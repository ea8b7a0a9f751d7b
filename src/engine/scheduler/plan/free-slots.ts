/**
 * Tracks each worker's room during one round of planning: how many more attempts it can run or
 * queue. Finds the worker with the most room, at a small cost that does not grow with the number of
 * workers.
 */

import { assert } from "../../../base/assert.ts";
import type { WorkerId, WorkerName } from "../../../base/ids.ts";
import type { Phase, SchedulerState, WorkerState } from "../state.ts";

export class FreeSlots {
  /** How many more attempts each worker can take. Full workers are absent. */
  readonly #room = new Map<WorkerState, number>();
  /**
   * Workers by their room. An entry whose worker's room has changed since is stale, and is skipped.
   */
  readonly #byRoom: WorkerState[][] = [];

  constructor(
    { workers }: SchedulerState,
    free: ReadonlyMap<WorkerId, number>,
    excluded: ReadonlySet<WorkerName>,
  ) {
    for (const [id, slots] of free) {
      const worker = workers.live.get(id);
      if (worker !== undefined && slots > 0 && !excluded.has(worker.name)) {
        this.#put(worker, slots);
      }
    }
  }

  get isEmpty(): boolean {
    return this.#room.size === 0;
  }

  has(worker: WorkerState): boolean {
    return this.#room.has(worker);
  }

  workers(): WorkerState[] {
    return [...this.#room.keys()];
  }

  /**
   * Assigns an attempt to a worker. If a reduce attempt has to wait for a slot, its worker gets no
   * further attempts. Otherwise a map attempt could wait behind the reduce attempt that needs its
   * output.
   */
  take(worker: WorkerState, phase: Phase): void {
    const room = this.#room.get(worker);
    assert(room !== undefined, "only a free slot is taken");
    this.#room.delete(worker);
    const mustWait = worker.running.size >= worker.slots;
    if (room > 1 && !(phase === "reduce" && mustWait)) this.#put(worker, room - 1);
  }

  /** The worker with the most room, except the avoided ones. */
  roomiest(avoided: readonly WorkerId[] = []): WorkerState | undefined {
    for (let room = this.#byRoom.length - 1; room > 0; room--) {
      const workers = this.#byRoom[room]!;
      for (let i = workers.length - 1; i >= 0; i--) {
        const worker = workers[i]!;
        if (this.#room.get(worker) !== room) workers.splice(i, 1);
        else if (!avoided.includes(worker.id)) return worker;
      }
      if (workers.length === 0 && room === this.#byRoom.length - 1) this.#byRoom.pop();
    }
    return undefined;
  }

  #put(worker: WorkerState, room: number): void {
    this.#room.set(worker, room);
    while (this.#byRoom.length <= room) this.#byRoom.push([]);
    this.#byRoom[room]!.push(worker);
  }
}
