/**
 * Writes the record of a run to the history of this machine. During the run it writes a live
 * record, which other processes can read. At the end it writes the complete record.
 *
 * What always holds: an error in this module never changes the result of the run.
 */

import type { HistoryPlace } from "../history-folder.ts";
import type { RunRecord } from "../run-record.ts";
import type { RunRecorder } from "../run-recorder.ts";
import { withoutRecordsAndFindings } from "../without-records.ts";
import { type LiveRun, RunStore } from "./run-store.ts";

/** The live record is first written after this time, so a shorter run has none. */
const LIVE_FROM_MS = 2000;
/** Writing the live record takes at most this share of the time. */
const LIVE_SHARE_MAX = 1 / 500;
/**
 * The cost of a write is estimated as the shortest of this many recent writes. While the slots use
 * all cores, a write may spend most of its time waiting for a core.
 */
const WRITES_COMPARED = 3;

export class HistoryWriter {
  readonly #recorder: RunRecorder;
  readonly #keepsRecords: boolean;
  readonly #store: RunStore;
  #live: LiveRun | undefined;
  #timer: NodeJS.Timeout | undefined;
  /** How long the last writes of the live record took. */
  #writesMs = new Array<number>(WRITES_COMPARED).fill(0);
  #hasEnded = false;

  constructor(recorder: RunRecorder, { folder, keepsRecords }: HistoryPlace) {
    this.#recorder = recorder;
    this.#keepsRecords = keepsRecords;
    this.#store = new RunStore(folder);
    this.#saveIn(LIVE_FROM_MS);
    process.once("exit", this.#end);
  }

  /** Writes the final record. Call it when the run has ended or could not begin. */
  async close(): Promise<void> {
    process.off("exit", this.#end);
    this.#end();
    await this.#store.clean();
  }

  /** This is synchronous, so that it also works while the process exits. */
  readonly #end = (): void => {
    if (this.#hasEnded) return;
    this.#hasEnded = true;
    clearTimeout(this.#timer);
    // A second interrupt ends the process before the run is cancelled.
    if (!this.#recorder.hasEnded) this.#recorder.event(KILLED);
    this.#quietly(() => {
      const record = this.#record();
      // A command that fails with a usage error before its first step is not stored as a run.
      if (record.steps.length > 0 || record.error?.code !== "USAGE") this.#store.save(record);
    });
    this.#live?.remove();
  };

  #saveIn(delayMs: number): void {
    this.#timer = setTimeout(() => this.#saveLive(), delayMs).unref();
  }

  #saveLive(): void {
    const startMs = performance.now();
    this.#quietly(() => {
      const record = this.#record();
      this.#live ??= this.#store.openLive(record);
      this.#live.save(record);
    });
    this.#writesMs = [...this.#writesMs.slice(1), performance.now() - startMs];
    this.#saveIn(Math.max(LIVE_FROM_MS, Math.min(...this.#writesMs) / LIVE_SHARE_MAX));
  }

  #record(): RunRecord {
    const record = this.#recorder.read();
    return this.#keepsRecords ? record : withoutRecordsAndFindings(record);
  }

  #quietly(work: () => void): void {
    try {
      work();
    } catch {
      // Possible causes: the disk is full, or the user has no home folder or may not write to it.
    }
  }
}

const KILLED = {
  type: "job-ended",
  ok: false,
  error: { code: "CANCELLED", message: "The process ended before the run did." },
} as const;
