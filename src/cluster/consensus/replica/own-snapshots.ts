/**
 * Writes snapshots of this member's state, so that the log before them can be removed (Raft, 7).
 * First the state is encoded, while no entry is applied. Then the snapshot is written, while the
 * replica continues. Finally, between two Readys (raft/ready.ts), the Raft core is notified, and
 * the log is compacted.
 *
 *     due ─▶ encode: in slices ─▶ write, fsync, publish ─▶ notify core ─▶ compact the log
 *            nothing is applied   commands continue         between two Readys
 *
 * What always holds: the log is compacted only after a complete and durable snapshot; if the disk
 * has no room for a snapshot, only that snapshot fails.
 */

import { assert } from "../../../base/assert.ts";
import { messageOf, SheafError } from "../../../base/error.ts";
import type { SnapshotMeta } from "../raft/log/log-entry.ts";
import type { Raft } from "../raft/raft.ts";
import type { StoredSnapshot } from "../raft/snapshot/stored-snapshot.ts";
import { WorkSlice } from "./clock.ts";
import type { LogGrowth } from "./log-growth.ts";
import type { ReplicaParts, Settle, SnapshotStatus } from "./options.ts";
import type { SnapshotSource } from "./snapshot-source.ts";

/** A complete and durable snapshot, and the calls that wait for it. */
interface Published {
  readonly stored: StoredSnapshot;
  readonly requests: readonly Settle[];
}

/** Smaller pieces are written together. */
const WRITE_BYTES_MIN = 256 * 1024;

export class OwnSnapshots {
  readonly #parts: ReplicaParts;
  readonly #raft: Raft;
  readonly #growth: LogGrowth;
  readonly #source: SnapshotSource;
  /** Called when a snapshot was written, or could not be. */
  readonly #wake: () => void;
  #writing: Promise<void> | undefined;
  /** A published snapshot that the core does not know yet. */
  #published: Published | undefined;
  /** Calls that requested a snapshot now, whether it is due or not. */
  #requests: Settle[] = [];
  #isClosed = false;

  constructor(
    parts: ReplicaParts,
    collaborators: {
      readonly raft: Raft;
      readonly growth: LogGrowth;
      readonly source: SnapshotSource;
      readonly wake: () => void;
    },
  ) {
    this.#parts = parts;
    this.#raft = collaborators.raft;
    this.#growth = collaborators.growth;
    this.#source = collaborators.source;
    this.#wake = collaborators.wake;
  }

  get status(): SnapshotStatus {
    const { meta, sizeBytes } = this.#parts.log.snapshot;
    return { index: meta.index, sizeBytes, isUnderWay: this.#writing !== undefined };
  }

  /** Whether `step` would do anything. */
  get isDue(): boolean {
    if (this.#published !== undefined) return true;
    return this.#writing === undefined && (this.#growth.isDue || this.#requests.length > 0);
  }

  /** Resolves when a snapshot covers all entries applied so far, and the log is compacted. */
  request(): Promise<void> {
    return new Promise((resolve, reject) => this.#requests.push({ resolve, reject }));
  }

  /** Does the work that is due. Call it between two Readys. */
  async step(): Promise<void> {
    if (this.#published !== undefined) await this.#settle(this.#published);
    if (this.#isClosed || !this.isDue) return;
    // The core counts a received snapshot as applied one Ready before it is loaded here.
    const { appliedIndex } = this.#raft.status();
    if (this.#growth.index !== appliedIndex) return;
    const requests = this.#requests;
    this.#requests = [];
    const meta = this.#raft.snapshotMetaAt(appliedIndex);
    const isNew = meta !== undefined && meta.index > this.#parts.log.snapshot.meta.index;
    this.#growth.snapshotBegins();
    if (!isNew) {
      for (const { resolve } of requests) resolve();
      return;
    }
    const pieces = await this.#encode();
    this.#writing = this.#write(meta, pieces, requests).finally(() => {
      this.#writing = undefined;
      this.#wake();
    });
  }

  /** Abandons the snapshot that is being written. */
  async close(error: unknown): Promise<void> {
    this.#isClosed = true;
    await this.#writing;
    for (const { reject } of [...this.#requests, ...(this.#published?.requests ?? [])])
      reject(error);
    this.#requests = [];
    this.#published = undefined;
  }

  async #encode(): Promise<Uint8Array[]> {
    const { machine, clock, limits } = this.#parts;
    const pieces: Uint8Array[] = [];
    const slice = new WorkSlice(clock, limits.sliceMs);
    for (const piece of machine.encode()) {
      pieces.push(piece);
      if (slice.isOver) await slice.pause();
    }
    assert(
      pieces.some(({ length }) => length > 0),
      "an encoded state has at least one byte",
    );
    return pieces;
  }

  async #write(meta: SnapshotMeta, pieces: Uint8Array[], requests: Settle[]): Promise<void> {
    try {
      const stored = await this.#store(meta, pieces);
      if (stored === undefined) throw new SheafError("CANCELLED", "The snapshot was cancelled.");
      this.#published = { stored, requests };
    } catch (thrown) {
      for (const { reject } of requests) reject(thrown);
      const code = thrown instanceof SheafError ? thrown.code : undefined;
      if (code === "NO_SPACE") {
        this.#parts.trouble(
          `Cannot make a snapshot, so the log keeps growing: ${messageOf(thrown)}`,
        );
      } else if (code !== "CANCELLED") this.#parts.fail(thrown);
    }
  }

  /** Writes the pieces. `undefined` if the replica was closed meanwhile. */
  async #store(meta: SnapshotMeta, pieces: Uint8Array[]): Promise<StoredSnapshot | undefined> {
    // A newer snapshot of another member may have been installed meanwhile.
    if (meta.index <= this.#parts.log.snapshot.meta.index) return this.#parts.log.snapshot;
    const writer = await this.#parts.log.createSnapshot(meta);
    try {
      for (const bytes of joined(pieces)) {
        if (this.#isClosed) return undefined;
        await writer.write(bytes);
      }
      await this.#source.keepNewestOpen();
      return await writer.commit();
    } finally {
      await writer.discard();
    }
  }

  async #settle({ stored, requests }: Published): Promise<void> {
    this.#published = undefined;
    const { index } = stored.meta;
    this.#growth.snapshotDone(stored.sizeBytes);
    this.#raft.snapshotSaved(stored);
    const inUse = this.#raft.snapshotsInUse();
    const compactIndex = this.#growth.compactIndexFor(index, inUse);
    this.#source.closeUnused(inUse);
    this.#raft.compact(compactIndex);
    await this.#parts.log.compact(compactIndex);
    for (const { resolve } of requests) resolve();
  }
}

/** Joins small pieces, and releases the memory of each piece when it is taken. */
function* joined(pieces: Uint8Array[]): Generator<Uint8Array> {
  pieces.reverse();
  while (pieces.length > 0) {
    const batch: Uint8Array[] = [];
    for (let bytes = 0; bytes < WRITE_BYTES_MIN && pieces.length > 0;) {
      const piece = pieces.pop()!;
      batch.push(piece);
      bytes += piece.length;
    }
    yield batch.length === 1 ? batch[0]! : Buffer.concat(batch);
  }
}
