/**
 * Reports the record that a task has been processing for a long time, so that users can see why a
 * job makes no progress. It searches for the origin of a record once, and runs one search at a
 * time, because a search reads the input of the task up to the record.
 */

import type { RecordOrigin } from "../../../api/results/failure.ts";
import type { SlowRecord } from "../../../api/results/report.ts";
import type { RecordNumber } from "./find-record.ts";

/** A record that takes less time is not reported. */
export const SLOW_RECORD_MS = 10_000;

/** One per step. */
export class SlowRecords {
  readonly #find: (record: RecordNumber) => Promise<RecordOrigin | undefined>;
  #found: { readonly key: string; readonly record: RecordOrigin | undefined } | undefined;
  #isSearching = false;

  /** `find` looks for a record in the input of its task. */
  constructor(find: (record: RecordNumber) => Promise<RecordOrigin | undefined>) {
    this.#find = find;
  }

  /** The report about the record that has taken longest; undefined if it is not slow. */
  describe(slowest: RecordNumber, elapsedMs: number): SlowRecord | undefined {
    if (elapsedMs < SLOW_RECORD_MS) return undefined;
    const { phase, task, ordinal } = slowest;
    const key = `${phase} ${task} ${ordinal}`;
    const isFound = this.#found?.key === key;
    if (!isFound && !this.#isSearching) void this.#search(key, slowest);
    const record = isFound ? this.#found?.record : undefined;
    return { phase, task, elapsedMs: Math.round(elapsedMs), record };
  }

  async #search(key: string, slowest: RecordNumber): Promise<void> {
    this.#isSearching = true;
    // If the search fails, the record is reported without its origin.
    const record = await this.#find(slowest).catch(() => undefined);
    this.#found = { key, record };
    this.#isSearching = false;
  }
}
