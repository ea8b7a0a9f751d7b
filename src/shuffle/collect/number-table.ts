/**
 * The combiner's hash table. It maps each key to a running total: the sum, minimum, maximum or
 * user-defined fold of the key's values. It uses open addressing with linear probing. Slots have 16
 * bytes, so that a probe reads one cache line. The table grows in place, within one piece of
 * memory.
 *
 *     memory   [length key, length key ...  ->  | room for a sort |  <-  ... slot 1, slot 0]
 *
 *     free slot     [0]           [0]                                       [64-bit float]
 *     short key     [bytes 0..3]  [bytes 4..6, length + 1 in the top byte]  [64-bit float]
 *     longer key    [its start]   [top bit, 30 bits of its hash]            [64-bit float]
 *
 * A short key is in its slot, so that finding it reads no other memory.
 */

import { ByteViews, viewOf } from "../../base/bytes/byte-views.ts";
import { copyBytes } from "../../base/bytes/copy-bytes.ts";
import {
  HIGH_MASKS,
  hashOfLong,
  hashOfShort,
  KEY_LOAD_BYTES,
  LENGTH_SHIFT,
  LOW_MASKS,
  SHORT_KEY_BYTES_MAX,
} from "../../base/bytes/key-hash.ts";
import { currentSlotMemory, type SlotMemory } from "../../kernels/slot-memory.ts";
import { type TablePlaces, tablePlaces } from "../../kernels/table-places.ts";
import { type FoldOperation, foldFunction } from "../combine-option.ts";
import { rehash, SLOT_WORDS } from "./number-table-growth.ts";
import { SORT_ENTRY_BYTES, SORT_RECORDS_MAX } from "./sort-records.ts";

const SLOT_BYTES = 16;
const WORD_BYTES = 4;
const SLOTS_INITIAL = 4096;
const SLOTS_MIN = 16;
/** The sort identifies records by their slot index, so its limit also applies to slots. */
const SLOTS_MAX = SORT_RECORDS_MAX;
/** The table grows when more than this share of its slots is used. */
const LOAD_MAX = 0.6;
/** If the table cannot grow, it is full at this share. */
const LOAD_FULL = 0.85;

/** Marks a slot with a longer key, in its second word. */
const LONG = 0x80000000 | 0;
const LONG_HASH_MASK = 0x3fffffff;

/**
 * Keys are stored at the front of the memory, each after its length. A length below 255 takes one
 * byte. A larger one takes four bytes, and then a byte with this value.
 */
const LENGTH_IN_A_BYTE = 255;
const LENGTH_BYTES_MAX = 5;

const SUM = 0;
const MIN = 1;
const MAX = 2;
const OTHER = 3;

/** `HashCombiner` reads the public fields after `prepareForSort`. */
export class NumberTable {
  readonly memory: SlotMemory;
  readonly bytes: Buffer;
  readonly words: Int32Array;
  readonly numbers: Float64Array;
  /** The index of slot 0 in `words`. Slot i is at `top - i * SLOT_WORDS`. */
  readonly top: number;
  /** The number of distinct keys. */
  count = 0;
  /** One less than the number of slots, which is a power of two. */
  #mask = 0;
  /** The number of entries at which the table must grow, or at which it is full if it cannot. */
  #countMax = 0;
  #keysEnd = 0;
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
    this.bytes = memory.bytes;
    this.#view = viewOf(this.bytes);
    this.words = memory.words;
    this.numbers = memory.numbers;
    this.top = this.words.length - SLOT_WORDS;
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

  /** The memory for the slots, the keys and sorting them. */
  get usedBytes(): number {
    return this.memory.lengthBytes - this.#freeBytes;
  }

