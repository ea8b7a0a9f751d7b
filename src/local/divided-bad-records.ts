/**
 * Joins the bad records of a split that was divided among several map tasks.
 *
 * What always holds: `_bad/` has one file for each split with bad records, and its lines are in the
 * order of the input, however often a map task was divided. A running split is divided only when no
 * other split is waiting, so this class keeps the records of at most one split per slot.
 */

import type { AttemptLabel } from "../api/context.ts";
import type { BadRecord } from "../api/results/failure.ts";
import { BAD_RECORDS_BYTES_MAX } from "../base/limits.ts";
import type { StepPlan } from "../engine/plan/executor.ts";
import type { AttemptSideFiles } from "../files/commit/side-files.ts";
import type { MapShares } from "./map-shares.ts";

export class DividedBadRecords {
  readonly #shares: MapShares;
  /** The bad records of each split. The index of a split is also the index of its first task. */
  readonly #bySplit = new Map<number, readonly BadRecord[]>();

  constructor(shares: MapShares) {
    this.#shares = shares;
  }

  /**
   * Takes the side files (bad records and console log) of a winning attempt, and returns the files
   * that can be written now. If the attempt mapped only part of its split, its bad records are held
   * back.
   */
  take({ phase, task }: AttemptLabel, files: AttemptSideFiles): AttemptSideFiles {
    if (phase !== "map" || files.bad.length === 0) return files;
    const { split, start, end } = this.#shares.of(task);
    if (start === 0 && end === Number.POSITIVE_INFINITY) return files;
    const earlier = this.#bySplit.get(split.index) ?? [];
    this.#bySplit.set(split.index, mergedAsOneTask([...earlier, ...files.bad], split.index));
    return { bad: [], log: files.log };
  }

  /** Writes the records that were held back. Call it when all map tasks have succeeded. */
  write({ files, label }: Pick<StepPlan, "files" | "label">): void {
    for (const [task, bad] of this.#bySplit) {
      files.keep(label, { phase: "map", task, attempt: 0 }, { bad, log: "" });
    }
  }
}

/** Sorts the records into input order, and drops content beyond the limit for one task. */
function mergedAsOneTask(records: readonly BadRecord[], task: number): BadRecord[] {
  let roomBytes = BAD_RECORDS_BYTES_MAX;
  return records
    .toSorted((a, b) => a.ordinal! - b.ordinal!)
    .map((record) => {
      const content = (record.content?.length ?? 0) <= roomBytes ? record.content : undefined;
      roomBytes -= content?.length ?? 0;
      return { ...record, task, content };
    });
}
