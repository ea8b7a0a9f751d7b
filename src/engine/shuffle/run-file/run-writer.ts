/**
 * Writes a run file: regions of sorted records, in blocks with checksums (`run-format.ts`). Spills,
 * intermediate runs and map outputs are such files.
 *
 * What always holds: all writes to the file system have at least `RUN_WRITE_BYTES`, except for the
 * last one. After `discard`, no file is left.
 */

import { closeSync, openSync, unlinkSync, writeSync } from "node:fs";
import { crc32 } from "node:zlib";
import { assert } from "../../../base/assert.ts";
import { attemptUse } from "../../../base/attempt-use.ts";
import { ByteCopier } from "../../../base/bytes/copy-bytes.ts";
import { RUN_BLOCK_BYTES } from "../../../base/limits.ts";
import type { Pacer } from "../../../base/pacer.ts";
import type { Region } from "../../../files/commit/region.ts";
import { runWriteError } from "../../../files/commit/run-error.ts";
import { checksumOfBlock } from "../../../kernels/checksum.ts";
import { code as runCode } from "../../../kernels/generated/run.ts";
import { RUN_SCRATCH } from "../../../kernels/scratch.ts";
import type { SlotMemory } from "../../../kernels/slot-memory.ts";
import type { MapOutput } from "../map-output.ts";
import { PLACE_WORDS, type RecordBatches } from "../record-batches.ts";
import {
  BLOCK_HEADER_BYTES,
  RECORD_HEADER_BYTES_MAX,
  RUN_WRITE_BYTES,
  writeVarint,
} from "./run-format.ts";

const NO_KEY = -1;
/** The size of a sort entry, which points to one record (`kernels/assembly/sort.ts`). */
const ENTRY_BYTES = 16;

/** The WebAssembly kernel that writes blocks. `from`, `to` and `block` are addresses. */
interface RunKernel {
  writeBlock(from: number, to: number, block: number, payloadBytesMax: number): number;
  writeMerged(from: number, to: number, payload: number, out: number, limit: number): number;
  readonly mergedEnd: { readonly value: number };
}

export class RunWriter {
  readonly path: string;
  readonly #blockBytes: number;
  #fd: number;
  readonly #buffer: Buffer;
  readonly #kernel: RunKernel | undefined;
  readonly #keyCopier: ByteCopier;
  readonly #valueCopier: ByteCopier;
  /** The position of the next byte in the buffer. */
  #position = 0;
  /** The position in the buffer at which the open block begins, with its header. */
  #blockStart = 0;
  /**
   * The last key in the open block: #buffer[#keyStart, #keyEnd). A record with the same key is
   * written without it.
   */
  #keyStart = NO_KEY;
  #keyEnd = NO_KEY;
  /** Bytes written to the file so far. */
  #flushedBytes = 0;
  readonly #regions: Region[] = [];
  #regionOffset = 0;
  #regionRecords = 0;
  #regionBlockBytesMax = 0;
  /** Records written so far, in all regions. */
  records = 0;

  /**
   * Opens `path`, and overwrites an existing file. `blockBytes` is the maximum payload of a block.
   * With `memory`, the write buffer is in that memory's scratch area, as `writeEntries` requires.
   * Only one writer at a time may use that area.
   */
  constructor(path: string, blockBytes: number = RUN_BLOCK_BYTES, memory?: SlotMemory) {
    this.path = path;
    this.#blockBytes = blockBytes;
    try {
      this.#fd = openSync(path, "w");
    } catch (error) {
      throw runWriteError(path, error);
    }
    const blockMax = BLOCK_HEADER_BYTES + blockBytes + RECORD_HEADER_BYTES_MAX;
    this.#buffer =
      memory === undefined
        ? Buffer.allocUnsafeSlow(RUN_WRITE_BYTES + blockMax)
        : Buffer.from(memory.buffer, RUN_SCRATCH.offset, RUN_WRITE_BYTES + blockMax);
    this.#kernel = memory?.kernel<RunKernel>(runCode);
    this.#keyCopier = new ByteCopier(this.#buffer);
    this.#valueCopier = new ByteCopier(this.#buffer);
    this.#openBlock();
  }

