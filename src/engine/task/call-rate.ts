/**
 * Spaces the calls of a function with `perSecond`, across all tasks of a run. The threads of a
 * process reserve their start times in shared memory, and processes divide the rate evenly.
 */

import { getEnvironmentData, setEnvironmentData } from "node:worker_threads";
import type { TaskSpec } from "./task-spec.ts";

const TABLE_KEY = "sheaf: call rates";
/** Two limits whose names hash to one cell slow each other down, but neither is exceeded. */
const CELLS = 16_384;
/** A clock that is the same in all threads. */
const nowNs = process.hrtime.bigint;

/** When each limit allows its next call. Threads that start after this call share the table. */
export function sharedRateTable(): BigInt64Array {
  if (getEnvironmentData(TABLE_KEY) === undefined) {
    setEnvironmentData(TABLE_KEY, new SharedArrayBuffer(CELLS * BigInt64Array.BYTES_PER_ELEMENT));
  }
  return new BigInt64Array(getEnvironmentData(TABLE_KEY) as SharedArrayBuffer);
}

export class CallRate {
  readonly #table = sharedRateTable();
  readonly #cell: number;
  readonly #intervalNs: bigint;

  /** `id` tells the function from the others of its run. */
  constructor(
    { run, processes = 1 }: Pick<TaskSpec, "run" | "processes">,
    id: number,
    perSecond: number,
  ) {
    const first = [...run].reduce((hash, sign) => (hash * 131 + sign.charCodeAt(0)) % CELLS, 0);
    this.#cell = (first * 131 + id) % CELLS;
    this.#intervalNs = BigInt(Math.ceil((1e9 * processes) / perSecond));
  }

  /** Reserves the next start time. Returns how long the call must wait, in milliseconds. */
  reserve(): number {
    if (this.#intervalNs === 0n) return 0;
    for (;;) {
      const [now, next] = [nowNs(), Atomics.load(this.#table, this.#cell)];
      const waitNs = next > now ? next - now : 0n;
      const after = now + waitNs + this.#intervalNs;
      const seen = Atomics.compareExchange(this.#table, this.#cell, next, after);
      if (seen === next) return Number(waitNs) / 1e6;
    }
  }
}
