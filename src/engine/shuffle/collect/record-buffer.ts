/**
 * Collects the records that a map task emits until the memory is full. `sorted-records.ts` describes
 * their layout, and sorts them. Positions are offsets in the slot's whole memory, because the
 * WebAssembly kernels use them as addresses.
 */

import { assert } from "../../../base/assert.ts";
import { viewOf } from "../../../base/bytes/byte-views.ts";
import { ByteCopier } from "../../../base/bytes/copy-bytes.ts";
import { code as sortCode } from "../../../kernels/generated/sort.ts";
import { LIST } from "../../../kernels/row-lists.ts";
import type { SlotMemory } from "../../../kernels/slot-memory.ts";
import type { PartitionOf } from "../partition-of.ts";
import {
  ENTRY_BYTES,
  LENGTHS_BYTES,
  PARTITION_BYTES,
  SortedRecords,
  type SortKernel,
} from "./sorted-records.ts";

/** What a record takes besides its key and its value, unless its partition is stored. */
export const RECORD_EXTRA_BYTES: number = LENGTHS_BYTES + ENTRY_BYTES;

export class RecordBuffer {
  readonly memory: SlotMemory;
  readonly #kernel: SortKernel | undefined;
  readonly #partitions: number;
  readonly #partitionOf: PartitionOf | undefined;
  /** True for a partitioner of the job, which must throw while its record is mapped. */
  readonly #storesPartitions: boolean;
  readonly #headerBytes: number;
  readonly #block: Buffer;
  readonly #blockOffset: number;
  readonly #scratch: Buffer;
  readonly #scratchOffset: number;
  readonly #view: DataView;
  readonly #keyCopier: ByteCopier;
  readonly #valueCopier: ByteCopier;
  #bytesMax: number;
  #end = 0;
  /** What is left for records, and for sorting them. It may be lowered. */
  freeBytes = 0;
  /** The number of records. */
  count = 0;
  /** Set while all records are results of the combiner, which need not see them again. */
  areCombined = false;

  /** Without `partitionOf` there is one partition. */
  constructor(
    memory: SlotMemory,
    partitions: number,
    partitionOf: PartitionOf | undefined,
    bytesMax: number = memory.lengthBytes,
  ) {
    this.#bytesMax = Math.min(bytesMax, memory.lengthBytes);
    this.memory = memory;
    this.#kernel = memory.kernel<SortKernel>(sortCode);
    this.#partitions = partitions;
    this.#partitionOf = partitionOf;
    this.#storesPartitions = partitionOf !== undefined && partitionOf.by === undefined;
    this.#headerBytes = LENGTHS_BYTES + (this.#storesPartitions ? PARTITION_BYTES : 0);
    // The offsets are cached, because `byteOffset` is slow.
    this.#block = memory.block;
    this.#blockOffset = this.#block.byteOffset;
    this.#scratch = memory.scratch;
    this.#scratchOffset = this.#scratch.byteOffset;
    const whole = Buffer.from(memory.buffer);
    this.#view = viewOf(whole);
    this.#keyCopier = new ByteCopier(whole);
    this.#valueCopier = new ByteCopier(whole);
    this.clear();
  }

  /** The bytes of all keys and values. */
  get recordBytes(): number {
    return this.#end - this.memory.arenaOffset - this.count * this.#headerBytes;
  }

  /** The memory for the records and for sorting them. After `sort`, this is all that it may use. */
  get usedBytes(): number {
    return this.#bytesMax - this.freeBytes;
  }

  /** Removes all records, but keeps the memory. */
  clear(): void {
    this.#end = this.memory.arenaOffset;
    this.count = 0;
    this.areCombined = false;
    // The entries of the sort must be aligned.
    this.freeBytes = this.#bytesMax - ENTRY_BYTES;
  }

