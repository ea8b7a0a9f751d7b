/**
 * Reads the blocks of one region of a run file (`run-format.ts`), one after another.
 *
 * What always holds: the checksum of a block is verified before the block is used, and damaged or
 * missing data is reported as `REGION_CORRUPT` with its offset. The buffer has room for the largest
 * block. A region that fits into the buffer is read with a single call.
 */

import { rmSync } from "node:fs";
import { messageOf, type SheafError } from "../../../base/error.ts";
import { RUN_BLOCK_BYTES } from "../../../base/limits.ts";
import type { Region } from "../../../files/commit/region.ts";
import { regionCorrupt } from "../../../files/commit/run-error.ts";
import { checksumOfBlock } from "../../../kernels/checksum.ts";
import type { RunFiles } from "./run-files.ts";
import { BLOCK_HEADER_BYTES, BLOCK_PAYLOAD_BYTES_MAX } from "./run-format.ts";

/** The memory for a region's current block: bytes[start, end). */
export interface BlockBuffer {
  readonly bytes: Buffer;
  readonly start: number;
  readonly end: number;
}

const NO_BUFFER: BlockBuffer = { bytes: Buffer.alloc(0), start: 0, end: 0 };

export class RegionBlocks {
  readonly #files: RunFiles;
  readonly #path: string;
  #region: Region;
  #buffer: BlockBuffer;
  /** The file offset at which the buffered bytes begin, and their count. */
  #bufferedFrom = 0;
  #bufferedBytes = 0;
  /** The offset of the next block. */
  #next = 0;
  /** The payload of the current block: bytes[start, end). */
  bytes: Buffer = NO_BUFFER.bytes;
  start = 0;
  end = 0;

  /** If `buffer` is too small for a block, the region gets a buffer of its own. */
  constructor(files: RunFiles, path: string, region: Region, buffer: BlockBuffer = NO_BUFFER) {
    this.#files = files;
    this.#path = path;
    this.#region = region;
    this.#buffer = buffer;
    this.reset(region);
  }

  /** Continues with another region of the same file, and keeps the buffer. */
  reset(region: Region): void {
    this.#region = region;
    this.#next = region.offset;
    this.#bufferedFrom = region.offset;
    this.#bufferedBytes = 0;
    this.start = 0;
    this.end = 0;
  }

  /** The bytes of the region up to the end of the current block. */
  get bytesRead(): number {
    return this.#next - this.#region.offset;
  }

  /** Whether `next` leaves the bytes of the earlier blocks as they are. */
  get isNextBuffered(): boolean {
    if (this.bytesRead === this.#region.lengthBytes) return true;
    const left = this.#bufferedFrom + this.#bufferedBytes - this.#next - BLOCK_HEADER_BYTES;
    return left > 0 && this.bytes.readUInt32LE(this.end) <= left;
  }

  /** Reads and verifies the next block; false at the end of the region. */
  next(): boolean {
    const offset = this.#next;
    const bytesLeft = this.#region.offset + this.#region.lengthBytes - offset;
    if (bytesLeft === 0) return false;
    if (bytesLeft <= BLOCK_HEADER_BYTES) throw this.corrupt(offset, "there is no complete block");
    const header = this.#load(offset, BLOCK_HEADER_BYTES, bytesLeft);
    const length = this.#buffer.bytes.readUInt32LE(header);
    const bytesAfter = bytesLeft - BLOCK_HEADER_BYTES - length;
    const fits = bytesAfter === 0 || bytesAfter > BLOCK_HEADER_BYTES;
    if (length === 0 || length > BLOCK_PAYLOAD_BYTES_MAX || !fits) {
      throw this.corrupt(offset, `a block of impossible length (${length}) begins`);
    }
    const block = this.#load(offset, BLOCK_HEADER_BYTES + length, bytesLeft);
    // After one boxed number, V8 would keep the positions of all readers and codecs as doubles.
    this.start = (block + BLOCK_HEADER_BYTES) | 0;
    this.end = (this.start + length) | 0;
    this.bytes = this.#buffer.bytes;
    const checksum = this.bytes.readUInt32LE(this.start - 4);
    if (checksumOfBlock(this.bytes.subarray(this.start, this.end)) !== checksum) {
      const payloadOffset = offset + BLOCK_HEADER_BYTES;
      throw this.corrupt(payloadOffset, "a block that does not match its checksum begins");
    }
    this.#next = offset + BLOCK_HEADER_BYTES + length;
    return true;
  }

  /** The error for records of the current block that violate the format. */
  corruptRecord(position: number, reason: string): SheafError {
    return this.corrupt(this.#next - (this.end - Math.min(position, this.end)), reason);
  }

  /** Called after the last block: checks that `read` equals the region's record count. */
  checkRecords(read: number): void {
    const missing = this.#region.records - read;
    if (missing !== 0) throw this.corrupt(this.#next, `${missing} records are missing`);
  }

  /** The error for damaged data at `offset` of the file. */
  corrupt(offset: number, reason: string, cause?: unknown): SheafError {
    const path = this.#region.copyOf ?? this.#path;
    return regionCorrupt(path, this.#region, offset, reason, cause);
  }

  /** Removes the file if it is a temporary copy. The file must be closed. */
  removeCopy(): void {
    if (this.#region.copyOf !== undefined) rmSync(this.#path, { force: true });
  }

  /**
   * Makes sure that the buffer holds `bytes` bytes from the file's `offset`, and returns their
   * index in the buffer. If it has to read, it fills the buffer, but reads at most `bytesLeft`.
   */
  #load(offset: number, bytes: number, bytesLeft: number): number {
    const inBuffer = offset - this.#bufferedFrom;
    if (inBuffer + bytes <= this.#bufferedBytes) return this.#buffer.start + inBuffer;
    if (bytes > this.#buffer.end - this.#buffer.start) this.#grow(bytes, bytesLeft);
    const { bytes: target, start, end } = this.#buffer;
    const count = Math.min(end - start, bytesLeft);
    let read: number;
    try {
      read = this.#files.read(this.#path, target, start, start + count, offset);
    } catch (error) {
      throw this.corrupt(offset, `reading failed (${messageOf(error)})`, error);
    }
    if (read < bytes) throw this.corrupt(offset + read, "the file ends");
    this.#bufferedFrom = offset;
    this.#bufferedBytes = read;
    return start;
  }

  #grow(bytes: number, bytesLeft: number): void {
    // The length of the first block is not known yet.
    const usual = Math.min(bytesLeft, BLOCK_HEADER_BYTES + RUN_BLOCK_BYTES);
    const size = Math.max(bytes, usual);
    this.#buffer = { bytes: Buffer.allocUnsafeSlow(size), start: 0, end: size };
  }
}
