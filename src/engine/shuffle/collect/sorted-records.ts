/**
 * Sorts the records in a slot's arena by partition, key and emission order, and reads them in this
 * order. Records do not move. A kernel sorts an entry for each of them (`kernels/assembly/sort.ts`),
 * with a merge sort in JavaScript as the fallback.
 *
 *     arena    [record, record ... | entry, entry ...]
 *     record   [partition, if stored][key length][value length][key][value]
 *     entry    [8 bytes for the sort][address of the key][partition]
 *
 * All numbers have 32 bits. An address is an offset in the slot's whole memory.
 */

import { assert } from "../../../base/assert.ts";
import { viewOf } from "../../../base/bytes/byte-views.ts";
import { compareBytes } from "../../../base/bytes/bytes.ts";
import { code } from "../../../kernels/generated/sort.ts";
import { PARTITIONS_SCRATCH, SORT_SCRATCH } from "../../../kernels/scratch.ts";
import type { SlotMemory } from "../../../kernels/slot-memory.ts";
import type { PartitionOf } from "../partition-of.ts";
import type { RecordSource } from "../record-source.ts";
import { copyRecords } from "../run-file/run-filler.ts";
import type { RunWriter } from "../run-file/run-writer.ts";

/** The size of the key length and the value length, which are stored before the key. */
export const LENGTHS_BYTES = 8;
/** The size of the partition index, which is stored before the lengths. */
export const PARTITION_BYTES = 4;
/** The size and the alignment of an entry. */
export const ENTRY_BYTES = 16;
/** An entry as 32-bit numbers. */
const ENTRY_WORDS = 4;
const KEY = 2;
const PARTITION = 3;
/** Records are prefetched in groups of this size. */
const PREFETCHED = 16;

/** The functions of the kernel. All numbers are addresses, lengths or counts. */
export interface SortKernel {
  addRecord(at: number, key: number, keyLength: number, value: number, valueLength: number): number;
  addRecords(at: number, count: number, ...lists: number[]): number;
  addLines(at: number, ends: number, last: number, from: number, partitions: number): number;
  enterRecords(from: number, to: number, entries: number, stored: boolean, hashed: number): number;
  sortByPartition(from: number, to: number, partitions: number, ends: number): void;
  sortByKey(from: number, to: number, scratch: number): void;
  setSpare(address: number): void;
}

/** The records at the start of an arena. There must be room for their entries after them. */
export interface CollectedRecords {
  readonly memory: SlotMemory;
  /** The address after the last record. */
  readonly end: number;
  readonly count: number;
  /** How much more of the arena the sort may use, after the entries. */
  readonly spareBytes?: number;
  readonly partitions: number;
  /** Undefined if there is one partition. */
  readonly partitionOf: PartitionOf | undefined;
  readonly storesPartitions: boolean;
}

/** Reads one partition at a time. */
export class SortedRecords implements RecordSource {
  readonly #kernel: SortKernel | undefined;
  readonly #view: DataView;
  readonly #entries: Int32Array;
  /** For each partition, the index after its last entry. */
  readonly #ends: Int32Array;
  /** The entries that `next` has not read yet. */
  #next = 0;
  #end = 0;
  /** Stores the result of `#prefetch`, because the compiler would otherwise remove its loop. */
  prefetched = 0;
  readonly sameKey: boolean = false;
  readonly staysValid: boolean = true;
  readonly keyBytes: Buffer;
  keyStart = 0;
  keyEnd = 0;
  readonly valueBytes: Buffer;
  valueStart = 0;
  valueEnd = 0;

