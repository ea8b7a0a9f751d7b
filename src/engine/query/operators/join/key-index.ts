/**
 * Finds the rows of a join's build side by their keys. If all keys are integers of a small range,
 * it needs no hashing (`key-ranks.ts`). Any others are in hash tables.
 */

import { BATCH_ROWS_MAX } from "../../../../api/batch.ts";
import { sharedCopy } from "../../../../base/bytes/cross-thread.ts";
import { hashWords } from "../../../../base/bytes/hash.ts";
import { grown } from "../../../../base/bytes/key-table.ts";
import type { BatchKeyTable, SharedKeys } from "../../../../kernels/batch-key-table.ts";
import type { Budget } from "../vectors/store.ts";
import { INTEGER, type JoinKeys, joinKeys, TEXT } from "./join-keys.ts";
import { selectForm } from "./key-hashes.ts";
import { AHEAD_ROWS, hintsOf, readAhead, selectHinted } from "./key-hints.ts";
import {
  countBits,
  findKeys,
  type IntegerRange,
  integersOf,
  type Numbers,
  rangeOf,
  rankOf,
  setBits,
  type TableKeys,
} from "./key-ranks.ts";

/** A bitmap takes 2 bits for each integer in its range, so at most 16 bytes for each row. */
const RANGE_PER_ROW = 64;
/** The first rows of so many integers stay in the processor's caches. */
const CACHED_RANGE_MAX = 2 ** 16;
/** The most that a row takes, without the bytes of its key. */
const ROW_BYTES = 40;
const NONE = new Int32Array(0);
const numbers = new Int32Array(BATCH_ROWS_MAX);

export interface SharedIndex {
  readonly count: number;
  readonly forms: number;
  readonly range: IntegerRange | undefined;
  readonly arrays: readonly (Int32Array | undefined)[];
  readonly interned: readonly SharedKeys[];
}

export class KeyIndex {
  count = 0;
  /** For each row, the next one with its key, or -1. Undefined if all keys are unique. */
  nexts: Int32Array | undefined;
  /** See `TableKeys`. A key of bytes has its number in `#interned` as its low word. */
  #lows: Int32Array;
  #others: Int32Array | undefined;
  /** A bit for each form that a row has. */
  #forms = 0;
  /** Set if the keys are integers that are found without hashing. */
  #range: IntegerRange | undefined;
  /** For strings, and for encoded keys: their numbers, and the first row of each, plus 1. */
  readonly #interned: readonly BatchKeyTable[];
  #internedHeads: Int32Array[] = [];
  /** While each row has bytes of its own as its key: their form. A key's number is then its row. */
  #uniqueForm: number | undefined;
  /** Undefined if an integer is found by its distance from the least one. */
  #bitmap: Int32Array | undefined;
  /** The first row plus 1: by distance, by rank, or in a hash table with linear probing. */
  #heads: Int32Array = NONE;
  /** See `key-hints.ts`. */
  #hints: Int32Array = NONE;

  readonly #budget: Budget;

  /** It takes its arrays from the budget, but counts them itself. */
  constructor(budget: Budget) {
    this.#budget = budget;
    this.#interned = [budget.takeTable(), budget.takeTable()];
    this.#lows = budget.takeInts(budget.capacity);
  }

  get sizeBytes(): number {
    return this.#interned.reduce((sum, it) => sum + it.sizeBytes, ROW_BYTES * this.count);
  }