  /**
   * Appends a record to the open region. `sameKey` may be true only if the key equals that of the
   * previous record; if it is false, the writer compares the keys itself.
   */
  write(
    keyBytes: Buffer,
    keyStart: number,
    keyEnd: number,
    valueBytes: Buffer,
    valueStart: number,
    valueEnd: number,
    sameKey = false,
  ): void {
    const keyLength = keyEnd - keyStart;
    const valueLength = valueEnd - valueStart;
    const bytesMax = keyLength + valueLength + RECORD_HEADER_BYTES_MAX;
    const buffer = this.#buffer;
    if (this.#position + bytesMax > this.#blockStart + BLOCK_HEADER_BYTES + this.#blockBytes) {
      this.#sealBlock();
      if (bytesMax > this.#blockBytes) {
        this.#writeAlone(keyBytes, keyStart, keyEnd, valueBytes, valueStart, valueEnd);
        return;
      }
    }
    this.#regionRecords++;
    const same =
      this.#keyStart !== NO_KEY && (sameKey || this.#isLastKey(keyBytes, keyStart, keyEnd));
    let position = this.#position;
    if (same) {
      buffer[position++] = 0;
      position = writeVarint(buffer, position, valueLength);
      this.#position = this.#valueCopier.copy(valueBytes, valueStart, valueEnd, position);
      return;
    }
    position = writeVarint(buffer, position, keyLength + 1);
    position = writeVarint(buffer, position, valueLength);
    this.#keyStart = position;
    this.#keyEnd = position + keyLength;
    if (keyBytes === valueBytes && keyEnd === valueStart) {
      // In most sources, key and value are adjacent, and one copy is faster than two.
      this.#position = this.#keyCopier.copy(keyBytes, keyStart, valueEnd, position);
    } else {
      position = this.#keyCopier.copy(keyBytes, keyStart, keyEnd, position);
      this.#position = this.#valueCopier.copy(valueBytes, valueStart, valueEnd, position);
    }
  }

