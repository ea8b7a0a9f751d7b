/**
 * Gives encoded keys dense numbers: 0 for the first, 1 for the next that differs, and so on. What
 * belongs to a key is then kept in arrays, by its number. The table is a hash table with linear
 * probing in typed arrays, so it costs the garbage collector nothing.
 */

import { ByteViews } from "./byte-views.ts";
import { ByteWriter } from "./bytes.ts";
import { sharedCopy } from "./cross-thread.ts";
import { hashView } from "./hash.ts";

const SLOTS_INITIAL = 256;
/** A table with more keys does not stay in the processor's caches. */
const CACHED_KEYS = 8192;
const BLOCK_KEYS = 256;
const [hashes, likely] = [new Int32Array(BLOCK_KEYS), new Int32Array(BLOCK_KEYS)];

export interface SharedKeys {
  readonly count: number;
  readonly keys: Uint8Array;
  readonly slots: Int32Array;
  readonly starts: Int32Array;
}

export class KeyTable {
  /** The number of keys. */
  count = 0;
  /** All keys, one after the other. */
  readonly keys: ByteWriter = new ByteWriter();
  /** Two numbers for each slot: a key's hash, and its number plus 1; 0 if the slot is free. */
  #slots: Int32Array = new Int32Array(2 * SLOTS_INITIAL);
  /** Where each key begins in `keys`, and where the last one ends. */
  #starts: Int32Array = new Int32Array(SLOTS_INITIAL);
  readonly #givenViews = new ByteViews();
  readonly #ownViews = new ByteViews();

  /** About how much memory it uses. */
  get sizeBytes(): number {
    return this.keys.position + this.count * 28;
  }

  startOf(number: number): number {
    return this.#starts[number]!;
  }

  /** The number of the key bytes[start, end), or -1. */
  find(bytes: Uint8Array, start: number, end: number): number {
    const view = this.#givenViews.of(bytes);
    return this.#slots[this.#slotOf(view, start, end, hashView(view, start, end)) + 1]! - 1;
  }

  /**
   * As `find`, for the keys [starts[row], ends[row]) of these rows. Each stage runs over a block of
   * keys before the next begins, so that their cache misses overlap.
   */
  findAll(
    bytes: Uint8Array,
    starts: Int32Array,
    ends: Int32Array,
    rows: Int32Array,
    to: Int32Array,
  ): void {
    this.#lookUp(bytes, starts, ends, rows, to, false);
  }

  /** As `findAll`, but it adds the keys that are new. */
  addAll(
    bytes: Uint8Array,
    starts: Int32Array,
    ends: Int32Array,
    rows: Int32Array,
    to: Int32Array,
  ): void {
    this.#lookUp(bytes, starts, ends, rows, to, true);
  }