  get finishedBytes(): number {
    const arrays = [this.#lows, this.#others, this.#bitmap, this.#heads, this.#hints, this.nexts];
    const interned = this.#interned.reduce((sum, it) => sum + it.sizeBytes, 0);
    return [...arrays, ...this.#internedHeads].reduce(
      (sum, it) => sum + (it?.byteLength ?? 0),
      interned,
    );
  }

  add(given: JoinKeys, rows: Int32Array): void {
    if (rows.length === 0) return;
    const [start, first, end] = [this.count, rows[0]!, rows.at(-1)! + 1];
    this.count += rows.length;
    if (start === 0 && given.areBytes) this.#uniqueForm = given.forms[first];
    if (this.#uniqueForm !== undefined && this.#addUnique(given, rows, this.#uniqueForm)) return;
    this.#lows = grown(this.#lows, this.count);
    if (given.areIntegers && end - first === rows.length && this.#others === undefined) {
      this.#lows.set(given.lows.subarray(first, end), start);
      this.#forms |= 1 << INTEGER;
      return;
    }
    this.#others = grown(this.#others ?? this.#othersOfIntegers(start), 2 * this.count);
    this.#forms |= copyKeys(rows, this.#lows, this.#others, start);
    for (let form = TEXT; this.#forms >> form !== 0; form++) this.#intern(given, rows, form);
  }

  /** False if the keys are no longer unique. The earlier rows then get their words. */
  #addUnique(given: JoinKeys, rows: Int32Array, form: number): boolean {
    const start = this.count - rows.length;
    this.#forms = 1 << form;
    if (this.#numberKeys(given, rows, form) === this.count) return true;
    this.#uniqueForm = undefined;
    this.#lows = grown(this.#lows, start);
    this.#others = this.#othersOfIntegers(start).fill(form ^ INTEGER, 0, 2 * start);
    for (let row = 0; row < start; row++) this.#lows[row] = row;
    return false;
  }

  #othersOfIntegers(count: number): Int32Array {
    const budget = this.#budget;
    return budget.takeInts(2 * Math.max(count, budget.capacity)).fill(0, 0, 2 * count);
  }

  /** Fills `numbers` for the keys of this form, and returns how many different ones it knows. */
  #numberKeys(keys: JoinKeys, rows: Int32Array, form: number): number {
    const table = this.#interned[form - TEXT]!;
    table.addAll(keys.ranges, selectForm(keys, form, rows), numbers);
    // If the first keys are nearly all different, the others are expected to be so too.
    if (table.count > 0.9 * this.count) table.reserve(this.#budget.capacity);
    return table.count;
  }

  /** For the rows that were just added. */
  #intern(keys: JoinKeys, rows: Int32Array, form: number): void {
    const [{ forms }, own] = [keys, this.#lows];
    this.#numberKeys(keys, rows, form);
    for (let i = 0, at = this.count - rows.length; i < rows.length; i++, at++)
      if (forms[rows[i]!] === form) own[at] = numbers[rows[i]!]!;
  }

  /**
   * Called after the last `add`. A range of `rangeMin` integers counts as small even for few rows.
   * With `isSet`, `find` need only say whether there is a match.
   */
  finish(rangeMin = 0, isSet = false): void {
    if (this.#uniqueForm !== undefined) {
      this.#lows = NONE;
      this.#internedHeads = [NONE, NONE];
      return;
    }
    const keys = { count: this.count, lows: this.#lows, others: this.#others };
    const range = this.#forms >> INTEGER === 1 ? rangeOf(keys) : undefined;
    const rangeMax = Math.min(2 ** 30, Math.max(rangeMin, RANGE_PER_ROW * keys.count));
    const hasWords = (this.#forms % (1 << TEXT)) >> INTEGER !== 0;
    if (range !== undefined && range.size <= rangeMax) this.#takeRange(keys, range, isSet);
    else {
      this.#others ??= this.#othersOfIntegers(keys.count);
      this.#heads = this.#budget.takeZeros(hasWords ? 2 << (32 - Math.clz32(keys.count)) : 1);
      if (this.#forms < 1 << TEXT) this.#hints = hintsOf(this.#lows, this.#others, keys.count);
    }
    this.#internedHeads = this.#interned.map((table) => this.#budget.takeZeros(table.count));
    if (this.#heads !== NONE) this.#link();
    if (this.#range || !hasWords) this.#lows = this.#others = NONE;
  }

  #takeRange(keys: TableKeys, range: IntegerRange, isSet: boolean): void {
    const [{ least, size, isAscending }, budget] = [range, this.#budget];
    this.#range = range;
    if (isAscending && size === keys.count) return;
    const needsHeads = !isAscending && !isSet;
    if (Math.max(size, keys.count) <= CACHED_RANGE_MAX || (needsHeads && size <= 2 * keys.count)) {
      this.#heads = budget.takeZeros(size + 1);
      return;
    }
    this.#bitmap = budget.takeZeros(2 * Math.ceil(size / 32));
    setBits(this.#bitmap, keys, least);
    if (needsHeads) this.#heads = budget.takeZeros(countBits(this.#bitmap));
  }

  /** Copies a finished index to shared memory. */
  share(): SharedIndex {
    const arrays = [this.nexts, this.#bitmap, this.#lows, this.#others, this.#heads, this.#hints];
    return {
      count: this.count,
      forms: this.#forms,
      range: this.#range,
      arrays: [...arrays, ...this.#internedHeads].map((it) =>
        it === undefined || it === NONE ? undefined : sharedCopy(it),
      ),
      interned: this.#interned.map((table) => table.share()),
    };
  }

  adopt({ count, forms, range, arrays, interned }: SharedIndex): void {
    [this.count, this.#forms, this.#range] = [count, forms, range];
    [this.nexts, this.#bitmap, this.#lows = NONE, this.#others = NONE] = arrays;
    [this.#heads = NONE, this.#hints = NONE] = arrays.slice(4);
    this.#internedHeads = arrays.slice(-interned.length) as Int32Array[];
    for (const [index, table] of this.#interned.entries()) table.adopt(interned[index]!);
  }

  /** Goes from the last row to the first, so that the rows of a key are in order. */
  #link(): void {
    const [lows, others, bitmap, least] = [
      this.#lows,
      this.#others,
      this.#bitmap,
      this.#range?.least,
    ];
    for (let row = this.count - 1; row >= 0; row--) {
      const form = others === undefined ? INTEGER : others[2 * row]! ^ INTEGER;
      if (form < INTEGER) continue;
      const heads = form < TEXT ? this.#heads : this.#internedHeads[form - TEXT]!;
      let slot = lows[row]!;
      if (least !== undefined) slot = bitmap ? rankOf(bitmap, slot - least) : slot - least;
      else if (form < TEXT) slot = this.#slotOf(form, slot, others![2 * row + 1]!);
      if (heads[slot] !== 0) {
        this.nexts ??= this.#budget.takeInts(this.count).fill(-1);
        this.nexts[row] = heads[slot]! - 1;
      }
      heads[slot] = row + 1;
    }
  }

  #slotOf(form: number, low: number, high: number): number {
    const heads = this.#heads;
    const lows = this.#lows;
    const others = this.#others!;
    const mask = heads.length - 1;
    for (let slot = hashWords(low, high) & mask; ; slot = (slot + 1) & mask) {
      const row = heads[slot]! - 1;
      if (row < 0) return slot;
      if (lows[row] === low && others[2 * row + 1] === high && others[2 * row] === (form ^ INTEGER))
        return slot;
    }
  }

  /**
   * Sets `firsts[row]` to the first match of each row, or to -1. Lists the rows that have one in
   * `matched`, and returns their number.
   */
  find(keys: JoinKeys, rows: Int32Array, firsts: Int32Array, matched: Int32Array): number {
    if (this.#range) return this.findNumbers(integersOf(rows), rows, firsts, matched)!;
    const form = 31 - Math.clz32(this.#forms);
    if (form >= TEXT && this.#forms >> INTEGER === 1 << (form - INTEGER))
      return this.#findBytes(form, keys, rows, firsts, matched);
    if (this.#hints === NONE) return this.#findAny(keys, rows, firsts, matched);
    const likely = selectHinted(this.#hints, keys, rows, firsts, matched);
    return this.#findWords(keys, likely, firsts, matched);
  }

  /** Keeps those of the first `length` rows that match. Neighbours often have the same key. */
  #findWords(keys: JoinKeys, length: number, firsts: Int32Array, rows: Int32Array): number {
    const { forms, lows, highs } = keys;
    const table = this.count > CACHED_RANGE_MAX && [this.#heads, this.#lows, this.#others!];
    let count = 0;
    for (let i = 0, form = -1, low = 0, high = 0, first = -1; i < length; i++) {
      if (i % AHEAD_ROWS === 0 && table) readAhead(table, rows.subarray(0, length), i);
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
    const table = this.#interned[form - TEXT]!;
    const own = selectForm(keys, form, rows);
    if (own.length < rows.length) firsts.fill(-1, rows[0], rows.at(-1)! + 1);
    table.findAll(keys.ranges, own, firsts);
    let count = 0;
    for (let i = 0; i < own.length; i++) {
      const row = own[i]!;
      matched[count] = row;
      count += ~firsts[row]! >>> 31;
    }
    // If each row has a key of its own, a key's number is its row.
    if (table.count < this.count)
      toHeads(this.#internedHeads[form - TEXT]!, matched, count, firsts);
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

  /** As `find`, for a column of numbers as it is. Undefined if the keys are hashed. */
  findNumbers(
    values: Numbers,
    rows: Int32Array,
    firsts: Int32Array,
    matched: Int32Array,
  ): number | undefined {
    if (this.#range === undefined) return undefined;
    const [bitmap, heads] = [this.#bitmap, this.#heads === NONE ? undefined : this.#heads];
    const count = findKeys({ range: this.#range, bitmap, heads }, values, rows, firsts, matched);
    if (bitmap && heads) toHeads(heads, matched, count, firsts);
    return count;
  }
}

/**
 * Returns a bit for each form of the keys. V8 reads the arrays of a constant three times as fast as
 * those of an argument.
 */
function copyKeys(rows: Int32Array, toLows: Int32Array, others: Int32Array, start: number): number {
  const { forms, lows, highs } = joinKeys;
  let found = 0;
  for (let i = 0, at = start; i < rows.length; i++, at++) {
    const row = rows[i]!;
    toLows[at] = lows[row]!;
    others[2 * at] = forms[row]! ^ INTEGER;
    others[2 * at + 1] = highs[row]!;
    found |= 1 << forms[row]!;
  }
  return found;
}

function toHeads(heads: Int32Array, rows: Int32Array, count: number, firsts: Int32Array): void {
  for (let i = 0; i < count; i++) firsts[rows[i]!] = heads[firsts[rows[i]!]!]! - 1;
}
