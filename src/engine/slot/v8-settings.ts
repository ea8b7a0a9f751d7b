/**
 * The V8 settings that Sheaf changes: flags, which apply to the whole process, and the heap limits
 * of its threads. `loading-mode.ts` has one more. The figures below were measured on two cores.
 */

import { setFlagsFromString } from "node:v8";
import { runInNewContext } from "node:vm";
import { thisMachine } from "../../base/machine.ts";

/** For a process with slots. Applies to threads that start later. */
export function tuneForSlots(): void {
  // The slots use all cores, so each optimises its code and collects its young objects by itself. A
  // word count of 500 MB takes 6 % less time with two slots, 12 % less with eight.
  setFlagsFromString("--no-concurrent-recompilation");
  setFlagsFromString("--no-parallel-scavenge");
  // V8 frees bytecode that has not run for so many collections, and the code cache would lack it.
  // `--no-flush-bytecode` would do too, but must not change while a thread collects.
  setLate("--bytecode-old-age=10000", "--bytecode-old-age=6");
  // Hundreds of functions run a few times for each batch, which is too seldom to repay Maglev.
  setLate("--invocation-count-for-maglev=3000", "--invocation-count-for-maglev=400");
}

/**
 * For a master: new objects always start in the young generation. Otherwise, once V8 has seen many
 * messages survive, it creates later ones in the old generation, although most live for
 * milliseconds. The master then takes 410 MB instead of 240 to 270 MB for 10,000 maps and 1,000
 * reduces.
 */
export function allocateYoung(): void {
  setLate("--no-allocation-site-pretenuring", "--allocation-site-pretenuring");
}

const COLLECTOR_TRIES_MAX = 1000;

/**
 * V8's garbage collector as a function, because a thread must not count garbage when it compares
 * its heap with a limit.
 */
export function garbageCollector(): () => void {
  // The flag belongs to the process, so another thread may turn it off before the context is made.
  for (let tries = 0; tries < COLLECTOR_TRIES_MAX; tries++) {
    setFlagsFromString("--expose-gc");
    const collect = runInNewContext("globalThis.gc") as (() => void) | undefined;
    setFlagsFromString("--no-expose-gc");
    if (collect !== undefined) return collect;
  }
  throw new Error("V8 does not provide its garbage collector.");
}

/** Flags with which V8 refuses code that was compiled without them, each with its default. */
const lateFlags = new Map<string, string>();
let startingThreads = 0;

/** Sets such a flag as soon as no thread is starting. */
function setLate(flag: string, usual: string): void {
  lateFlags.set(flag, usual);
  if (startingThreads === 0) setFlagsFromString(flag);
}

/**
 * Sets the usual flags again while a thread starts. V8 uses Node's precompiled modules only with
 * the flags that they were compiled with, and compiling them again doubles the time of a start.
 * Returns a function that restores the flags: call it when the thread has started. Further calls do
 * nothing.
 */
export function useDefaultFlags(): () => void {
  if (startingThreads++ === 0) for (const usual of lateFlags.values()) setFlagsFromString(usual);
  let isStarting = true;
  return () => {
    if (!isStarting) return;
    isStarting = false;
    if (--startingThreads === 0) for (const flag of lateFlags.keys()) setFlagsFromString(flag);
  };
}

const MIB = 1024 * 1024;
const HEAP_MIB_MIN = 256;
const HEAP_MIB_MAX = 4096;
/** The share of the machine's memory that all threads together may take. */
const THREADS_SHARE = 0.8;
/**
 * When an array or a Map is full, V8 copies it to one of 1.5 or 2 times the size. During the copy,
 * both are in memory.
 */
const V8_LIMIT_FACTOR = 3;

/**
 * The heap limit of a slot's thread in MiB: an equal share for each slot, because all of them must
 * fit the machine. Sheaf's own buffers lie outside the heap, so their size is subtracted from the
 * share.
 */
export function heapMiBFor(
  slots: number,
  memoryBytes: number,
  machineBytes = thisMachine().memoryBytes,
): number {
  const shareMiB = Math.floor((machineBytes * THREADS_SHARE) / slots / MIB - memoryBytes / MIB);
  return Math.min(HEAP_MIB_MAX, Math.max(HEAP_MIB_MIN, shareMiB));
}

/**
 * The limit at which V8 itself ends such a thread. It is far above the limit that the thread
 * checks, because V8 may end the whole process there (see `heap-limit.ts`). It never exceeds the
 * memory budget of all threads together.
 */
export function v8LimitMiB(heapMiB: number, machineBytes = thisMachine().memoryBytes): number {
  const machineMiB = Math.floor((machineBytes * THREADS_SHARE) / MIB);
  return Math.max(heapMiB, Math.min(heapMiB * V8_LIMIT_FACTOR, machineMiB));
}
