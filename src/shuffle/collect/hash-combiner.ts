/**
 * Combines numbers by key while a map task emits them, with one entry for each distinct key. When
 * its memory is full, the entries are read in the order of partition and key, and then cleared.
 */

import { assert } from "../../base/assert.ts";
import { ByteWriter } from "../../base/bytes/bytes.ts";
import type { SlotMemory } from "../../kernels/slot-memory.ts";
import type { NumberCombineOption } from "../combine-option.ts";
import type { PartitionOf } from "../partition-of.ts";
import type { RecordSource } from "../record-source.ts";
import { NumberTable } from "./number-table.ts";
import { SLOT_WORDS } from "./number-table-growth.ts";
import { fillStarts } from "./record-order/in-javascript.ts";
import { RecordSorter, TOUCH_MASK } from "./sort-records.ts";

export class HashCombiner {
  readonly #table: NumberTable;
  readonly #partitions: number;
  readonly #partitionCounts: Int32Array;
  readonly #partitionEnds: Int32Array;
  readonly #cursor: CombinedCursor;
  #sorter: RecordSorter | undefined;

  constructor(
    memory: SlotMemory,
    partitions: number,
    option: Pick<NumberCombineOption, "fold" | "writeValue">,
  ) {
    this.#table = new NumberTable(memory, option.fold);
    this.#partitions = partitions;
    this.#partitionCounts = new Int32Array(partitions);
    this.#partitionEnds = new Int32Array(partitions);
    this.#cursor = new CombinedCursor(this.#table, option.writeValue);
  }

  /** The number of distinct keys. */
  get count(): number {
    return this.#table.count;
  }

  /** The memory that the entries take. */
  get usedBytes(): number {
    return this.#table.usedBytes;
  }

  /** Removes all entries. */
  clear(): void {
    this.#sorter = undefined;
    this.#table.clear();
  }

  /**
   * Combines `amount` into the entry of key bytes[start, end). False if a new entry does not fit;
   * then nothing has changed.
   */
  add(bytes: Buffer, start: number, end: number, amount: number): boolean {
    return this.#table.add(bytes, start, end, amount);
  }

  get isSum(): boolean {
    return this.#table.isSum;
  }

  /** See `NumberTable.addAt`. */
  addAt(totalIndex: number, amount: number): void {
    this.#table.addAt(totalIndex, amount);
  }

  /**
   * Sorts the entries by partition and key; without `partitionOf` there is one partition.
   * Afterwards `source` may be called, but not `add`, until `clear`.
   */
  sort(partitionOf: PartitionOf | undefined): void {
    assert(this.#sorter === undefined, "a hash combiner is sorted once before it is cleared");
    const table = this.#table;
    table.prepareForSort();
    const { bytes, words, top } = table;
    const counts = this.#partitionCounts;
    const ends = this.#partitionEnds;
    // Each loop has its own function, because V8 optimizes a function while its first loop runs,
    // and would optimize it again for each later loop.
    counts.fill(0);
    this.#findPartitions(partitionOf);
    fillStarts(counts, ends);
    const keys = { bytes, words, origin: top, stride: -SLOT_WORDS };
    this.#sorter = new RecordSorter(keys, table.memory, table.freeOffset, table.count);
    this.#fillSorter(this.#sorter);
    for (const [partition, end] of ends.entries()) this.#sorter.sort(end - counts[partition]!, end);
  }

  /** Sets the second 32-bit word of each used hash slot to the entry's partition, plus one. */
  #findPartitions(partitionOf: PartitionOf | undefined): void {
    const table = this.#table;
    const { bytes, words, top, slots } = table;
    for (let slot = 0; slot < slots; slot++) {
      const at = top - slot * SLOT_WORDS;
      if (words[at + 1] === 0) continue;
      const key = words[at]!;
      const partition = partitionOf?.(bytes, key, table.keyEnd(key)) ?? 0;
      assert(partition >= 0 && partition < this.#partitions, "a partition is an index in [0, R)");
      words[at + 1] = partition + 1;
      this.#partitionCounts[partition]!++;
    }
  }

  /**
   * Adds each used slot to the sorter. The slot's second word becomes the end of its key, so that
   * the sorter can find the key through the slot.
   */
  #fillSorter(sorter: RecordSorter): void {
    const table = this.#table;
    const { words, top, slots } = table;
    const ends = this.#partitionEnds;
    for (let slot = 0; slot < slots; slot++) {
      const at = top - slot * SLOT_WORDS;
      const partition = words[at + 1]! - 1;
      if (partition < 0) continue;
      words[at + 1] = table.keyEnd(words[at]!);
      sorter.put(ends[partition]!++, slot);
    }
  }

  /** The sorted entries of a partition. All partitions share one source object. */
  source(partition: number): RecordSource {
    const sorter = this.#sorter;
    assert(sorter !== undefined, "a hash combiner is read only after it has been sorted");
    const end = this.#partitionEnds[partition]!;
    this.#cursor.moveTo(sorter, end - this.#partitionCounts[partition]!, end);
    return this.#cursor;
  }
}

class CombinedCursor implements RecordSource {
  readonly #words: Int32Array;
  readonly #numbers: Float64Array;
  readonly #top: number;
  readonly #writeValue: NumberCombineOption["writeValue"];
  readonly #writer = new ByteWriter(64);
  #sorter: RecordSorter | undefined;
  #position = 0;
  #end = 0;
  readonly sameKey: boolean = false;
  readonly staysValid: boolean = false;
  readonly keyBytes: Buffer;
  keyStart = 0;
  keyEnd = 0;
  valueBytes: Buffer;
  readonly valueStart: number = 0;
  valueEnd = 0;

  constructor(table: NumberTable, writeValue: NumberCombineOption["writeValue"]) {
    this.keyBytes = table.bytes;
    this.valueBytes = this.#writer.bytes;
    this.#words = table.words;
    this.#numbers = table.numbers;
    this.#top = table.top;
    this.#writeValue = writeValue;
  }

  moveTo(sorter: RecordSorter, position: number, end: number): void {
    this.#sorter = sorter;
    this.#position = position;
    this.#end = end;
  }

  next(): boolean {
    const position = this.#position;
    if (position === this.#end) return false;
    const sorter = this.#sorter!;
    if ((position & TOUCH_MASK) === 0) sorter.touch(position, this.#end);
    this.#position = position + 1;
    const at = this.#top - sorter.indexAt(position) * SLOT_WORDS;
    this.keyStart = this.#words[at]!;
    this.keyEnd = this.#words[at + 1]!;
    const writer = this.#writer;
    writer.position = 0;
    const value = this.#numbers[(at >> 1) + 1]!;
    this.#writeValue(writer, value, this.keyBytes, this.keyStart, this.keyEnd);
    this.valueBytes = writer.bytes;
    this.valueEnd = writer.position;
    return true;
  }

  close(): void {}
}
