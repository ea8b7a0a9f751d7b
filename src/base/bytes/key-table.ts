/**
 * Gives encoded keys dense numbers: 0 for the first, 1 for the next that differs, and so on. What
 * belongs to a key is then kept in arrays, by its number. The table is a hash table with linear
 * probing in typed arrays, so it costs the garbage collector nothing.
 * `kernels/batch-key-table.ts` extends it for whole columns.
 */

import { ByteViews } from "./byte-views.ts";
import { ByteWriter } from "./bytes.ts";
import { bytesOf, clearBytes } from "./copy-bytes.ts";
import { hashView } from "./hash.ts";

const SLOTS_INITIAL = 256;

export class KeyTable {
  /** The number of keys. */
  count = 0;
  /** All keys, one after the other. */
  readonly keys: ByteWriter = new ByteWriter();
  /** Two numbers for each slot: a key's hash, and its number plus 1; 0 if the slot is free. */
  protected slots: Int32Array = new Int32Array(2 * SLOTS_INITIAL);
  /** Where each key begins in `keys`, and where the last one ends. */
  protected offsets: Int32Array = new Int32Array(SLOTS_INITIAL);
  readonly #givenViews = new ByteViews();
  readonly #ownViews = new ByteViews();

  /** About how much memory it uses. */
  get sizeBytes(): number {
    return this.keys.position + this.count * 28;
  }

  startOf(number: number): number {
    return this.offsets[number]!;
  }

  /** The number of the key bytes[start, end), or -1. */
  find(bytes: Uint8Array, start: number, end: number): number {
    const view = this.#givenViews.of(bytes);
    return this.slots[this.#slotOf(view, start, end, hashView(view, start, end)) + 1]! - 1;
  }

  /** The number of the key bytes[start, end). A new key gets the number that `count` had. */
  add(bytes: Uint8Array, end: number, start = 0): number {
    const view = this.#givenViews.of(bytes);
    const hash = hashView(view, start, end);
    let slot = this.#slotOf(view, start, end, hash);
    const found = this.slots[slot + 1]!;
    if (found !== 0) return found - 1;
    if (this.makeRoom(1, end - start)) slot = this.#slotOf(view, start, end, hash);
    this.slots[slot] = hash;
    this.slots[slot + 1] = ++this.count;
    this.keys.writeBytes(bytes, start, end);
    this.offsets[this.count] = this.keys.position;
    return this.count - 1;
  }

  /** For so many more keys with so many bytes. Returns whether it had to grow. */
  protected makeRoom(count: number, bytes: number): boolean {
    const slotWords = 4 * (this.count + count);
    const keyBytes = this.keys.position + bytes;
    if (slotWords <= this.slots.length && keyBytes <= this.keys.bytes.length) return false;
    this.grow(Math.max(this.slots.length, 2 ** Math.ceil(Math.log2(slotWords))), keyBytes);
    return true;
  }

  clear(): void {
    // A table that is used for fewer keys than before would be cleared in vain.
    const isLarge = this.slots.length > Math.max(2 * SLOTS_INITIAL, 16 * this.count);
    this.keys.position = this.count = 0;
    if (isLarge) this.shrink(2 * SLOTS_INITIAL);
    else if (this.slots.length === 2 * SLOTS_INITIAL) this.slots.fill(0);
    else clearBytes(bytesOf(this.slots), 0, this.slots.byteLength);
  }

  /** Replaces the slots of the empty table. */
  protected shrink(slotWords: number): void {
    this.slots = new Int32Array(slotWords);
  }

  /** The slot that has the key, or else the free one where it belongs. */
  #slotOf(view: DataView, from: number, end: number, hash: number): number {
    const length = end - from;
    const slots = this.slots;
    const keys = this.#ownViews.of(this.keys.bytes);
    const mask = slots.length - 2;
    for (let slot = hash & mask; ; slot = (slot + 2) & mask) {
      const found = slots[slot + 1]!;
      if (found === 0) return slot;
      if (slots[slot] !== hash) continue;
      const start = this.offsets[found - 1]!;
      if (this.offsets[found]! - start !== length) continue;
      let i = 0;
      while (i + 4 <= length && keys.getInt32(start + i, true) === view.getInt32(from + i, true))
        i += 4;
      while (i < length && keys.getInt8(start + i) === view.getInt8(from + i)) i++;
      if (i === length) return slot;
    }
  }

  protected grow(slotWords: number, keyBytes: number): void {
    const old = this.slots;
    this.keys.reserve(keyBytes - this.keys.position);
    if (slotWords === old.length) return;
    const slots = zeros(slotWords);
    const mask = slots.length - 2;
    for (let from = 0; from < old.length; from += 2) {
      if (old[from + 1] === 0) continue;
      let slot = old[from]! & mask;
      while (slots[slot + 1] !== 0) slot = (slot + 2) & mask;
      slots[slot] = old[from]!;
      slots[slot + 1] = old[from + 1]!;
    }
    this.slots = slots;
    this.offsets = grown(this.offsets, slots.length / 4 + 2);
  }
}

/** For a table that reads a slot before it writes it. A new page would take a fault for each. */
export function zeros(length: number): Int32Array {
  return new Int32Array(length).fill(0);
}

/** The array itself if it has this length, or else a longer copy. */
export function grown<Numbers extends Int32Array | Float64Array>(
  numbers: Numbers,
  length: number,
): Numbers {
  if (numbers.length >= length) return numbers;
  const Kind = numbers.constructor as new (length: number) => Numbers;
  const longer = new Kind(Math.max(length, numbers.length * 2));
  longer.set(numbers);
  return longer;
}
