/**
 * Detects that the heap of a slot's thread exceeds its limit, so that the thread can end before
 * V8's own limit is reached. At that limit, V8 may end the whole process: a Map or an array grows
 * in one piece, and may need more memory than is left. So V8's limit is set much higher, and the
 * thread checks its own limit between two records or two values. If the job's code allocates too
 * much between two such checks, only V8's limit stops it.
 */

import { getHeapStatistics } from "node:v8";
import { sizeInWords } from "../../base/wording/size.ts";
import { garbageCollector } from "./v8-settings.ts";

const MIB = 1024 * 1024;
/** How much garbage may accumulate before the next garbage collection, as a share of the limit. */
const GARBAGE_SHARE = 1 / 8;

/** One per thread. */
export class HeapLimit {
  readonly #limitBytes: number;
  /** If the heap uses less than this, the limit is not exceeded, and no collection is needed. */
  #collectFromBytes: number;
  #collectGarbage: (() => void) | undefined;

  constructor(limitMiB: number) {
    this.#limitBytes = limitMiB * MIB;
    this.#collectFromBytes = this.#limitBytes;
  }

  /**
   * Whether the live objects exceed the limit. This takes microseconds, unless the heap is as
   * large as the limit. Then it first collects the garbage, which must not count.
   */
  isPassed(): boolean {
    if (getHeapStatistics().used_heap_size < this.#collectFromBytes) return false;
    this.#collectGarbage ??= garbageCollector();
    this.#collectGarbage();
    const liveBytes = getHeapStatistics().used_heap_size;
    const garbageBytes = this.#limitBytes * GARBAGE_SHARE;
    this.#collectFromBytes = Math.max(this.#limitBytes, liveBytes + garbageBytes);
    return liveBytes > this.#limitBytes;
  }
}

/** The message of an attempt that failed because of this limit. */
export function outOfMemoryWords(limitMiB: number): string {
  return (
    `The thread ran out of memory: the heap limit is ${sizeInWords(limitMiB * MIB)}. The job's code ` +
    "keeps too much data at a time; emit it instead."
  );
}
