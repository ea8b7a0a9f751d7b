/**
 * Assigns maps to workers near their input, by delay scheduling (M. Zaharia et al., EuroSys 2010).
 * A job first waits a little for slots on hosts that have its input, then for slots in the same
 * racks, and then takes any. A map that was attempted before does not wait: it takes the first free
 * slot.
 */

import type { IndexSet } from "../index-set.ts";
import type { JobState, WorkerState } from "../state.ts";
import type { FreeSlots } from "./free-slots.ts";

/** How long a job declines slots on hosts without its input. */
const HOST_WAIT_MS = 500;
/** How long a job declines slots in racks without its input. */
const RACK_WAIT_MS = 1000;

/** A map and the worker that it goes to. */
export interface MapAssignment {
  readonly task: number;
  readonly worker: WorkerState;
}

export class NearMaps {
  readonly byLabel = new Map<string, FreshTasks>();
  /** The maps whose input is on no known host or rack. */
  readonly unlabelled: FreshTasks;
  /** Since when the job has waited for a slot on a host with its input. */
  waitingSinceMs: number | undefined;

  constructor({ map, mapHosts }: JobState) {
    const isLabelled = new Uint8Array(map.count);
    for (const { label, tasks } of mapHosts) {
      this.byLabel.set(label, new FreshTasks(map.fresh, tasks));
      for (const task of tasks) isLabelled[task] = 1;
    }
    const others = Uint32Array.from(isLabelled.keys()).filter((task) => isLabelled[task] === 0);
    this.unlabelled = new FreshTasks(map.fresh, others);
  }
}

/** Chooses workers for a job's maps in one round of planning. */
export class NearMapsRound {
  readonly #near: NearMaps;
  readonly #fresh: IndexSet;
  readonly #free: FreeSlots;
  readonly #nowMs: number;
  readonly #taken = new Set<number>();
  readonly #onHost: Offers;
  readonly #inRack: Offers;
  #nextOfAll = 0;

  constructor(near: NearMaps, fresh: IndexSet, free: FreeSlots, nowMs: number) {
    this.#near = near;
    this.#fresh = fresh;
    this.#free = free;
    this.#nowMs = nowMs;
    const workers = free.workers();
    this.#onHost = { workers, next: 0 };
    this.#inRack = { workers: [...workers], next: 0 };
  }

  /** The next map and its worker. Undefined if all maps should wait. */
  next(): MapAssignment | undefined {
    const place = this.#choose();
    if (place !== undefined) this.#taken.add(place.task);
    return place;
  }

  #choose(): MapAssignment | undefined {
    const near = this.#near;
    const onHost = this.#accept(this.#onHost, ({ host }) => host);
    if (onHost !== undefined) {
      near.waitingSinceMs = undefined;
      return onHost;
    }
    const task = near.unlabelled.next(this, this.#taken);
    if (task >= 0) return this.#anywhere(task);
    near.waitingSinceMs ??= this.#nowMs;
    const waitedMs = this.#nowMs - near.waitingSinceMs;
    if (waitedMs < HOST_WAIT_MS) return undefined;
    const inRack = this.#accept(this.#inRack, ({ rack }) => rack);
    if (inRack !== undefined || waitedMs < RACK_WAIT_MS) return inRack;
    return this.#anywhere(this.#firstOfAll());
  }

  /**
   * Finds the next worker, round-robin, whose host or rack has the input of a waiting map. A worker
   * without such a map is skipped for the rest of this round.
   */
  #accept(offers: Offers, labelOf: (worker: WorkerState) => string): MapAssignment | undefined {
    const { workers } = offers;
    while (workers.length > 0) {
      if (offers.next >= workers.length) offers.next = 0;
      const worker = workers[offers.next]!;
      const tasks = this.#free.has(worker) ? this.#near.byLabel.get(labelOf(worker)) : undefined;
      const task = tasks?.next(this, this.#taken) ?? -1;
      if (task >= 0) {
        offers.next++;
        return { task, worker };
      }
      workers[offers.next] = workers.at(-1)!;
      workers.pop();
    }
    return undefined;
  }

  #anywhere(task: number): MapAssignment | undefined {
    const worker = this.#free.roomiest();
    return task < 0 || worker === undefined ? undefined : { task, worker };
  }

  #firstOfAll(): number {
    let task = this.#fresh.next(this.#nextOfAll);
    while (task >= 0 && this.#taken.has(task)) task = this.#fresh.next(task + 1);
    this.#nextOfAll = task < 0 ? this.#fresh.capacity : task;
    return task;
  }
}

/** The workers that may still get a map with nearby input, and the index of the next one to try. */
interface Offers {
  readonly workers: WorkerState[];
  next: number;
}

/**
 * The maps near one host or rack. It remembers a position, so that the next map that was never
 * attempted is found quickly.
 */
class FreshTasks {
  readonly #fresh: IndexSet;
  readonly #tasks: Uint32Array;
  /** All maps before this position were attempted, in this round or an earlier one. */
  #start = 0;
  /** All maps before this position were attempted, or are assigned in this round. */
  #next = 0;
  #round: NearMapsRound | undefined;

  constructor(fresh: IndexSet, tasks: Uint32Array) {
    this.#fresh = fresh;
    this.#tasks = tasks;
  }

  /** The first map that is neither attempted nor taken in this round. -1 if there is none. */
  next(round: NearMapsRound, taken: ReadonlySet<number>): number {
    const tasks = this.#tasks;
    if (round !== this.#round) {
      while (this.#start < tasks.length && !this.#fresh.has(tasks[this.#start]!)) this.#start++;
      this.#round = round;
      this.#next = this.#start;
    }
    for (; this.#next < tasks.length; this.#next++) {
      const task = tasks[this.#next]!;
      if (this.#fresh.has(task) && !taken.has(task)) return task;
    }
    return -1;
  }
}
