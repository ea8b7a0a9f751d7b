/**
 * Counts the busy slots of the cluster for each minute of the last hour. Every master counts them
 * in its own copy of the replicated state, so a new leader also has the minutes before its
 * election.
 */

import type { WorkerTable } from "../../../engine/scheduler/state.ts";
import { BUSY_MINUTES_MAX } from "../../rpc/limits.ts";
import type { BusySlots } from "../../rpc/wire/cluster.ts";

const MINUTE_MS = 60_000;

export class SlotMinutes {
  readonly #minutes: BusySlots[] = [];
  #sinceMs: number | undefined;
  #samples = 0;
  #running = 0;
  #slots = 0;

  /** Takes one sample of the slots. Call it at a steady interval. */
  sample({ live, slots }: WorkerTable, nowMs: number): void {
    this.#sinceMs ??= nowMs;
    // If the process was suspended, this minute is longer.
    if (nowMs - this.#sinceMs >= MINUTE_MS) {
      this.#minutes.push(this.#average());
      if (this.#minutes.length >= BUSY_MINUTES_MAX) this.#minutes.shift();
      this.#sinceMs = nowMs;
      this.#samples = 0;
      this.#running = 0;
      this.#slots = 0;
    }
    this.#samples++;
    this.#slots += slots;
    // A worker may have more attempts than slots, because short attempts queue there.
    for (const worker of live.values())
      this.#running += Math.min(worker.slots, worker.running.size);
  }

  /** The oldest minute is first. The last one has not ended yet. */
  get minutes(): readonly BusySlots[] {
    return this.#samples === 0 ? this.#minutes : [...this.#minutes, this.#average()];
  }

  #average(): BusySlots {
    return { running: this.#running / this.#samples, slots: this.#slots / this.#samples };
  }
}
