/**
 * The combiner's hash table. It maps each key to a running total: the sum, minimum, maximum or
 * user-defined fold of the key's values. It uses open addressing with linear probing. Slots have 16
 * bytes, so that a probe reads one cache line. The table grows in place, within one piece of
 * memory.
 *
 *     memory   [record, record ...  ->  | free |  <-  ... slot 1, slot 0]
 *
 *     free slot     [0]           [0]                                       [64-bit float]
 *     short key     [bytes 0..3]  [bytes 4..6, length + 1 in the top byte]  [64-bit float]
 *     longer key    [its start]   [top bit, 30 bits of its hash]            [64-bit float]
 *
 * A short key is in its slot, so that finding it reads no other memory. A longer key is in a record
 * (`sorted-records.ts`). Before the sort, short keys get records too.
 */

import { ByteViews, viewOf } from "../../../base/bytes/byte-views.ts";
import { copyBytes } from "../../../base/bytes/copy-bytes.ts";
import {
  hashOfLong,
  hashOfShort,
  LENGTH_SHIFT,
  SHORT_KEY_BYTES_MAX,
} from "../../../base/bytes/key-hash.ts";
import { currentSlotMemory, type SlotMemory } from "../../../kernels/slot-memory.ts";
import { type TablePlaces, tablePlaces } from "../../../kernels/table-places.ts";
import { type FoldOperation, foldFunction } from "../combine-option.ts";
import type { PartitionOf } from "../partition-of.ts";
import { rehash, SLOT_WORDS } from "./number-table-growth.ts";
import { ENTRY_BYTES, LENGTHS_BYTES, SortedRecords } from "./sorted-records.ts";

const SLOT_BYTES = 16;
const WORD_BYTES = 4;
const SLOTS_INITIAL = 4096;
const SLOTS_MIN = 16;
/** The table grows when more than this share of its slots is used. */
const LOAD_MAX = 0.6;
/** If the table cannot grow, it is full at this share. */
const LOAD_FULL = 0.85;

/** Marks a slot with a longer key, in its second word. */
const LONG = 0x80000000 | 0;
const LONG_HASH_MASK = 0x3fffffff;

/** The value of a record is the key's total. */
const TOTAL_BYTES = 8;

const SUM = 0;
const MIN = 1;
const MAX = 2;
const OTHER = 3;

const PACED_SLOTS_MAX = 2 ** 17;

export class NumberTable {
  readonly memory: SlotMemory;
  readonly #bytes: Buffer;
  readonly #words: Int32Array;
  readonly #numbers: Float64Array;
  /** The index of slot 0 in `words`. Slot i is at `top - i * SLOT_WORDS`. */
  readonly #top: number;
  /** The number of distinct keys. */
  count = 0;
  /** One less than the number of slots, which is a power of two. */
  #mask = 0;
  /** The number of entries at which the table must grow, or at which it is full if it cannot. */
  #countMax = 0;
  #recordsEnd = 0;
  #freeBytes = 0;
  readonly #view: DataView;
  readonly #views = new ByteViews();
  /** Tells the WebAssembly kernels where this table is, so that they can look up keys. */
  readonly #places: TablePlaces | undefined;
  readonly #foldCode: number;
  readonly #fold: (a: number, b: number) => number;

  constructor(memory: SlotMemory, fold: FoldOperation) {
    this.memory = memory;
    this.#places = memory === currentSlotMemory() ? tablePlaces() : undefined;
    this.#bytes = memory.bytes;
    this.#view = viewOf(this.#bytes);
    this.#words = memory.words;
    this.#numbers = memory.numbers;
    this.#top = this.#words.length - SLOT_WORDS;
    this.#foldCode = fold === "sum" ? SUM : fold === "min" ? MIN : fold === "max" ? MAX : OTHER;
    this.#fold = foldFunction(fold);
    // At most an eighth of the memory, because the table never shrinks below its initial size.
    const slotsAtFirst = Math.min(SLOTS_INITIAL, this.memory.lengthBytes / SLOT_BYTES / 8);
    this.#reset(2 ** Math.floor(Math.log2(Math.max(SLOTS_MIN, slotsAtFirst))));
  }

