/**
 * Chooses how to make the many system calls that list an input. Where the system has the answers
 * at hand, the way through the thread pool costs several times the call. On a network file system
 * or a cold disk, the pool hides the latency of many calls at once.
 */

import { Pacer } from "../../../base/pacer.ts";

/** A call in this thread that takes longer has waited for a device. */
const QUICK_MS = 0.1;
/** So many calls go to the pool at first, and each time that those in this thread were slow. */
const POOLED_CALLS = 128;
/** The calls in this thread may exceed `QUICK_MS` by so much in all, as by a garbage collection. */
const CREDIT_MS = 10;

export class DiskCalls {
  readonly #pacer = new Pacer();
  #pooledLeft = POOLED_CALLS;
  #creditMs = 0;

  /** Both functions make the same call. */
  async call<T>(inThread: () => T, inPool: () => Promise<T>): Promise<T> {
    if (this.#pooledLeft === 0 && this.#pacer.isDue()) await this.#pacer.pause();
    if (this.#pooledLeft > 0) {
      this.#pooledLeft--;
      return await inPool();
    }
    const startMs = performance.now();
    try {
      return inThread();
    } finally {
      const savedMs = QUICK_MS - (performance.now() - startMs);
      this.#creditMs = Math.min(CREDIT_MS, Math.max(0, this.#creditMs + savedMs));
      if (this.#creditMs === 0) this.#pooledLeft = POOLED_CALLS;
    }
  }
}
