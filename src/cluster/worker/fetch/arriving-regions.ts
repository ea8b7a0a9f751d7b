/**
 * Takes the bytes of one fetch in pieces of any size: divides them into regions, verifies each, and
 * writes them to the attempt's file.
 *
 * What always holds: `finish` reports a region only if it is verified and written.
 */

import type { RunRegion } from "../../../files/commit/region.ts";
import { BlockCheck } from "./block-check.ts";
import type { RegionFile } from "./region-file.ts";
import { type FetchedRegions, regionFault, type WantedRegions } from "./wanted-region.ts";

/** Bytes are collected in a buffer of this size, and then written together. */
const WRITE_BYTES = 512 * 1024;
/** With this many unfinished writes, the sender has to wait. */
const WRITES_MAX = 2;
/** Buffers are reused, to spare the garbage collector. A fetch takes three or four. */
const freeBuffers: Buffer[] = [];
const FREE_BUFFERS_MAX = 24;

export class ArrivingRegions {
  readonly #wanted: WantedRegions;
  readonly #file: RegionFile;
  readonly #complete: RunRegion[] = [];
  #check: BlockCheck | undefined;
  /** The offset of the current region in the file, and how many of its bytes have arrived. */
  #offset: number;
  #receivedBytes = 0;
  /** The bytes that are not written yet, and their offset in the file. */
  #buffer: Buffer | undefined;
  #bufferedBytes = 0;
  #bufferOffset: number;
  readonly #writes = new Set<Promise<void>>();
  #writeError: unknown;

  /** The regions are written one after the other, from `offset` on. */
  constructor(wanted: WantedRegions, file: RegionFile, offset: number) {
    this.#wanted = wanted;
    this.#file = file;
    this.#offset = offset;
    this.#bufferOffset = offset;
  }

  /**
   * Copies the next bytes. If it returns a promise, the caller should wait for it before it adds
   * more. Throws if the current region is damaged, or if a write has failed.
   */
  add(bytes: Uint8Array): Promise<void> | undefined {
    if (this.#writeError !== undefined) throw this.#writeError;
    for (let at = 0; at < bytes.length;) {
      this.#buffer ??= freeBuffers.pop() ?? Buffer.allocUnsafeSlow(WRITE_BYTES);
      const piece = bytes.subarray(at, at + WRITE_BYTES - this.#bufferedBytes);
      this.#buffer.set(piece, this.#bufferedBytes);
      this.#bufferedBytes += piece.length;
      at += piece.length;
      if (this.#bufferedBytes === WRITE_BYTES) this.#write();
    }
    this.#verify(bytes);
    return this.#writes.size < WRITES_MAX ? undefined : Promise.race(this.#writes);
  }

  /** Writes the rest. The result has an error only if a write has failed. */
  async finish(): Promise<FetchedRegions> {
    this.#write();
    await Promise.all(this.#writes);
    const error = this.#writeError;
    return { regions: error === undefined ? this.#complete : [], error };
  }

  #write(): void {
    const buffer = this.#buffer;
    if (buffer === undefined) return;
    const written = this.#file
      .write(buffer.subarray(0, this.#bufferedBytes), this.#bufferOffset)
      .catch((error: unknown) => {
        this.#writeError ??= error;
      })
      .then(() => {
        this.#writes.delete(written);
        if (freeBuffers.length < FREE_BUFFERS_MAX) freeBuffers.push(buffer);
      });
    this.#writes.add(written);
    this.#bufferOffset += this.#bufferedBytes;
    this.#buffer = undefined;
    this.#bufferedBytes = 0;
  }

  #verify(bytes: Uint8Array): void {
    for (let at = 0; at < bytes.length;) {
      const wanted = this.#wanted[this.#complete.length]!;
      const { lengthBytes, records, blockBytesMax } = wanted.size;
      this.#check ??= new BlockCheck(blockBytesMax);
      const piece = bytes.subarray(at, at + lengthBytes - this.#receivedBytes);
      const damage = this.#check.add(piece);
      if (damage !== undefined) throw regionFault(wanted, "corrupt", damage);
      this.#receivedBytes += piece.length;
      at += piece.length;
      if (this.#receivedBytes < lengthBytes) return;
      if (!this.#check.isWhole)
        throw regionFault(wanted, "corrupt", "its last block is incomplete");
      const { path } = this.#file;
      this.#complete.push({ path, offset: this.#offset, lengthBytes, records, blockBytesMax });
      this.#offset += lengthBytes;
      this.#receivedBytes = 0;
      this.#check = undefined;
    }
  }
}
