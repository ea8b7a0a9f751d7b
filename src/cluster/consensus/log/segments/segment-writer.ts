/**
 * Appends to one segment of the log. Only the process that created a segment writes to it. After a
 * restart, the log continues in a new segment, whose header says where the previous one ends. So
 * durable bytes are never overwritten.
 *
 * Records are collected in memory, and `sync` makes them durable. Each record says how far the file
 * was durable when the record was created. log-replay.ts uses that to distinguish a torn tail from
 * lost data.
 *
 * Zeros are written after the end of the log, a mebibyte at a time, with the fsync of the batch
 * that needs the space. The next fsyncs then change neither the size of the file nor its blocks, so
 * the file system need not commit its journal: on ext4, a median fsync takes 0.15 ms instead of
 * 0.30 ms. Extending the file without writing does not have this effect, and writing zeros for a
 * whole segment at once would block the log for too long. The remaining zeros are removed when the
 * segment ends.
 */

import type { Disk, DiskFile } from "../disk/disk.ts";
import { segmentName } from "../file-names.ts";
import { BUFFER_BYTES_KEPT } from "../limits.ts";
import { encodeRecord, fileSeedOf, type RecordContent, recordBytes } from "../record/record.ts";
import { isNoSpace } from "../storage-error.ts";
import type { SegmentHeader } from "./segment-header.ts";

const INITIAL_BUFFER_BYTES = 64 * 1024;

/** A writer cannot be used after a failed call. */
export class SegmentWriter {
  readonly sequence: number;
  readonly #file: DiskFile;
  readonly #fileSeed: number;
  readonly #zeros: Buffer;
  #buffer = Buffer.allocUnsafeSlow(INITIAL_BUFFER_BYTES);
  #buffered = 0;
  /** Where the buffer will be written. Everything before it is durable. */
  #durableTo = 0;
  /** Zeros, or records, have been written up to here. */
  #allocatedTo = 0;

  private constructor(sequence: number, file: DiskFile, fileSeed: number, zeros: Buffer) {
    this.sequence = sequence;
    this.#file = file;
    this.#fileSeed = fileSeed;
    this.#zeros = zeros;
  }

  /** Creates the file, and makes its name and its header durable. */
  static async create(
    disk: Disk,
    tag: number,
    header: SegmentHeader,
    preallocationBytes: number,
  ): Promise<SegmentWriter> {
    const name = segmentName(header.sequence);
    const file = await disk.open(name, "create");
    const zeros = Buffer.alloc(preallocationBytes);
    const segment = new SegmentWriter(header.sequence, file, fileSeedOf(name, tag), zeros);
    try {
      const payload = Buffer.from(JSON.stringify(header));
      segment.add({ kind: "segment", index: 0, term: 0, payload });
      await segment.sync();
      await disk.syncFolder();
      return segment;
    } catch (error) {
      await file.close();
      throw error;
    }
  }

  /** The end of the durable part. */
  get durableTo(): number {
    return this.#durableTo;
  }

  /** Adds a record to the next batch. */
  add(content: RecordContent): void {
    const bytes = recordBytes(content.payload.length);
    this.#reserve(bytes);
    const offset = this.#durableTo + this.#buffered;
    const where = { fileSeed: this.#fileSeed, offset, durableTo: this.#durableTo };
    encodeRecord(this.#buffer, this.#buffered, content, where);
    this.#buffered += bytes;
  }

  /** Makes the batch durable. */
  async sync(): Promise<void> {
    await this.#file.write(this.#buffer.subarray(0, this.#buffered), this.#durableTo);
    const end = this.#durableTo + this.#buffered;
    await this.#writeZeros(end);
    await this.#file.sync();
    this.#durableTo = end;
    this.#buffered = 0;
    if (this.#buffer.length > BUFFER_BYTES_KEPT) {
      this.#buffer = Buffer.allocUnsafeSlow(INITIAL_BUFFER_BYTES);
    }
  }

  /** Ends the segment after its durable part, and frees the space after that. */
  async close(): Promise<void> {
    try {
      // This need not be durable, because the header of the next segment says where this one ends.
      if (this.#allocatedTo > this.#durableTo) await this.#file.truncate(this.#durableTo);
    } finally {
      await this.#file.close();
    }
  }

  async #writeZeros(from: number): Promise<void> {
    const step = this.#zeros.length;
    if (from <= this.#allocatedTo || step === 0) return;
    const end = Math.ceil(from / step) * step;
    try {
      await this.#file.write(this.#zeros.subarray(0, end - from), from);
      this.#allocatedTo = end;
    } catch (error) {
      // The batch itself is written, and there may be space for the next one too.
      if (!isNoSpace(error)) throw error;
      this.#allocatedTo = from;
    }
  }

  #reserve(bytes: number): void {
    const needed = this.#buffered + bytes;
    if (needed <= this.#buffer.length) return;
    const grown = Buffer.allocUnsafeSlow(Math.max(needed, this.#buffer.length * 2));
    this.#buffer.copy(grown, 0, 0, this.#buffered);
    this.#buffer = grown;
  }
}
