/**
 * Every aggregate against a plain function of all values, however the values are cut into map tasks
 * and however often their states are combined.
 */

import * as fc from "fast-check";
import { describe, expect, it, test } from "vitest";
import { ByteReader, ByteWriter } from "../../base/bytes/bytes.ts";
import {
  aggregate,
  average,
  count,
  countDistinct,
  defineJob,
  distinct,
  first,
  float,
  int,
  json,
  last,
  nothing,
  quantile,
  string,
  sum,
  text,
  topN,
  tuple,
} from "../../index.ts";
import { testJob } from "../../testing.ts";
import type { AnyCodec } from "../codec/codec.ts";
import type { GroupCombiner, ReduceFunction } from "../functions.ts";
import type { ErasedDefinition } from "../job.ts";
import { unitsOf } from "./exact-sum.ts";

type Select = GroupCombiner<unknown, unknown, unknown>["reduce"];

function copyOf(codec: AnyCodec, value: unknown): unknown {
  const writer = new ByteWriter(8);
  codec.writeLast(writer, value);
  return codec.readLast(new ByteReader(writer.bytes, 0, writer.position));
}

/** Decodes each value only when it is asked for, as the engine does. */
function* read(codec: AnyCodec, encoded: readonly Buffer[]): Generator<unknown> {
  for (const bytes of encoded) yield codec.readLast(new ByteReader(bytes));
}

function encode(codec: AnyCodec, value: unknown): Buffer {
  const writer = new ByteWriter(8);
  codec.writeLast(writer, value);
  return Buffer.from(writer.written());
}

/** The results for values that are combined in pieces of the given sizes, again and again. */
function resultsOf(reduce: unknown, codec: AnyCodec, values: unknown[], cuts: number[]): unknown[] {
  const { definition } = defineJob({
    input: text(),
    intermediate: { key: nothing(), value: codec },
    map() {},
    combine: reduce === sum ? sum : undefined,
    reduce: reduce as typeof count,
  } as never);
  const { start = (value: unknown) => value, value: states, result } = definition;
  let pieces = values.map((value) => encode(states, start(value)));
  for (const size of cuts) {
    const combined: Buffer[] = [];
    for (let at = 0; at < pieces.length; at += size) {
      const piece = pieces.slice(at, at + size);
      combineOf(definition)(undefined, read(states, piece), (state) => {
        combined.push(encode(states, state));
      });
    }
    pieces = combined;
  }
  const results: unknown[] = [];
  const emit = (value: unknown) => results.push(copyOf(result, value));
  if (definition.reduce === (definition.combine as unknown)) {
    // The built-in `sum`.
    const add = definition.combine as unknown as (a: unknown, b: unknown) => unknown;
    emit([...read(states, pieces)].reduce(add));
  } else {
    const reducer = definition.reduce as ReduceFunction<unknown, unknown, unknown, unknown>;
    void reducer(undefined, read(states, pieces), emit, undefined as never);
  }
  return results;
}

function combineOf({ combine }: ErasedDefinition): Select {
  if (typeof combine === "object") return (key, values, emit) => combine.reduce(key, values, emit);
  return (_key, values, emit) => emit([...values].reduce(combine!));
}

const cuts = fc.array(fc.integer({ min: 1, max: 9 }), { maxLength: 3 });
const finite = fc.oneof(
  fc.double({ noNaN: true, noDefaultInfinity: true, min: -1e292, max: 1e292 }),
  fc.integer({ min: -20, max: 20 }).map((n) => n / 10),
);
const small = fc.integer({ min: -5, max: 5 });
const double = fc.double({ noNaN: true, noDefaultInfinity: true, min: -1e306, max: 1e306 });
const opposites = fc.constantFrom(1e300, -1e300, 1e291, -1e291, 1 / 3, -1 / 3, 1e-300, -0, 0);
const decimal = fc
  .tuple(fc.integer({ min: -1e15 + 1, max: 1e15 - 1 }), fc.integer({ min: 0, max: 12 }))
  .map(([digits, places]) => digits / 10 ** places);

async function holds<T>(
  reduce: unknown,
  codec: AnyCodec,
  value: fc.Arbitrary<T>,
  plain: (values: T[]) => unknown[],
): Promise<void> {
  await fc.assert(
    fc.property(fc.array(value, { minLength: 1, maxLength: 60 }), cuts, (values, sizes) => {
      expect(resultsOf(reduce, codec, values, sizes)).toEqual(plain(values));
    }),
    { seed: 7, numRuns: 200 },
  );
}

/** The exact sum of the values; those that are decimals with nine places count as such. */
function exactSum(values: readonly number[]): number {
  const billionths = values.reduce((sum, value) => sum + billionthsOf(value), 0n);
  return doubleOf(billionths);
}