  /**
   * Appends sorted records to the open region. Their sort entries are at the addresses [from, to)
   * in the slot's memory. Writes the same bytes as `write`.
   */
  writeEntries(from: number, to: number): void {
    assert(this.#kernel !== undefined, "entries of a kernel are written by a kernel");
    const buffer = this.#buffer;
    this.#sealBlock();
    for (let entry = from; entry < to;) {
      const block = buffer.byteOffset + this.#blockStart;
      const next = this.#kernel.writeBlock(entry, to, block, this.#blockBytes);
      this.#regionRecords += (next - entry) / ENTRY_BYTES;
      this.#position += buffer.readUInt32LE(this.#blockStart);
      this.#sealBlock();
      if (next === entry) {
        this.#writeEntryAlone(entry);
        entry += ENTRY_BYTES;
      } else {
        entry = next;
      }
    }
  }

  /** Whether `writeEntries` and `writeMerged` may be called. */
  get hasKernel(): boolean {
    return this.#kernel !== undefined;
  }

  /** As `write` for the records of a merge in the slot's memory. False if `pacer` stops it. */
  writeMerged(merge: RecordBatches, pacer?: Pacer): boolean {
    const [kernel, base, { bytes, places }] = [this.#kernel!, this.#buffer.byteOffset, merge];
    this.#sealBlock();
    for (let count = merge.nextBatch(); count > 0; count = merge.nextBatch()) {
      const end = merge.first + count * PLACE_WORDS;
      for (let at = merge.first; at < end;) {
        const payload = base + this.#blockStart + BLOCK_HEADER_BYTES;
        const [out, limit] = [base + this.#position, payload + this.#blockBytes];
        const next = kernel.writeMerged(4 * at, 4 * end, payload, out, limit) / 4;
        this.#regionRecords += (next - at) / PLACE_WORDS;
        this.#position = kernel.mergedEnd.value - base;
        const isTooLarge = next === at && out === payload;
        if (next < end) this.#sealBlock();
        if (isTooLarge) {
          const [key, keyEnd, value, valueEnd] = places.subarray(at, at + 4);
          this.#writeAlone(bytes, key!, keyEnd!, bytes, value!, valueEnd!);
        }
        at = isTooLarge ? at + PLACE_WORDS : next;
      }
      if (pacer?.isDue(count)) return false;
    }
    this.#sealBlock();
    return true;
  }

  /** Writes a record that is larger than a block, given the address of its sort entry. */
  #writeEntryAlone(entry: number): void {
    const bytes = Buffer.from(this.#buffer.buffer);
    const key = bytes.readUInt32LE(entry + 8);
    const keyEnd = key + bytes.readUInt32LE(key - 8);
    const valueEnd = keyEnd + bytes.readUInt32LE(key - 4);
    this.#writeAlone(bytes, key, keyEnd, bytes, keyEnd, valueEnd);
  }

  /** Ends the open region; the next record opens the region of the next partition. */
  endRegion(): Region {
    this.#sealBlock();
    const end = this.#flushedBytes + this.#position - BLOCK_HEADER_BYTES;
    const region: Region = {
      offset: this.#regionOffset,
      lengthBytes: end - this.#regionOffset,
      records: this.#regionRecords,
      blockBytesMax: this.#regionBlockBytesMax,
    };
    this.#regions.push(region);
    this.records += region.records;
    this.#regionOffset = end;
    this.#regionRecords = 0;
    this.#regionBlockBytesMax = 0;
    return region;
  }

  /** Writes the buffered bytes and closes the file. All regions must have been ended. */
  finish(): MapOutput {
    assert(
      this.#position === this.#blockStart + BLOCK_HEADER_BYTES && this.#regionRecords === 0,
      "a run is finished only after its last region has ended",
    );
    this.#flush(this.#blockStart);
    try {
      const fd = this.#fd;
      this.#fd = -1;
      closeSync(fd);
    } catch (error) {
      throw runWriteError(this.path, error);
    }
    return { path: this.path, regions: this.#regions };
  }

  /** Closes and removes the file. May be called at any time, also after a failure. */
  discard(): void {
    try {
      if (this.#fd >= 0) closeSync(this.#fd);
    } catch {
      // The file is removed anyway.
    }
    this.#fd = -1;
    removeRun(this.path);
  }

  #isLastKey(bytes: Buffer, start: number, end: number): boolean {
    if (end - start !== this.#keyEnd - this.#keyStart) return false;
    const buffer = this.#buffer;
    // Starts with the last byte, because neighbouring keys in a sorted run often share their first
    // bytes.
    for (let i = end - 1, j = this.#keyEnd - 1; i >= start; i--, j--) {
      if (bytes[i] !== buffer[j]) return false;
    }
    return true;
  }

  #openBlock(): void {
    this.#blockStart = this.#position;
    this.#position += BLOCK_HEADER_BYTES;
    this.#keyStart = NO_KEY;
  }

  /** Completes the open block, unless it is empty, and opens the next one. */
  #sealBlock(): void {
    const payloadStart = this.#blockStart + BLOCK_HEADER_BYTES;
    const length = this.#position - payloadStart;
    if (length === 0) return;
    const buffer = this.#buffer;
    buffer.writeUInt32LE(length, this.#blockStart);
    buffer.writeUInt32LE(
      checksumOfBlock(buffer.subarray(payloadStart, this.#position)),
      this.#blockStart + 4,
    );
    this.#recordBlockSize(BLOCK_HEADER_BYTES + length);
    if (this.#position >= RUN_WRITE_BYTES) this.#flush(this.#position);
    this.#openBlock();
  }

  #recordBlockSize(bytes: number): void {
    if (bytes > this.#regionBlockBytesMax) this.#regionBlockBytesMax = bytes;
  }

  /**
   * Writes a record that is larger than a block, directly from its source, as a block of its own.
   */
  #writeAlone(
    keyBytes: Buffer,
    keyStart: number,
    keyEnd: number,
    valueBytes: Buffer,
    valueStart: number,
    valueEnd: number,
  ): void {
    const key = keyBytes.subarray(keyStart, keyEnd);
    const value = valueBytes.subarray(valueStart, valueEnd);
    const buffer = this.#buffer;
    const payloadStart = this.#position;
    let position = writeVarint(buffer, payloadStart, key.length + 1);
    position = writeVarint(buffer, position, value.length);
    const lengths = buffer.subarray(payloadStart, position);
    const payloadBytes = lengths.length + key.length + value.length;
    buffer.writeUInt32LE(payloadBytes, this.#blockStart);
    let checksum = crc32(lengths);
    // Not for empty data, for which Node returns 0 instead of the previous checksum.
    if (key.length > 0) checksum = crc32(key, checksum);
    if (value.length > 0) checksum = checksumOfBlock(value, checksum);
    buffer.writeUInt32LE(checksum, this.#blockStart + 4);
    this.#recordBlockSize(BLOCK_HEADER_BYTES + payloadBytes);
    this.#flush(position);
    this.#writeFully(key, key.length);
    this.#writeFully(value, value.length);
    this.#regionRecords++;
    this.#openBlock();
  }

  /** Writes the first `length` bytes of the buffer, and empties it. */
  #flush(length: number): void {
    this.#writeFully(this.#buffer, length);
    this.#position = 0;
  }

  #writeFully(bytes: Buffer, length: number): void {
    const startMs = performance.now();
    try {
      for (let done = 0; done < length;) {
        done += writeSync(this.#fd, bytes, done, length - done);
      }
    } catch (error) {
      throw runWriteError(this.path, error);
    }
    attemptUse.writeMs += performance.now() - startMs;
    this.#flushedBytes += length;
  }
}

/** Removes a run file, if it exists. If that fails, the file is removed later with its folder. */
export function removeRun(path: string): void {
  try {
    unlinkSync(path);
  } catch {
    // The file does not exist, or there is no permission. Neither is a reason for the caller to
    // fail.
  }
}
