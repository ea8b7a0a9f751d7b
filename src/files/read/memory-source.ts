/** Reads a file whose content is already in memory. */

import { offHeapBuffer } from "../../base/bytes/off-heap.ts";
import type { ByteSource } from "./byte-source.ts";

export class MemorySource implements ByteSource {
  /** The offset that was reached in the stored file when the content was read. */
  readonly position: number;
  readonly #content: Buffer;
  #at = 0;

  constructor(content: Buffer, position: number) {
    this.position = position;
    this.#content = content;
  }

  /** Reads a source of a known size, and closes it. */
  static async read(source: ByteSource, sizeBytes: number): Promise<MemorySource> {
    try {
      return new MemorySource(await readUpTo(source, sizeBytes), source.position);
    } finally {
      source.close();
    }
  }

  /** Another source of the same content. */
  again(): MemorySource {
    return new MemorySource(this.#content, this.position);
  }

  read(target: Buffer, start: number, end: number): number {
    const count = this.#content.copy(target, start, this.#at, this.#at + end - start);
    this.#at += count;
    return count;
  }

  /** The file was verified when it was read. */
  verify(): void {}

  close(): void {
    this.#at = this.#content.length;
  }
}

/** The next bytes of a source; fewer only at its end. */
export async function readUpTo(source: ByteSource, bytes: number): Promise<Buffer> {
  const all = offHeapBuffer(bytes);
  let end = 0;
  for (let count = 1; count > 0 && end < bytes; end += count) {
    count = await source.read(all, end, bytes);
  }
  return all.subarray(0, end);
}
