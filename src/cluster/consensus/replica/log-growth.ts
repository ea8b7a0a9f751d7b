/**
 * Decides when the log is long enough for a snapshot, and how many entries to keep after one.
 *
 * The weight of an entry is its size plus `ENTRY_WEIGHT_BYTES`, for the cost of replaying it. So
 * 20,000 small commands weigh as much as 8 MB of large ones. A snapshot is due when the log after
 * the last snapshot weighs more than that snapshot. So writing snapshots costs no more than writing
 * the log. A lower and an upper bound limit this weight. A random part of up to a half is added,
 * because members that apply the same entries should not all write a snapshot at the same time.
 *
 * The last entries stay in the log although the snapshot contains their effect. A member that is a
 * little behind can then get this tail instead of the whole state.
 */

import { type LogIndex, logIndex } from "../../../base/ids.ts";
import type { LogEntry } from "../raft/log/log-entry.ts";
import type { ReplicaLimits } from "./limits.ts";

export const ENTRY_WEIGHT_BYTES = 400;

/** How many compaction points are recorded while the log grows by `tailBytes`. */
const MARKS_PER_TAIL = 16;
/**
 * While a snapshot is being sent, the entries after it stay in the log, but only if it is among
 * this many latest snapshots. So a very slow transfer cannot block compaction.
 */
const RECENT_SNAPSHOTS = 4;

/** An entry, and the total weight of all entries up to it, counted from an arbitrary start. */
interface CompactionPoint {
  readonly index: LogIndex;
  readonly weight: number;
}

export class LogGrowth {
  readonly #limits: ReplicaLimits;
  readonly #random: () => number;
  /**
   * The positions at which the log can be compacted, from the oldest to the newest. Positions that
   * are too old for any later compaction are dropped.
   */
  #marks: CompactionPoint[] = [];
  #last: CompactionPoint;
  /** The position of the last snapshot. */
  #snapshot: CompactionPoint;
  #recentSnapshots: LogIndex[] = [];
  #dueWeight = 0;

  constructor(limits: ReplicaLimits, random: () => number, index: LogIndex, sizeBytes: number) {
    this.#limits = limits;
    this.#random = random;
    this.#last = { index, weight: 0 };
    this.#snapshot = this.#last;
    this.restart(index, sizeBytes);
  }

  /** The last entry that is applied to the state machine. */
  get index(): LogIndex {
    return this.#last.index;
  }

  get isDue(): boolean {
    return this.#last.weight - this.#snapshot.weight >= this.#dueWeight;
  }

  applied({ index, data }: LogEntry): void {
    const weight = this.#last.weight + data.length + ENTRY_WEIGHT_BYTES;
    this.#last = { index, weight };
    const step = this.#limits.tailBytes / MARKS_PER_TAIL;
    if (weight - (this.#marks.at(-1)?.weight ?? 0) < step) return;
    this.#marks.push(this.#last);
    const tailStart = weight - this.#limits.tailBytes;
    const oldest = this.#marks.findLastIndex((mark) => mark.weight <= tailStart);
    if (oldest > 0) this.#marks.splice(0, oldest);
  }

  /**
   * Called when a snapshot of the applied state begins. The weight for the next one counts from
   * here.
   */
  snapshotBegins(): void {
    this.#snapshot = this.#last;
    this.#recentSnapshots = [...this.#recentSnapshots, this.#last.index].slice(-RECENT_SNAPSHOTS);
  }

  /** Called when a snapshot is complete. Its size determines when the next one is due. */
  snapshotDone(sizeBytes: number): void {
    const { snapshotBytesMin, snapshotBytesMax } = this.#limits;
    const weight = Math.min(Math.max(sizeBytes, snapshotBytesMin), snapshotBytesMax);
    this.#dueWeight = weight * (1 + this.#random() / 2);
  }

  /** Called when the state was loaded from a snapshot, at the start or from another member. */
  restart(index: LogIndex, sizeBytes: number): void {
    this.#last = { index, weight: this.#last.weight };
    this.#marks = [this.#last];
    this.snapshotBegins();
    this.snapshotDone(sizeBytes);
  }

  /**
   * The last entry that may be removed from the log after a snapshot at `index`. The entries after
   * snapshots that are being sent stay too. Otherwise, the receivers would need another snapshot at
   * once. But a transfer that takes too long does not prevent compaction.
   */
  compactIndexFor(index: LogIndex, inUse: readonly LogIndex[]): LogIndex {
    const tailStart = this.#last.weight - this.#limits.tailBytes;
    const beforeTail =
      this.#marks.findLast((mark) => mark.weight <= tailStart)?.index ?? logIndex(0);
    const sent = inUse.filter((used) => this.#recentSnapshots.includes(used));
    return logIndex(Math.min(index, beforeTail, ...sent));
  }
}
