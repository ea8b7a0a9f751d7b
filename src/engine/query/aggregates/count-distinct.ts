/**
 * `countDistinct`. Its values go through the shuffle, which sorts and spills them. The kernel keeps
 * the first few numbers of a group in its state instead, so small groups send no values at all.
 */

import { ByteWriter } from "../../../base/bytes/bytes.ts";
import { KeyTable } from "../../../base/bytes/key-table.ts";
import { INT64 } from "../../../types/data-type.ts";
import type {
  Accumulator,
  AggregateContext,
  AggregateFunction,
  ShuffledValues,
  StateReader,
  StateWriter,
} from "./aggregate.ts";
export const countDistinct: AggregateFunction = {
  takes: "keys",
  shuffles: "sorted",
  kernel: "distinct",
  resultType: () => INT64,
  accumulator: (_, context) => new CountDistinct(context),
};

class CountDistinct implements Accumulator {
  readonly extraBytes = 0;
  readonly #context: AggregateContext;
  /** The numbers of the first state, which differ from each other. */
  readonly #first: number[] = [];
  #firstCount = 0;
  /** The numbers of all states as keys, once there is anything to compare them with. */
  readonly #known = new KeyTable();
  readonly #key = new ByteWriter();

  constructor(context: AggregateContext) {
    this.#context = context;
  }

  check(): void {}

  start(): void {
    this.#firstCount = 0;
    if (this.#known.count > 0) this.#known.clear();
  }

  add(): void {}

  write(_: number, to: StateWriter): void {
    to.number(0);
  }

  merge(from: StateReader): void {
    const isFirst = this.#firstCount === 0;
    for (let left = from.number(); left > 0; left--) {
      if (isFirst) this.#first[this.#firstCount++] = from.number();
      else this.#know(from.number());
    }
  }

  #know(value: number): void {
    this.#key.position = 0;
    this.#context.writeKey(this.#key, value);
    this.#known.add(this.#key.bytes, this.#key.position);
  }

  finish(values: ShuffledValues): number {
    let hasMore = values.next();
    if (!hasMore && this.#known.count === 0) return this.#firstCount;
    for (let i = 0; i < this.#firstCount; i++) this.#know(this.#first[i]!);
    const known = this.#known;
    let { count } = known;
    for (; hasMore; hasMore = values.next()) {
      const { bytes, position, end } = values.bytes;
      if (known.count === 0 || known.find(bytes, position, end) < 0) count++;
    }
    return count;
  }
}
