/**
 * Reads the bytes of snapshots that are being sent to other members. The Raft core chooses the
 * snapshot and the chunk to send. Here the chunks are read, one at a time, and sent.
 *
 * What always holds: the file of a snapshot that is being sent stays open, so the transfer can
 * finish even after a newer snapshot has replaced the file; the number of waiting chunks has a
 * bound.
 */

import type { LogIndex } from "../../../base/ids.ts";
import type { SnapshotReader } from "../log/snapshots/snapshot-reader.ts";
import type { SnapshotChunkRequest } from "../raft/message.ts";
import type { ReplicaParts } from "./options.ts";
import type { Transport } from "./transport.ts";

type Opened = Promise<SnapshotReader | undefined>;

const NO_BYTES = new Uint8Array(0);

export class SnapshotSource {
  readonly #parts: ReplicaParts;
  readonly #transport: Transport;
  readonly #readers = new Map<LogIndex, Opened>();
  #requests: SnapshotChunkRequest[] = [];
  /** The snapshot that is currently being read from. */
  #reading: LogIndex | undefined;
  #running: Promise<void> | undefined;

  constructor(parts: ReplicaParts, transport: Transport) {
    this.#parts = parts;
    this.#transport = transport;
  }

  /**
   * Sends a chunk after it has been read. If too many chunks wait, this one is dropped, like a lost
   * message.
   */
  send(request: SnapshotChunkRequest): void {
    if (request.byteCount === 0) {
      this.#complete(request, NO_BYTES);
      return;
    }
    if (this.#requests.length >= this.#parts.limits.chunksWaitingMax) return;
    this.#requests.push(request);
    this.#running ??= this.#run();
  }

  /** Opens the newest snapshot, because the next one is about to replace its file. */
  async keepNewestOpen(): Promise<void> {
    const { index } = this.#parts.log.snapshot.meta;
    if (index > 0) await this.#open(index);
  }

  /** Closes the snapshots that are no longer being sent. */
  closeUnused(inUse: readonly LogIndex[]): void {
    this.#requests = this.#requests.filter(({ snapshot }) => inUse.includes(snapshot.meta.index));
    for (const [index, opened] of this.#readers) {
      const isUsed = inUse.includes(index) || index === this.#reading;
      if (!isUsed) void this.#close(index, opened);
    }
  }

  async close(): Promise<void> {
    this.#requests = [];
    await this.#running;
    for (const [index, opened] of this.#readers) await this.#close(index, opened);
  }

  async #run(): Promise<void> {
    try {
      for (
        let request = this.#requests.shift();
        request !== undefined;
        request = this.#requests.shift()
      ) {
        const { snapshot, offset, byteCount } = request;
        this.#reading = snapshot.meta.index;
        const reader = await this.#open(this.#reading);
        if (reader !== undefined) this.#complete(request, await reader.read(offset, byteCount));
      }
    } catch (thrown) {
      this.#parts.fail(thrown);
    } finally {
      this.#reading = undefined;
      this.#running = undefined;
    }
  }

  #complete({ byteCount: _, ...chunk }: SnapshotChunkRequest, data: Uint8Array): void {
    this.#transport.send({ ...chunk, data });
  }

  #open(index: LogIndex): Opened {
    const opened = this.#readers.get(index) ?? this.#parts.log.openSnapshot(index);
    this.#readers.set(index, opened);
    return opened;
  }

  async #close(index: LogIndex, opened: Opened): Promise<void> {
    this.#readers.delete(index);
    try {
      await (await opened)?.close();
    } catch (thrown) {
      this.#parts.fail(thrown);
    }
  }
}
