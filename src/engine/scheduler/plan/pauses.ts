/**
 * Pauses before a repeatedly lost task is tried again. Meanwhile, a full disk may get free space,
 * or a machine may return. Other tasks run in the pause. Their results show which machines are
 * faulty (see `liveness/exclusion.ts`), before a single task has used up its retries on these
 * machines.
 */

import type { PhaseState, TaskState } from "../state.ts";

/**
 * The pause after the second loss. After the first loss there is no pause. Each further pause is
 * twice as long.
 */
const FIRST_MS = 1000;
/** The longest pause. */
const MAX_MS = 10_000;

/** How long to wait after this many losses. */
export function pauseMsAfter(losses: number): number {
  return losses < 2 ? 0 : Math.min(FIRST_MS * 2 ** (losses - 2), MAX_MS);
}

export class Pauses {
  /** The last pause of each task: the number of losses that caused it, and its end. */
  readonly #last = new WeakMap<TaskState, { readonly losses: number; readonly endMs: number }>();

  /** An attempt of a task was lost. If that counts against the task, a pause begins. */
  lost(task: TaskState, nowMs: number): void {
    const losses = task.trouble?.losses ?? 0;
    if (this.#last.get(task)?.losses === losses) return;
    this.#last.set(task, { losses, endMs: nowMs + pauseMsAfter(losses) });
  }

  /** Whether an idle task is in a pause, so that it waits even if a slot is free. */
  has(task: TaskState, nowMs: number): boolean {
    const pause = this.#last.get(task);
    return pause !== undefined && nowMs < pause.endMs;
  }

  /** How many tasks of a phase are in a pause. */
  countOf({ retry, tasks }: PhaseState, nowMs: number): number {
    let count = 0;
    for (const task of retry) if (this.has(tasks[task]!, nowMs)) count++;
    return count;
  }
}
