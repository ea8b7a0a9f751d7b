/**
 * Assigns a slot number to each task runner (a Node process on an executor), so that the timeline
 * of a run can show its tasks. Spark adds and replaces executors while a step runs, so an executor
 * is added to the list when its first task begins.
 */

import type { RunnerName } from "../messages.ts";

/** The host, and Spark's id of the executor: `node-7/12`. */
export function executorName({ host, executor }: RunnerName): string {
  return `${host}/${executor}`;
}

export class ExecutorSlots {
  /** The executors seen so far, in the order of their slot numbers. */
  readonly workers: { readonly name: string; readonly slots: number }[] = [];
  readonly #slotsEach: number;
  /** The free slots of each executor, the lowest last. */
  readonly #free = new Map<string, number[]>();
  readonly #taken = new Map<string, { readonly slot: number; readonly free: number[] }>();

  constructor(slotsEach: number) {
    this.#slotsEach = slotsEach;
  }

  /** The index of the runner's slot among all slots. */
  slotOf(runner: RunnerName): number {
    let taken = this.#taken.get(runner.id);
    if (taken === undefined) {
      const key = executorName(runner);
      const free = this.#free.get(key) ?? [];
      this.#free.set(key, free);
      if (free.length === 0) free.push(...this.#addWorker(key));
      taken = { slot: free.pop()!, free };
      this.#taken.set(runner.id, taken);
    }
    return taken.slot;
  }

  /** Frees the slot of a runner that has ended, for the next runner on the same executor. */
  release(id: string): void {
    const taken = this.#taken.get(id);
    taken?.free.push(taken.slot);
    this.#taken.delete(id);
  }

  #addWorker(name: string): number[] {
    const slots = this.#slotsEach;
    const end = slots * this.workers.push({ name, slots });
    return Array.from({ length: slots }, (_, index) => end - 1 - index);
  }
}
