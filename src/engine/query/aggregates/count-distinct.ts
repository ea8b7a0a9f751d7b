/**
 * `countDistinct`. The state of a group is its values, which `values/distinct-set.ts` lays out and
 * counts. A map task drops most repeated ones, but need not drop all.
 */

import { writeWtf8 } from "../../../api/codec/wtf8.ts";
import { ByteWriter } from "../../../base/bytes/bytes.ts";
import { longKeyHash } from "../../../base/bytes/key-hash.ts";
import { KeyTable } from "../../../base/bytes/key-table.ts";
import { restNanos, timeValue } from "../../../base/fine-date.ts";
import { INT64 } from "../../../types/data-type.ts";
import { Decimal, exactNumber, powerOfTen } from "../../../types/decimal.ts";
import type {
  Accumulator,
  AggregateContext,
  AggregateFunction,
  StateReader,
  StateWriter,
} from "./aggregate.ts";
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

const double = new Float64Array(1);
const [halves, int64] = [new Int32Array(double.buffer), new BigInt64Array(double.buffer)];

class CountDistinct implements Accumulator {
  hasMore = false;
  readonly #context: AggregateContext;
  /** By form. A value of bytes is its number in `#keys`. */
  readonly #values: (GroupedValues | undefined)[] = [];
  readonly #keys = new KeyTable();
  readonly #key = new ByteWriter();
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

  #numberOf(bytes: Uint8Array, start: number, end: number): number {
    if (end - start <= PLAIN_BYTES_MAX) return this.#keys.add(bytes, end, start);
    const hash = hashedKey(bytes.subarray(start, end));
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
    this.#values[form] ??= new GroupedValues();
    this.#values[form].add(group, low, high);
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

/** What stands for a long value. */
export function hashedKey(bytes: Uint8Array): Buffer {
  return Buffer.concat([Buffer.of(HASH_MARK), longKeyHash(bytes)]);
}

/** The bigint or the number that is the same key, if there is one. */
function simplest(value: Decimal): Decimal | bigint | number {
  const one = powerOfTen(value.scale);
  return value.unscaled % one === 0n ? value.unscaled / one : (exactNumber(value) ?? value);
}
