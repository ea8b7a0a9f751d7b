/**
 * `countDistinct`. The state of a group is its values, which `values/distinct-set.ts` lays out and
 * counts. A map task drops most repeated ones, but need not drop all.
 */

import type { Column, TextColumn } from "../../../api/batch.ts";
import { rowRange } from "../../../api/batch.ts";
import { writeWtf8 } from "../../../api/codec/wtf8.ts";
import { ByteWriter } from "../../../base/bytes/bytes.ts";
import { longKeyHash } from "../../../base/bytes/key-hash.ts";
import { grown } from "../../../base/bytes/key-table.ts";
import { restNanos, timeValue } from "../../../base/fine-date.ts";
import { lacksLong, wordsOf } from "../../../base/longs.ts";
import { BatchKeyTable } from "../../../kernels/batch-key-table.ts";
import { INT64 } from "../../../types/data-type.ts";
import { Decimal, exactNumber, powerOfTen } from "../../../types/decimal.ts";
import type {
  Accumulator,
  AggregateContext,
  AggregateFunction,
  StateReader,
  StateWriter,
} from "./aggregate.ts";
import { asTexts, type EncodedValues } from "./values/best-values.ts";
import { BYTES, DistinctSet, DOUBLE, INTEGER, TIME, writeSection } from "./values/distinct-set.ts";
import { GroupedValues } from "./values/grouped-values.ts";
import { WordSet } from "./values/word-set.ts";

export const countDistinct: AggregateFunction = {
  takes: "keys",
  holdsValues: true,
  resultType: () => INT64,
  accumulator: (_, context) => new CountDistinct(context),
};

/** A longer value is replaced by its SHA-256, so that a document can be counted. */
const PLAIN_BYTES_MAX = 250;
/** A string is its own bytes. No string begins with the byte before another key, or a hash. */
export const KEY_MARK = 0xff;
const HASH_MARK = 0xfe;
/** A group with so few values is not searched for repeats. */
const FEW_VALUES = 16;
/** So many texts are fetched at once, also for the next groups. */
const AHEAD = 64;

const double = new Float64Array(1);
const [halves, int64] = [new Int32Array(double.buffer), new BigInt64Array(double.buffer)];

class CountDistinct implements Accumulator {
  hasMore = false;
  readonly #context: AggregateContext;
  /** By form. A value of bytes is its number in `#keys`. */
  readonly #values: (GroupedValues | undefined)[] = [];
  readonly #keys = new BatchKeyTable();
  readonly #key = new ByteWriter();
  /** For each entry of the latest dictionary: its number in `#keys`, plus 1, once it is known. */
  #dictionary: { readonly places: Int32Array; readonly numbers: Int32Array } | undefined;
  readonly #seen = new WordSet();
  readonly #merged: DistinctSet;

  constructor(context: AggregateContext) {
    this.#context = context;
    this.#merged = new DistinctSet(context);
  }

  get extraBytes(): number {
    return this.#values.reduce((sum, it) => sum + (it?.sizeBytes ?? 0), this.#keys.sizeBytes);
  }

  check(value: unknown): void {
    this.#key.position = 0;
    this.#context.writeKey(this.#key, value);
  }

