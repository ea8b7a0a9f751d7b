/**
 * The keys of a batch in a normal form, for hash tables, runtime filters and buckets. Keys that are
 * equal by value (`encoding/keys.ts`) have the same form, and the same two words or bytes.
 */

import { BATCH_ROWS_MAX, type Column, type TextColumn, valueAt } from "../../../../api/batch.ts";
import { writeWtf8 } from "../../../../api/codec/wtf8.ts";
import type { Site } from "../../../../api/dataset/nodes.ts";
import { ByteViews } from "../../../../base/bytes/byte-views.ts";
import { ByteWriter, compareBytes } from "../../../../base/bytes/bytes.ts";
import { hashView, hashWords } from "../../../../base/bytes/hash.ts";
import { restNanos, timeValue } from "../../../../base/fine-date.ts";
import { lacksLong, wordsOf } from "../../../../base/longs.ts";
import type { KeyRanges } from "../../../../kernels/key-memory.ts";
import { LIST } from "../../../../kernels/row-lists.ts";
import {
  asKeyColumn,
  columnOf,
  fieldsOf,
  hasScalarKeys,
  listOf,
  scalarKindOf,
} from "../batches/columns.ts";
import { narrowRows } from "../batches/integers.ts";
import { presentRows } from "../batches/missing-rows.ts";
import { RowBytes } from "../batches/row-bytes.ts";
import { orderedKeyParts } from "../batches/row-parts.ts";
import { writeOrderedKey } from "../encoding/keys.ts";
import { areDigits, integerOf, KEY_TYPE, mayBeDigits, numberOf, typesOfKey } from "./key-types.ts";

/** The key or a part of it is missing, so it has no match. */
export const MISSING = 0;
/** The value cannot be a key. */
export const INVALID = 1;
/** The words are an int32 and 0, two int32, or the bits of a double. */
export const INTEGER = 2;
const PAIR = 3;
const DOUBLE = 4;
const DATE = 5;
/** The words of an int64 that no double equals. */
const LONG = 6;
/** The words are a start and an end in `bytes`: of a string, or of any other key's encoding. */
export const TEXT = 7;
const ENCODED = 8;
const CLOSE_KEY_BYTES = 192;

const views = new ByteViews();
const double = new Float64Array(1);
const long = new BigInt64Array(double.buffer);
const doubleWords = new Int32Array(double.buffer);

class JoinKeys {
  /** These four are indexed by row. `types` are those of `typesOfKey`, or 0 without a key. */
  readonly forms: Uint8Array = new Uint8Array(BATCH_ROWS_MAX);
  readonly types: Uint8Array = new Uint8Array(BATCH_ROWS_MAX);
  readonly lows: Int32Array = new Int32Array(BATCH_ROWS_MAX);
  readonly highs: Int32Array = new Int32Array(BATCH_ROWS_MAX);
  readonly #writer = new ByteWriter();
  bytes: Uint8Array = this.#writer.bytes;
  /** The types of all rows together. */
  allTypes = 0;
  /** Set only if all rows have an integer. */
  areIntegers = false;
  /** Set only if all rows have the same form, which is one of bytes. */
  areBytes = false;
  #invalid: unknown;

  /** Takes one key, as row 0. */
  ofValue(key: unknown): this {
    this.#begin();
    this.#setValue(0, key);
    return this;
  }

