/**
 * The transfer of a snapshot to one member, as the leader sees it (Raft, figure 13). It starts with
 * a chunk without data, which asks how many bytes the member already has, and continues from there.
 * So it resumes after a crash, a change of leaders or a lost message. Then chunks are sent within a
 * bounded window. After a loss, everything from the first gap on is sent again (go-back-N).
 *
 * What always holds: `ackedBytes <= sentBytes <= snapshot.sizeBytes`.
 */

import type { StoredSnapshot } from "./stored-snapshot.ts";

/** A part of the snapshot. A range of 0 bytes asks how many bytes the member has. */
export interface ChunkRange {
  readonly offset: number;
  readonly byteCount: number;
}

export interface TransferOptions {
  readonly chunkBytesMax: number;
  readonly chunksInFlightMax: number;
  /** Ticks without an answer after which the leader asks again. */
  readonly retryTicks: number;
}

export class SnapshotTransfer {
  readonly snapshot: StoredSnapshot;
  readonly #options: TransferOptions;
  /**
   * `ask`: the leader must ask how many bytes the member has. `asked`: it waits for the answer.
   * `stream`: chunks are sent.
   */
  #phase: "ask" | "asked" | "stream" = "ask";
  /** How many bytes are durable at the receiver, according to its last answer. */
  #ackedBytes = 0;
  #sentBytes = 0;
  /** Where the last gap began. All chunks that were sent after it report the same gap. */
  #gapAt: number | undefined;
  #idleTicks = 0;

  constructor(snapshot: StoredSnapshot, options: TransferOptions) {
    this.snapshot = snapshot;
    this.#options = options;
  }

  get ackedBytes(): number {
    return this.#ackedBytes;
  }

  get sentBytes(): number {
    return this.#sentBytes;
  }

  /** The next part to send, if the window has room. It then counts as sent. */
  next(): ChunkRange | undefined {
    if (this.#phase === "ask") {
      this.#phase = "asked";
      return { offset: this.#ackedBytes, byteCount: 0 };
    }
    if (this.#phase === "asked") return undefined;
    const { chunkBytesMax, chunksInFlightMax } = this.#options;
    const windowEnd = this.#ackedBytes + chunkBytesMax * chunksInFlightMax;
    const end = Math.min(this.#sentBytes + chunkBytesMax, this.snapshot.sizeBytes, windowEnd);
    const byteCount = end - this.#sentBytes;
    if (byteCount <= 0) return undefined;
    const range = { offset: this.#sentBytes, byteCount };
    this.#sentBytes = end;
    return range;
  }

  /** Handles an answer of the receiver, which says how many bytes it has. */
  acknowledge(receivedBytes: number, isGap: boolean): void {
    if (receivedBytes > this.snapshot.sizeBytes) return;
    if (this.#phase === "ask" || this.#phase === "asked") {
      this.#phase = "stream";
      this.#resumeFrom(receivedBytes);
    } else if (isGap) {
      if (this.#gapAt === receivedBytes) return;
      this.#gapAt = receivedBytes;
      this.#resumeFrom(receivedBytes);
    } else if (receivedBytes > this.#ackedBytes) {
      this.#ackedBytes = receivedBytes;
      this.#sentBytes = Math.max(this.#sentBytes, receivedBytes);
      this.#idleTicks = 0;
    }
  }

  /** Asks again after `retryTicks` without progress, because chunks or answers may be lost. */
  tick(): void {
    this.#idleTicks++;
    if (this.#idleTicks < this.#options.retryTicks) return;
    this.#idleTicks = 0;
    this.#phase = "ask";
  }

  #resumeFrom(receivedBytes: number): void {
    this.#ackedBytes = receivedBytes;
    this.#sentBytes = receivedBytes;
    this.#idleTicks = 0;
  }
}
