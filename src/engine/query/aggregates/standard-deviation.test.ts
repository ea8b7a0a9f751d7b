import * as fc from "fast-check";
import { expect, test } from "vitest";
import { ExactSum } from "../../../api/aggregates/exact-sum.ts";
import { sumOf } from "./standard-deviation.ts";

test("sumOf rounds as ExactSum does, also at ties and where terms cancel out", async () => {
  const term = fc
    .tuple(
      fc.integer({ min: -3, max: 3 }),
      fc.constantFrom(0, -52, -53, -54, -106, -160, -1074, 900),
    )
    .map(([digits, power]) => digits * 2 ** power);
  await fc.assert(
    fc.property(fc.array(fc.oneof(term, term, fc.double({ min: -9, max: 9 }))), (terms) => {
      const exact = new ExactSum();
      for (const it of terms) exact.add(it);
      expect(sumOf(Float64Array.from(terms), terms.length)).toBe(exact.total + 0);
    }),
    { numRuns: 5000 },
  );
});
