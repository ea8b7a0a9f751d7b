/**
 * Time slices for work that shares its thread with the caller's program. A loop asks `isDue` between
 * records, and awaits `pause` when its slice is used up.
 *
 * What always holds: one turn of the event loop resumes one paused loop, however many there are.
 */

import { performance } from "node:perf_hooks";
// The fake timers of test runners replace the globals.
import { setImmediate } from "node:timers";

const SLICE_MS = 10;
/** Reading the clock costs as much as a fast record, so such records share one reading. */
const STRIDE_MAX = 32;
const FAST_MS = 0.1;

const later = setImmediate;
const paused: (() => void)[] = [];

function resumeNext(): void {
  paused.shift()!();
  if (paused.length > 0) later(resumeNext);
}

export class Pacer {
  readonly #onResume: () => void;
  #readMs = performance.now();
  #endMs = this.#readMs + SLICE_MS;
  #stride = 1;
  #left = 1;

  /** `onResume` is called after each pause. It throws to cancel the work. */
  constructor(onResume: () => void = () => undefined) {
    this.#onResume = onResume;
  }

  /** Whether the slice is used up, after this many more records. */
  isDue(records = 1): boolean {
    this.#left -= records;
    if (this.#left > 0) return false;
    const nowMs = performance.now();
    this.#stride = nowMs - this.#readMs < FAST_MS ? Math.min(STRIDE_MAX, 2 * this.#stride) : 1;
    this.#readMs = nowMs;
    const isDue = nowMs >= this.#endMs;
    // An inner loop may only end, and leave the pause to an outer one.
    this.#left = isDue ? 0 : this.#stride;
    return isDue;
  }

  async pause(): Promise<void> {
    await new Promise<void>((resolve) => {
      if (paused.push(resolve) === 1) later(resumeNext);
    });
    this.#endMs = performance.now() + SLICE_MS;
    this.#onResume();
  }
}

/** Work that yields whenever its pacer is due. Without a pacer it never yields. */
export type Sliced<T> = Generator<void, T, void>;

export async function inSlices<T>(work: Sliced<T>, pacer: Pacer | undefined): Promise<T> {
  for (;;) {
    const step = work.next();
    if (step.done === true) return step.value;
    await pacer?.pause().catch((error: unknown) => work.throw(error));
  }
}

export function atOnce<T>(work: Sliced<T>): T {
  for (;;) {
    const step = work.next();
    if (step.done === true) return step.value;
  }
}