/** The value in billionths of 2^-1074. */
function billionthsOf(value: number): bigint {
  const text = value.toExponential(14);
  const [digits = "", exponent = ""] = text.split("e");
  // The digits are those of a whole number, in units of 10^-9.
  const zeros = Number(exponent) - 14 + 9;
  const whole = BigInt(digits.replace(".", ""));
  const isDecimal = Number(text) === value && (zeros >= 0 || whole % 10n ** BigInt(-zeros) === 0n);
  if (!isDecimal || Math.abs(value) >= 1e15) return unitsOf(value) * 10n ** 9n;
  const billionths = zeros >= 0 ? whole * 10n ** BigInt(zeros) : whole / 10n ** BigInt(-zeros);
  return billionths << 1074n;
}

/** The nearest double, found by halving. */
function doubleOf(billionths: bigint): number {
  const sign = billionths < 0n ? -1 : 1;
  const magnitude = billionths * BigInt(sign);
  const bytes = new BigUint64Array(1);
  const double = new Float64Array(bytes.buffer);
  // The bits of positive doubles are in the order of the doubles.
  let [low, high] = [0n, 0x7fefffffffffffffn];
  const exact = (bits: bigint): bigint => {
    bytes[0] = bits;
    return unitsOf(double[0]!) * 10n ** 9n;
  };
  while (low < high) {
    const middle = (low + high + 1n) / 2n;
    if (exact(middle) <= magnitude) low = middle;
    else high = middle - 1n;
  }
  const below = magnitude - exact(low);
  const above = exact(low + 1n) - magnitude;
  bytes[0] = below > above || (below === above && low % 2n === 1n) ? low + 1n : low;
  return sign * double[0]!;
}

describe("aggregates have the result of a simple function, however the values are combined", () => {
  test("count", async () => {
    await holds(count, string(), fc.string(), (values) => [values.length]);
    await holds(count, json(), fc.jsonValue(), (values) => [values.length]);
  });

  test("sum of fractions", async () => {
    for (const value of [decimal, double, opposites, fc.oneof(decimal, double, opposites)]) {
      await holds(sum, float(), value, (values) => {
        return [values.every((each) => Object.is(each, -0)) ? -0 : exactSum(values)];
      });
      await holds(sum, json(), value, (values) => [exactSum(values) + 0]);
    }
    expect(resultsOf(sum, float(), [0.1, 0.2], [])).toEqual([0.3]);
    expect(resultsOf(sum, float(), [14_482.9, 0.03, 0.01], [])).toEqual([14_482.94]);
  });

  test("a sum of json() values that are not all numbers", () => {
    for (const size of [1, 2, 3, 4]) {
      expect(resultsOf(sum, json(), [null, 0.1, true, 0.2], [size])).toEqual([1.3]);
      expect(resultsOf(sum, json(), [null], [size])).toEqual([null]);
      expect(resultsOf(sum, json(), [null, 0], [size])).toEqual([0]);
    }
  });

  test("average", async () => {
    await holds(average, float(), finite, (values) => [exactSum(values) / values.length + 0]);
    await holds(average, int(), small, (values) => [
      values.reduce((a, b) => a + b, 0) / values.length,
    ]);
  });

  test("first and last", async () => {
    for (const [codec, value] of [
      [int(), small],
      [string(), fc.string()],
    ] as const) {
      await holds<unknown>(first, codec, value, (values) => [values[0]]);
      await holds<unknown>(last, codec, value, (values) => [values.at(-1)]);
    }
  });

  test("distinct and countDistinct", async () => {
    await holds(distinct, int(), small, (values) => [...new Set(values)]);
    await holds(countDistinct, int(), small, (values) => [new Set(values).size]);
    const pair = fc.tuple(fc.constantFrom("a", "b", "é"), small);
    const textsOf = (values: unknown[]) => [...new Set(values.map((v) => JSON.stringify(v)))];
    await holds(distinct, tuple(string(), int()), pair, (values) =>
      textsOf(values).map((v) => JSON.parse(v)),
    );
  });

  test("topN", async () => {
    await holds(topN(3), int(), small, (values) => values.toSorted((a, b) => b - a).slice(0, 3));
    const pair = fc.tuple(fc.constantFrom("a", "b", "c"), small);
    await holds(
      topN(4, ([, n]: [string, number]) => n),
      tuple(string(), int()),
      pair,
      (values) => values.toSorted((a, b) => b[1] - a[1] || (a[0] < b[0] ? -1 : 1)).slice(0, 4),
    );
  });

  test("quantile", async () => {
    const shares = [0, 0.1, 0.5, 0.9, 1];
    const at = (values: number[], share: number): number => {
      const sorted = values.toSorted((a, b) => a - b);
      const rank = share * (values.length - 1);
      const [below, above] = [sorted[Math.floor(rank)]!, sorted[Math.ceil(rank)]!];
      const part = rank - Math.floor(rank);
      return (below === above ? below : below * (1 - part) + above * part) + 0;
    };
    await holds(quantile(shares), float(), finite, (values) => [shares.map((q) => at(values, q))]);
    await holds(quantile(0.5), int(), small, (values) => [at(values, 0.5)]);
  });

  test("quantile with an error is the same for every grouping, and within the error", async () => {
    const positive = fc.double({ min: 1e-300, max: 1e300, noNaN: true });
    for (const error of [0.3, 0.01, 0.0001]) {
      await fc.assert(
        fc.property(
          fc.array(fc.oneof(positive, fc.double({ min: 1, max: 1.1, noNaN: true })), {
            minLength: 1,
            maxLength: 80,
          }),
          cuts,
          (values, sizes) => {
            const [exact] = resultsOf(quantile(0.5), float(), values, []) as [number];
            const [near] = resultsOf(quantile(0.5, { error }), float(), values, sizes);
            expect(near).toEqual(resultsOf(quantile(0.5, { error }), float(), values, [])[0]);
            expect(Math.abs((near as number) - exact)).toBeLessThanOrEqual(error * exact);
          },
        ),
        { seed: 7, numRuns: 100 },
      );
    }
  });

  test("a user-defined aggregate", async () => {
    const spread = aggregate({
      state: tuple(int(), int()),
      start: (value: number) => [value, value],
      combine: (a, b) => [Math.min(a[0], b[0]), Math.max(a[1], b[1])],
      finish: ([lowest, highest]) => `${highest - lowest}`,
      result: string(),
    });
    await holds(spread, int(), small, (values) => [`${Math.max(...values) - Math.min(...values)}`]);
  });
});

