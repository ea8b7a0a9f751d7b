/**
 * Reads the segments of a split one after another into one buffer, in which the record readers find
 * their records. Bytes that a record reader has not used yet are moved to the start of the buffer,
 * before the next bytes.
 */

import type { Segment, Split } from "../../api/input.ts";
import { assert } from "../../base/assert.ts";
import { INPUT_BLOCK_BYTES } from "../../base/limits.ts";
import { borrowInputBlock, returnInputBlock } from "../../kernels/slot-memory.ts";
import type { ByteSource, Reading } from "./byte-source.ts";
import { OVERRUN_BYTES, SourceQueue } from "./source-queue.ts";

const NO_BYTES = Buffer.alloc(0);

/** The unread bytes are `buffer[start, end)`. */
export class BlockReader {
  buffer: Buffer;
  /** The record reader moves it past the bytes that it has used. */
  start = 0;
  end = 0;
  /** Whether the file has no bytes after `buffer[start, end)`. */
  atFileEnd = false;
  #closed = false;
  /** Whether an asynchronous read is running, or has failed. */
  #isWaiting = false;
  /** The offset of the next read in the file (decompressed). */
  #nextOffset = 0;
  #segment: Segment | undefined;
  /** Where the open segment ends, if its end was moved. */
  #limit: number | undefined;
  /** Whether the bytes are converted, so that only the source knows how many there are. */
  #isConverted = false;
  #segmentIndex = -1;
  #source: ByteSource | undefined;
  /** Bytes of the segments before the current one. */
  #finishedBytes = 0;
  readonly #split: Split;
  readonly #sources: SourceQueue;
  readonly #bufferBytes: number;
  readonly #bufferBytesMax: number;

  /** The buffer has `bufferBytes`, and grows up to `bufferBytesMax` if a record needs it. */
  constructor(split: Split, reading: Reading, bufferBytes: number, bufferBytesMax: number) {
    this.#split = split;
    this.#sources = new SourceQueue(split, reading);
    this.#bufferBytes = bufferBytes;
    this.#bufferBytesMax = bufferBytesMax;
    this.buffer = NO_BYTES;
  }

  /** The current segment; undefined before the first one and between two. */
  get segment(): Segment | undefined {
    return this.#segment;
  }

  /** The offset of `buffer[start]` in its file (decompressed). */
  get offset(): number {
    return this.#nextOffset - (this.end - this.start);
  }

  /**
   * The end of the segment in its file (decompressed); infinite if the segment ends with its file,
   * and the decompressed size is not known.
   */
  get limit(): number {
    const { file, end } = this.#segment!;
    return this.#limit ?? (file.compression === "none" ? end : Number.POSITIVE_INFINITY);
  }

  /** Moves the end of the open segment, so that it does not cut a record. */
  set limit(offset: number) {
    this.#limit = offset;
  }

