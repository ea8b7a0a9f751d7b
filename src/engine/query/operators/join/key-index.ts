/**
 * Finds the rows of a join's build side by their keys. Each different key gets a dense number: from
 * its rank in a bitmap if all keys are integers of a small range, and otherwise from a hash table.
 */

import { BATCH_ROWS_MAX } from "../../../../api/batch.ts";
import { sharedCopy } from "../../../../base/bytes/cross-thread.ts";
import { hashWords } from "../../../../base/bytes/hash.ts";
import { grown, KeyTable, type SharedKeys } from "../../../../base/bytes/key-table.ts";
import type { Budget } from "../vectors/store.ts";
import { INTEGER, type JoinKeys, joinKeys, TEXT } from "./join-keys.ts";
import {
  countBits,
  findInRange,
  findRanks,
  integersOf,
  type Numbers,
  rankOf,
  setBits,
} from "./key-ranks.ts";

/** A bitmap takes 2 bits for each integer in its range, so at most 16 bytes for each row. */
const RANGE_PER_ROW = 64;
/** The most that a row takes, without the bytes of its key. */
const ROW_BYTES = 40;
const NONE = new Int32Array(0);
const [selected, numbers] = [new Int32Array(BATCH_ROWS_MAX), new Int32Array(BATCH_ROWS_MAX)];

export interface SharedIndex {
  readonly numbers: readonly [
    count: number,
    forms: number,
    least: number,
    most: number,
    ranks: number,
  ];
  readonly arrays: readonly (Int32Array | undefined)[];
  readonly interned: readonly SharedKeys[];
}

export class KeyIndex {
  count = 0;
  /** For each row, the next one with its key, or -1. Undefined if all keys are unique. */
  nexts: Int32Array | undefined;
  /** [form][low][high] for each row. A key of bytes has its number in `#interned` as `low`. */
  #keys: Int32Array;
  /** A bit for each form that a row has. */
  #forms = 0;
  #least = 2 ** 31 - 1;
  #most = -(2 ** 31);
  /** How many integers were greater than all before. If all were, a rank is a row. */
  #ascending = 0;
  /** For strings, and for encoded keys: their numbers, and the first row of each, plus 1. */
  readonly #interned = [new KeyTable(), new KeyTable()];
  #internedHeads: Int32Array[] = [];
  /** See `key-ranks.ts`. */
  #bitmap: Int32Array | undefined;
  /** The bits that are set in it. */
  #ranks = 0;
  /** The first row plus 1: by rank, or in a hash table with linear probing. */
  #heads: Int32Array = NONE;
  /** A Bloom filter with one bit for each key, which answers most misses from the caches. */
  #hints: Int32Array = NONE;

  readonly #budget: Budget;

  /** It takes its arrays from the budget, but counts them itself. */
  constructor(budget: Budget) {
    this.#budget = budget;
    this.#keys = budget.takeInts(3 * budget.capacity);
  }

  get sizeBytes(): number {
    return this.#interned.reduce((sum, it) => sum + it.sizeBytes, ROW_BYTES * this.count);
  }

