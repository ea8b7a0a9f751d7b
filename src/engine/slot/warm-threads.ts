/**
 * Threads that are started in advance, before there is a job for them. Starting a thread takes
 * longer than many tasks, so an idle node keeps some ready: as many as it may need at once, but no
 * more than it has processors.
 */

import type { Cancel, Clock } from "../../base/clock.ts";
import { thisMachine } from "../../base/machine.ts";

/**
 * How long a node must be idle before it starts threads. The pause between two steps of a job is
 * shorter, and the next step needs the processors itself.
 */
export const IDLE_MS = 500;

/** Any thread that can be closed. */
export interface WarmThread {
  close(): Promise<unknown>;
}

export class WarmThreads<T extends WarmThread> {
  readonly #count: number;
  readonly #start: () => T;
  readonly #clock: Pick<Clock, "after">;
  readonly #ready: T[] = [];
  #cancelFill: Cancel = () => {};
  #isClosed = false;

  constructor(
    count: number,
    start: () => T,
    clock: Pick<Clock, "after">,
    processors = thisMachine().processors,
  ) {
    this.#count = Math.min(count, processors);
    this.#start = start;
    this.#clock = clock;
  }

  /** The node is idle. If it stays idle, the missing threads are started. */
  idle(): void {
    this.#cancelFill();
    // A job may still end after `close`.
    if (!this.#isClosed) this.#cancelFill = this.#clock.after(IDLE_MS, () => this.#fill());
  }

  /** The node has work. No more threads are started in advance. */
  busy(): void {
    this.#cancelFill();
  }

  /** Returns a thread that is ready, or starts one. */
  take(): T {
    return this.#ready.pop() ?? this.#start();
  }

  async close(): Promise<void> {
    this.#isClosed = true;
    this.#cancelFill();
    await Promise.all(this.#ready.splice(0).map((thread) => thread.close()));
  }

  #fill(): void {
    try {
      while (this.#ready.length < this.#count) this.#ready.push(this.#start());
    } catch {
      // The system cannot start another thread. `take` will throw the error if a thread is needed.
    }
  }
}
