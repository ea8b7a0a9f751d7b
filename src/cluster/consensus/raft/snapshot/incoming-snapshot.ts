/**
 * A snapshot that this member is receiving (InstallSnapshot: Raft, figure 13). Chunks are accepted
 * in order only. For a chunk that comes early or twice, the answer says how many bytes have been
 * received. Bytes count as received when they arrive, but the answer is sent after they are
 * durable. So a crash loses no acknowledged bytes.
 *
 * What always holds: `durableBytes <= takenBytes <= receivedBytes <= snapshot.sizeBytes`.
 */

import type { Term } from "../../../../base/ids.ts";
import type { ChunkWrite } from "../ready.ts";
import type { StoredSnapshot } from "./stored-snapshot.ts";

export class IncomingSnapshot {
  readonly snapshot: StoredSnapshot;
  /**
   * The term of the leader that sent the last chunk. Later snapshots of the same leader are newer.
   */
  term: Term;
  #receivedBytes: number;
  /** The bytes that `takeWrites` has returned. */
  #takenBytes: number;
  #durableBytes: number;
  #writes: ChunkWrite[] = [];

  constructor(snapshot: StoredSnapshot, term: Term, durableBytes = 0) {
    this.snapshot = snapshot;
    this.term = term;
    this.#receivedBytes = durableBytes;
    this.#takenBytes = durableBytes;
    this.#durableBytes = durableBytes;
  }

  get receivedBytes(): number {
    return this.#receivedBytes;
  }

  /** Every byte is durable, and the snapshot may be installed. */
  get isComplete(): boolean {
    return this.#durableBytes === this.snapshot.sizeBytes;
  }

  /** Accepts the new bytes of a chunk. Returns false if bytes before it are missing. */
  receive(offset: number, data: Uint8Array): boolean {
    if (offset > this.#receivedBytes) return false;
    const fresh = data.subarray(this.#receivedBytes - offset);
    if (fresh.length === 0) return true;
    const end = this.#receivedBytes + fresh.length;
    this.#writes.push({
      snapshot: this.snapshot,
      offset: this.#receivedBytes,
      data: fresh,
      isLast: end === this.snapshot.sizeBytes,
    });
    this.#receivedBytes = end;
    return true;
  }

  get hasWrites(): boolean {
    return this.#writes.length > 0;
  }

  takeWrites(): readonly ChunkWrite[] {
    const writes = this.#writes;
    this.#writes = [];
    this.#takenBytes = this.#receivedBytes;
    return writes;
  }

  /** Reports that the writes that were taken are durable. */
  writesDurable(): void {
    this.#durableBytes = this.#takenBytes;
  }

  /** Discards all bytes, because they do not match the checksum. */
  discard(): void {
    this.#receivedBytes = 0;
    this.#takenBytes = 0;
    this.#durableBytes = 0;
    this.#writes = [];
  }
}
