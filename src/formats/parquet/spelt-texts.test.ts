import * as fc from "fast-check";
import { expect, test } from "vitest";
import { PageMemory, Room } from "../../kernels/page-memory.ts";
import { FixedValues } from "./pages/decode-values.ts";
import { spellerOf } from "./spelt-texts.ts";
import { UnfitValue } from "./values/unfit-value.ts";
import { conversionTo, valueTypeOf } from "./values/value-types.ts";

const KINDS = ["string", "time(ms)", "time(us)", "time(ns)"] as const;

test.each([
  ["MILLIS", "INT32", 1n],
  ["MICROS", "INT64", 1000n],
  ["NANOS", "INT64", 1_000_000n],
] as const)("times of day in %s are spelt as they are converted", async (unit, type, perMs) => {
  const logical_type = { type: "TIME", unit, isAdjustedToUTC: false } as const;
  const element = { name: "at", type, logical_type };
  const day = 86_400_000n * perMs;
  const ticks = fc
    .tuple(fc.bigInt(-2n, day + 2n), fc.constantFrom(1n, 1000n, perMs, 1000n * perMs))
    .map(([count, step]) => count - (count % step));
  const room = new Room(new PageMemory());
  let spelt = 0;
  await fc.assert(
    fc.property(fc.constantFrom(...KINDS), fc.tuple(ticks, ticks, ticks), (kind, all) => {
      const words = type === "INT32" ? Int32Array.from(all, Number) : BigInt64Array.from(all);
      const stored = new FixedValues(words, all.length, { type });
      const convert = conversionTo(kind, valueTypeOf(element))!;
      const spell = spellerOf({ element } as never, convert, kind)!;
      const texts = spell(stored, 1, 3, new Int32Array(4), room);
      const expected = [1, 2].map((at) => convert(stored.at(at) as never));
      const isUnusual =
        expected.some((it) => it instanceof UnfitValue) ||
        all.slice(1).some((it) => it < 0n || it > day);
      expect(texts && [0, 1].map((at) => texts.make(at, false))).toEqual(
        isUnusual ? undefined : expected,
      );
      if (texts) spelt++;
    }),
    { numRuns: 2000 },
  );
  expect(spelt).toBeGreaterThan(500);
});
