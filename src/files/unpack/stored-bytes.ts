/**
 * Buffers a file's stored bytes, so that a decompressor can take exactly as many as it needs.
 */

import type { ByteSource } from "../read/byte-source.ts";

const BLOCK_BYTES = 64 * 1024;

/** The unused bytes are `buffer[start, end)`. After using some of them, move `start` past them. */
export class StoredBytes {
  buffer: Buffer = Buffer.allocUnsafeSlow(BLOCK_BYTES);
  start = 0;
  end = 0;
  #atEnd = false;
  readonly #source: ByteSource;

  constructor(source: ByteSource) {
    this.#source = source;
  }

  /**
   * Reads until this many bytes are unused. Returns false if the file ends before. Unused bytes
   * may move within the buffer.
   */
  async have(bytes: number): Promise<boolean> {
    if (this.end - this.start >= bytes) return true;
    if (this.buffer.length - this.start < bytes) this.#makeRoom(bytes);
    while (this.end - this.start < bytes && !this.#atEnd) {
      const count = await this.#source.read(this.buffer, this.end, this.buffer.length);
      this.end += count;
      this.#atEnd = count === 0;
    }
    return this.end - this.start >= bytes;
  }

  /** The next bytes, which are valid until the next call. Throws if the file ends before. */
  async take(bytes: number): Promise<Buffer> {
    if (!(await this.have(bytes))) throw new Error("unexpected end of file");
    this.start += bytes;
    return this.buffer.subarray(this.start - bytes, this.start);
  }

  #makeRoom(bytes: number): void {
    const { buffer, start, end } = this;
    const needed = Math.max(bytes, BLOCK_BYTES);
    if (needed > buffer.length) this.buffer = Buffer.allocUnsafeSlow(needed);
    buffer.copy(this.buffer, 0, start, end);
    this.start = 0;
    this.end = end - start;
  }
}
