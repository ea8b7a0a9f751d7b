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
const BLOCK_KEYS = 256;
/** For each key of a block: its hash, the first number with that hash plus 1, and its start. */
const hashes = new Int32Array(BLOCK_KEYS);
const likely = new Int32Array(BLOCK_KEYS);
const keyStarts = new Int32Array(BLOCK_KEYS);
/** The indices of those that are new, missing, or have the hash of another key. */
const unsure = new Int32Array(BLOCK_KEYS);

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

  /** Brings so many keys into the processor's caches. `numbers` may also hold what is none. */
  readAhead(numbers: Int32Array, first: number, count: number, step: number): void {
    const last = Math.min(count, (numbers.length - first) / step);
    for (let i = 0; i < last; i++) likely[i] = Math.min(numbers[first + i * step]! + 1, this.count);
    findStarts(this.#starts, this.keys.bytes, last);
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
      const own = this.#ownViews.of(this.keys.bytes);
      hashAll(view, starts, ends, rows, first, count);
      findHashes(this.#slots, count);
      findStarts(this.#starts, this.keys.bytes, count);
      const others = compareAll(view, starts, ends, rows, first, count, own, this.#starts, to);
      for (let at = 0; at < others; at++) {
        const i = unsure[at]!;
        const row = rows[first + i]!;
        if (adds) to[row] = this.#add(bytes, starts[row]!, ends[row]!, hashes[i]!);
        else to[row] = likely[i] === 0 ? -1 : this.find(bytes, starts[row]!, ends[row]!);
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
    const slots = zeros(length);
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

function hashAll(
  view: DataView,
  starts: Int32Array,
  ends: Int32Array,
  rows: Int32Array,
  first: number,
  count: number,
): void {
  for (let i = 0; i < count; i++) {
    const row = rows[first + i]!;
    hashes[i] = hashView(view, starts[row]!, ends[row]!);
  }
}

/** The first loop only fills the caches. It stores what it reads, or V8 would drop it. */
function findHashes(slots: Int32Array, count: number): void {
  const mask = slots.length - 2;
  for (let i = 0; i < count; i++) likely[i] = slots[hashes[i]! & mask]!;
  for (let i = 0; i < count; i++) {
    const hash = hashes[i]!;
    let slot = hash & mask;
    // Most keys are in one of two slots, and a branch between these would be mispredicted.
    slot = (slot + 2 * (Number(slots[slot] !== hash) & Number(slots[slot + 1] !== 0))) & mask;
    while (slots[slot] !== hash && slots[slot + 1] !== 0) slot = (slot + 2) & mask;
    likely[i] = slots[slot + 1]!;
  }
}

function findStarts(starts: Int32Array, keys: Uint8Array, count: number): void {
  for (let i = 0; i < count; i++) keyStarts[i] = starts[Math.max(0, likely[i]! - 1)]!;
  const last = keys.length - 1;
  for (let i = 0; i < count; i++) unsure[i] = keys[Math.min(keyStarts[i]!, last)]!;
}

/** Sets `to` where the likely key is the right one. Lists the others, and returns their number. */
function compareAll(
  view: DataView,
  starts: Int32Array,
  ends: Int32Array,
  rows: Int32Array,
  first: number,
  count: number,
  keys: DataView,
  keyEnds: Int32Array,
  to: Int32Array,
): number {
  let others = 0;
  for (let i = 0; i < count; i++) {
    const row = rows[first + i]!;
    const found = likely[i]!;
    const from = starts[row]!;
    const start = keyStarts[i]!;
    const last = ends[row]! - from - 4;
    let differs = found === 0 ? 1 : (keyEnds[found]! - start - 4) ^ last;
    if (differs === 0 && last >= 0) {
      for (let at = 0; at < last; at += 4)
        differs |= view.getInt32(from + at, true) ^ keys.getInt32(start + at, true);
      differs |= view.getInt32(from + last, true) ^ keys.getInt32(start + last, true);
    } else if (differs === 0)
      for (let at = 0; at < last + 4; at++)
        differs |= view.getInt8(from + at) ^ keys.getInt8(start + at);
    // `to` may be `starts`, which the caller still needs for the others.
    to[row] = differs === 0 ? found - 1 : from;
    unsure[others] = i;
    others += Number(differs !== 0);
  }
  return others;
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
