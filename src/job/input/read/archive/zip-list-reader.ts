/**
 * Buffers the central directory of a zip archive for yauzl. yauzl makes two short reads per file,
 * and this class serves them from a larger window.
 */

import { RandomAccessReader } from "yauzl";
import { offHeapBuffer } from "../../../../base/bytes/off-heap.ts";
import type { OpenRange } from "./zip-content.ts";

const WINDOW_BYTES = 256 * 1024;

export class ZipListReader extends RandomAccessReader {
  readonly #open: OpenRange;
  readonly #sizeBytes: number;
  /** The bytes of the archive from `#start` on. */
  #window: Buffer = Buffer.alloc(0);
  #start = 0;

  constructor(open: OpenRange, sizeBytes: number) {
    super();
    this.#open = open;
    this.#sizeBytes = sizeBytes;
  }

  override read(
    buffer: Buffer,
    offset: number,
    length: number,
    position: number,
    callback: (error: Error | null) => void,
  ): void {
    this.#load(position, length)
      .then(() => {
        const from = position - this.#start;
        this.#window.copy(buffer, offset, from, from + length);
        callback(null);
      })
      .catch(callback);
  }

  async #load(start: number, length: number): Promise<void> {
    if (start >= this.#start && start + length <= this.#start + this.#window.length) return;
    const end = Math.min(this.#sizeBytes, start + Math.max(length, WINDOW_BYTES));
    if (start < 0 || start + length > end) throw new Error("its list of files is damaged");
    const window = offHeapBuffer(end - start);
    const source = this.#open(start, end);
    try {
      for (let at = 0; at < window.length; ) {
        const count = await source.read(window, at, window.length);
        if (count === 0) throw new Error("unexpected end of file");
        at += count;
      }
    } finally {
      source.close();
    }
    this.#start = start;
    this.#window = window;
  }
}
