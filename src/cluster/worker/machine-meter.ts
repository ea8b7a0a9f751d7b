/**
 * Measures how busy this machine is, for the status of the cluster. In a container, the memory is
 * the container's.
 */

import { statfs } from "node:fs/promises";
import { loadavg } from "node:os";
import process from "node:process";
import type { Clock } from "../../base/clock.ts";
import { thisMachine } from "../../base/machine.ts";
import type { MachineLoad } from "../rpc/wire/metrics.ts";

const INTERVAL_MS = 5000;

export class MachineMeter {
  readonly #folder: string;
  readonly #clock: Pick<Clock, "nowMs">;
  #disk: number | undefined;
  #measuredMs = Number.NEGATIVE_INFINITY;

  /** Measures the disk that `folder` is on. */
  constructor(folder: string, clock: Pick<Clock, "nowMs">) {
    this.#folder = folder;
    this.#clock = clock;
  }

  /**
   * Returns the load; undefined if less than `INTERVAL_MS` have passed since the last time. The
   * disk is measured asynchronously, so its value is that of the previous call.
   */
  take(): MachineLoad | undefined {
    const nowMs = this.#clock.nowMs();
    if (nowMs - this.#measuredMs < INTERVAL_MS) return undefined;
    this.#measuredMs = nowMs;
    void this.#measureDisk();
    const [load = 0] = loadavg();
    const { memoryBytes } = thisMachine();
    const memory = usedShare(process.availableMemory(), memoryBytes);
    return { load, memory, ...(this.#disk !== undefined && { disk: this.#disk }) };
  }

  async #measureDisk(): Promise<void> {
    try {
      const { bavail, blocks } = await statfs(this.#folder);
      this.#disk = usedShare(bavail, blocks);
    } catch {
      // The file system does not report its size.
      this.#disk = undefined;
    }
  }
}

function usedShare(free: number, all: number): number {
  return all > 0 ? Math.min(1, Math.max(0, 1 - free / all)) : 0;
}