  #lookUp(
    bytes: Uint8Array,
    starts: Int32Array,
    ends: Int32Array,
    rows: Int32Array,
    to: Int32Array,
    adds: boolean,
  ): void {
    const view = this.#givenViews.of(bytes);
    for (let first = 0; first < rows.length; first += BLOCK_KEYS) {
      const count = Math.min(BLOCK_KEYS, rows.length - first);
      for (let i = 0; i < count; i++)
        hashes[i] = hashView(view, starts[rows[first + i]!]!, ends[rows[first + i]!]!);
      if (this.count > CACHED_KEYS) readAhead(this.#slots, this.#starts, this.keys.bytes, count);
      for (let i = 0; i < count; i++) {
        const row = rows[first + i]!;
        to[row] = adds
          ? this.#add(bytes, starts[row]!, ends[row]!, hashes[i]!)
          : this.#slots[this.#slotOf(view, starts[row]!, ends[row]!, hashes[i]!) + 1]! - 1;
      }
    }
  }

  /** The number of the key bytes[start, end). A new key gets the number that `count` had. */
  add(bytes: Uint8Array, end: number, start = 0): number {
    return this.#add(bytes, start, end, hashView(this.#givenViews.of(bytes), start, end));
  }

  #add(bytes: Uint8Array, start: number, end: number, hash: number): number {
    const slot = this.#slotOf(this.#givenViews.of(bytes), start, end, hash);
    const found = this.#slots[slot + 1]!;
    if (found !== 0) return found - 1;
    this.#slots[slot] = hash;
    this.#slots[slot + 1] = ++this.count;
    this.keys.writeBytes(bytes, start, end);
    this.#starts[this.count] = this.keys.position;
    if (this.count * 4 > this.#slots.length) this.#grow(2 * this.#slots.length);
    return this.count - 1;
  }

  /** Makes room for so many keys, so that it need not grow step by step. */
  reserve(count: number): void {
    if (count * 4 > this.#slots.length) this.#grow(4 * 2 ** Math.ceil(Math.log2(count)));
  }

  share(): SharedKeys {
    const { count } = this;
    const [slots, starts] = [this.#slots, this.#starts.subarray(0, count + 1)].map(sharedCopy);
    return { count, keys: sharedCopy(this.keys.written()), slots: slots!, starts: starts! };
  }

  /** Replaces its keys. None may be added afterwards. */
  adopt({ count, keys, slots, starts }: SharedKeys): void {
    [this.count, this.#slots, this.#starts] = [count, slots, starts];
    this.keys.bytes = Buffer.from(keys.buffer);
    this.keys.position = keys.length;
  }

  clear(): void {
    // A table that is used for fewer keys than before would be cleared in vain.
    const isLarge = this.#slots.length > Math.max(2 * SLOTS_INITIAL, 16 * this.count);
    if (isLarge) this.#slots = new Int32Array(2 * SLOTS_INITIAL);
    else this.#slots.fill(0);
    this.keys.position = 0;
    this.count = 0;
  }

  /** The slot that has the key, or else the free one where it belongs. */
  #slotOf(view: DataView, from: number, end: number, hash: number): number {
    const length = end - from;
    const slots = this.#slots;
    const keys = this.#ownViews.of(this.keys.bytes);
    const mask = slots.length - 2;
    for (let slot = hash & mask; ; slot = (slot + 2) & mask) {
      const found = slots[slot + 1]!;
      if (found === 0) return slot;
      if (slots[slot] !== hash) continue;
      const start = this.#starts[found - 1]!;
      if (this.#starts[found]! - start !== length) continue;
      let i = 0;
      while (i + 4 <= length && keys.getInt32(start + i, true) === view.getInt32(from + i, true))
        i += 4;
      while (i < length && keys.getInt8(start + i) === view.getInt8(from + i)) i++;
      if (i === length) return slot;
    }
  }

  #grow(length: number): void {
    const old = this.#slots;
    const slots = new Int32Array(length);
    const mask = slots.length - 2;
    for (let from = 0; from < old.length; from += 2) {
      if (old[from + 1] === 0) continue;
      let slot = old[from]! & mask;
      while (slots[slot + 1] !== 0) slot = (slot + 2) & mask;
      slots[slot] = old[from]!;
      slots[slot + 1] = old[from + 1]!;
    }
    this.#slots = slots;
    this.#starts = grown(this.#starts, slots.length / 4 + 2);
  }
}

/**
 * Reads the likely slot, start and key of each hash. The results are stored, or V8 would drop them.
 */
function readAhead(slots: Int32Array, starts: Int32Array, keys: Uint8Array, count: number): void {
  const mask = slots.length - 2;
  for (let i = 0; i < count; i++) {
    const slot = hashes[i]! & mask;
    const isOther = Number(slots[slot] !== hashes[i]);
    likely[i] = slots[((slot + 2 * isOther) & mask) + 1]!;
  }
  for (let i = 0; i < count; i++) likely[i] = starts[Math.max(0, likely[i]! - 1)]!;
  for (let i = 0; i < count; i++) likely[i] = keys[likely[i]!]!;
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