  get finishedBytes(): number {
    const arrays = [this.#keys, this.#bitmap, this.#heads, this.#hints, this.nexts];
    const interned = this.#interned.reduce((sum, it) => sum + it.sizeBytes, 0);
    return [...arrays, ...this.#internedHeads].reduce(
      (sum, it) => sum + (it?.byteLength ?? 0),
      interned,
    );
  }

  add(given: JoinKeys, rows: Int32Array): void {
    const keys = grown(this.#keys, 3 * (this.count + rows.length));
    this.#keys = keys;
    copyKeys(rows, keys, 3 * this.count);
    this.#note(keys, 3 * this.count, 3 * (this.count + rows.length));
    this.count += rows.length;
    for (let form = TEXT; this.#forms >> form !== 0; form++) this.#intern(given, rows, form);
  }

  #note(keys: Int32Array, start: number, end: number): void {
    let forms = 0;
    let ascending = 0;
    let least = this.#least | 0;
    let most = this.#most | 0;
    for (let at = start; at < end; at += 3) {
      const form = keys[at]!;
      const low = keys[at + 1]!;
      forms |= 1 << form;
      if (form !== INTEGER) continue;
      if (low > most) ascending++;
      least = Math.min(least, low);
      most = Math.max(most, low);
    }
    [this.#least, this.#most] = [least, most];
    this.#forms |= forms;
    this.#ascending += ascending;
  }

  /** Numbers the keys of this form among the rows that were just added. */
  #intern({ forms, lows, highs, bytes }: JoinKeys, rows: Int32Array, form: number): void {
    const [table, keys] = [this.#interned[form - TEXT]!, this.#keys];
    table.addAll(bytes, lows, highs, selectForm(forms, form, rows, selected), numbers);
    // If the first keys are nearly all different, the others are expected to be so too.
    if (table.count > 0.9 * this.count) table.reserve(this.#budget.capacity);
    for (let i = 0, at = 3 * (this.count - rows.length); i < rows.length; i++, at += 3)
      if (keys[at] === form) keys[at + 1] = numbers[rows[i]!]!;
  }

  /**
   * Called after the last `add`. A bitmap of `rangeMin` integers is taken even for few rows. With
   * `isSet`, `find` need only say whether there is a match.
   */
  finish(rangeMin = 0, isSet = false): void {
    const [{ count }, range] = [this, this.#most - this.#least];
    const rangeMax = Math.min(2 ** 30, Math.max(rangeMin, RANGE_PER_ROW * count));
    const hasWords = (this.#forms % (1 << TEXT)) >> INTEGER !== 0;
    if (this.#forms >> INTEGER === 1 && range < rangeMax) {
      this.#bitmap = this.#budget.takeZeros(2 * (range >> 5) + 2);
      setBits(this.#bitmap, this.#keys, count, this.#least);
      this.#ranks = countBits(this.#bitmap);
      if (this.#ascending < count && !isSet) this.#heads = this.#budget.takeZeros(this.#ranks);
    } else this.#heads = this.#budget.takeZeros(hasWords ? 2 << (32 - Math.clz32(count)) : 1);
    if (!this.#bitmap && this.#forms < 1 << TEXT) this.#hints = hintsOf(this.#keys, count);
    this.#internedHeads = this.#interned.map((table) => this.#budget.takeZeros(table.count));
    if (this.#heads !== NONE) this.#link();
    if (this.#bitmap || !hasWords) this.#keys = NONE;
  }

  /** Copies a finished index to shared memory. */
  share(): SharedIndex {
    const arrays = [this.nexts, this.#bitmap, this.#keys, this.#heads, this.#hints];
    return {
      numbers: [this.count, this.#forms, this.#least, this.#most, this.#ranks],
      arrays: [...arrays, ...this.#internedHeads].map((it) =>
        it === undefined || it === NONE ? undefined : sharedCopy(it),
      ),
      interned: this.#interned.map((table) => table.share()),
    };
  }

  adopt({ numbers, arrays, interned }: SharedIndex): void {
    [this.count, this.#forms, this.#least, this.#most, this.#ranks] = numbers;
    [this.nexts, this.#bitmap, this.#keys = NONE, this.#heads = NONE, this.#hints = NONE] = arrays;
    this.#internedHeads = arrays.slice(-interned.length) as Int32Array[];
    for (const [index, table] of this.#interned.entries()) table.adopt(interned[index]!);
  }

  /** Goes from the last row to the first, so that the rows of a key are in order. */
  #link(): void {
    const [keys, bitmap, least] = [this.#keys, this.#bitmap, this.#least];
    for (let row = this.count - 1; row >= 0; row--) {
      const form = keys[3 * row]!;
      if (form < INTEGER) continue;
      const heads = form < TEXT ? this.#heads : this.#internedHeads[form - TEXT]!;
      let slot = keys[3 * row + 1]!;
      if (bitmap !== undefined) slot = rankOf(bitmap, slot - least);
      else if (form < TEXT) slot = this.#slotOf(form, slot, keys[3 * row + 2]!);
      if (heads[slot] !== 0) {
        this.nexts ??= this.#budget.takeInts(this.count).fill(-1);
        this.nexts[row] = heads[slot]! - 1;
      }
      heads[slot] = row + 1;
    }
  }

  #slotOf(form: number, low: number, high: number): number {
    const heads = this.#heads;
    const keys = this.#keys;
    const mask = heads.length - 1;
    for (let slot = hashWords(low, high) & mask; ; slot = (slot + 1) & mask) {
      const at = 3 * (heads[slot]! - 1);
      if (at < 0 || (keys[at + 1] === low && keys[at + 2] === high && keys[at] === form))
        return slot;
    }
  }

  /**
   * Sets `firsts[row]` to the first match of each row, or to -1. Lists the rows that have one in
   * `matched`, and returns their number.
   */
  find(keys: JoinKeys, rows: Int32Array, firsts: Int32Array, matched: Int32Array): number {
    if (this.#bitmap) return this.findNumbers(integersOf(rows), rows, firsts, matched)!;
    const form = 31 - Math.clz32(this.#forms);
    if (form >= TEXT && this.#forms >> INTEGER === 1 << (form - INTEGER) && rows.length > 1)
      return this.#findBytes(form, keys, rows, firsts, matched);
    if (this.#hints === NONE) return this.#findAny(keys, rows, firsts, matched);
    const likely = selectHinted(this.#hints, keys, rows, firsts, matched);
    return this.#findWords(keys, likely, firsts, matched);
  }

  /** Keeps those of the first `length` rows that match. Neighbours often have the same key. */
  #findWords(keys: JoinKeys, length: number, firsts: Int32Array, rows: Int32Array): number {
    const { forms, lows, highs } = keys;
    let count = 0;
    for (let i = 0, form = -1, low = 0, high = 0, first = -1; i < length; i++) {
      const row = rows[i]!;
      if (lows[row] !== low || highs[row] !== high || forms[row] !== form) {
        form = forms[row]!;
        low = lows[row]!;
        high = highs[row]!;
        first = this.#heads[this.#slotOf(form, low, high)]! - 1;
      }
      firsts[row] = first;
      rows[count] = row;
      count += ~first >>> 31;
    }
    return count;
  }

  /** For a table whose keys all have this form. */
  #findBytes(
    form: number,
    keys: JoinKeys,
    rows: Int32Array,
    firsts: Int32Array,
    matched: Int32Array,
  ): number {
    const [{ forms, lows, highs, bytes }, heads] = [keys, this.#internedHeads[form - TEXT]!];
    const { length } = selectForm(forms, form, rows, matched);
    firsts.fill(-1, rows[0], rows.at(-1)! + 1);
    this.#interned[form - TEXT]!.findAll(bytes, lows, highs, matched.subarray(0, length), firsts);
    let count = 0;
    for (let i = 0; i < length; i++) {
      const row = matched[i]!;
      matched[count] = row;
      count += ~firsts[row]! >>> 31;
    }
    // If each row has a key of its own, a key's number is its row.
    if (heads.length === this.count) return count;
    for (let i = 0; i < count; i++) firsts[matched[i]!] = heads[firsts[matched[i]!]!]! - 1;
    return count;
  }

  #findAny(keys: JoinKeys, rows: Int32Array, firsts: Int32Array, matched: Int32Array): number {
    const { forms, lows, highs, bytes } = keys;
    let count = 0;
    for (let i = 0; i < rows.length; i++) {
      const row = rows[i]!;
      const form = forms[row]!;
      let head = 0;
      if (form >= TEXT) {
        const number = this.#interned[form - TEXT]!.find(bytes, lows[row]!, highs[row]!);
        if (number >= 0) head = this.#internedHeads[form - TEXT]![number]!;
      } else head = this.#heads[this.#slotOf(form, lows[row]!, highs[row]!)]!;
      firsts[row] = head - 1;
      if (head !== 0) matched[count++] = row;
    }
    return count;
  }

  /** As `find`, for a column of numbers as it is. Undefined unless the keys have ranks. */
  findNumbers(
    values: Numbers,
    rows: Int32Array,
    firsts: Int32Array,
    matched: Int32Array,
  ): number | undefined {
    const [bitmap, heads, least] = [this.#bitmap, this.#heads, this.#least];
    if (bitmap === undefined) return undefined;
    const size = this.#most - least + 1;
    const isFull = this.#ranks === size;
    const count = isFull
      ? findInRange(values, rows, least, size, firsts, matched)
      : findRanks(values, rows, least, bitmap, firsts, matched);
    if (heads !== NONE) toHeads(heads, matched, count, firsts);
    return count;
  }
}

/** V8 reads the arrays of a constant three times as fast as those of an argument. */
function copyKeys(rows: Int32Array, to: Int32Array, start: number): void {
  const { forms, lows, highs } = joinKeys;
  for (let i = 0, at = start; i < rows.length; i++, at += 3) {
    const row = rows[i]!;
    to[at] = forms[row]!;
    to[at + 1] = lows[row]!;
    to[at + 2] = highs[row]!;
  }
}

function toHeads(heads: Int32Array, rows: Int32Array, count: number, firsts: Int32Array): void {
  for (let i = 0; i < count; i++) firsts[rows[i]!] = heads[firsts[rows[i]!]!]! - 1;
}

function selectForm(forms: Uint8Array, form: number, rows: Int32Array, to: Int32Array): Int32Array {
  let count = 0;
  for (let i = 0; i < rows.length; i++) if (forms[rows[i]!] === form) to[count++] = rows[i]!;
  return to.subarray(0, count);
}

function hintOf(low: number, high: number, shift: number): number {
  return ((Math.imul(low, 0x9e3779b1) + Math.imul(high, 0x85ebca6b)) >>> shift) | 0;
}

function hintsOf(keys: Int32Array, count: number): Int32Array {
  const hints = new Int32Array(1 << (32 - Math.clz32(Math.min(count >> 2, 2 ** 22))));
  const shift = Math.clz32(hints.length) - 4;
  for (let at = 0; at < 3 * count; at += 3) {
    const bit = hintOf(keys[at + 1]!, keys[at + 2]!, shift);
    hints[bit >> 5]! |= 1 << bit;
  }
  return hints;
}

/** It has no branch, which would often be mispredicted. */
function selectHinted(
  hints: Int32Array,
  { lows, highs }: JoinKeys,
  rows: Int32Array,
  firsts: Int32Array,
  to: Int32Array,
): number {
  const shift = Math.clz32(hints.length) - 4;
  let count = 0;
  for (let i = 0; i < rows.length; i++) {
    const row = rows[i]!;
    const bit = hintOf(lows[row]!, highs[row]!, shift);
    firsts[row] = -1;
    to[count] = row;
    count += (hints[bit >> 5]! >> bit) & 1;
  }
  return count;
}