  /** Whether the numbers of a key are added up. */
  get isSum(): boolean {
    return this.#foldCode === SUM;
  }

  get slots(): number {
    return this.#mask + 1;
  }

  /** The memory for the slots and the records. */
  get usedBytes(): number {
    return this.memory.lengthBytes - this.#freeBytes;
  }

  /**
   * Removes all entries. The table keeps its size, because it will probably fill up again. But if
   * it takes more than half of the memory, it shrinks, so that a large key fits.
   */
  clear(): void {
    let slots = this.slots;
    while (slots * SLOT_BYTES > this.memory.lengthBytes / 2) slots /= 2;
    this.#reset(slots);
  }

  #reset(slots: number): void {
    this.#mask = slots - 1;
    this.count = 0;
    this.#countMax = slots * LOAD_MAX;
    this.#recordsEnd = 0;
    this.#freeBytes = this.memory.lengthBytes - slots * SLOT_BYTES - ENTRY_BYTES;
    this.#words.fill(0, this.#top - SLOT_WORDS * (slots - 1));
    this.#places?.attach(this.#mask, this.#top * WORD_BYTES);
  }

  /**
   * Combines `amount` into the entry of key bytes[start, end). False if a new entry does not fit;
   * then nothing has changed.
   */
  add(bytes: Buffer, start: number, end: number, amount: number): boolean {
    const length = end - start;
    if (length > SHORT_KEY_BYTES_MAX) {
      const view = this.#views.of(bytes);
      return this.#addLong(view, bytes, start, end, hashOfLong(view, start, end), amount);
    }
    let low = 0;
    let high = 0;
    for (let i = 0; i < length && i < 4; i++) low |= bytes[start + i]! << (8 * i);
    for (let i = 4; i < length; i++) high |= bytes[start + i]! << (8 * (i - 4));
    high |= (length + 1) << LENGTH_SHIFT;
    const words = this.#words;
    const mask = this.#mask;
    const top = this.#top;
    for (let slot = hashOfShort(low, high) & mask; ; slot = (slot + 1) & mask) {
      const at = top - slot * SLOT_WORDS;
      const found = words[at + 1]!;
      if (found === high && words[at] === low) {
        this.addAt((at >> 1) + 1, amount);
        return true;
      }
      if (found !== 0) continue;
      if (!this.#reserveEntry(length)) return this.#grow() && this.add(bytes, start, end, amount);
      words[at] = low;
      words[at + 1] = high;
      this.#numbers[(at >> 1) + 1] = amount;
      return true;
    }
  }

  #addLong(
    view: DataView,
    bytes: Buffer,
    start: number,
    end: number,
    hash: number,
    amount: number,
  ): boolean {
    const words = this.#words;
    const mask = this.#mask;
    const top = this.#top;
    const tag = (hash & LONG_HASH_MASK) | LONG;
    for (let slot = hash & mask; ; slot = (slot + 1) & mask) {
      const at = top - slot * SLOT_WORDS;
      const found = words[at + 1]!;
      if (found === tag && this.#isKey(words[at]!, view, start, end)) {
        this.addAt((at >> 1) + 1, amount);
        return true;
      }
      if (found !== 0) continue;
      if (!this.#reserveEntry(end - start)) {
        return this.#grow() && this.#addLong(view, bytes, start, end, hash, amount);
      }
      words[at] = this.#appendRecord(bytes, start, end);
      words[at + 1] = tag;
      this.#numbers[(at >> 1) + 1] = amount;
      return true;
    }
  }

  /** Combines `amount` into the running total `numbers[totalIndex]`. */
  addAt(totalIndex: number, amount: number): void {
    const numbers = this.#numbers;
    if (this.#foldCode === SUM) {
      numbers[totalIndex]! += amount;
      return;
    }
    const number = numbers[totalIndex]!;
    switch (this.#foldCode) {
      case MIN:
        if (amount < number) numbers[totalIndex] = amount;
        break;
      case MAX:
        if (amount > number) numbers[totalIndex] = amount;
        break;
      default:
        numbers[totalIndex] = this.#fold(number, amount);
    }
  }

  /**
   * Sorts the entries as records, whose values are 64-bit floats. Without `partitionOf` there is one
   * partition. The sort overwrites the slots, so nothing can be added until the next `clear`.
   */
  sort(partitions: number, partitionOf: PartitionOf | undefined): SortedRecords {
    // Kernels must not add to the totals any more.
    this.#places?.detach();
    this.#completeRecords();
    const { memory, count } = this;
    const end = memory.arenaOffset + this.#recordsEnd;
    const storesPartitions = false;
    return new SortedRecords({ memory, end, count, partitions, partitionOf, storesPartitions });
  }

  /** Appends the records of short keys, for which room was reserved, and writes all totals. */
  #completeRecords(): void {
    const view = this.#view;
    for (let slot = 0; slot <= this.#mask; slot++) {
      const at = this.#top - slot * SLOT_WORDS;
      const tag = this.#words[at + 1]!;
      if (tag === 0) continue;
      const inSlot = at * WORD_BYTES;
      const key =
        tag < 0
          ? this.#words[at]!
          : this.#appendRecord(this.#bytes, inSlot, inSlot + (tag >> LENGTH_SHIFT) - 1);
      const keyEnd = key + view.getInt32(key - LENGTHS_BYTES, true);
      view.setFloat64(keyEnd, this.#numbers[(at >> 1) + 1]!, true);
    }
  }

  /**
   * Whether the longer key at `key` equals view[start, end). Compares four bytes at a time; the
   * last load may overlap the previous load.
   */
  #isKey(key: number, view: DataView, start: number, end: number): boolean {
    const own = this.#view;
    const last = end - start - 4;
    if (own.getInt32(key - LENGTHS_BYTES, true) !== end - start) return false;
    for (let i = 0; i < last; i += 4) {
      if (own.getInt32(key + i) !== view.getInt32(start + i)) return false;
    }
    return own.getInt32(key + last) === view.getInt32(start + last);
  }

  /** Reserves memory for one more entry, if there is enough. */
  #reserveEntry(keyBytes: number): boolean {
    const needed = LENGTHS_BYTES + keyBytes + TOTAL_BYTES;
    if (this.count >= this.#countMax || needed > this.#freeBytes) return false;
    this.#freeBytes -= needed;
    this.count++;
    return true;
  }

  /** Appends the record of a key, without its total yet; returns the start of the key. */
  #appendRecord(bytes: Buffer, start: number, end: number): number {
    const key = this.#recordsEnd + LENGTHS_BYTES;
    this.#view.setInt32(key - LENGTHS_BYTES, end - start, true);
    this.#view.setInt32(key - WORD_BYTES, TOTAL_BYTES, true);
    this.#recordsEnd = copyBytes(bytes, start, end, this.#bytes, key) + TOTAL_BYTES;
    return key;
  }

  /** Makes room for more entries; false if the memory is full. */
  #grow(): boolean {
    if (this.count < this.#countMax) return false;
    const slots = this.#mask + 1;
    const bytes = slots * SLOT_BYTES;
    if (bytes <= this.#freeBytes && !(this.memory.isPaced && slots >= PACED_SLOTS_MAX)) {
      const words = this.#words;
      const top = this.#top;
      words.fill(0, top - SLOT_WORDS * (2 * slots - 1), top - SLOT_WORDS * (slots - 1));
      this.#freeBytes -= bytes;
      this.#mask = 2 * slots - 1;
      this.#countMax = 2 * slots * LOAD_MAX;
      rehash(words, this.#numbers, top, slots);
      this.#places?.attach(this.#mask, top * WORD_BYTES);
      return true;
    }
    // Long probe sequences cost less than a spill.
    if (this.#countMax >= slots * LOAD_FULL) return false;
    this.#countMax = slots * LOAD_FULL;
    return true;
  }
}
