/**
 * A set of 64-bit values, each as two 32-bit words. Small integers, as ids are, have a bit each,
 * which stays in the processor's caches. The others are in a hash table with linear probing.
 * The set is emptied once for each group, which costs as much as the group's values did.
 */

import { hashWords } from "../../../../base/bytes/hash.ts";
import { grown, zeros } from "../../../../base/bytes/key-table.ts";

/** The bitmap takes at most 4 MiB. */
const SMALL_BITS = 25;
const SLOTS_MIN = 16;
/** The slots of so many values are read ahead, so that their cache misses overlap. */
const BLOCK_VALUES = 256;
const [hashes, readAhead] = [new Int32Array(BLOCK_VALUES), new Int32Array(BLOCK_VALUES)];

export class WordSet {
  count = 0;
  /** The values, in the order in which they were first added. */
  words: Int32Array = new Int32Array(2 * BLOCK_VALUES);
  #bitmap: Int32Array = new Int32Array(0);
  /** Only the first `#slotCount` pairs are in use. A free one is [0][0], which is a small value. */
  #slots: Int32Array = new Int32Array(0);
  #slotCount = 0;
  #hashedCount = 0;

  clear(): void {
    const { words } = this;
    const bitmap = this.#bitmap;
    if (this.#hashedCount < this.count)
      for (let at = 0; at < 2 * this.count; at += 2)
        if (isSmall(words[at]!, words[at + 1]!)) bitmap[words[at]! >> 5] = 0;
    if (this.#slotCount > 0) this.#slots.fill(0, 0, 2 * this.#slotCount);
    this.count = this.#slotCount = this.#hashedCount = 0;
  }

  /** Adds the values in the bytes [start, end). */
  addAll(view: DataView, start: number, end: number): void {
    for (let at = start; at < end; at += 8 * BLOCK_VALUES) {
      const stop = Math.min(end, at + 8 * BLOCK_VALUES);
      if (2 * (this.count + BLOCK_VALUES) > this.words.length)
        this.words = grown(this.words, 2 * (this.count + BLOCK_VALUES));
      if (!this.#addSmall(view, at, stop)) this.#addOthers(view, at, stop);
    }
  }

  /** Returns whether all values are small. */
  #addSmall(view: DataView, start: number, end: number): boolean {
    const { words } = this;
    let bitmap = this.#bitmap;
    let to = 2 * this.count;
    let areSmall = true;
    for (let at = start; at < end; at += 8) {
      const low = view.getInt32(at, true);
      if (!isSmall(low, view.getInt32(at + 4, true))) {
        areSmall = false;
        continue;
      }
      if (low >> 5 >= bitmap.length)
        bitmap = this.#bitmap = grown(bitmap, 1 << (32 - Math.clz32(low >> 5)));
      const bits = bitmap[low >> 5]!;
      bitmap[low >> 5] = bits | (1 << low);
      words[to] = low;
      words[to + 1] = 0;
      to += ((~bits >> low) & 1) << 1;
    }
    this.count = to >> 1;
    return areSmall;
  }

  #addOthers(view: DataView, start: number, end: number): void {
    const length = (end - start) >> 3;
    if (2 * (this.#hashedCount + length) > this.#slotCount) this.#grow(this.#hashedCount + length);
    const { words } = this;
    const slots = this.#slots;
    const mask = 2 * this.#slotCount - 2;
    for (let i = 0, at = start; i < length; i++, at += 8)
      hashes[i] = hashWords(view.getInt32(at, true), view.getInt32(at + 4, true));
    for (let i = 0; i < length; i++) readAhead[i] = slots[hashes[i]! & mask]!;
    for (let i = 0, at = start; i < length; i++, at += 8) {
      const low = view.getInt32(at, true);
      const high = view.getInt32(at + 4, true);
      if (isSmall(low, high) || !insert(slots, mask, hashes[i]!, low, high)) continue;
      words[2 * this.count] = low;
      words[2 * this.count++ + 1] = high;
      this.#hashedCount++;
    }
  }

  #grow(values: number): void {
    const { words } = this;
    const count = Math.max(SLOTS_MIN, 1 << (32 - Math.clz32(2 * values)));
    if (this.#slots.length < 2 * count) this.#slots = zeros(2 * count);
    else if (this.#slotCount > 0) this.#slots.fill(0, 0, 2 * this.#slotCount);
    this.#slotCount = count;
    for (let at = 0; at < 2 * this.count; at += 2) {
      const low = words[at]!;
      const high = words[at + 1]!;
      if (!isSmall(low, high)) insert(this.#slots, 2 * count - 2, hashWords(low, high), low, high);
    }
  }
}

function isSmall(low: number, high: number): boolean {
  return (high | (low >> SMALL_BITS)) === 0;
}

/** Returns whether the value is new. */
function insert(slots: Int32Array, mask: number, hash: number, low: number, high: number): boolean {
  let at = hash & mask;
  for (; (slots[at]! | slots[at + 1]!) !== 0; at = (at + 2) & mask)
    if (slots[at] === low && slots[at + 1] === high) return false;
  slots[at] = low;
  slots[at + 1] = high;
  return true;
}
