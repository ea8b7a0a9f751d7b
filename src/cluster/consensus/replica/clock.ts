/**
 * The clock of a replica, and its access to the event loop. A simulation provides its own, in which
 * it controls the time.
 */

import { type Clock, REAL_CLOCK } from "../../../base/clock.ts";

export interface ReplicaClock extends Pick<Clock, "nowMs" | "after" | "every"> {
  /** Calls back once, after everything that has already arrived has been handled. */
  soon(callback: () => void): void;
}

/** The real clock and event loop. */
export const REAL_REPLICA_CLOCK: ReplicaClock = {
  ...REAL_CLOCK,
  soon(callback) {
    setImmediate(callback);
  },
};

/** Resolves after everything else that waits in the event loop has been handled. */
export function nextTurn(clock: ReplicaClock): Promise<void> {
  return new Promise((resolve) => clock.soon(resolve));
}

/**
 * Measures how long some work has occupied the event loop, so that the work can yield at intervals.
 */
export class WorkSlice {
  readonly #clock: ReplicaClock;
  readonly #sliceMs: number;
  #endMs: number;

  constructor(clock: ReplicaClock, sliceMs: number) {
    this.#clock = clock;
    this.#sliceMs = sliceMs;
    this.#endMs = clock.nowMs() + sliceMs;
  }

  /** Whether `pause` is due. */
  get isOver(): boolean {
    return this.#clock.nowMs() >= this.#endMs;
  }

  /** Yields for one turn of the event loop, and starts a new slice. */
  async pause(): Promise<void> {
    await nextTurn(this.#clock);
    this.#endMs = this.#clock.nowMs() + this.#sliceMs;
  }
}