  start(group: number): void {
    if (group > 0) return;
    this.#merged.clear();
    if (this.#values.length === 0) return;
    for (const values of this.#values) values?.clear();
    this.#keys.clear();
    this.#dictionary = undefined;
  }

  add(group: number, value: unknown): void {
    if (value === undefined || value === null) return;
    const plain = value instanceof Decimal ? simplest(value) : value;
    if (typeof plain === "number" && !Number.isNaN(plain)) return this.#addNumber(group, plain);
    if (typeof plain === "bigint") {
      int64[0] = plain;
      if (int64[0] === plain) return this.#put(INTEGER, group, halves[0]!, halves[1]!);
      const near = Number(plain);
      if (Number.isFinite(near) && BigInt(near) === plain) return this.#addNumber(group, near);
    }
    if (plain instanceof Date && restNanos(plain) === 0 && !Number.isNaN(plain.getTime()))
      return this.#addBits(TIME, group, timeValue(plain));
    const key = this.#key;
    key.position = 0;
    if (typeof plain === "string") writeWtf8(key, plain);
    else {
      key.writeByte(KEY_MARK);
      this.#context.writeKey(key, plain);
    }
    this.#put(BYTES, group, this.#numberOf(key.bytes, 0, key.position), 0);
  }

  addColumn(groups: Int32Array, column: Column, rows: Int32Array): boolean {
    if (column.kind === "values") {
      if (column.longs?.kind !== "bigint") return false;
      const words = wordsOf(column.longs.values);
      for (let i = 0; i < rows.length; i++)
        if (!lacksLong(words, rows[i]!))
          this.#put(INTEGER, groups[i]!, words[2 * rows[i]!]!, words[2 * rows[i]! + 1]!);
      return true;
    }
    for (const name of ["words", "starts", "ends"] as const)
      slice[name] = grown(slice[name], 2 * rows.length);
    if (column.kind === "text") this.#addTexts(groups, column, rows);
    else if (column.kind === "bigint")
      this.#valuesOf(INTEGER).addAll(groups, wordsOf(column.values), rows);
    else if (column.kind === "number" && toIntegers(column.values, rows, slice.words))
      this.#valuesOf(INTEGER).addAll(groups, slice.words, rowRange(0, rows.length));
    else this.#addNumbers(groups, column.values, rows, column.kind === "date");
    return true;
  }

  addKeys(groups: Int32Array, keys: EncodedValues): void {
    const rows = rowRange(0, keys.starts.length);
    this.addColumn(groups, asTexts(keys, rows), rows);
  }

  #addNumbers(groups: Int32Array, values: Float64Array, rows: Int32Array, areTimes: boolean): void {
    for (let i = 0; i < rows.length; i++) {
      const value = values[rows[i]!]!;
      if (Number.isNaN(value)) continue;
      if (areTimes) this.#addBits(TIME, groups[i]!, value);
      else this.#addNumber(groups[i]!, value);
    }
  }

  #addTexts(groups: Int32Array, { bytes, places, codes }: TextColumn, rows: Int32Array): void {
    if (codes && this.#dictionary?.places !== places)
      this.#dictionary = { places, numbers: new Int32Array(places.length / 2) };
    const [known, { starts, ends }] = [codes && this.#dictionary!.numbers, slice];
    const [values, unknown] = [this.#valuesOf(BYTES), slice.words];
    let count = 0;
    for (let i = 0; i < rows.length; i++) {
      const at = codes ? codes[rows[i]!]! : rows[i]!;
      const start = places[2 * at]!;
      const length = places[2 * at + 1]!;
      // Neighbours are often equal.
      if (
        length < 0 ||
        (codes && i > 0 && codes[rows[i - 1]!] === at && groups[i - 1] === groups[i])
      )
        continue;
      if (known?.[at]) values.add(groups[i]!, known[at] - 1, 0);
      else if (length > PLAIN_BYTES_MAX)
        values.add(groups[i]!, this.#numberOf(bytes, start, start + length), 0);
      else {
        starts[i] = start;
        ends[i] = start + length;
        unknown[count++] = i;
      }
    }
    this.#keys.addAll({ bytes, starts, ends }, unknown.subarray(0, count), starts);
    for (let at = 0; at < count; at++) {
      const i = unknown[at]!;
      values.add(groups[i]!, starts[i]!, 0);
      if (known) known[codes![rows[i]!]!] = starts[i]! + 1;
    }
  }

  #numberOf(bytes: Uint8Array, start: number, end: number): number {
    if (end - start <= PLAIN_BYTES_MAX) return this.#keys.add(bytes, end, start);
    const hash = Buffer.concat([Buffer.of(HASH_MARK), longKeyHash(bytes.subarray(start, end))]);
    return this.#keys.add(hash, hash.length);
  }

  #addNumber(group: number, value: number): void {
    if (value !== Math.floor(value) || value < -(2 ** 63) || value >= 2 ** 63)
      this.#addBits(DOUBLE, group, value);
    else this.#put(INTEGER, group, value | 0, Math.floor(value / 2 ** 32) | 0);
  }

  #addBits(form: number, group: number, value: number): void {
    // 0 and -0 are one value.
    double[0] = value + 0;
    this.#put(form, group, halves[0]!, halves[1]!);
  }

  #put(form: number, group: number, low: number, high: number): void {
    this.#valuesOf(form).add(group, low, high);
  }

  #valuesOf(form: number): GroupedValues {
    this.#values[form] ??= new GroupedValues();
    return this.#values[form];
  }

  write(group: number, to: StateWriter): void {
    for (let form = 0; form < this.#values.length; form++) {
      const values = this.#values[form];
      values?.open(group);
      if (values && values.end - values.at > FEW_VALUES) values.dropRepeated(this.#seen);
    }
    this.writeMore(to);
  }

  writeMore({ bytes: to }: StateWriter): void {
    const limit = to.position + this.#context.pieceBytes;
    this.hasMore = false;
    for (let form = 0; form < this.#values.length; form++) {
      const values = this.#values[form];
      if (values === undefined) continue;
      while (values.at < values.end && to.position < limit) {
        const room = (limit - to.position) >> (form === BYTES ? 8 : 3);
        const count = Math.min(values.end - values.at, room + 1);
        writeSection(to, form, count);
        if (form === BYTES) this.#writeKeys(values, count, to);
        else values.write(count, to);
      }
      this.hasMore ||= values.at < values.end;
    }
    to.writeByte(0);
  }

  #writeKeys(values: GroupedValues, count: number, to: ByteWriter): void {
    const keys = this.#keys;
    for (const end = values.at + count; values.at < end; values.at++) {
      if ((values.at & (AHEAD - 1)) === 0) keys.readAhead(values.words, 2 * values.at, AHEAD, 2);
      const number = values.words[2 * values.at]!;
      to.writeByte(keys.startOf(number + 1) - keys.startOf(number));
      to.writeBytes(keys.keys.bytes, keys.startOf(number), keys.startOf(number + 1));
    }
  }

  merge(from: StateReader): void {
    this.#merged.add(from.bytes);
  }

  finish(): number {
    return this.#merged.finish();
  }

  close(): void {
    this.#merged.clear();
  }
}

/** What is found for the rows of a slice. */
const slice = { words: new Int32Array(0), starts: new Int32Array(0), ends: new Int32Array(0) };

/** False unless each number is an int32. */
function toIntegers(values: Float64Array, rows: Int32Array, words: Int32Array): boolean {
  for (let i = 0; i < rows.length; i++) {
    const value = values[rows[i]!]!;
    if ((value | 0) !== value) return false;
    words[2 * i] = value;
    words[2 * i + 1] = value >> 31;
  }
  return true;
}

/** The bigint or the number that is the same key, if there is one. */
function simplest(value: Decimal): Decimal | bigint | number {
  const one = powerOfTen(value.scale);
  return value.unscaled % one === 0n ? value.unscaled / one : (exactNumber(value) ?? value);
}