  /** Input bytes read so far, as stored; each byte of the split counts once. */
  get bytesRead(): number {
    if (this.#segment === undefined || this.#source === undefined) return this.#finishedBytes;
    const { start, end } = this.#segment;
    const inSegment = Math.min(this.#source.position, end) - start;
    return this.#finishedBytes + Math.max(0, inSegment);
  }

  /** The segment after the current one; undefined at the end of the split. */
  nextSegment(): Segment | undefined {
    return this.#closed ? undefined : this.#split.segments[this.#segmentIndex + 1];
  }

  /**
   * Skips the next segment. If the content of a file shows that it cannot be cut, its first segment
   * reads the whole file (see `openNext`), and its other segments have no records.
   */
  skipNext(): void {
    const { start, end } = this.#takeNext();
    this.#finishedBytes += end - start;
  }

  /**
   * Opens the next segment, to read its file from `offset` on into a buffer of this size. With
   * `isWhole`, the segment extends to the end of the file.
   */
  openNext(offset: number, bufferBytes: number = this.#bufferBytes, isWhole = false): void {
    const segment = this.#takeNext();
    this.#limit = isWhole ? Number.POSITIVE_INFINITY : undefined;
    this.#isConverted = false;
    this.#source = this.#sources.open(this.#segmentIndex, offset);
    this.#segment = segment;
    this.start = 0;
    this.end = 0;
    this.#moveTo(offset);
    // A larger buffer, which a long record needed, is replaced.
    if (this.buffer.length !== bufferBytes) {
      returnBlock(this.buffer);
      this.buffer = borrowBlock(bufferBytes);
    }
  }

  /**
   * Reads the open file through a source that converts its bytes. `convert` creates that source
   * from the unread bytes and the source of the remaining ones. The segment then covers the whole
   * file, and offsets are those of the converted bytes.
   */
  convert(convert: (unread: Buffer, rest: ByteSource) => ByteSource): void {
    assert(this.offset === 0 && this.#source !== undefined, "a file is converted as a whole");
    const unread = Buffer.from(this.buffer.subarray(this.start, this.end));
    this.#source = convert(unread, this.#source);
    this.#limit = Number.POSITIVE_INFINITY;
    this.#isConverted = true;
    this.start = 0;
    this.end = 0;
    this.#moveTo(0);
  }

  /**
   * Ends a segment whose records have been read: checks that its file did not change, and closes
   * it.
   */
  finishSegment(): void {
    assert(this.#segment !== undefined, "a finished segment was open");
    this.#finishedBytes += this.#segment.end - this.#segment.start;
    this.#segment = undefined;
    this.start = this.end;
    const source = this.#source;
    this.#source = undefined;
    try {
      source?.verify();
    } finally {
      source?.close();
    }
  }

  /**
   * Reads more bytes, or finds the end of the file. Returns a promise if the read is asynchronous.
   */
  more(): Promise<void> | undefined {
    this.#makeRoom();
    const { buffer, end } = this;
    const room = buffer.length - end;
    assert(room > 0, "a record fits the buffer that its limit allows");
    const useful = Math.max(0, this.limit - this.#nextOffset) + OVERRUN_BYTES;
    const count = this.#source!.read(buffer, end, end + Math.min(room, useful));
    if (typeof count !== "number") {
      this.#isWaiting = true;
      return count.then((awaited) => this.#endWait(buffer, awaited));
    }
    this.#received(count);
    return undefined;
  }

  /** The next `length` unread bytes; fewer if the file ends, or the largest buffer is full. */
  async peek(length: number): Promise<Buffer> {
    const wanted = Math.min(length, this.#bufferBytesMax);
    while (this.#segment !== undefined && !this.atFileEnd && this.end - this.start < wanted) {
      await this.more();
    }
    return this.buffer.subarray(this.start, Math.min(this.end, this.start + length));
  }

  /** Releases everything; allowed at any time. The next reader will overwrite the buffer. */
  close(): void {
    this.#closed = true;
    // A read that is still running could write into the buffer, so no other reader may get it yet.
    if (!this.#isWaiting) returnBlock(this.buffer);
    this.buffer = NO_BYTES;
    this.#segment = undefined;
    this.#source?.close();
    this.#source = undefined;
    this.#sources.close();
  }

  #takeNext(): Segment {
    const segment = this.nextSegment();
    assert(segment !== undefined && this.#segment === undefined, "a split is read in order");
    this.#segmentIndex++;
    return segment;
  }

  #endWait(buffer: Buffer, count: number): void {
    this.#isWaiting = false;
    if (this.#closed) returnBlock(buffer);
    this.#received(count);
  }

  #received(count: number): void {
    // The reader may have been closed during an asynchronous read.
    if (this.#segment === undefined) return;
    if (this.#source?.readsWholeFile === true) {
      this.#limit = Number.POSITIVE_INFINITY;
      this.#isConverted = true;
    }
    this.end += count;
    this.#moveTo(this.#nextOffset + count);
    if (count === 0) this.atFileEnd = true;
  }

  #moveTo(offset: number): void {
    const { compression, sizeBytes } = this.#segment!.file;
    this.#nextOffset = offset;
    this.atFileEnd = compression === "none" && !this.#isConverted && offset >= sizeBytes;
  }

  /**
   * Moves the unread bytes to the start of the buffer; doubles the buffer if they fill more than
   * half of it.
   */
  #makeRoom(): void {
    const { buffer, start, end } = this;
    const length = end - start;
    if (length * 2 > buffer.length && buffer.length < this.#bufferBytesMax) {
      const grown = Buffer.allocUnsafeSlow(Math.min(buffer.length * 2, this.#bufferBytesMax));
      buffer.copy(grown, 0, start, end);
      this.buffer = grown;
      returnBlock(buffer);
    } else if (start > 0) {
      buffer.copyWithin(0, start, end);
    }
    this.start = 0;
    this.end = length;
  }
}

/** The buffer of this thread, while no reader uses it. */
let idle: Buffer | undefined;

/**
 * The buffer for the blocks of a reader. In a map attempt it is a part of the slot's memory, where
 * kernels can read it. Other readers get a separate buffer, which the next reader reuses. A new
 * buffer would cost over a millisecond per split, as much as reading and searching 3 MB, because
 * the system must allocate and clear its pages.
 *
 * Returns a buffer of this size, with arbitrary content.
 */
function borrowBlock(bytes: number): Buffer {
  if (bytes === INPUT_BLOCK_BYTES) {
    const block = borrowInputBlock() ?? idle;
    if (block === idle) idle = undefined;
    if (block !== undefined) return block;
  }
  return Buffer.allocUnsafeSlow(bytes);
}

/** Takes back a buffer that is no longer used. It is kept if it has the usual size. */
function returnBlock(block: Buffer): void {
  if (returnInputBlock(block)) return;
  if (block.length === INPUT_BLOCK_BYTES) idle = block;
}
