/**
 * Collects the records that a map task emits until the memory is full. They are then sorted by
 * partition, key and emission order, and written as the regions of a run, or read one by one.
 *
 *     arena    [record, record ...  ->  | room for the sort]
 *     record   [partition, if stored][key length][value length][key][value]
 *
 * The partition and the lengths have 32 bits each. Positions are offsets in the slot's whole
 * memory, because the WebAssembly kernels use them as addresses.
 */

import { assert } from "../../base/assert.ts";
import { viewOf } from "../../base/bytes/byte-views.ts";
import { ByteCopier } from "../../base/bytes/copy-bytes.ts";
import { code as sortCode } from "../../kernels/generated/sort.ts";
import type { SlotMemory } from "../../kernels/slot-memory.ts";
import type { PartitionOf } from "../partition-of.ts";
import type { RecordSource } from "../record-source.ts";
import { copyRecords } from "../run-file/run-filler.ts";
import type { RunWriter } from "../run-file/run-writer.ts";
import { orderByKernel, type SortKernel } from "./record-order/by-kernel.ts";
import { orderInJavaScript } from "./record-order/in-javascript.ts";
import {
  LENGTHS_BYTES,
  ORDER_BYTES,
  PARTITION_BYTES,
  type RecordOrder,
} from "./record-order/record-order.ts";
import { SORT_RECORDS_MAX, TOUCH_MASK } from "./sort-records.ts";

/** Reserved so that the sort entries can be aligned. */
const ALIGNMENT_BYTES = 16;

export class RecordBuffer {
  readonly memory: SlotMemory;
  readonly #kernel: SortKernel | undefined;
  readonly #partitions: number;
  readonly #partitionOf: PartitionOf | undefined;
  /** Whether each record begins with its partition, which is found when the record is added. */
  readonly #storesPartitions: boolean;
  readonly #headerBytes: number;
  readonly #countMax: number;
  readonly #block: Buffer;
  readonly #blockOffset: number;
  readonly #scratch: Buffer;
  readonly #scratchOffset: number;
  readonly #view: DataView;
  readonly #keyCopier: ByteCopier;
  readonly #valueCopier: ByteCopier;
  readonly #cursor: BufferCursor;
  #end = 0;
  #freeBytes = 0;
  #order: RecordOrder | undefined;
  /** The number of records. */
  count = 0;