  /** The offset after the keys, rounded up to a multiple of the size of a sort entry. */
  get freeOffset(): number {
    return Math.ceil(this.#keysEnd / SORT_ENTRY_BYTES) * SORT_ENTRY_BYTES;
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
    this.#keysEnd = 0;
    this.#freeBytes = this.memory.lengthBytes - slots * SLOT_BYTES - SORT_ENTRY_BYTES;
    this.words.fill(0, this.top - SLOT_WORDS * (slots - 1));
    this.#places?.attach(this.#mask, this.top * WORD_BYTES);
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
    let low: number;
    let high: number;
    if (start + KEY_LOAD_BYTES <= bytes.length) {
      // Two loads and masks for any length, because the processor would often mispredict the end
      // of a loop.
      const view = this.#views.of(bytes);
      low = LOW_MASKS[length]! & view.getInt32(start, true);
      high = HIGH_MASKS[length]! & view.getInt32(start + 4, true);
    } else {
      low = 0;
      high = 0;
      for (let i = 0; i < length && i < 4; i++) low |= bytes[start + i]! << (8 * i);
      for (let i = 4; i < length; i++) high |= bytes[start + i]! << (8 * (i - 4));
    }
    high |= (length + 1) << LENGTH_SHIFT;
    const words = this.words;
    const mask = this.#mask;
    const top = this.top;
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
      this.numbers[(at >> 1) + 1] = amount;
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
    const words = this.words;
    const mask = this.#mask;
    const top = this.top;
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
      words[at] = this.#appendKey(bytes, start, end);
      words[at + 1] = tag;
      this.numbers[(at >> 1) + 1] = amount;
      return true;
    }
  }

  /** Combines `amount` into the running total `numbers[totalIndex]`. */
  addAt(totalIndex: number, amount: number): void {
    const numbers = this.numbers;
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
   * Copies short keys to the front of the memory, where space was reserved for them. Each used slot
   * is then [start of its key][not 0][total]. Nothing can be added until the next `clear`.
   */
  prepareForSort(): void {
    // Kernels must not add to the totals any more.
    this.#places?.detach();
    const words = this.words;
    const slots = this.slots;
    for (let slot = 0; slot < slots; slot++) {
      const at = this.top - slot * SLOT_WORDS;
      const tag = words[at + 1]!;
      if (tag <= 0) continue;
      const inSlot = at * WORD_BYTES;
      words[at] = this.#appendKey(this.bytes, inSlot, inSlot + (tag >> LENGTH_SHIFT) - 1);
    }
  }

  /** The end of the key that starts at `key`, after `prepareForSort`. */
  keyEnd(key: number): number {
    const length = this.bytes[key - 1]!;
    if (length < LENGTH_IN_A_BYTE) return key + length;
    return key + this.bytes.readInt32LE(key - LENGTH_BYTES_MAX);
  }

  /**
   * Whether the longer key at `key` equals view[start, end). Compares four bytes at a time; the
   * last load may overlap the previous load.
   */
  #isKey(key: number, view: DataView, start: number, end: number): boolean {
    const own = this.#view;
    const last = end - start - 4;
    if (this.keyEnd(key) !== key + last + 4) return false;
    for (let i = 0; i < last; i += 4) {
      if (own.getInt32(key + i) !== view.getInt32(start + i)) return false;
    }
    return own.getInt32(key + last) === view.getInt32(start + last);
  }

  /** Reserves memory for one more entry, if there is enough. */
  #reserveEntry(keyBytes: number): boolean {
    const lengthBytes = keyBytes < LENGTH_IN_A_BYTE ? 1 : LENGTH_BYTES_MAX;
    const needed = keyBytes + lengthBytes + SORT_ENTRY_BYTES;
    if (this.count >= this.#countMax || needed > this.#freeBytes) return false;
    this.#freeBytes -= needed;
    this.count++;
    return true;
  }

  /** Appends a key and its length to the stored keys; returns the start of the key. */
  #appendKey(bytes: Buffer, start: number, end: number): number {
    const own = this.bytes;
    const length = end - start;
    let key = this.#keysEnd;
    if (length >= LENGTH_IN_A_BYTE) key = own.writeInt32LE(length, key);
    own[key++] = Math.min(length, LENGTH_IN_A_BYTE);
    this.#keysEnd = copyBytes(bytes, start, end, own, key);
    return key;
  }

  /** Makes room for more entries; false if the memory is full. */
  #grow(): boolean {
    if (this.count < this.#countMax) return false;
    const slots = this.#mask + 1;
    const bytes = slots * SLOT_BYTES;
    if (slots * 2 <= SLOTS_MAX && bytes <= this.#freeBytes) {
      const words = this.words;
      const top = this.top;
      words.fill(0, top - SLOT_WORDS * (2 * slots - 1), top - SLOT_WORDS * (slots - 1));
      this.#freeBytes -= bytes;
      this.#mask = 2 * slots - 1;
      this.#countMax = 2 * slots * LOAD_MAX;
      rehash(words, this.numbers, top, slots);
      this.#places?.attach(this.#mask, top * WORD_BYTES);
      return true;
    }
    // Long probe sequences cost less than a spill.
    if (this.#countMax >= slots * LOAD_FULL) return false;
    this.#countMax = slots * LOAD_FULL;
    return true;
  }
}
