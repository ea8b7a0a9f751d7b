/**
 * Reads the regions (partitions of map outputs) of one request, one after the other, into chunks:
 *
 *     regions   |  first  | 2 | 3 | 4 |   5   |      each from its own file
 *     chunks    |   1   |   2   |   3   |  4  |      each but the last one is full
 *
 * The pieces of a chunk are read at the same time, because there may be thousands of small regions.
 * If a region after the first cannot be read, the chunks end before it. The other worker then
 * requests it again, as the first region of a new request, and gets the error.
 */

import { REGION_CHUNKS_PENDING_MAX } from "../services/region-service.ts";
import { RegionChunk, type RegionRequest, requestedBytes } from "../wire/region-calls.ts";
import type { OpenRegion, RegionName, RegionStore } from "./region-store.ts";

/**
 * The number of buffers of one stream. They are reused in turn, because with a new buffer for each
 * chunk, garbage collection takes a quarter of the time. One buffer is being filled, one holds the
 * previous chunk, and at most `REGION_CHUNKS_PENDING_MAX - 1` hold earlier chunks that are still
 * being sent.
 */
const BUFFERS = REGION_CHUNKS_PENDING_MAX - 1 + 2;

/** The part of a region that one chunk holds. */
interface Piece {
  readonly region: Promise<OpenRegion>;
  /** Where the piece begins in the region. */
  readonly offset: number;
  /** If true and the piece cannot be read, the stream ends before it without an error. */
  readonly mayBeLeftOut: boolean;
  readonly isLast: boolean;
  readonly into: Uint8Array;
}

export class RegionReader {
  readonly #store: Pick<RegionStore, "open">;
  readonly #regions: readonly RegionName[];
  readonly #buffers: Buffer[] = [];
  readonly #chunkBytes: number;
  #chunksRead = 0;
  /** How many bytes of all regions are not read yet. */
  #bytesLeft: number;
  /** The region of the next byte, its index, and the offset of that byte in the region. */
  #region: Promise<OpenRegion> | undefined;
  #index = 0;
  #offset: number;

  constructor(store: Pick<RegionStore, "open">, request: RegionRequest, chunkBytesMax: number) {
    const { producer, partition, lengthBytes, offsetBytes, more = [] } = request;
    this.#store = store;
    this.#regions = [
      { producer, partition, lengthBytes },
      ...more.map((region) => ({
        producer: { ...producer, task: region.task, attempt: region.attempt },
        partition,
        lengthBytes: region.lengthBytes,
      })),
    ];
    this.#offset = offsetBytes;
    this.#bytesLeft = requestedBytes(request);
    this.#chunkBytes = Math.min(chunkBytesMax, this.#bytesLeft);
  }

  /**
   * Starts to read the next chunk; returns undefined after the last one. The promise resolves to
   * undefined if the chunk is empty.
   */
  read(): Promise<RegionChunk | undefined> | undefined {
    if (this.#bytesLeft === 0) return undefined;
    const index = this.#chunksRead++ % BUFFERS;
    this.#buffers[index] ??= RegionChunk.newBuffer(this.#chunkBytes);
    const buffer = this.#buffers[index];
    const chunk = RegionChunk.within(buffer, Math.min(this.#chunkBytes, this.#bytesLeft));
    const reading = this.#fill(buffer, chunk);
    // The promise is awaited later, unless the stream ends first.
    reading.catch(() => {});
    return reading;
  }

  /** Reads no more, and releases the file of a region that was not read to its end. */
  close(): void {
    this.#bytesLeft = 0;
    this.#region?.then(({ release }) => release()).catch(() => {});
    this.#region = undefined;
  }

  async #fill(buffer: Buffer, chunk: RegionChunk): Promise<RegionChunk | undefined> {
    const pieces: Piece[] = [];
    for (let done = 0; done < chunk.data.length;) {
      const piece = this.#nextPiece(chunk.data.subarray(done));
      pieces.push(piece);
      done += piece.into.length;
    }
    const read = await Promise.allSettled(pieces.map(readPiece));
    const bad = read.findIndex(({ status }) => status === "rejected");
    if (bad < 0) return chunk;
    if (!pieces[bad]!.mayBeLeftOut) throw (read[bad] as PromiseRejectedResult).reason;
    this.close();
    const bytes = pieces.slice(0, bad).reduce((sum, { into }) => sum + into.length, 0);
    return bytes === 0 ? undefined : RegionChunk.within(buffer, bytes);
  }

  /** Returns as much of the rest of the current region as fits into `room`. */
  #nextPiece(room: Uint8Array): Piece {
    const name = this.#regions[this.#index]!;
    this.#region ??= this.#store.open(name);
    const region = this.#region;
    const offset = this.#offset;
    const bytes = Math.min(room.length, name.lengthBytes - offset);
    const isLast = offset + bytes === name.lengthBytes;
    const mayBeLeftOut = this.#index > 0 && offset === 0;
    this.#bytesLeft -= bytes;
    this.#offset = isLast ? 0 : offset + bytes;
    if (isLast) {
      this.#index++;
      this.#region = undefined;
    }
    return { region, offset, mayBeLeftOut, isLast, into: room.subarray(0, bytes) };
  }
}

async function readPiece({ region, offset, isLast, into }: Piece): Promise<void> {
  const { offset: start, read, release } = await region;
  try {
    await read(into, start + offset);
  } finally {
    if (isLast) release();
  }
}
