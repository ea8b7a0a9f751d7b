/**
 * `average`: the arithmetic mean. Its states are a count and an exact sum, so that the result has
 * the same bytes however the values were combined.
 */

import type { ByteReader, ByteWriter } from "../../base/bytes/bytes.ts";
import { refused } from "../codec/codec-error.ts";
import { float } from "../codec/float.ts";
import { FramedCodec } from "../codec/framed.ts";
import { intBytes, readInt, writeInt } from "../codec/int.ts";
import { type Aggregate, makeAggregate, numbersOf } from "./aggregate.ts";
import { addToState, DecimalSum, EMPTY_SUM } from "./decimal-sum.ts";
import { ADDEND_MAX } from "./exact-sum.ts";
import { FOLD_ROWS_MAX, type TableFold } from "./table-fold.ts";

const NAME = "average";
const DOUBLE = float({ nan: true });

/** The count and sum of the values so far. `add` takes a number or another `Mean`. */
class Mean {
  count = 0;
  readonly sum = new DecimalSum();

  clear(): void {
    this.count = 0;
    this.sum.clear();
  }

  add(state: number | Mean): void {
    if (typeof state === "number") {
      this.count++;
      this.sum.add(state);
      return;
    }
    this.count += state.count;
    state.sum.eachPart((part) => this.sum.add(part));
  }

  get value(): number {
    return this.sum.total / this.count;
  }

  /** The form in which `_bad/` shows a state. */
  toJSON(): unknown {
    return { count: this.count, average: this.value };
  }
}

/**
 * Encodes the count, then each part of the sum as a double. A single value is its own state. A
 * decoded state is valid until the next read.
 */
class MeanCodec extends FramedCodec<number | Mean> {
  readonly name = NAME;
  readonly #read = new Mean();

  writeLast(writer: ByteWriter, state: number | Mean): void {
    if (typeof state === "number") {
      writeInt(writer, 1);
      DOUBLE.write(writer, state);
      return;
    }
    const { count, sum } = state;
    writeInt(writer, count);
    sum.eachPart((part) => DOUBLE.write(writer, part));
  }

  readLast(reader: ByteReader): number | Mean {
    const count = readInt(reader, NAME);
    if (count === 1) return reader.position === reader.end ? 0 : DOUBLE.readLast(reader);
    const mean = this.#read;
    mean.clear();
    while (reader.position < reader.end) mean.sum.add(DOUBLE.read(reader));
    mean.count = count;
    return mean;
  }

  writeText(writer: ByteWriter, reader: ByteReader): void {
    writer.writeText(JSON.stringify(this.readLast(reader)));
  }
}

/**
 * The average of the values of a key, which are numbers; for `reduce`. The result is a `float()`.
 *
 * The values are added exactly, as `sum` adds them, so the result is the same in any order. If any
 * value is NaN, which only `float({ nan: true })` allows, the result is NaN.
 *
 * Throws `VALUE_INVALID` for a finite value beyond 1e292.
 *
 * @example
 * ```ts
 * import { average, defineJob, float, string, text } from "sheaf";
 *
 * export default defineJob({
 *   input: text(),
 *   intermediate: { key: string(), value: float() },
 *   map(_position, line, emit) {
 *     const [station = "", celsius] = line.split("\t");
 *     emit(station, Number(celsius));
 *   },
 *   reduce: average,
 * });
 * ```
 */
export const average: Aggregate<number, number> = makeAggregate(NAME, (values) => {
  const numberOf = numbersOf(NAME, values);
  const all = new Mean();
  const collect = (states: Iterable<unknown>): Mean => {
    all.clear();
    for (const state of states) all.add(state as number | Mean);
    return all;
  };
  const start = (value: unknown): number => {
    const number = numberOf(value);
    if (Math.abs(number) > ADDEND_MAX && Number.isFinite(number)) throw tooLarge(number);
    return number;
  };
  return {
    start,
    fold: () => meanFold(start, all),
    state: new MeanCodec(),
    combine: { reduce: (_key, states, emit) => emit(collect(states)) },
    reduce: (_key, states, emit) => emit(collect(states).value),
    result: values.numeric === "float" ? values : float(),
  };
});

/** The state of a key is its count, and then its sum. */
function meanFold(start: (value: unknown) => number, mean: Mean): TableFold {
  const taken = new Float64Array(FOLD_ROWS_MAX);
  return {
    initial: [0, ...EMPTY_SUM],
    take(value, row) {
      taken[row] = start(value);
      return intBytes(1) + taken.BYTES_PER_ELEMENT;
    },
    fold(states, at, row) {
      if (!addToState(states, at + 1, taken, row)) return false;
      states[at]!++;
      return true;
    },
    stateOf: (row) => taken[row],
    finish(states, at, emit) {
      mean.count = states[at]!;
      mean.sum.load(states, at + 1);
      if (mean.count > 0) emit(mean.count === 1 ? mean.sum.total : mean);
    },
  };
}

function tooLarge(value: number): Error {
  return refused(
    NAME,
    value,
    "It adds numbers up to 1e292. Filter out placeholders for missing values.",
  );
}
