/**
 * Limits the memory of the drivers, the threads in which a master plans jobs. A driver loads the
 * job's file, which may load any amount of data. If that exhausted the memory of a master, the next
 * leader would drive the same job and run out of memory too.
 *
 * V8's own heap limit does not prevent this, since reaching it often ends the whole process. So
 * that limit is set high, and each thread is asked how much memory it uses. Threads answer even
 * while they are busy.
 */

import { thisMachine } from "../../../base/machine.ts";
import { sizeInWords } from "../../../base/wording/size.ts";
import { v8LimitMiB } from "../../../engine/slot/v8-settings.ts";
import type { ToDriver } from "./driver-message.ts";

const MIB = 1024 * 1024;
/** The share of the machine's memory that one driver may take. */
const DRIVER_SHARE = 1 / 2;
/** The share for all drivers while their jobs are small. It limits how many drivers run at once. */
const USUAL_DRIVERS_SHARE = 1 / 4;
/**
 * The share that all drivers together may take. Beyond it, the largest driver is ended, even if it
 * is below its own limit. Otherwise the master would run out of memory, and then the next leader
 * too. The rest of the memory is for the replicated state.
 */
const DRIVERS_SHARE = 3 / 4;
/** The limit of one driver: enough for the plan of a million splits. */
const DRIVER_BYTES_MAX = 2048 * MIB;
/** The size of a driver that has loaded a small job. Half of it is the code for S3. */
const DRIVER_BYTES_USUAL = 32 * MIB;
/** The number of drivers that may run at once even on a small machine. */
const AT_ONCE_MIN = 8;
/** The number of drivers that may run at once on the largest machine. */
const AT_ONCE_MAX = 64;
/** How often the threads are asked for their size. */
const WATCH_INTERVAL_MS = 200;
/**
 * A driver is ended after it has reported too much memory this many times in a row. By then, a
 * thread that is not busy has collected its garbage.
 */
const LARGE_ANSWERS_MAX = 5;

/** The members of a `Worker` thread that this file uses. */
export interface WatchedThread {
  readonly threadId: number;
  /** Rejects when the thread does not run. */
  getHeapStatistics(): Promise<{
    readonly used_heap_size: number;
    readonly external_memory: number;
  }>;
  postMessage(message: ToDriver): void;
}

interface Watched {
  readonly thread: WatchedThread;
  /** Ends the thread's driver. */
  readonly end: () => void;
  /** Its size when it last answered. */
  bytes: number;
  /** How many times in a row it has reported too much memory. */
  largeAnswers: number;
  /**
   * Whether a request for its size is pending. A thread that waits for a lock answers later, and
   * does not grow until then.
   */
  isAsked: boolean;
}

/** Watches all drivers of a process. */
export class DriverMemory {
  readonly #driversBytesMax: number;
  readonly #driverBytesMax: number;
  readonly #machineBytes: number;
  readonly #watched = new Set<Watched>();
  #timer: NodeJS.Timeout | undefined;

  constructor(machineBytes = thisMachine().memoryBytes) {
    this.#machineBytes = machineBytes;
    this.#driversBytesMax = machineBytes * DRIVERS_SHARE;
    this.#driverBytesMax = Math.min(DRIVER_BYTES_MAX, machineBytes * DRIVER_SHARE);
  }

  /** How many drivers fit at once, if their jobs are of the usual size. */
  get atOnceMax(): number {
    const room = Math.floor((this.#machineBytes * USUAL_DRIVERS_SHARE) / DRIVER_BYTES_USUAL);
    return Math.max(AT_ONCE_MIN, Math.min(AT_ONCE_MAX, room));
  }

  /** The heap limit at which V8 itself ends a driver. */
  get v8LimitMiB(): number {
    return v8LimitMiB(Math.floor(this.#driverBytesMax / MIB), this.#machineBytes);
  }

  /** The reason that is given when a driver is ended. */
  get exceededWords(): string {
    return (
      "its driver, the thread of the master that plans the job, used too much memory (the limits are " +
      `${sizeInWords(this.#driverBytesMax)} for a job, and ${sizeInWords(this.#driversBytesMax)} for all ` +
      "jobs). Load large data when map or reduce is first called, not when the job's file is loaded."
    );
  }

  /** Calls `end` when the thread uses too much memory. The returned function ends the watch. */
  watch(thread: WatchedThread, end: () => void): () => void {
    const watched: Watched = { thread, end, bytes: 0, largeAnswers: 0, isAsked: false };
    this.#watched.add(watched);
    this.#timer ??= setInterval(() => this.poll(), WATCH_INTERVAL_MS);
    return () => {
      this.#watched.delete(watched);
      if (this.#watched.size > 0) return;
      clearInterval(this.#timer);
      this.#timer = undefined;
    };
  }

  /** Asks all threads for their size. Called at regular intervals. */
  poll(): void {
    for (const watched of this.#watched) if (!watched.isAsked) void this.#ask(watched);
  }

  async #ask(watched: Watched): Promise<void> {
    watched.isAsked = true;
    let heap: Awaited<ReturnType<WatchedThread["getHeapStatistics"]>> | undefined;
    try {
      heap = await watched.thread.getHeapStatistics();
    } catch {
      // The thread has not started yet, or has ended.
    }
    watched.isAsked = false;
    if (heap === undefined) return;
    watched.bytes = heap.used_heap_size + heap.external_memory;
    this.#endIfStillTooLarge(watched);
  }

  /** Asks an oversized driver to collect its garbage, and ends the driver if it stays too large. */
  #endIfStillTooLarge(answered: Watched): void {
    if (!this.#watched.has(answered)) return;
    answered.largeAnswers = this.#isTooLarge(answered) ? answered.largeAnswers + 1 : 0;
    if (answered.largeAnswers === 1) answered.thread.postMessage({ type: "collect-garbage" });
    if (answered.largeAnswers < LARGE_ANSWERS_MAX) return;
    this.#watched.delete(answered);
    answered.end();
  }

  /**
   * Whether a driver exceeds its own limit, or is the largest while all exceed their common limit.
   */
  #isTooLarge({ bytes }: Watched): boolean {
    if (bytes > this.#driverBytesMax) return true;
    const sizes = [...this.#watched].map((watched) => watched.bytes);
    const allBytes = sizes.reduce((sum, size) => sum + size, 0);
    return allBytes > this.#driversBytesMax && sizes.every((size) => size <= bytes);
  }
}
