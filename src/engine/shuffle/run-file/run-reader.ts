/**
 * Reads the records of one region of a run file (`run-format.ts`), in order. Damaged or missing
 * data is reported as `REGION_CORRUPT` with its offset.
 */

import { attemptUse } from "../../../base/attempt-use.ts";
import { messageOf } from "../../../base/error.ts";
import { KEY_BYTES_MAX } from "../../../base/limits.ts";
import type { Region } from "../../../files/commit/region.ts";
import type { RecordSource } from "../record-source.ts";
import { type BlockBuffer, RegionBlocks } from "./region-blocks.ts";
import { RunFiles } from "./run-files.ts";

const EMPTY = Buffer.alloc(0);
const VARINT_SHIFT_MAX = 28;

/**
 * Returns a buffer for each reader of a merge, with room for the reader's largest block. All are
 * parts of one `Buffer`, because records are copied faster if they all come from the same `Buffer`
 * (`base/bytes/copy-bytes.ts`).
 */
export function sharedBuffers(blockBytesMax: readonly number[]): BlockBuffer[] {
  const lengthBytes = blockBytesMax.reduce((sum, bytes) => sum + bytes, 0);
  attemptUse.noteMemory(lengthBytes);
  const bytes = Buffer.allocUnsafeSlow(lengthBytes);
  let end = 0;
  return blockBytesMax.map((size) => {
    const start = end;
    end += size;
    return { bytes, start, end };
  });
}

export class RunReader implements RecordSource {
  readonly path: string;
  readonly #files = new RunFiles();
  readonly #blocks: RegionBlocks;
  #cursor = 0;
  #blockEnd = 0;
  #records = 0;
  sameKey = false;
  staysValid = false;
  keyBytes: Buffer = EMPTY;
  keyStart = 0;
  keyEnd = 0;
  valueBytes: Buffer = EMPTY;
  valueStart = 0;
  valueEnd = 0;

  /** If `buffer` is too small, the reader allocates its own buffer. */
  constructor(path: string, region: Region, buffer?: BlockBuffer) {
    this.path = path;
    this.#blocks = new RegionBlocks(this.#files, path, region, buffer);
    try {
      // Reads nothing, but opens the file.
      this.#files.read(path, EMPTY, 0, 0, 0);
    } catch (error) {
      const reason = `it cannot be opened (${messageOf(error)})`;
      throw this.#blocks.corrupt(region.offset, reason, error);
    }
  }

  /** Continues with another region of the same file, and keeps the buffer. */
  reset(region: Region): void {
    this.#blocks.reset(region);
    this.#records = 0;
    this.#cursor = 0;
    this.#blockEnd = 0;
  }

  next(): boolean {
    let isFirst = false;
    if (this.#cursor === this.#blockEnd) {
      if (!this.#nextBlock()) return false;
      isFirst = true;
    }
    const bytes = this.keyBytes;
    let at = this.#cursor;
    let keyField = bytes[at++]!;
    if (keyField >= 0x80) {
      this.#cursor = at;
      keyField = this.#longVarint(keyField);
      at = this.#cursor;
    }
    let valueLength = bytes[at++]!;
    if (valueLength >= 0x80) {
      this.#cursor = at;
      valueLength = this.#longVarint(valueLength);
      at = this.#cursor;
    }
    if (keyField === 0) {
      if (isFirst) throw this.#blocks.corruptRecord(at, "the first record of a block has no key");
      this.sameKey = true;
    } else {
      if (keyField > KEY_BYTES_MAX + 1) throw this.#blocks.corruptRecord(at, "a key is too long");
      this.sameKey = false;
      this.keyStart = at;
      at += keyField - 1;
      this.keyEnd = at;
    }
    this.valueStart = at;
    at += valueLength;
    this.valueEnd = at;
    this.#cursor = at;
    this.staysValid = at < this.#blockEnd;
    if (at > this.#blockEnd) {
      throw this.#blocks.corruptRecord(at, "a record is longer than its block");
    }
    this.#records++;
    return true;
  }

  /** Counts the current value as so many of the region's records. */
  countAs(records: number): void {
    this.#records += records - 1;
  }

  /** The bytes of the region up to the end of the current record. */
  get bytesRead(): number {
    return this.#blocks.bytesRead - (this.#blockEnd - this.#cursor);
  }

  close(): void {
    this.#files.close();
    this.#blocks.removeCopy();
  }

  #nextBlock(): boolean {
    const blocks = this.#blocks;
    if (!blocks.next()) {
      blocks.checkRecords(this.#records);
      return false;
    }
    this.keyBytes = blocks.bytes;
    this.valueBytes = blocks.bytes;
    this.#cursor = blocks.start;
    this.#blockEnd = blocks.end;
    return true;
  }

  /** Reads the remaining bytes of a varint, and returns its value. The first byte has been read. */
  #longVarint(firstByte: number): number {
    let value = firstByte & 0x7f;
    for (let shift = 7; shift <= VARINT_SHIFT_MAX; shift += 7) {
      if (this.#cursor >= this.#blockEnd) break;
      const byte = this.keyBytes[this.#cursor++]!;
      value += (byte & 0x7f) * (1 << shift);
      if (byte < 0x80) return value;
    }
    throw this.#blocks.corruptRecord(this.#cursor, "there is an incomplete number");
  }
}
