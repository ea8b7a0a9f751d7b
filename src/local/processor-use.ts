/**
 * Estimates how many more threads would be useful. More threads help if some processors have no
 * thread, or if the running threads mostly wait, for example for servers.
 */

import { readdirSync, readFileSync } from "node:fs";
import { cpus } from "node:os";
import process from "node:process";
import { thisMachine } from "../base/machine.ts";

/** Measurements at shorter intervals are too inaccurate. */
const INTERVAL_MS = 80;
/** A thread that needs less than this share of a processor is waiting, probably for I/O. */
const WAITING_SHARE = 0.5;
/**
 * Some systems do not report how long threads wait for a processor. There, more threads are started
 * only if at least this share of the machine is idle.
 */
const IDLE_SHARE = 0.25;

/** The measurements of the machine. All times are totals, which only grow. */
export interface Machine {
  readonly processors: number;
  /** Processor time that this process has used. */
  readonly ownMs: () => number;
  /** Time for which threads of this process have waited for a processor, if it is known. */
  readonly queuedMs: () => number | undefined;
  /** Time that each processor was idle. */
  readonly idleMs: () => readonly number[];
}

const TASKS = "/proc/self/task";

/**
 * Measures how long the threads of this process have waited for a processor. Linux counts it for
 * each thread: `/proc/self/task/ID/schedstat` has the times of running and waiting, in nanoseconds.
 */
class QueuedTime {
  #totalMs = 0;
  #byThread = new Map<string, number>();

  /** The total since the first call; undefined on systems that do not count it. */
  readMs(): number | undefined {
    const byThread = new Map<string, number>();
    try {
      for (const thread of readdirSync(TASKS)) {
        const waitedMs = waitedMsOf(thread);
        if (waitedMs === undefined) continue;
        byThread.set(thread, waitedMs);
        this.#totalMs += Math.max(0, waitedMs - (this.#byThread.get(thread) ?? waitedMs));
      }
    } catch {
      return undefined;
    }
    this.#byThread = byThread;
    return byThread.size === 0 ? undefined : this.#totalMs;
  }
}

/** Undefined for a thread that has just ended. */
function waitedMsOf(thread: string): number | undefined {
  try {
    const [, waitedNs] = readFileSync(`${TASKS}/${thread}/schedstat`, "latin1").split(" ");
    return Number(waitedNs) / 1e6;
  } catch {
    return undefined;
  }
}

const queuedTime = new QueuedTime();

const HERE: Machine = {
  processors: thisMachine().processors,
  ownMs() {
    const { user, system } = process.cpuUsage();
    return (user + system) / 1000;
  },
  queuedMs: () => queuedTime.readMs(),
  idleMs: () => cpus().map(({ times }) => times.idle),
};

export class ProcessorUse {
  readonly #machine: Machine;
  readonly #isMeasured: boolean;
  #before:
    | { readonly nowMs: number; readonly neededMs: number; readonly idleMs: number }
    | undefined;
  /** How many processors this process uses or waits for, such as 1.5. */
  #needed = Number.POSITIVE_INFINITY;
  /** Whether other processors may be idle. */
  #hasRoom = false;

  /** If there are no more slots than processors, it measures nothing. */
  constructor(slots: number, machine = HERE) {
    this.#machine = machine;
    this.#isMeasured = slots > machine.processors;
  }

  /** Call it regularly. */
  measure(nowMs: number): void {
    const before = this.#before;
    if (!this.#isMeasured) return;
    if (before !== undefined && nowMs - before.nowMs < INTERVAL_MS) return;
    const { ownMs, queuedMs, idleMs } = this.#machine;
    const queued = queuedMs();
    const neededMs = ownMs() + (queued ?? 0);
    const idle = idleMs();
    // A machine that reports no idle times counts as busy.
    const meanIdleMs = idle.reduce((sum, each) => sum + each, 0) / Math.max(1, idle.length);
    this.#before = { nowMs, neededMs, idleMs: meanIdleMs };
    if (before === undefined) return;
    const passedMs = nowMs - before.nowMs;
    this.#needed = (neededMs - before.neededMs) / passedMs;
    this.#hasRoom = queued !== undefined || meanIdleMs - before.idleMs > IDLE_SHARE * passedMs;
  }

  /** Returns how many of the idle slots are worth using while `busy` slots are working. */
  usefulSlots(idle: number, busy: number): number {
    if (this.#needed < busy * WAITING_SHARE && this.#hasRoom) return idle;
    return Math.max(0, Math.min(idle, this.#machine.processors - busy));
  }
}
