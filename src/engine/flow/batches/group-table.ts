/**
 * A hash table that finds the groups of a whole batch of keys. A group's states and its key are
 * side by side, so a look-up misses the processor's caches twice at most:
 *
 *     slots     [hash][entry]...                                       linear probing
 *     entries   [states, as doubles][number of words][the key's words][padding to 8 bytes]...
 *
 * Each stage runs over all keys before the next begins. The loads of a stage do not depend on each
 * other, so the processor has many in flight.
 */

import { mixHash } from "../../../base/bytes/hash.ts";
import { BATCH_ROWS, type KeyBatch, valuesOf } from "./key-batch.ts";

const SLOTS_INITIAL = 2 * BATCH_ROWS;
/** No entry begins at 0, which marks a free slot. */
const FIRST_ENTRY = 1;

export class GroupTable {
  /** The number of groups. */
  count = 0;
  /** The entries. An entry is named by the index of its first state. */
  states: Float64Array = new Float64Array(1024);
  /** After `lookUp`: the entry of each row. */
  readonly entries: Int32Array = new Int32Array(BATCH_ROWS);
  readonly #initial: readonly number[];
  readonly #hashes = new Int32Array(BATCH_ROWS);
  #words = new Int32Array(this.states.buffer);
  #slots = new Int32Array(2 * SLOTS_INITIAL);
  #end = FIRST_ENTRY;

  /** `initial` has the states of a new group. */
  constructor(initial: readonly number[]) {
    this.#initial = initial;
  }

  get sizeBytes(): number {
    return 8 * this.#end + 24 * this.count;
  }

  /** Finds or adds the group of each key. It may replace `states`. */
  lookUp({ rows, words, starts }: KeyBatch): void {
    this.#reserve(rows, starts[rows]!);
    const { entries } = this;
    const [hashes, slots, known] = [this.#hashes, this.#slots, this.#words];
    const [mask, width] = [slots.length - 2, this.#initial.length];
    for (let row = 0, at = 0; row < rows; row++) {
      let hash = 0;
      for (const end = starts[row + 1]!; at < end; at++)
        hash = Math.imul((hash ^ words[at]!) + (hash >>> 15), 0x9e3779b1);
      hashes[row] = mixHash(hash);
    }
    for (let row = 0; row < rows; row++) {
      const slot = hashes[row]! & mask;
      entries[row] = slots[slots[slot] === hashes[row] ? slot + 1 : ((slot + 2) & mask) + 1]!;
    }
    // The length is the first word of each key that is compared.
    for (let row = 0; row < rows; row++) {
      if (known[2 * (entries[row]! + width)] !== starts[row + 1]! - starts[row]!) entries[row] = 0;
    }
    for (let row = 0; row < rows; row++) {
      const entry = entries[row]!;
      const start = starts[row]!;
      const end = starts[row + 1]!;
      if (entry !== 0 && isSame(known, 2 * (entry + width) + 1, words, start, end)) continue;
      entries[row] = this.#probe(hashes[row]!, words, start, end);
    }
  }

  #probe(hash: number, words: Int32Array, start: number, end: number): number {
    const slots = this.#slots;
    const known = this.#words;
    const mask = slots.length - 2;
    const initial = this.#initial;
    let slot = hash & mask;
    for (; slots[slot + 1] !== 0; slot = (slot + 2) & mask) {
      const key = 2 * (slots[slot + 1]! + initial.length);
      if (
        slots[slot] === hash &&
        known[key] === end - start &&
        isSame(known, key + 1, words, start, end)
      )
        return slots[slot + 1]!;
    }
    const entry = this.#end;
    for (let i = 0; i < initial.length; i++) this.states[entry + i] = initial[i]!;
    let at = 2 * (entry + initial.length);
    known[at++] = end - start;
    for (let i = start; i < end; i++) known[at++] = words[i]!;
    this.#end = (at + 1) >> 1;
    this.count++;
    slots[slot] = hash;
    slots[slot + 1] = entry;
    return entry;
  }

  /** Makes room for so many new groups, whose keys have so many words together. */
  #reserve(groups: number, words: number): void {
    const needed = this.#end + groups * (this.#initial.length + 1) + words;
    if (needed > this.states.length) {
      const old = this.#words.subarray(0, 2 * this.#end);
      this.states = new Float64Array(Math.max(needed, 2 * this.states.length));
      // Copied as words, because a key's words may look like a NaN, whose bits need not be kept.
      this.#words = new Int32Array(this.states.buffer);
      this.#words.set(old);
    }
    if (4 * (this.count + groups) <= this.#slots.length) return;
    const old = this.#slots;
    const slots = new Int32Array(2 * old.length);
    const mask = slots.length - 2;
    for (let from = 0; from < old.length; from += 2) {
      if (old[from + 1] === 0) continue;
      let slot = old[from]! & mask;
      while (slots[slot + 1] !== 0) slot = (slot + 2) & mask;
      slots[slot] = old[from]!;
      slots[slot + 1] = old[from + 1]!;
    }
    this.#slots = slots;
  }

  /** Calls `take` for each group, in the order of their first records, and empties the table. */
  drain(take: (entry: number, key: unknown[]) => void): void {
    const words = this.#words;
    const bytes = Buffer.from(words.buffer);
    for (let entry = FIRST_ENTRY; entry < this.#end; ) {
      const start = 2 * (entry + this.#initial.length) + 1;
      const end = start + words[start - 1]!;
      take(entry, valuesOf(words, bytes, start, end));
      entry = (end + 1) >> 1;
    }
    this.#slots.fill(0);
    this.#end = FIRST_ENTRY;
    this.count = 0;
  }
}

function isSame(
  known: Int32Array,
  at: number,
  words: Int32Array,
  start: number,
  end: number,
): boolean {
  for (let i = start; i < end; i++) if (known[at + i - start] !== words[i]) return false;
  return true;
}
