/**
 * Makes batches of requests durable, in the order that Raft needs: first the vote, then a snapshot
 * that replaces the log, then the records, with one fsync for all of them. Finally it moves the
 * mark in the state file, which says how much of the log is durable.
 *
 * The vote is first because a log with entries of a higher term than the stored one looks like a
 * log that has lost its vote. The reverse is harmless: a vote without its entries looks like a
 * slightly earlier crash.
 */

import { assert } from "../../../../base/assert.ts";
import { logIndex } from "../../../../base/ids.ts";
import type { HardState, LogEntry } from "../../raft/log/log-entry.ts";
import type { Persist } from "../../raft/ready.ts";
import type { StoredSnapshot } from "../../raft/snapshot/stored-snapshot.ts";
import { type Disk, removeFiles } from "../disk/disk.ts";
import { segmentName } from "../file-names.ts";
import { PAYLOAD_BYTES_MAX, type StorageLimits } from "../limits.ts";
import { recordBytes } from "../record/record.ts";
import { removeNote } from "../recovery-note.ts";
import type { SnapshotStore } from "../snapshots/snapshot-store.ts";
import type { StateFile } from "../state-file.ts";
import type { Committer } from "./commit-queue.ts";
import type { LogBase, SegmentHeader } from "./segment-header.ts";
import { SegmentWriter } from "./segment-writer.ts";

/** A request to make data durable: the whole `persist` part of a `Ready`, or any part of it. */
export type PersistRequest = Partial<Persist>;

/** The files and settings that the writer uses. */
export interface LogParts {
  readonly disk: Disk;
  readonly tag: number;
  readonly limits: StorageLimits;
  readonly state: StateFile;
  readonly snapshots: SnapshotStore;
}

/** A segment, and the highest index of its entries. */
export interface SegmentRange {
  readonly sequence: number;
  lastIndex: number;
}

/** The state of the log when it was opened. */
export interface InitialLogState {
  readonly isRecovering: boolean;
  /** From the oldest to the newest. */
  readonly segments: readonly SegmentRange[];
  /** The segment files from before a recovery. They are removed when the recovery has ended. */
  readonly abandoned: readonly string[];
  /** The end of the last segment. Without it, the next segment starts a new log. */
  readonly end: SegmentHeader["previous"] | undefined;
  /** The sequence number for the next segment, higher than that of any earlier one. */
  readonly nextSequence: number;
  readonly last: LogBase;
}

const NO_PAYLOAD = new Uint8Array(0);

export class LogWriter {
  readonly #parts: LogParts;
  #isRecovering: boolean;
  #segments: SegmentRange[];
  #abandoned: readonly string[];
  #end: InitialLogState["end"];
  #nextSequence: number;
  #active: SegmentWriter | undefined;
  /** The last entry, as it will be when the batch is durable. */
  #last: InitialLogState["last"];

  constructor(parts: LogParts, initial: InitialLogState) {
    this.#parts = parts;
    this.#isRecovering = initial.isRecovering;
    this.#segments = [...initial.segments];
    this.#abandoned = initial.abandoned;
    this.#end = initial.end;
    this.#nextSequence = initial.nextSequence;
    this.#last = initial.last;
  }

  get isRecovering(): boolean {
    return this.#isRecovering;
  }

  get lastIndex(): number {
    return this.#last.index;
  }

  /** Makes a batch durable. Only the first request of a batch may have a snapshot or chunks. */
  async commit(batch: readonly PersistRequest[]): Promise<void> {
    const { snapshots } = this.#parts;
    const hardState = batch.findLast((request) => request.hardState !== undefined)?.hardState;
    if (hardState !== undefined) await this.#writeVote(hardState);
    const { chunks = [], snapshot } = batch[0]!;
    if (chunks.length > 0) await snapshots.receive(chunks);
    if (snapshot !== undefined) await this.#install(snapshot);
    await this.#append(batch);
    await this.#moveMark(hardState);
    if (batch.some(({ recovered }) => recovered === true)) await this.#endRecovery();
  }

  /**
   * Removes the segments without entries after `index`. A snapshot must contain the removed
   * entries.
   */
  async compact(index: number): Promise<void> {
    assert(
      index <= this.#parts.snapshots.newest.meta.index,
      `a snapshot stands for entry ${index}`,
    );
    // The last segment stays, because the next segment will refer to its end.
    const isPast = ({ lastIndex }: SegmentRange, i: number): boolean =>
      lastIndex <= index && i < this.#segments.length - 1;
    const kept = this.#segments.findIndex((segment, i) => !isPast(segment, i));
    const past = this.#segments.slice(0, Math.max(0, kept));
    this.#segments = this.#segments.slice(past.length);
    await this.#removeSegments(past);
  }

  async close(): Promise<void> {
    const active = this.#active;
    this.#active = undefined;
    await active?.close();
  }