  /** Copies a record. False if it does not fit; then nothing has changed. */
  add(
    keyBytes: Buffer,
    keyStart: number,
    keyEnd: number,
    valueBytes: Buffer,
    valueStart: number,
    valueEnd: number,
  ): boolean {
    const keyLength = keyEnd - keyStart;
    const valueLength = valueEnd - valueStart;
    const needed = keyLength + valueLength + this.#headerBytes + ENTRY_BYTES;
    if (needed > this.freeBytes && !this.#growsFor(needed)) return false;
    let at = this.#end;
    if (this.#storesPartitions) {
      this.#view.setInt32(at, this.#partitionFor(keyBytes, keyStart, keyEnd), true);
      at += PARTITION_BYTES;
    }
    this.freeBytes -= needed;
    this.count++;
    const keyBase = this.#offsetOf(keyBytes);
    const sharesBase = valueBytes === keyBytes || valueLength === 0;
    const valueBase = sharesBase ? keyBase : this.#offsetOf(valueBytes);
    if (keyBase >= 0 && valueBase >= 0 && this.#kernel !== undefined) {
      const key = keyBase + keyStart;
      this.#end = this.#kernel.addRecord(at, key, keyLength, valueBase + valueStart, valueLength);
      return true;
    }
    this.#view.setInt32(at, keyLength, true);
    this.#view.setInt32(at + 4, valueLength, true);
    at += LENGTHS_BYTES;
    if (keyBytes === valueBytes && keyEnd === valueStart) {
      this.#end = this.#keyCopier.copy(keyBytes, keyStart, valueEnd, at);
    } else {
      const middle = this.#keyCopier.copy(keyBytes, keyStart, keyEnd, at);
      this.#end = this.#valueCopier.copy(valueBytes, valueStart, valueEnd, middle);
    }
    return true;
  }

  /**
   * Copies the rows that kernels have written (`kernels/row-lists.ts`), which have so many bytes.
   * False if they do not fit; then nothing has changed.
   */
  addRows(count: number, bytes: number): boolean {
    const needed = bytes + count * (this.#headerBytes + ENTRY_BYTES);
    if (needed > this.freeBytes) return false;
    const { starts, keyEnds, ends, partitions } = LIST;
    const stored = this.#storesPartitions ? partitions : 0;
    this.#end = this.#kernel!.addRecords(this.#end, count, starts, keyEnds, ends, stored);
    this.freeBytes -= needed;
    this.count += count;
    return true;
  }

  /**
   * Copies the lines that a kernel has found from `from` on (`kernels/assembly/keyed-lines.ts`).
   * False if they may not fit; then nothing has changed.
   */
  addLines(ends: Int32Array, from: number, partitions: number): boolean {
    const [count, first, start] = [ends.length / 2, ends.byteOffset, this.#end];
    if (ends.at(-1)! - from + count * (this.#headerBytes + ENTRY_BYTES) > this.freeBytes) {
      return false;
    }
    const stored = this.#storesPartitions ? partitions : 0;
    this.#end = this.#kernel!.addLines(start, first, first + ends.byteLength, from, stored);
    this.freeBytes -= this.#end - start + count * ENTRY_BYTES;
    this.count += count;
    return true;
  }

  /** Raises the limit for a record that is larger by itself, if the memory holds it. */
  #growsFor(needed: number): boolean {
    const bytes = needed + ENTRY_BYTES;
    if (this.count > 0 || bytes <= this.#bytesMax || bytes > this.memory.lengthBytes) return false;
    this.#bytesMax = bytes;
    this.clear();
    return true;
  }

  /** Where a buffer begins in the memory of the slot; -1 if it is not known to be there. */
  #offsetOf(bytes: Buffer): number {
    if (bytes === this.#block) return this.#blockOffset;
    return bytes === this.#scratch ? this.#scratchOffset : -1;
  }

  #partitionFor(bytes: Buffer, start: number, end: number): number {
    const partition = this.#partitionOf!(bytes, start, end);
    assert(partition >= 0 && partition < this.#partitions, "a partition is an index in [0, R)");
    return partition;
  }

  /** Sorts the records. Afterwards none can be added until `clear`. */
  sort(): SortedRecords {
    const spareBytes = this.freeBytes;
    this.freeBytes = 0;
    return new SortedRecords({
      memory: this.memory,
      end: this.#end,
      count: this.count,
      spareBytes,
      partitions: this.#partitions,
      partitionOf: this.#partitionOf,
      storesPartitions: this.#storesPartitions,
    });
  }
}
