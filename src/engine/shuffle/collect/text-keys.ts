/**
 * Collects numbers whose keys were emitted as strings, and passes them to the collector in batches.
 * That is faster than encoding and looking up each key separately.
 */

import { ByteWriter } from "../../../base/bytes/bytes.ts";
import { type KeyBatch, type KeySink, keyBatch } from "../../../kernels/key-batch.ts";
import type { NumberCombineOption } from "../combine-option.ts";
import { FieldNumbers, type FieldSink } from "./field-numbers.ts";

type WriteKey = NonNullable<NumberCombineOption["writeKey"]>;

export class TextKeys implements FieldSink {
  /** For keys that are fields of records; undefined if the order of their numbers matters. */
  readonly fields: FieldNumbers | undefined;
  readonly #batch: KeyBatch | undefined = keyBatch();
  readonly #collector: KeySink;
  readonly #writeKey: WriteKey;
  readonly #key = new ByteWriter(64);

  /**
   * `fieldFold` is the combining operation; it is given only if the order of values does not
   * matter.
   */
  constructor(collector: KeySink, writeKey: WriteKey, fieldFold?: "sum" | "min" | "max") {
    this.#collector = collector;
    this.#writeKey = writeKey;
    this.fields = fieldFold && new FieldNumbers(fieldFold, this);
  }

  /** Queues an amount that is to be added to a key's sum; false if it cannot be queued. */
  add(key: string, amount: number): boolean {
    return this.#batch?.add(key, amount, this.#collector) === true;
  }

  flush(): void {
    this.#batch?.flush(this.#collector);
    this.fields?.flush();
  }

  /** Encodes a single key. The amount is the result of `count` numbers. */
  collectTextAlone(key: string, amount: number, count: number): void {
    const writer = this.#key;
    writer.position = 0;
    this.#writeKey(writer, key);
    this.#collector.collectNumber(writer.bytes, 0, writer.position, amount);
    this.#collector.noteAdded(count - 1, (count - 1) * writer.position);
  }
}