  /** Terms never decrease, and a member votes once in a term (Raft, 5.1 and 5.2). */
  async #writeVote({ term, votedFor }: HardState): Promise<void> {
    const { state } = this.#parts;
    const before = state.vote;
    if (term === before.term && votedFor === before.votedFor) return;
    assert(term >= before.term, `the term does not decrease from ${before.term} to ${term}`);
    const isFree = term > before.term || before.votedFor === undefined;
    assert(isFree, `the vote of term ${term} does not change`);
    await state.writeVote({ term, votedFor });
  }

  /** Replaces the log by a received snapshot (Raft, figure 13, rules 6 to 8). */
  async #install(snapshot: StoredSnapshot): Promise<void> {
    await this.#parts.snapshots.install(snapshot);
    await this.#endSegment();
    this.#end = undefined;
    const { index, term } = snapshot.meta;
    this.#last = { index, term };
    await this.#createSegment();
  }

  async #append(batch: readonly PersistRequest[]): Promise<void> {
    const isEmpty = ({ entries = [], truncateFrom }: PersistRequest): boolean =>
      entries.length === 0 && truncateFrom === undefined;
    if (batch.every(isEmpty)) return;
    const { segmentBytes } = this.#parts.limits;
    if (this.#active !== undefined && this.#active.durableTo >= segmentBytes) {
      await this.#endSegment();
    }
    const active = this.#active ?? (await this.#createSegment());
    for (const { truncateFrom, entries = [] } of batch) {
      if (truncateFrom !== undefined) this.#truncate(active, truncateFrom);
      for (const entry of entries) this.#add(active, entry);
    }
    await active.sync();
  }

  #truncate(active: SegmentWriter, from: number): void {
    if (from > this.#last.index) return;
    active.add({ kind: "truncate", index: from, term: 0, payload: NO_PAYLOAD });
    this.#last = { index: from - 1, term: undefined };
  }

  #add(active: SegmentWriter, { index, term, kind, data }: LogEntry): void {
    assert(index === this.#last.index + 1, `entry ${index} follows entry ${this.#last.index}`);
    assert(
      term <= this.#parts.state.vote.term,
      `term ${term} of an entry is not later than the term of the vote`,
    );
    assert(
      data.length <= PAYLOAD_BYTES_MAX,
      `entry ${index} is not too large (${data.length} bytes)`,
    );
    active.add({ kind, index, term, payload: data });
    this.#last = { index, term };
    const range = this.#segments.at(-1)!;
    range.lastIndex = Math.max(range.lastIndex, index);
  }

  async #moveMark(hardState: HardState | undefined): Promise<void> {
    const { state } = this.#parts;
    const commitIndex = logIndex(Math.max(state.mark.commitIndex, hardState?.commitIndex ?? 0));
    assert(
      commitIndex <= this.#last.index,
      `the log contains all committed entries, up to ${commitIndex}`,
    );
    const { sequence: segment, durableTo: offset } = this.#active ?? {
      sequence: state.mark.segment,
      durableTo: state.mark.offset,
    };
    const { mark } = state;
    const isSame = mark.segment === segment && mark.offset === offset;
    if (isSame && mark.commitIndex === commitIndex) return;
    await state.writeMark({ segment, offset, commitIndex });
  }

  async #createSegment(): Promise<SegmentWriter> {
    const { disk, tag, limits } = this.#parts;
    const sequence = this.#nextSequence++;
    const previous = this.#end;
    const header = { sequence, base: this.#last, ...(previous && { previous }) };
    this.#active = await SegmentWriter.create(disk, tag, header, limits.preallocationBytes);
    const range = { sequence, lastIndex: this.#last.index };
    const isNewBeginning = previous === undefined;
    const former = isNewBeginning ? this.#segments : [];
    this.#segments = isNewBeginning ? [range] : [...this.#segments, range];
    await this.#removeSegments(former);
    return this.#active;
  }

  async #endSegment(): Promise<void> {
    const active = this.#active;
    if (active === undefined) return;
    this.#active = undefined;
    this.#end = { sequence: active.sequence, endOffset: active.durableTo };
    await active.close();
  }

  async #removeSegments(segments: readonly SegmentRange[]): Promise<void> {
    await removeFiles(
      this.#parts.disk,
      segments.map(({ sequence }) => segmentName(sequence)),
    );
  }

  /**
   * Removes the recovery note, and the files from before the recovery. They are no longer needed,
   * because the group has all of their entries.
   */
  async #endRecovery(): Promise<void> {
    if (!this.#isRecovering) return;
    await removeNote(this.#parts.disk);
    this.#isRecovering = false;
    await removeFiles(this.#parts.disk, this.#abandoned);
    this.#abandoned = [];
  }
}

function bytesOf({ entries = [] }: PersistRequest): number {
  return entries.reduce((bytes, { data }) => bytes + recordBytes(data.length), 0);
}

/** How the queue handles requests to the log. */
export function committerOf(
  commit: (batch: readonly PersistRequest[]) => Promise<void>,
): Committer<PersistRequest> {
  const isBarrier = ({ snapshot, chunks = [] }: PersistRequest): boolean =>
    snapshot !== undefined || chunks.length > 0;
  return { commit, bytesOf, isBarrier };
}
