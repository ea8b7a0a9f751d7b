/**
 * `quantile()`: the value below which a given share of a key's values lies. Its states are distinct
 * values with their counts; with the option `error`, nearly equal values share a count.
 */

import type { ByteReader, ByteWriter } from "../../base/bytes/bytes.ts";
import { jobInvalid, SheafError } from "../../base/error.ts";
import { withCommas } from "../../base/wording/numbers.ts";
import { show } from "../../base/wording/show.ts";
import { checkArity } from "../arity.ts";
import { array } from "../codec/array.ts";
import { float } from "../codec/float.ts";
import { FramedCodec } from "../codec/framed.ts";
import { readInt, writeInt } from "../codec/int.ts";
import { checkNames } from "../format-options.ts";
import { type Aggregate, makeAggregate, numbersOf } from "./aggregate.ts";
import { ValueCounts } from "./value-counts.ts";

const NAME = "quantile()";
const DOUBLE = float({ nan: true });
const FRACTION_BITS = 52;
/** The limit on distinct values per key; each takes 16 bytes. */
const VALUES_MAX = 2 ** 25;
/** The limits on distinct values in a combiner's memory, and in one emitted state. */
const COMBINED_MAX = 65_536;
const STATE_VALUES_MAX = 4096;

/** Sorted distinct values, each with its count. The state of a single value is that value. */
interface SortedCounts {
  readonly values: Float64Array;
  readonly counts: Float64Array;
  readonly start: number;
  readonly end: number;
}

class CountsCodec extends FramedCodec<number | SortedCounts> {
  readonly name = NAME;

  writeLast(writer: ByteWriter, state: number | SortedCounts): void {
    if (typeof state === "number") {
      DOUBLE.write(writer, state);
      writeInt(writer, 1);
      return;
    }
    const { values, counts, start, end } = state;
    for (let i = start; i < end; i++) {
      DOUBLE.write(writer, values[i]!);
      writeInt(writer, counts[i]!);
    }
  }

  readLast(reader: ByteReader): number | SortedCounts {
    const first = DOUBLE.read(reader);
    const count = readInt(reader, NAME);
    if (count === 1 && reader.position === reader.end) return first;
    // A value takes 8 bytes, and its count at least 1.
    const lengthMax = 1 + Math.floor((reader.end - reader.position) / 9);
    const values = new Float64Array(lengthMax);
    const counts = new Float64Array(lengthMax);
    values[0] = first;
    counts[0] = count;
    let end = 1;
    for (; reader.position < reader.end; end++) {
      values[end] = DOUBLE.read(reader);
      counts[end] = readInt(reader, NAME);
    }
    return { values, counts, start: 0, end };
  }

  writeText(writer: ByteWriter, reader: ByteReader): void {
    writer.writeText(JSON.stringify(this.readLast(reader)));
  }
}

const STATE = new CountsCodec();

/** Options of `quantile`. */
export interface QuantileOptions {
  /**
   * The maximum relative error of the result, from 0.0001 to 0.5; 0.01 is 1%. By default the result
   * is exact.
   */
  readonly error?: number;
}

/**
 * The quantile of a key's values. `share`, from 0 to 1, is the fraction of the values that lie
 * below the result: `quantile(0.5)` is the median. The result is an array if you give several
 * shares: `quantile([0.5, 0.9, 0.99])`. The values are numbers; the result is a `float()`, or an
 * `array(float())`.
 *
 * Between two values it interpolates, like `numpy.quantile` and `PERCENTILE.INC` of spreadsheets.
 * If any value is NaN, which only `float({ nan: true })` allows, so is the result.
 *
 * The exact result takes 16 bytes of memory for each distinct value of a key, and a key may have 33
 * million of them. For more, set `error`: then a key takes a few kilobytes, and the relative error
 * of the result is at most `error`. It is the same result however the input is split.
 *
 * @throws SheafError `JOB_INVALID` for a share that is not from 0 to 1, or an invalid option.
 * @example
 * ```ts
 * import { defineJob, float, quantile, string, text, textOutput } from "sheaf";
 *
 * export default defineJob({
 *   input: text(),
 *   intermediate: { key: string(), value: float() },
 *   map(_position, line, emit) {
 *     const [path = "", milliseconds] = line.split("\t");
 *     emit(path, Number(milliseconds));
 *   },
 *   reduce: quantile([0.5, 0.99], { error: 0.01 }),
 *   output: textOutput({ line: (path, [median, slowest]) => `${path}: ${median}, ${slowest}` }),
 * });
 * ```
 */
