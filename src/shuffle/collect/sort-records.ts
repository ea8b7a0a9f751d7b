/**
 * Sorts records by the bytes of their keys (as memcmp, a prefix first), and equal keys by their
 * index, which is the order of emission. Records do not move. Each record has a 64-bit entry: five
 * bytes of its key (the *window*) above its 24-bit index. The native sort of `BigUint64Array` sorts
 * the entries. Entries with equal windows are then sorted by the bytes after their keys' common
 * prefix.
 *
 * A sort of indexes with a comparison function would take several times as long, because each
 * comparison has two cache misses. The combiner's hash table always uses this sort; a record buffer
 * uses it only if WebAssembly is not available.
 */

import { endianness } from "node:os";
import { assert } from "../../base/assert.ts";
import { viewOf } from "../../base/bytes/byte-views.ts";
import { compareBytes } from "../../base/bytes/bytes.ts";
import type { SlotMemory } from "../../kernels/slot-memory.ts";

/** The memory that the sort needs for each record. */
export const SORT_ENTRY_BYTES = 8;
/** The maximum number of records in one sort, because an index has 24 bits. */
export const SORT_RECORDS_MAX = 2 ** 24;

const INDEX_MASK = SORT_RECORDS_MAX - 1;
const WINDOW_BYTES = 5;
/** Up to this number of entries, an insertion sort is faster than the native sort. */
const INSERTION_MAX = 8;
/** Keys are prefetched in groups of `TOUCH_MASK + 1`, which is a power of two. */
export const TOUCH_MASK = 15;
/** The result of `#sharedBytes` if all keys are equal. */
const ALL_EQUAL = -1;
/** The result of `#sharedBytes` if a key ends within the known prefix. */
const SOME_ENDED = -2;

// An entry is written as two 32-bit numbers, the lower half first.
assert(endianness() === "LE", "the machine is little-endian");

/**
 * The location of the keys: the key of record `i` is bytes[start, end), where `start` is the word
 * at `origin + i * stride`, and `end` is the word after it. The stride may be negative.
 */
export interface KeyTable {
  readonly bytes: Buffer;
  readonly words: Int32Array;
  readonly origin: number;
  readonly stride: number;
}

/** Sorts entries in the given memory. Call `put` for every record, then `sort`, then `indexAt`. */
export class RecordSorter {
  readonly #bytes: Buffer;
  readonly #view: DataView;
  readonly #words: Int32Array;
  readonly #origin: number;
  readonly #stride: number;
  readonly #halves: Uint32Array;
  readonly #entries: BigUint64Array;
  /**
   * Ranges in which entries with equal windows must still be sorted. Each range takes three
   * elements: from, to and depth. The deepest range is the last one.
   */
  readonly #pending: number[] = [];
  /** Stores the result of `touch`, because the compiler would otherwise remove its loop. */
  touched = 0;

  /** `offset` in the arena is a multiple of 8; the entries are in [offset, offset + count * 8). */
  constructor(keys: KeyTable, memory: SlotMemory, offset: number, count: number) {
    this.#bytes = keys.bytes;
    this.#view = viewOf(keys.bytes);
    this.#words = keys.words;
    this.#origin = keys.origin;
    this.#stride = keys.stride;
    const { buffer, arenaOffset } = memory;
    this.#halves = new Uint32Array(buffer, arenaOffset + offset, count * 2);
    this.#entries = new BigUint64Array(buffer, arenaOffset + offset, count);
  }

  /**
   * Sets the entry at a position. The records of one `sort` must be put in the order of their
   * index.
   */
  put(position: number, index: number): void {
    this.#pack(position, index, 0);
  }

  /** The index of the record at a position. */
  indexAt(position: number): number {
    return this.#halves[2 * position]! & INDEX_MASK;
  }

  /** Sorts the entries in [from, to). */
  sort(from: number, to: number): void {
    if (to - from < 2) return;
    this.#sortWindows(from, to, 0);
    // A list instead of recursion, because keys may share a prefix of a megabyte.
    const pending = this.#pending;
    while (pending.length > 0) {
      const depth = pending.pop()!;
      const end = pending.pop()!;
      const start = pending.pop()!;
      this.#sortGroups(start, end, depth);
    }
  }

