import * as fc from "fast-check";
import { expect, test } from "vitest";
import { fixedNumber, fixedString } from "./fixed-string.ts";

test("fixedString and fixedNumber equal toFixed, also at halves", async () => {
  const near = fc.tuple(fc.integer(), fc.nat(6)).map(([n, scale]) => (5 * n) / 10 ** scale);
  await fc.assert(
    fc.property(
      fc.oneof(near, fc.double()),
      fc.constantFrom(0, 1, 2, 3, 4, 1.5, Number.NaN),
      (value, digits) => {
        const text = value.toFixed(digits);
        expect([fixedString(value, digits), fixedNumber(value, digits)]).toEqual([
          text,
          Number(text),
        ]);
      },
    ),
    { numRuns: 3000 },
  );
});
