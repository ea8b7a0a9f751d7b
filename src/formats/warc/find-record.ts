/**
 * Finds the first record of a segment that begins inside an uncompressed WARC file. It goes from
 * record to record, because only their headers say where they end. That takes a small read for each
 * record, some microseconds on a local disk.
 */

import { contentKey, type InputFile } from "../../api/input.ts";
import { LocalFile } from "../../files/read/local-file.ts";
import { afterLineEnds, HEADER_BYTES_MAX, nextRecord, parseWarcHeader } from "./warc-header.ts";

const WINDOW_BYTES = 16 * 1024;

/** Caches the last result, because a thread often reads the next segment of the same file. */
let last = { key: "", at: 0 };

/** The offset of the first record that begins at `offset` or after it; the file's size if none. */
export function findRecordStart(file: InputFile, offset: number): number {
  const [key, { sizeBytes }] = [contentKey(file), file];
  const source = new LocalFile(file, 0);
  try {
    const window = new Window(source, sizeBytes);
    let at = last.key === key && last.at <= offset ? last.at : window.skipLineEnds(0);
    while (at < offset && at < sizeBytes) at = window.nextAfter(at);
    last = { key, at };
    return at;
  } finally {
    source.close();
  }
}

/** A piece of the file in memory: its bytes from `#offset` on. */
class Window {
  readonly #source: LocalFile;
  readonly #sizeBytes: number;
  #bytes: Buffer = Buffer.alloc(WINDOW_BYTES);
  #offset = 0;
  #end = 0;

  constructor(source: LocalFile, sizeBytes: number) {
    this.#source = source;
    this.#sizeBytes = sizeBytes;
  }

  /** The offset of the record after the one at `offset`. */
  nextAfter(offset: number): number {
    for (let wanted = WINDOW_BYTES; ; wanted *= 4) {
      const start = this.#load(offset, wanted);
      const header = parseWarcHeader(this.#bytes, start, this.#end);
      if (header === "none") return this.#searchAfter(offset);
      if (header !== "more") {
        return this.skipLineEnds(offset + header.contentStart - start + header.contentBytes);
      }
      if (this.#offset + this.#end >= this.#sizeBytes) return this.#sizeBytes;
    }
  }

  skipLineEnds(offset: number): number {
    let at = offset;
    while (at < this.#sizeBytes) {
      const start = this.#load(at, 1);
      const next = afterLineEnds(this.#bytes, start, this.#end);
      at += next - start;
      if (next < this.#end) break;
    }
    return Math.min(at, this.#sizeBytes);
  }

  #searchAfter(offset: number): number {
    let at = offset;
    while (at < this.#sizeBytes) {
      const start = this.#load(at, WINDOW_BYTES);
      const next = nextRecord(this.#bytes, start, this.#end);
      const header = this.#bytes.toString("latin1", next, next + 5);
      if (header === "WARC/") return this.#offset + next;
      if (this.#offset + this.#end >= this.#sizeBytes) return this.#sizeBytes;
      at = this.#offset + next;
    }
    return this.#sizeBytes;
  }

  /** Makes at least `wanted` bytes from `offset` on available, and returns their index. */
  #load(offset: number, wanted: number): number {
    const bytes = Math.min(wanted, this.#sizeBytes - offset, HEADER_BYTES_MAX);
    if (offset >= this.#offset && offset + bytes <= this.#offset + this.#end) {
      return offset - this.#offset;
    }
    if (bytes > this.#bytes.length) this.#bytes = Buffer.alloc(bytes);
    this.#source.position = offset;
    this.#offset = offset;
    this.#end = 0;
    while (this.#end < bytes) {
      const count = this.#source.read(this.#bytes, this.#end, this.#bytes.length);
      if (count === 0) break;
      this.#end += count;
    }
    return 0;
  }
}