  /**
   * Sorts entries by their windows, which begin at `depth`. Entries with equal windows are sorted
   * later.
   */
  #sortWindows(from: number, to: number, depth: number): void {
    this.#entries.subarray(from, to).sort();
    this.#pending.push(from, to, depth);
  }

  /**
   * Writes the entry of a record, with the window of its key at `depth`. If the key ends within the
   * window, zeros follow.
   */
  #pack(position: number, index: number, depth: number): void {
    const at = this.#origin + index * this.#stride;
    const start = this.#words[at]! + depth;
    const length = this.#words[at + 1]! - start;
    const bytes = this.#bytes;
    let high = 0;
    let low = 0;
    if (length >= WINDOW_BYTES) {
      high =
        (bytes[start]! << 24) |
        (bytes[start + 1]! << 16) |
        (bytes[start + 2]! << 8) |
        bytes[start + 3]!;
      low = bytes[start + 4]!;
    } else {
      for (let i = 0; i < length; i++) high |= bytes[start + i]! << (24 - 8 * i);
    }
    this.#halves[2 * position] = (low << 24) | index;
    this.#halves[2 * position + 1] = high;
  }

  /**
   * Sorts the groups of entries with equal windows in [from, to). After the first long group, the
   * remaining entries are left for later.
   */
  #sortGroups(from: number, to: number, depth: number): void {
    const halves = this.#halves;
    let start = from;
    while (start < to) {
      const high = halves[2 * start + 1]!;
      const low = halves[2 * start]! >>> 24;
      let end = start + 1;
      while (end < to && halves[2 * end + 1] === high && halves[2 * end]! >>> 24 === low) end++;
      if (end - start > INSERTION_MAX) {
        if (end < to) this.#pending.push(end, to, depth);
        this.#sortLongGroup(start, end, depth);
        return;
      }
      if (end - start > 1) this.#insertionSort(start, end, depth);
      start = end;
    }
  }

  /**
   * Sorts entries in [from, to), whose windows at `depth` are equal. So far they are in the order
   * of their index.
   */
  #sortLongGroup(from: number, to: number, depth: number): void {
    const known = depth + WINDOW_BYTES;
    // If keys differ soon, as most do, the next window is used directly. If three sampled keys
    // share a long prefix, as URLs do, it is faster to first find the prefix that all keys share.
    const looksLong = this.#sharedByThree(from, to, known) >= known + WINDOW_BYTES;
    if (!looksLong && this.#packAll(from, to, known, known + 1)) {
      return this.#sortWindows(from, to, known);
    }
    let start = from;
    let shared = this.#sharedBytes(start, to, known);
    if (shared === SOME_ENDED) {
      start = this.#moveEndedFirst(start, to, known);
      if (to - start < 2) return;
      if (to - start <= INSERTION_MAX) return this.#insertionSort(start, to, known);
      shared = this.#sharedBytes(start, to, known);
    }
    if (shared === ALL_EQUAL) return;
    this.#packAll(start, to, shared, shared);
    this.#sortWindows(start, to, shared);
  }

  /**
   * Writes the entries in [from, to) again, with the windows at `depth`; false if a key has fewer
   * than `keyBytesMin` bytes.
   */
  #packAll(from: number, to: number, depth: number, keyBytesMin: number): boolean {
    for (let i = from; i < to; i++) {
      if (((i - from) & TOUCH_MASK) === 0) this.touch(i, to, depth);
      if (this.#keyLength(i) < keyBytesMin) return false;
      this.#pack(i, this.indexAt(i), depth);
    }
    return true;
  }

  /**
   * The length of the common prefix of the first, the middle and the last key, up to two windows
   * after `known`.
   */
  #sharedByThree(from: number, to: number, known: number): number {
    const bytes = this.#bytes;
    const a = this.#keyStart(from);
    const b = this.#keyStart((from + to) >>> 1);
    const c = this.#keyStart(to - 1);
    const lengths = Math.min(
      this.#keyLength(from),
      this.#keyLength((from + to) >>> 1),
      this.#keyLength(to - 1),
    );
    const end = Math.min(lengths, known + 2 * WINDOW_BYTES);
    let k = known;
    while (k < end && bytes[a + k] === bytes[b + k] && bytes[a + k] === bytes[c + k]) k++;
    return k;
  }

  /**
   * The length of the common prefix of all keys in [from, to). Their first `known` bytes, padded
   * with zeros, are known to be equal. Returns `ALL_EQUAL` if all keys are equal, and `SOME_ENDED`
   * if a key is not longer than `known`.
   */
  #sharedBytes(from: number, to: number, known: number): number {
    const bytes = this.#bytes;
    const view = this.#view;
    const words = this.#words;
    const firstAt = this.#origin + this.indexAt(from) * this.#stride;
    const first = words[firstAt]!;
    const firstLength = words[firstAt + 1]! - first;
    let shared = firstLength;
    let lengthsDiffer = false;
    for (let i = from; i < to; i++) {
      if (((i - from) & TOUCH_MASK) === 0) this.touch(i, to, known);
      const at = this.#origin + this.indexAt(i) * this.#stride;
      const start = words[at]!;
      const length = words[at + 1]! - start;
      if (length <= known) return SOME_ENDED;
      if (length !== firstLength) lengthsDiffer = true;
      if (length < shared) shared = length;
      let k = known;
      while (k + 4 <= shared && view.getInt32(first + k) === view.getInt32(start + k)) k += 4;
      while (k < shared && bytes[first + k] === bytes[start + k]) k++;
      shared = k;
    }
    return shared === firstLength && !lengthsDiffer ? ALL_EQUAL : shared;
  }

  /**
   * Reads one byte of each of the next few keys, only to load them into the cache. The processor
   * handles the cache misses of this short loop in parallel, but could not do so in the caller's
   * loop. For a key that ends before `depth`, a byte after its end is read, which is still within
   * the memory.
   */
  touch(from: number, to: number, depth = 0): void {
    const end = from + TOUCH_MASK < to ? from + TOUCH_MASK + 1 : to;
    const bytes = this.#bytes;
    const words = this.#words;
    let sum = 0;
    for (let i = from; i < end; i++) {
      sum ^= bytes[words[this.#origin + this.indexAt(i) * this.#stride]! + depth]!;
    }
    this.touched = sum;
  }

  /**
   * Moves the keys of at most `depth` bytes before the others, and sorts them by length: their
   * padded windows are equal, so the shorter key comes first. Returns the position of the first
   * longer key.
   */
  #moveEndedFirst(from: number, to: number, depth: number): number {
    let ended = 0;
    let lengthMin = depth;
    for (let i = from; i < to; i++) {
      const length = this.#keyLength(i);
      if (length > depth) continue;
      ended++;
      if (length < lengthMin) lengthMin = length;
    }
    const longFrom = from + ended;
    if (longFrom < to) {
      // The upper halves of the entries are not needed now, so the new order is built in them.
      const halves = this.#halves;
      let endedTo = from;
      let longTo = longFrom;
      for (let i = from; i < to; i++) {
        const target = this.#keyLength(i) <= depth ? endedTo++ : longTo++;
        halves[2 * target + 1] = halves[2 * i]!;
      }
      for (let i = from; i < to; i++) halves[2 * i] = halves[2 * i + 1]!;
    }
    if (lengthMin < depth) this.#sortByLength(from, longFrom);
    return longFrom;
  }

  #sortByLength(from: number, to: number): void {
    const halves = this.#halves;
    for (let i = from; i < to; i++) {
      halves[2 * i + 1] = this.#keyLength(i);
      halves[2 * i] = this.indexAt(i);
    }
    this.#entries.subarray(from, to).sort();
  }

  /** Sorts a few entries by their keys, which share their first `depth` bytes. */
  #insertionSort(from: number, to: number, depth: number): void {
    const bytes = this.#bytes;
    const words = this.#words;
    const halves = this.#halves;
    this.touch(from, to, depth);
    for (let i = from + 1; i < to; i++) {
      const moved = halves[2 * i]!;
      const at = this.#origin + (moved & INDEX_MASK) * this.#stride;
      const start = words[at]! + depth;
      const end = words[at + 1]!;
      let j = i - 1;
      for (; j >= from; j--) {
        const other = halves[2 * j]!;
        const otherAt = this.#origin + (other & INDEX_MASK) * this.#stride;
        const otherStart = words[otherAt]! + depth;
        const otherEnd = words[otherAt + 1]!;
        if (compareBytes(bytes, otherStart, otherEnd, bytes, start, end) <= 0) break;
        halves[2 * j + 2] = other;
      }
      halves[2 * j + 2] = moved;
    }
  }

  #keyStart(position: number): number {
    return this.#words[this.#origin + this.indexAt(position) * this.#stride]!;
  }

  #keyLength(position: number): number {
    const at = this.#origin + this.indexAt(position) * this.#stride;
    return this.#words[at + 1]! - this.#words[at]!;
  }
}