describe("a quantile of many values", () => {
  it("is exact", () => {
    const values = Array.from({ length: 100_000 }, (_, i) => ((i * 7919) % 100_000) / 8);
    const [result] = resultsOf(quantile([0.25, 0.5]), float(), values, [9000]);
    expect(result).toEqual([24_999.75 / 8, 49_999.5 / 8]);
  });
});

describe("NaN and infinities", () => {
  const nan = float({ nan: true });

  it.each([
    ["average", average],
    ["quantile", quantile(0.5)],
  ])("make the %s what they are", (_name, reduce) => {
    expect(resultsOf(reduce, nan, [1, Number.NaN, 2], [2])).toEqual([Number.NaN]);
    expect(resultsOf(reduce, nan, [Number.POSITIVE_INFINITY, 5], [1, 2])).toEqual([
      Number.POSITIVE_INFINITY,
    ]);
  });
});

describe("a job", () => {
  const lines = { input: ["oslo 1", "rome 3", "oslo 2"] };

  it("takes topN with a number from its params", async () => {
    const job = defineJob({
      params: {
        "~standard": {
          version: 1,
          vendor: "test",
          validate: (value: unknown) => ({ value: value as { n: number } }),
        },
      },
      input: text(),
      intermediate: { key: nothing(), value: string() },
      map: (_position, line, emit) => emit(undefined, line),
      reduce: topN(({ n }) => n),
    });
    const { output } = await testJob(job, { ...lines, params: { n: 2 } });
    expect(output.map(([, line]) => line)).toEqual(["rome 3", "oslo 2"]);
    await expect(testJob(job, { ...lines, params: { n: 0 } })).rejects.toThrow(
      "topN() takes an integer from 1 to 100,000",
    );
  });

  const job = { input: text(), intermediate: { key: string(), value: string() }, map() {} };

  it("may also name its aggregate as the combiner", () => {
    expect(() => defineJob({ ...job, combine: count, reduce: count })).not.toThrow();
    expect(() => defineJob({ ...job, combine: distinct, reduce: countDistinct })).toThrow(
      '"reduce" is countDistinct, which has its own combiner. Leave out "combine".',
    );
    expect(() => defineJob({ ...job, combine: count, reduce: () => undefined })).toThrow(
      '"combine" is count, which works only together with the same "reduce".',
    );
    expect(() => defineJob({ ...job, combine: distinct, reduce: () => undefined })).not.toThrow();
  });

  it("is refused if an aggregate of numbers gets other values", () => {
    expect(() => defineJob({ ...job, reduce: average as never })).toThrow(
      '"reduce" is average, which takes numbers; the values are string().',
    );
  });

  it("names the record whose value is invalid for an average", async () => {
    const sums = defineJob({
      input: text(),
      intermediate: { key: string(), value: float() },
      map: (_position, line, emit) => emit("all", Number(line)),
      reduce: average,
    });
    await expect(testJob(sums, { input: ["1", "1.7e308"] })).rejects.toThrow(
      "average cannot carry 1.7e+308 (a number). It adds numbers up to 1e292.",
    );
    await expect(testJob(sums, { input: ["x"] })).rejects.toThrow("float() cannot carry NaN");
  });
});