  constructor(records: CollectedRecords) {
    const { memory, end, count, partitions } = records;
    this.keyBytes = Buffer.from(memory.buffer);
    this.valueBytes = this.keyBytes;
    this.#view = viewOf(this.keyBytes);
    const from = Math.ceil(end / ENTRY_BYTES) * ENTRY_BYTES;
    this.#entries = new Int32Array(memory.buffer, from, count * ENTRY_WORDS);
    this.#ends = new Int32Array(partitions).fill(count);
    this.#kernel = memory.kernel<SortKernel>(code);
    if (this.#kernel === undefined) this.#sortPlainly(records);
    else this.#sortByKernel(records, this.#kernel);
  }

  /** The records of a partition. This ends the reading of the previous partition. */
  source(partition: number): RecordSource {
    this.#next = partition === 0 ? 0 : this.#ends[partition - 1]!;
    this.#end = this.#ends[partition]!;
    return this;
  }

  /** Appends the records of a partition to the open region of a run. */
  writeTo(run: RunWriter, partition: number): void {
    const source = this.source(partition);
    if (this.#kernel === undefined) copyRecords(source, run);
    else run.writeEntries(this.#addressOf(this.#next), this.#addressOf(this.#end));
  }

  next(): boolean {
    const index = this.#next;
    if (index === this.#end) return false;
    if (index % PREFETCHED === 0) this.#prefetch(index);
    this.#next = index + 1;
    this.keyStart = this.#entries[index * ENTRY_WORDS + KEY]!;
    this.keyEnd = this.#endOf(this.keyStart);
    this.valueStart = this.keyEnd;
    this.valueEnd = this.keyEnd + this.#view.getInt32(this.keyStart - 4, true);
    return true;
  }

  close(): void {}

  #sortByKernel(records: CollectedRecords, kernel: SortKernel): void {
    const { memory, end, count, partitions, partitionOf, storesPartitions } = records;
    const [from, to] = [this.#addressOf(0), this.#addressOf(count)];
    const by = partitionOf?.by;
    const hashed = by === "hash" ? partitions : 1;
    kernel.setSpare((records.spareBytes ?? 0) >= to - from ? to : 0);
    kernel.enterRecords(memory.arenaOffset, end, from, storesPartitions, hashed);
    if (partitionOf === undefined || by === "range") {
      kernel.sortByKey(from, to, SORT_SCRATCH.offset);
      return this.#findEnds((index) => this.#partitionAt(index, records), 0, count);
    }
    if (by === undefined && !storesPartitions) this.#enterPartitions(records);
    kernel.sortByPartition(from, to, partitions, PARTITIONS_SCRATCH.offset);
    const ends = new Int32Array(memory.buffer, PARTITIONS_SCRATCH.offset, partitions);
    for (let partition = 0, start = from; partition < partitions; start = ends[partition++]!) {
      kernel.sortByKey(start, ends[partition]!, SORT_SCRATCH.offset);
      this.#ends[partition] = (ends[partition]! - from) / ENTRY_BYTES;
    }
  }

  #sortPlainly(records: CollectedRecords): void {
    const { memory, count, storesPartitions } = records;
    const entries = this.#entries;
    const view = this.#view;
    for (let at = memory.arenaOffset, entry = 0; entry < entries.length; entry += ENTRY_WORDS) {
      if (storesPartitions) entries[entry + PARTITION] = view.getInt32(at, true);
      const key = at + (storesPartitions ? PARTITION_BYTES : 0) + LENGTHS_BYTES;
      entries[entry + KEY] = key;
      at = this.#endOf(key) + view.getInt32(key - 4, true);
    }
    if (!storesPartitions) this.#enterPartitions(records);
    this.#mergeSort(0, entries.length);
    this.#findEnds((index) => entries[index * ENTRY_WORDS + PARTITION]!, 0, count);
  }

  /** A stable sort of the entries in words [from, to). Their first 8 bytes are its workspace. */
  #mergeSort(from: number, to: number): void {
    if (to - from <= ENTRY_WORDS) return;
    const entries = this.#entries;
    const middle = from + Math.floor((to - from) / ENTRY_WORDS / 2) * ENTRY_WORDS;
    this.#mergeSort(from, middle);
    this.#mergeSort(middle, to);
    for (let left = from, right = middle, at = from; at < to; at += ENTRY_WORDS) {
      const takesLeft = right === to || (left < middle && this.#compare(left, right) <= 0);
      entries[at] = entries[(takesLeft ? left : right) + KEY]!;
      entries[at + 1] = entries[(takesLeft ? left : right) + PARTITION]!;
      if (takesLeft) left += ENTRY_WORDS;
      else right += ENTRY_WORDS;
    }
    for (let at = from; at < to; at += ENTRY_WORDS) {
      entries[at + KEY] = entries[at]!;
      entries[at + PARTITION] = entries[at + 1]!;
    }
  }

  #compare(one: number, other: number): number {
    const entries = this.#entries;
    const a = entries[one + KEY]!;
    const b = entries[other + KEY]!;
    return (
      entries[one + PARTITION]! - entries[other + PARTITION]! ||
      compareBytes(this.keyBytes, a, this.#endOf(a), this.keyBytes, b, this.#endOf(b))
    );
  }

  #enterPartitions(records: CollectedRecords): void {
    for (let index = 0; index < records.count; index++) {
      this.#entries[index * ENTRY_WORDS + PARTITION] = this.#partitionAt(index, records);
    }
  }

  #partitionAt(index: number, { partitionOf, partitions }: CollectedRecords): number {
    const key = this.#entries[index * ENTRY_WORDS + KEY]!;
    const partition = partitionOf?.(this.keyBytes, key, this.#endOf(key)) ?? 0;
    assert(partition >= 0 && partition < partitions, "a partition is an index in [0, R)");
    return partition;
  }

  /**
   * Finds the ends of the partitions by bisection. The sorted entries [from, to) belong to the
   * partitions from `first` to `last`.
   */
  #findEnds(
    partitionAt: (index: number) => number,
    from: number,
    to: number,
    first = 0,
    last: number = this.#ends.length - 1,
  ): void {
    if (first === last) return;
    if (from === to) return void this.#ends.fill(from, first, last);
    const middle = (from + to) >>> 1;
    const partition = partitionAt(middle);
    this.#findEnds(partitionAt, from, middle, first, partition);
    this.#findEnds(partitionAt, middle + 1, to, partition, last);
  }

  /** Loads the next records into the cache. Cache misses overlap only in a short loop. */
  #prefetch(from: number): void {
    let sum = 0;
    for (let index = from; index < Math.min(from + PREFETCHED, this.#end); index++) {
      const key = this.#entries[index * ENTRY_WORDS + KEY]!;
      sum ^= this.keyBytes[key - LENGTHS_BYTES]! ^ this.keyBytes[key + 56]!;
    }
    this.prefetched = sum;
  }

  #endOf(key: number): number {
    return key + this.#view.getInt32(key - LENGTHS_BYTES, true);
  }

  #addressOf(index: number): number {
    return this.#entries.byteOffset + index * ENTRY_BYTES;
  }
}
