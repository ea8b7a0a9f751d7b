/**
 * The log in memory, from the last compaction on. It also knows which entries are durable:
 * `takeBatch` returns the new entries to write, and `batchDurable` reports that they are written.
 * The log may change between the two calls.
 *
 * What always holds: entries follow each other without gaps from `baseIndex + 1`; terms never
 * decrease; committed entries are never truncated (Raft, 5.3: a leader never overwrites its log,
 * and 5.4.3: every later leader has the same committed entries); only durable entries are
 * compacted.
 */

import { assert } from "../../../../base/assert.ts";
import { type LogIndex, logIndex, type Term } from "../../../../base/ids.ts";
import { ENTRY_OVERHEAD_BYTES } from "../limits.ts";
import type { StoredSnapshot } from "../snapshot/stored-snapshot.ts";
import { type LogEntry, minIndex, NO_INDEX, NO_TERM, type SnapshotMeta } from "./log-entry.ts";

/** The size of an entry, as all byte limits count it. */
export function entryBytes(entry: LogEntry): number {
  return entry.data.length + ENTRY_OVERHEAD_BYTES;
}

/** What to write to the disk, in this order. */
export interface LogBatch {
  readonly snapshot: StoredSnapshot | undefined;
  readonly truncateFrom: LogIndex | undefined;
  readonly entries: readonly LogEntry[];
}

export class EntryLog {
  /**
   * The entry before the first one in memory. It is compacted, or the last entry of a snapshot. Its
   * term is still known.
   */
  #baseIndex: LogIndex;
  #baseTerm: Term;
  #entries: LogEntry[];
  /** Up to here, the disk has exactly the entries of this log. */
  #durableIndex: LogIndex;
  /**
   * Entries up to here were returned by `takeBatch`. Invariant: `#durableIndex <= #takenIndex <=
   * lastIndex`.
   */
  #takenIndex: LogIndex;
  /** The last index that the disk may have an entry for, including truncated entries. */
  #diskLastIndex: LogIndex;
  /** A snapshot that replaced the log, and that `takeBatch` has not returned yet. */
  #snapshotToWrite: StoredSnapshot | undefined;

  constructor(base: SnapshotMeta, entries: readonly LogEntry[]) {
    this.#baseIndex = base.index;
    this.#baseTerm = base.term;
    this.#entries = [];
    this.append(entries.filter((entry) => entry.index > base.index));
    this.#durableIndex = this.lastIndex;
    this.#takenIndex = this.lastIndex;
    this.#diskLastIndex = this.lastIndex;
  }

  get baseIndex(): LogIndex {
    return this.#baseIndex;
  }