  ofColumn(given: Column, rows: Int32Array): this {
    this.#begin();
    const [column, fields] = [asKeyColumn(given, rows), fieldsOf(given)];
    if (column.kind === "number") this.#setNumbers(column.values, rows);
    else if (column.kind === "date")
      for (const row of rows) this.#setTime(row, column.values[row]!);
    else if (column.kind === "text") this.#setTexts(column, rows);
    else if (column.kind === "bigint") this.#setBigints(column.values, rows, false);
    else if (column.kind === "values" && column.longs?.kind === "bigint")
      this.#setBigints(column.longs.values, rows, true);
    else if (!fields?.isList || !this.#setTuples(fields.columns, rows))
      for (let i = 0; i < rows.length; i++) this.#setValue(rows[i]!, valueAt(column, rows[i]!));
    return this;
  }

  /** Drops the lowest bits of the integers. */
  shifted(rows: Int32Array, bits: number): this {
    const { forms, lows } = joinKeys;
    if (bits === 0 || this.areBytes) return this;
    for (let i = 0; i < rows.length; i++) if (forms[rows[i]!] === INTEGER) lows[rows[i]!]! >>= bits;
    return this;
  }

  /** Of the keys that are bytes. */
  get ranges(): KeyRanges {
    return { bytes: this.bytes, starts: this.lows, ends: this.highs };
  }

  get areValid(): boolean {
    return this.#invalid === undefined;
  }

  /** @throws SheafError `VALUE_INVALID`, at the line `site`, if a value cannot be a key. */
  check(site: Site): this {
    if (!this.areValid) writeOrderedKey(this.#writer, this.#invalid, site);
    return this;
  }

  /** The double that is nearest to the key. NaN unless that is a double or an int64. */
  numberAt(row: number): number {
    const form = this.forms[row];
    if (form === LONG) return this.highs[row]! * 2 ** 32 + (this.lows[row]! >>> 0);
    if (form !== DOUBLE) return form === INTEGER ? this.lows[row]! : NaN;
    doubleWords[0] = this.lows[row]!;
    doubleWords[1] = this.highs[row]!;
    return double[0]!;
  }

  hashAt(row: number): number {
    const low = this.lows[row]!;
    const high = this.highs[row]!;
    return this.forms[row]! >= TEXT
      ? hashView(views.of(this.bytes), low, high)
      : hashWords(low, high);
  }

  /** Appends `[form][the two words, or the bytes]`, which are the same for equal keys. */
  writeTo(to: ByteWriter, row: number): void {
    const form = this.forms[row]!;
    const low = this.lows[row]!;
    const high = this.highs[row]!;
    to.writeByte(form);
    if (form >= TEXT) return to.writeBytes(this.bytes, low, high);
    to.reserve(8);
    to.position = to.bytes.writeInt32LE(high, to.bytes.writeInt32LE(low, to.position));
  }

  /** Whether `writeTo` would write these bytes. */
  equals(row: number, key: Buffer): boolean {
    const low = this.lows[row]!;
    const high = this.highs[row]!;
    if (this.forms[row] !== key[0]) return false;
    if (key[0]! < TEXT) return wordAt(key, 1) === low && wordAt(key, 5) === high;
    return compareBytes(this.bytes, low, high, key, 1, key.length) === 0;
  }

  #begin(): void {
    this.#writer.position = this.allTypes = 0;
    this.#invalid = undefined;
    this.areIntegers = this.areBytes = false;
  }

  #set(row: number, form: number, types: number, low: number, high: number): void {
    // V8 reads the arrays of a constant faster than those of `this`.
    joinKeys.forms[row] = form;
    joinKeys.types[row] = types;
    joinKeys.lows[row] = low;
    joinKeys.highs[row] = high;
    this.allTypes |= types;
  }

