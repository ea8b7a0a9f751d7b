/**
 * A set of keys of bounded size, with false positives but no false negatives. Small integers that
 * are not negative have a bit each. All other keys are in a blocked Bloom filter: each sets four
 * bits of one word, so a lookup costs one cache miss.
 */

import { grown } from "../../../../base/bytes/key-table.ts";
import { noteFastPath } from "../../../../base/fast-paths.ts";
import { Staging, spanOf } from "../../../../kernels/staging.ts";
import { INTEGER, INVALID, type JoinKeys, joinKeys, MISSING, TEXT } from "./join-keys.ts";
import { hashKeys, keyHashes } from "./key-hashes.ts";
import { rangeOf } from "./key-ranks.ts";
import { KEY_TYPE } from "./key-types.ts";

/** The bitmap may reach 8 MiB, and 32 MiB for many keys. */
const [BITMAP_BITS_MIN, BITMAP_BITS_MAX, BITMAP_BITS_PER_KEY] = [2 ** 26, 2 ** 28, 1024];
/** The Bloom filter has at least 16 bits for each key, up to 16 MiB. */
const BLOOM_WORDS_MAX = 2 ** 22;
/** To copy more words of the bitmap for each key would take longer than a loop. */
const STAGED_WORDS_PER_KEY = 16;
const STRINGS_AND_NUMBERS = KEY_TYPE.string | KEY_TYPE.number;

export class KeyFilter {
  readonly #bitmapBits: number;
  readonly #bloomWords: number;
  #bitmap = new Int32Array(1024);
  #bloom: Int32Array | undefined;
  #types = 0;
  /**
   * Keys of other types pass. None is tested if there are both strings and numbers: a join above
   * the filter may have a cast that makes them equal.
   */
  #testedTypes = 0;
  /** The range of the numbers in the Bloom filter, unbounded if `numberAt` lacks one of them. */
  #min = Number.POSITIVE_INFINITY;
  #max = Number.NEGATIVE_INFINITY;

  constructor(keys: number) {
    const bits = Math.max(BITMAP_BITS_MIN, BITMAP_BITS_PER_KEY * keys);
    this.#bitmapBits = Math.min(BITMAP_BITS_MAX, bits);
    this.#bloomWords = Math.min(BLOOM_WORDS_MAX, 2 ** Math.ceil(Math.log2(1024 + keys / 2)));
  }