export function quantile(share: number, options?: QuantileOptions): Aggregate<number, number>;
export function quantile<const Shares extends readonly number[]>(
  shares: Shares,
  options?: QuantileOptions,
): Aggregate<number, { -readonly [Index in keyof Shares]: number }>;
export function quantile(
  shares: number | readonly number[],
  options: QuantileOptions = {},
): Aggregate<number, never> {
  checkArity("quantile()", arguments, 2);
  const wanted = typeof shares === "number" ? [shares] : [...shares];
  checkShares(wanted);
  checkNames(NAME, options, ["error"]);
  const bits = bitsFor(options.error);
  return makeAggregate(`quantile(${show(shares)}, ${show(options)})`, (values) => {
    const all = new ValueCounts(bits);
    const codec = values.numeric === "float" ? values : float();
    return {
      start: numbersOf(NAME, values),
      state: STATE,
      combine: {
        reduce(_key, states, emit) {
          all.clear();
          for (const state of states) {
            collect(all, state as number | SortedCounts);
            if (all.size >= COMBINED_MAX) emitStates(all, emit);
          }
          emitStates(all, emit);
        },
      },
      reduce(_key, states, emit) {
        all.clear();
        for (const state of states) {
          collect(all, state as number | SortedCounts);
          if (all.size > VALUES_MAX) throw tooMany();
        }
        const results = quantilesOf(all, wanted);
        emit(typeof shares === "number" ? results[0] : results);
      },
      result: typeof shares === "number" ? codec : array(codec),
    };
  });
}

function collect(all: ValueCounts, state: number | SortedCounts): void {
  if (typeof state === "number") all.add(state);
  else all.addSorted(state.values, state.counts, state.end);
}

function emitStates(all: ValueCounts, emit: (state: unknown) => void): void {
  if (all.hasNan) emit(Number.NaN);
  const { values, counts, length } = all.finish();
  for (let start = 0; start < length; start += STATE_VALUES_MAX) {
    emit({ values, counts, start, end: Math.min(length, start + STATE_VALUES_MAX) });
  }
  all.clear();
}

function quantilesOf(all: ValueCounts, shares: readonly number[]): number[] {
  const { values, counts, length } = all.finish();
  if (all.hasNan) return shares.map(() => Number.NaN);
  let total = 0;
  for (let i = 0; i < length; i++) total += counts[i]!;
  const valueAt = (rank: number): number => {
    let index = 0;
    for (let passed = counts[0]!; passed <= rank; passed += counts[index]!) index++;
    return values[index]!;
  };
  return shares.map((share) => {
    const rank = share * (total - 1);
    const below = valueAt(Math.floor(rank));
    const above = valueAt(Math.ceil(rank));
    const part = rank - Math.floor(rank);
    // Written so that it cannot overflow, and equal values give that value.
    return below === above ? below : below * (1 - part) + above * part;
  });
}

/** Two numbers that agree in n bits of their fractions differ by less than 2^-n of the smaller. */
function bitsFor(error: number | undefined): number {
  if (error === undefined) return FRACTION_BITS;
  if (typeof error === "number" && error >= 0.0001 && error <= 0.5) {
    return Math.ceil(-Math.log2(error));
  }
  throw jobInvalid(
    `${NAME} cannot take error ${show(error)}: it must be a number from 0.0001 to 0.5, such as ` +
      "0.01 for 1%.",
  );
}

function checkShares(shares: readonly unknown[]): void {
  const wrong = shares.find((share) => !(typeof share === "number" && share >= 0 && share <= 1));
  if (wrong === undefined && !shares.includes(undefined) && shares.length > 0) return;
  throw jobInvalid(
    `${NAME} takes a number from 0 to 1, such as 0.5 for the median, or several; not ${show(wrong)}.`,
  );
}

function tooMany(): SheafError {
  return new SheafError(
    "VALUE_INVALID",
    `A key has more than ${withCommas(VALUES_MAX)} distinct values, too many for an exact quantile. ` +
      "Set its option `error`, such as { error: 0.001 }.",
  );
}