  #setNumbers(values: Float64Array, rows: Int32Array): void {
    this.areIntegers = narrowRows(values, rows, this.lows);
    if (this.areIntegers) {
      this.highs.fill(0, rows[0], rows.at(-1)! + 1);
      this.#setAll(rows, INTEGER, KEY_TYPE.number);
    } else for (let i = 0; i < rows.length; i++) this.#setNumber(rows[i]!, values[rows[i]!]!);
  }

  #setBigints(values: BigInt64Array, rows: Int32Array, mayLack: boolean): void {
    const words = wordsOf(values);
    for (let i = 0; i < rows.length; i++) {
      const row = rows[i]!;
      if (mayLack && lacksLong(words, row)) this.#set(row, MISSING, 0, 0, 0);
      else this.#setLong(row, words[2 * row]!, words[2 * row + 1]!);
    }
  }

  #setLong(row: number, low: number, high: number): void {
    const near = high * 2 ** 32 + (low >>> 0);
    if (near - high * 2 ** 32 === low >>> 0) this.#setNumber(row, near);
    else this.#set(row, LONG, KEY_TYPE.number, low, high);
  }

  #setAll(rows: Int32Array, form: number, types: number): void {
    if (rows.length === 0) return;
    this.forms.fill(form, rows[0], rows.at(-1)! + 1);
    this.types.fill(types, rows[0], rows.at(-1)! + 1);
    this.allTypes = types;
    this.areBytes = form >= TEXT;
  }

  #setNumber(row: number, key: number): void {
    if ((key | 0) === key) this.#set(row, INTEGER, KEY_TYPE.number, key | 0, 0);
    else this.#setBits(row, DOUBLE, KEY_TYPE.number, key);
  }

  #setTime(row: number, time: number): void {
    this.#setBits(row, DATE, KEY_TYPE.date, time + 0);
  }

  /** NaN stands for a missing value, as in a column. */
  #setBits(row: number, form: number, types: number, key: number): void {
    double[0] = key;
    if (Number.isNaN(key)) this.#set(row, MISSING, 0, 0, 0);
    else this.#set(row, form, types, doubleWords[0]!, doubleWords[1]!);
  }

  #setTexts({ bytes, places, codes }: TextColumn, rows: Int32Array): void {
    const { lows, highs } = joinKeys;
    this.bytes = bytes;
    this.#setAll(rows, TEXT, KEY_TYPE.string);
    this.allTypes = 0;
    for (let i = 0; i < rows.length; i++) {
      const row = rows[i]!;
      const at = 2 * (codes === undefined ? row : codes[row]!);
      const start = places[at]!;
      const length = places[at + 1]!;
      lows[row] = start;
      highs[row] = start + length;
      if (length > 0 && this.allTypes !== 0 && !this.#mayAddDigits(start, length)) continue;
      if (length < 0) {
        this.#set(row, MISSING, 0, 0, 0);
        this.areBytes = false;
      } else {
        const types = KEY_TYPE.string | (length === 0 ? KEY_TYPE.empty : 0);
        this.#setText(row, types, start, start + length);
      }
    }
  }

  #mayAddDigits(start: number, length: number): boolean {
    return this.allTypes < KEY_TYPE.digits && mayBeDigits(this.bytes, start, length);
  }

  #setText(row: number, types: number, start: number, end: number): void {
    this.#set(row, TEXT, types, start, end);
    if (this.allTypes < KEY_TYPE.digits && areDigits(this.bytes, start, end))
      this.allTypes |= KEY_TYPE.digits;
  }

  /** False if they must be taken one by one. */
  #setTuples(given: readonly Column[], rows: Int32Array): boolean {
    if (!given.every(hasScalarKeys)) return false;
    const parts = given.map((it) => asKeyColumn(it, rows));
    const [[a, b], column] = [parts, columnOf(listOf(parts))];
    const isNumeric = (part: Column) => /^(number|bigint)$/.test(scalarKindOf(part)!);
    const mayBePair = parts.length === 2 && parts.every(isNumeric);
    if (mayBePair && a?.kind === "number" && b?.kind === "number") {
      if (narrowRows(a.values, rows, this.lows) && narrowRows(b.values, rows, this.highs)) {
        this.#setAll(rows, PAIR, KEY_TYPE.array | KEY_TYPE.number);
        return true;
      }
    }
    const [present, kernel] = [presentRows(column, rows), RowBytes.current()];
    if (kernel === undefined || present.length === 0) return false;
    kernel.enter(present);
    const plan = kernel.plan(orderedKeyParts(column, present));
    if (plan === undefined) return false;
    const [types, { words }] = [typesOfKey(valueAt(column, present[0]!)), kernel];
    const areAlike = present.length === rows.length && !mayBePair;
    if (areAlike) this.#setAll(rows, ENCODED, types);
    else for (let i = 0; i < rows.length; i++) this.#set(rows[i]!, MISSING, 0, 0, 0);
    kernel.slices(plan.rowsMax, (first, count) => {
      plan.write(first, count);
      const own = words.subarray(first >> 2, (first >> 2) + count);
      this.#copyKeys(kernel, own);
      if (areAlike) return;
      for (const row of own)
        if (!mayBePair || !this.#setPair(row, valueAt(a!, row), valueAt(b!, row)))
          this.#set(row, ENCODED, types, this.lows[row]!, this.highs[row]!);
    });
    return true;
  }

  /** Takes the bytes that the kernel has written for these rows. */
  #copyKeys({ bytes, words }: RowBytes, rows: Int32Array): void {
    const [to, { lows, highs }] = [this.#writer, joinKeys];
    const [starts, ends] = [LIST.starts >> 2, LIST.ends >> 2];
    const [first, last] = [words[starts]!, words[ends + rows.length - 1]!];
    // Each key has room for the longest one. Small gaps are copied along.
    const areClose = last - first <= CLOSE_KEY_BYTES * rows.length;
    let distance = to.position - first;
    if (areClose) to.writeBytes(bytes, first, last);
    for (let i = 0; i < rows.length; i++) {
      const start = words[starts + i]!;
      const end = words[ends + i]!;
      if (!areClose) {
        distance = to.position - start;
        to.writeBytes(bytes, start, end);
      }
      lows[rows[i]!] = start + distance;
      highs[rows[i]!] = end + distance;
    }
    this.bytes = to.bytes;
  }

  #setPair(row: number, first: unknown, second: unknown): boolean {
    const a = numberOf(first);
    const b = numberOf(second);
    if ((a | 0) !== a || (b | 0) !== b) return false;
    this.#set(row, PAIR, KEY_TYPE.array | KEY_TYPE.number, a, b);
    return true;
  }

  #setValue(row: number, key: unknown): void {
    const start = this.#writer.position;
    if (typeof key === "string") {
      writeWtf8(this.#writer, key);
      this.bytes = this.#writer.bytes;
      return this.#setText(row, typesOfKey(key), start, this.#writer.position);
    }
    const number = numberOf(key);
    if (!Number.isNaN(number)) return this.#setNumber(row, number);
    const integer = integerOf(key);
    if (integer !== undefined && BigInt.asIntN(64, integer) === integer) {
      long[0] = integer;
      return this.#setLong(row, doubleWords[0]!, doubleWords[1]!);
    }
    if (key instanceof Date && restNanos(key) === 0 && !Number.isNaN(key.getTime()))
      return this.#setTime(row, timeValue(key));
    if (Array.isArray(key) && key.length === 2 && this.#setPair(row, key[0], key[1])) return;
    try {
      if (!writeOrderedKey(this.#writer, key, this)) this.#set(row, MISSING, 0, 0, 0);
      else this.#setWritten(row, ENCODED, typesOfKey(key), start);
    } catch {
      this.#invalid ??= key;
      this.#set(row, INVALID, 0, 0, 0);
    }
  }

  #setWritten(row: number, form: number, types: number, start: number): void {
    this.bytes = this.#writer.bytes;
    this.#set(row, form, types, start, this.#writer.position);
  }
}

export type { JoinKeys };
/** All operators of a thread share it, so each reads it before it passes on a row. */
export const joinKeys: JoinKeys = new JoinKeys();

/** `readInt32LE` without its checks. */
function wordAt(bytes: Uint8Array, at: number): number {
  return bytes[at]! | (bytes[at + 1]! << 8) | (bytes[at + 2]! << 16) | (bytes[at + 3]! << 24);
}
