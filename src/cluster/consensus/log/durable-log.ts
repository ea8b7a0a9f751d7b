/**
 * The persistent state of a member: its term and vote, the entries of its log, and its snapshots.
 * The shell (the code around the consensus core that does the I/O) calls `persist` with the data
 * that must become durable. When `persist` resolves, the shell may send the messages that depend on
 * that data.
 *
 * What always holds: acknowledged data survives any crash, and truncated entries never return.
 * After a failed call, all later calls fail too, and the process must end: with `NO_SPACE` if the
 * disk is full, otherwise with `DATA_FAILED` (storage-status.ts says why). The only exception is a
 * snapshot of this member's own state. If the disk has no room for it, everything else continues.
 *
 * See open-log.ts for how to open a log, and file-names.ts for the files of its folder.
 */

import { assert } from "../../../base/assert.ts";
import { type LogIndex, logIndex } from "../../../base/ids.ts";
import type { HardState, LogEntry, SnapshotMeta } from "../raft/log/log-entry.ts";
import type { RestoredState } from "../raft/options.ts";
import { isSameSnapshot, type StoredSnapshot } from "../raft/snapshot/stored-snapshot.ts";
import { CommitQueue } from "./segments/commit-queue.ts";
import {
  committerOf,
  type InitialLogState,
  type LogParts,
  LogWriter,
  type PersistRequest,
} from "./segments/log-writer.ts";
import type { SnapshotReader } from "./snapshots/snapshot-reader.ts";
import type { SnapshotWriter } from "./snapshots/snapshot-writer.ts";
import type { StorageStatus } from "./storage-status.ts";

export class DurableLog {
  readonly #parts: LogParts;
  readonly #status: StorageStatus;
  readonly #writer: LogWriter;
  readonly #queue: CommitQueue<PersistRequest>;
  /**
   * The entries after the snapshot, as they were when the log was opened. Kept until `restore` or
   * the first write.
   */
  #restored: readonly LogEntry[] | undefined;
  #isClosed = false;

  constructor(
    parts: LogParts,
    status: StorageStatus,
    restored: readonly LogEntry[],
    initial: InitialLogState,
  ) {
    this.#parts = parts;
    this.#status = status;
    this.#restored = restored;
    this.#writer = new LogWriter(parts, initial);
    const commit = (batch: readonly PersistRequest[]): Promise<void> =>
      status.attempt("append to the log", () => this.#writer.commit(batch));
    this.#queue = new CommitQueue(committerOf(commit), parts.limits, parts.disk.path);
  }

  /** The durable hard state. Its commit index may lag behind. */
  get hardState(): HardState {
    const { vote, mark } = this.#parts.state;
    return { ...vote, commitIndex: mark.commitIndex };
  }

  /**
   * The newest complete snapshot. A log without one has a snapshot of index 0, with the initial
   * membership.
   */
  get snapshot(): StoredSnapshot {
    return this.#parts.snapshots.newest;
  }

  /**
   * The member has lost acknowledged data, and must not vote until `persist` is called with
   * `recovered`.
   */
  get isRecovering(): boolean {
    return this.#writer.isRecovering;
  }

  /** The last written entry, or the last one of the snapshot. */
  get lastIndex(): LogIndex {
    return logIndex(this.#writer.lastIndex);
  }

  /** The state that the consensus core starts with. Call this once, before any change. */
  restore(): RestoredState {
    const entries = this.#restored;
    assert(entries !== undefined, "a log is restored once, before anything else");
    this.#restored = undefined;
    const { incoming } = this.#parts.snapshots;
    const { hardState, snapshot } = this;
    return { hardState, snapshot: snapshot.meta, entries, ...(incoming && { incoming }) };
  }

  /**
   * Makes a request durable, in the order that raft/ready.ts gives. Requests are processed in the
   * order of the calls, and many of them share one fsync. `isSnapshotDamaged` means that the last
   * chunk completed a snapshot that does not match its checksum. That snapshot has been removed.
   *
   * @throws SheafError `NO_SPACE`, `DATA_FAILED`, and `LIMIT_REACHED` if too many requests wait.
   */
  async persist(request: PersistRequest): Promise<{ readonly isSnapshotDamaged: boolean }> {
    this.#status.check();
    this.#restored = undefined;
    await this.#queue.push(request);
    const last = request.chunks?.at(-1);
    if (last?.isLast !== true || request.snapshot !== undefined) {
      return { isSnapshotDamaged: false };
    }
    const { incoming } = this.#parts.snapshots;
    const isIntact = incoming !== undefined && isSameSnapshot(incoming.snapshot, last.snapshot);
    return { isSnapshotDamaged: !isIntact };
  }

  /**
   * Removes the segments whose entries are all at or before `index`. A snapshot must contain them.
   */
  compact(index: LogIndex): Promise<void> {
    return this.#status.attempt("compact the log", () => this.#writer.compact(index));
  }

  /**
   * Begins a snapshot of this member's own state. Its entries must be durable.
   *
   * @throws SheafError `NO_SPACE`, after which everything else still works; `DATA_FAILED`.
   */
  createSnapshot(meta: SnapshotMeta): Promise<SnapshotWriter> {
    assert(meta.index <= this.lastIndex, "a snapshot stands for entries that are there");
    return this.#parts.snapshots.create(meta);
  }

  /** Opens the newest snapshot, if it is the one at `index`. */
  openSnapshot(index: LogIndex): Promise<SnapshotReader | undefined> {
    return this.#parts.snapshots.open(index);
  }

  /**
   * Waits for pending requests, and closes the files. The folder stays locked until its owner
   * releases it.
   */
  async close(): Promise<void> {
    if (this.#isClosed) return;
    this.#isClosed = true;
    await this.#queue.drained();
    const { state, snapshots } = this.#parts;
    try {
      await this.#status.attempt("close the log", () => this.#writer.close());
    } finally {
      this.#status.close();
      await Promise.allSettled([this.#writer.close(), state.close(), snapshots.close()]);
    }
  }
}
