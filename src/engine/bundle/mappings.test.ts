import { encode, type SourceMapSegment } from "@jridgewell/sourcemap-codec";
import * as fc from "fast-check";
import { expect, test } from "vitest";
import { Mappings, withCheckpoints } from "./mappings.ts";

test("Mappings finds what was encoded, in any order of questions", async () => {
  const segment = fc.tuple(fc.nat(40), fc.nat(3), fc.nat(100_000), fc.nat(300));
  const line = fc.array(segment).map((all) => all.sort(([a], [b]) => a - b) as SourceMapSegment[]);
  const questions = fc.array(fc.tuple(fc.nat(12), fc.nat(50)), { minLength: 5 });
  await fc.assert(
    fc.property(fc.array(line), questions, (lines, asked) => {
      const mappings = new Mappings({ mappings: encode(lines) });
      for (const [at, column] of asked)
        expect(mappings.originOf(at, column)).toEqual(
          lines[at]?.findLast(([start]) => start <= column)?.slice(1),
        );
    }),
  );
});

test("Mappings reads nothing before the last checkpoint", () => {
  const lines = Array.from({ length: 1200 }, (_, at): SourceMapSegment[] => [[0, at % 3, at, 7]]);
  const map = withCheckpoints({ mappings: encode(lines) });
  const mappings = new Mappings({
    ...map,
    mappings: map.mappings.replace(/^.{100}/, ";".repeat(100)),
  });
  expect([500, 1199, 1200].map((at) => mappings.originOf(at, 0))).toEqual([
    [2, 500, 7],
    [2, 1199, 7],
    undefined,
  ]);
});