  /** Without `partitionOf` there is one partition. */
  constructor(memory: SlotMemory, partitions: number, partitionOf: PartitionOf | undefined) {
    this.memory = memory;
    this.#kernel = memory.kernel<SortKernel>(sortCode);
    this.#partitions = partitions;
    this.#partitionOf = partitionOf;
    const by = partitionOf?.by;
    this.#storesPartitions =
      partitionOf !== undefined && by !== "range" && !(by === "hash" && this.#kernel !== undefined);
    this.#headerBytes = LENGTHS_BYTES + (this.#storesPartitions ? PARTITION_BYTES : 0);
    this.#countMax = this.#kernel === undefined ? SORT_RECORDS_MAX : Number.POSITIVE_INFINITY;
    // The offsets are cached, because `byteOffset` is slow.
    this.#block = memory.block;
    this.#blockOffset = this.#block.byteOffset;
    this.#scratch = memory.scratch;
    this.#scratchOffset = this.#scratch.byteOffset;
    const whole = Buffer.from(memory.buffer);
    this.#view = viewOf(whole);
    this.#keyCopier = new ByteCopier(whole);
    this.#valueCopier = new ByteCopier(whole);
    this.#cursor = new BufferCursor(whole, this.#view);
    this.clear();
  }

  /** The bytes of all keys and values. */
  get recordBytes(): number {
    return this.#end - this.memory.arenaOffset - this.count * this.#headerBytes;
  }

  /** The memory for the records and for sorting them. After `sort`, this is the whole arena. */
  get usedBytes(): number {
    return this.memory.lengthBytes - this.#freeBytes;
  }

  /** Removes all records, but keeps the memory. */
  clear(): void {
    this.#end = this.memory.arenaOffset;
    this.count = 0;
    this.#order = undefined;
    // The sort kernel needs two 32-bit numbers for each partition.
    this.#freeBytes =
      this.memory.lengthBytes - ALIGNMENT_BYTES - this.#partitions * 2 * PARTITION_BYTES;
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
    const needed = keyLength + valueLength + this.#headerBytes + ORDER_BYTES;
    if (needed > this.#freeBytes || this.count === this.#countMax) return false;
    let at = this.#end;
    if (this.#storesPartitions) {
      this.#view.setInt32(at, this.#partitionFor(keyBytes, keyStart, keyEnd), true);
      at += PARTITION_BYTES;
    }
    this.#freeBytes -= needed;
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

  /** Sorts the records. Afterwards they can be read and written, but not added, until `clear`. */
  sort(): void {
    assert(this.#order === undefined, "a record buffer is sorted once before it is cleared");
    const records = {
      memory: this.memory,
      end: this.#end,
      count: this.count,
      partitions: this.#partitions,
      partitionOf: this.#partitionOf,
      storesPartitions: this.#storesPartitions,
    };
    this.#order =
      this.#kernel === undefined
        ? orderInJavaScript(records)
        : orderByKernel(records, this.#kernel);
    this.#freeBytes = 0;
  }

  /** The sorted records of a partition. All partitions share one source object. */
  source(partition: number): RecordSource {
    const order = this.#sorted;
    this.#cursor.moveTo(order, startOf(order, partition), order.ends[partition]!);
    return this.#cursor;
  }

  /** Appends the sorted records of a partition to the open region of a run. */
  writeTo(run: RunWriter, partition: number): void {
    const order = this.#sorted;
    if (order.entries === undefined) return copyRecords(this.source(partition), run);
    run.writeEntries(
      order.entries + startOf(order, partition) * ORDER_BYTES,
      order.entries + order.ends[partition]! * ORDER_BYTES,
    );
  }

  get #sorted(): RecordOrder {
    assert(this.#order !== undefined, "a record buffer is read only after it has been sorted");
    return this.#order;
  }
}

function startOf({ ends }: RecordOrder, partition: number): number {
  return partition === 0 ? 0 : ends[partition - 1]!;
}

class BufferCursor implements RecordSource {
  readonly #view: DataView;
  #order: RecordOrder | undefined;
  #position = 0;
  #end = 0;
  /** Stores the result of `#touch`, because the compiler would otherwise remove its loop. */
  touched = 0;
  readonly sameKey: boolean = false;
  readonly staysValid: boolean = true;
  readonly keyBytes: Buffer;
  keyStart = 0;
  keyEnd = 0;
  readonly valueBytes: Buffer;
  valueStart = 0;
  valueEnd = 0;

  constructor(bytes: Buffer, view: DataView) {
    this.keyBytes = bytes;
    this.valueBytes = bytes;
    this.#view = view;
  }

  moveTo(order: RecordOrder, position: number, end: number): void {
    this.#order = order;
    this.#position = position;
    this.#end = end;
  }

  next(): boolean {
    const position = this.#position;
    if (position === this.#end) return false;
    if ((position & TOUCH_MASK) === 0) this.#touch(position);
    this.#position = position + 1;
    const { keys, stride } = this.#order!;
    const key = keys[position * stride]!;
    this.keyStart = key;
    this.keyEnd = key + this.#view.getInt32(key - LENGTHS_BYTES, true);
    this.valueStart = this.keyEnd;
    this.valueEnd = this.keyEnd + this.#view.getInt32(key - 4, true);
    return true;
  }

  close(): void {}

  /** Reads the next few records, to load them into the cache; see `RecordSorter.touch`. */
  #touch(position: number): void {
    const end = Math.min(position + TOUCH_MASK + 1, this.#end);
    const { keys, stride } = this.#order!;
    const bytes = this.keyBytes;
    let sum = 0;
    for (let i = position; i < end; i++) {
      const key = keys[i * stride]!;
      sum ^= bytes[key - LENGTHS_BYTES]! ^ bytes[key + 56]!;
    }
    this.touched = sum;
  }
}