  get lastIndex(): LogIndex {
    return logIndex(this.#baseIndex + this.#entries.length);
  }

  get lastTerm(): Term {
    return this.#entries.at(-1)?.term ?? this.#baseTerm;
  }

  get durableIndex(): LogIndex {
    return this.#durableIndex;
  }

  /** The term of an entry; `undefined` if it was compacted or is not there yet. */
  termAt(index: LogIndex): Term | undefined {
    if (index === this.#baseIndex) return this.#baseTerm;
    return this.#entryAt(index)?.term;
  }

  /**
   * Whether the log has this entry. If so, all entries before it are the same too (Log Matching,
   * 5.3).
   */
  matches(index: LogIndex, term: Term): boolean {
    return this.termAt(index) === term;
  }

  /** Returns the longest prefix of entries `[from, to]` that fits `bytesMax`, but at least one. */
  entriesFrom(from: LogIndex, to: LogIndex, bytesMax: number): readonly LogEntry[] {
    assert(from > this.#baseIndex, `entry ${from} is still in the log`);
    const start = from - this.#baseIndex - 1;
    const end = Math.min(to - this.#baseIndex, this.#entries.length);
    let bytes = 0;
    for (let i = start; i < end; i++) {
      bytes += entryBytes(this.#entries[i]!);
      if (bytes > bytesMax && i > start) return this.#entries.slice(start, i);
    }
    return this.#entries.slice(start, end);
  }

  /** The bytes of entries `[from, to]`. */
  bytesBetween(from: LogIndex, to: LogIndex): number {
    let bytes = 0;
    for (let index = from; index <= to; index++) bytes += entryBytes(this.#entryAt(index)!);
    return bytes;
  }

  /**
   * The last entry at or before `index` whose term is at most `term`. If another log has `term` at
   * `index`, the two logs cannot match beyond the returned entry (Raft, end of 5.3). The search
   * ends at the base, because the terms before it are not known.
   */
  lastIndexWithTermAtMost(term: Term, index: LogIndex): LogIndex {
    if (index <= this.#baseIndex) return index;
    let low = 0;
    let high = Math.min(index - this.#baseIndex, this.#entries.length);
    while (low < high) {
      const middle = (low + high) >>> 1;
      if (this.#entries[middle]!.term <= term) low = middle + 1;
      else high = middle;
    }
    return logIndex(this.#baseIndex + low);
  }

  /** Adds entries after the last one. */
  append(entries: readonly LogEntry[]): void {
    for (const entry of entries) {
      assert(entry.index === this.lastIndex + 1, `entry ${entry.index} follows ${this.lastIndex}`);
      assert(entry.term >= this.lastTerm, `the term does not decrease at entry ${entry.index}`);
      this.#entries.push(entry);
    }
  }

  /** Drops the entries at and after `index` (Raft, figure 2, AppendEntries, rule 3). */
  truncateFrom(index: LogIndex, commitIndex: LogIndex): void {
    assert(index > commitIndex, `only uncommitted entries are truncated, not entry ${index}`);
    const last = logIndex(index - 1);
    this.#entries.length = last - this.#baseIndex;
    // The batch that is being written may contain the dropped entries. They count as not written:
    // if the same entries arrive again, they must be written again.
    this.#takenIndex = minIndex(this.#takenIndex, last);
    this.#durableIndex = minIndex(this.#durableIndex, last);
  }

  /** Drops the entries up to `index`, which a durable snapshot contains (Raft, 7). */
  compactTo(index: LogIndex): void {
    if (index <= this.#baseIndex) return;
    assert(index <= this.#durableIndex, `only durable entries are compacted, not entry ${index}`);
    const term = this.termAt(index)!;
    this.#entries = this.#entries.slice(index - this.#baseIndex);
    this.#baseIndex = index;
    this.#baseTerm = term;
  }

  /** Replaces the whole log by a snapshot that does not match it (Raft, figure 13, rule 7). */
  restore(snapshot: StoredSnapshot, commitIndex: LogIndex): void {
    assert(
      snapshot.meta.index > commitIndex,
      "a snapshot that replaces the log contains more than the committed entries",
    );
    this.#baseIndex = snapshot.meta.index;
    this.#baseTerm = snapshot.meta.term;
    this.#entries = [];
    this.#durableIndex = minIndex(this.#durableIndex, commitIndex);
    this.#takenIndex = this.#baseIndex;
    this.#snapshotToWrite = snapshot;
  }

  /** Whether there is anything to write. */
  get hasBatch(): boolean {
    return this.#snapshotToWrite !== undefined || this.#takenIndex < this.lastIndex;
  }

  /** Returns the changes that must still be written to the disk. */
  takeBatch(): LogBatch {
    const snapshot = this.#snapshotToWrite;
    const first = logIndex(this.#takenIndex + 1);
    const entries = this.#entries.slice(this.#takenIndex - this.#baseIndex);
    const overwrites = snapshot === undefined && this.#diskLastIndex >= first;
    this.#snapshotToWrite = undefined;
    this.#takenIndex = this.lastIndex;
    this.#diskLastIndex = this.lastIndex;
    return { snapshot, truncateFrom: overwrites ? first : undefined, entries };
  }

  /** Reports that the last batch is durable, except for entries that were truncated since. */
  batchDurable(): void {
    // A snapshot that arrived meanwhile replaced these entries. It is written with the next batch.
    if (this.#snapshotToWrite === undefined) this.#durableIndex = this.#takenIndex;
  }

  #entryAt(index: LogIndex): LogEntry | undefined {
    return index > NO_INDEX ? this.#entries[index - this.#baseIndex - 1] : undefined;
  }
}

/** The base of a log that begins with its first entry. */
export function emptyBase(membership: SnapshotMeta["membership"]): SnapshotMeta {
  return { index: NO_INDEX, term: NO_TERM, membership };
}