  add(keys: JoinKeys, rows: Int32Array): void {
    const { forms, lows } = keys;
    this.#types |= keys.allTypes;
    this.#testedTypes =
      (this.#types & (STRINGS_AND_NUMBERS | KEY_TYPE.array)) === STRINGS_AND_NUMBERS
        ? 0
        : this.#types;
    if (keys.areIntegers && this.#addStaged(lows, rows)) return;
    hashKeys(rows);
    for (let i = 0; i < rows.length; i++) {
      const row = rows[i]!;
      const low = lows[row]!;
      if (forms[row] === INTEGER && low >>> 0 < this.#bitmapBits) {
        if (low >> 5 >= this.#bitmap.length) this.#growFor(low);
        this.#bitmap[low >> 5]! |= 1 << low;
      } else if (forms[row]! >= INTEGER) {
        const hash = keyHashes[row]!;
        const number = keys.numberAt(row);
        if (number < this.#min) this.#min = number;
        if (number > this.#max) this.#max = number;
        if (Number.isNaN(number) && keys.types[row] === KEY_TYPE.number) {
          this.#min = Number.NEGATIVE_INFINITY;
          this.#max = Number.POSITIVE_INFINITY;
        }
        this.#bloom ??= new Int32Array(this.#bloomWords);
        this.#bloom[hash & (this.#bloomWords - 1)]! |= maskOf(hash);
      }
    }
  }

  /** False unless a kernel has added all of these integers to the bitmap. */
  #addStaged(all: Int32Array, rows: Int32Array): boolean {
    const [lows, count] = [spanOf(all, rows), rows.length];
    if (lows.length > count) return false;
    const { least, size } = rangeOf({ count, lows, others: undefined });
    const staging = Staging.ofRows(rows);
    if (staging === undefined) return false;
    const most = least + size - 1;
    if (least < 0 || most >= this.#bitmapBits || size > 32 * STAGED_WORDS_PER_KEY * count)
      return false;
    if (most >> 5 >= this.#bitmap.length) this.#growFor(most);
    const words = this.#bitmap.subarray(least >> 5, (most >> 5) + 1);
    const at = staging.put(words);
    staging.kernel.markKeys(staging.put(lows), count, least & ~31, at);
    staging.get(at, words);
    noteFastPath("staged filter", count);
    return true;
  }

  #growFor(key: number): void {
    this.#bitmap = grown(this.#bitmap, 1 << (27 - Math.clz32(key)));
  }

  /** Invalid keys pass, and so do those of another type, so that the join can report them. */
  mayHave(keys: JoinKeys, row: number): boolean {
    const form = keys.forms[row]!;
    if (form === MISSING || form === INVALID) return form === INVALID;
    if (keys.types[row]! & ~(this.#testedTypes | KEY_TYPE.empty)) return this.#types !== 0;
    const low = keys.lows[row]!;
    if (form === INTEGER && low >>> 0 < this.#bitmapBits)
      return low >> 5 < this.#bitmap.length && ((this.#bitmap[low >> 5]! >> low) & 1) === 1;
    const number = keys.numberAt(row);
    if (this.#bloom === undefined || number < this.#min || number > this.#max) return false;
    const hash = keys.hashAt(row);
    return (maskOf(hash) & ~this.#bloom[hash & (this.#bloomWords - 1)]!) === 0;
  }

  /** False only if no number from `min` to `max` passes. */
  mayHaveBetween(min: number, max: number): boolean {
    const hasOtherType = this.#types !== 0 && (this.#testedTypes & KEY_TYPE.number) === 0;
    if (hasOtherType || !(min <= max) || (min <= this.#max && max >= this.#min)) return true;
    const last = Math.min(this.#bitmap.length - 1, Math.floor(max / 32));
    for (let word = Math.max(0, Math.floor(min / 32)); word <= last; word++)
      if (this.#bitmap[word] !== 0) return true;
    return false;
  }

  /** Lists the rows that pass in `to`, and returns their number. */
  select(keys: JoinKeys, rows: Int32Array, to: Int32Array): number {
    const { forms, types } = joinKeys;
    const bloom = keys.areIntegers ? undefined : this.#bloom;
    const otherTypes = ~(this.#testedTypes | KEY_TYPE.empty);
    if (bloom) {
      hashKeys(rows);
      toLackingBits(bloom, rows);
    }
    let count = 0;
    for (let i = 0; i < rows.length; i++) {
      const row = rows[i]!;
      const isTested = bloom !== undefined && forms[row]! > INTEGER && !(types[row]! & otherTypes);
      to[count] = row;
      if (isTested && forms[row]! >= TEXT) count += Math.clz32(keyHashes[row]!) >> 5;
      else if (!isTested || keyHashes[row] === 0) count += Number(this.mayHave(keys, row));
    }
    return count;
  }

  /** Undefined unless it has all keys. */
  get bitmap(): Int32Array | undefined {
    return this.#bloom === undefined ? this.#bitmap : undefined;
  }

  /** As `select`, without normalizing the keys. Undefined unless the bitmap has all keys. */
  selectNumbers(values: Float64Array, rows: Int32Array, to: Int32Array): number | undefined {
    return this.bitmap && selectByBitmap(this.bitmap, values, rows, to);
  }
}

function selectByBitmap(bits: Int32Array, values: Float64Array, rows: Int32Array, to: Int32Array) {
  let count = 0;
  for (let i = 0; i < rows.length; i++) {
    const row = rows[i]!;
    const key = values[row]! | 0;
    if (key !== values[row] || key >>> 5 >= bits.length) continue;
    to[count] = row;
    count += (bits[key >>> 5]! >> key) & 1;
  }
  return count;
}

/** Replaces each hash by the bits that the filter lacks. In so short a loop, the misses overlap. */
function toLackingBits(bloom: Int32Array, rows: Int32Array): void {
  for (let i = 0; i < rows.length; i++) {
    const hash = keyHashes[rows[i]!]!;
    keyHashes[rows[i]!] = maskOf(hash) & ~bloom[hash & (bloom.length - 1)]!;
  }
}

function maskOf(hash: number): number {
  const bits = Math.imul(hash, 0x2c1b3c6d);
  return (1 << (bits >>> 27)) | (1 << (bits >>> 22)) | (1 << (bits >>> 17)) | (1 << (bits >>> 12));
}
