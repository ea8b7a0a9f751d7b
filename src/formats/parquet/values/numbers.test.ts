import fc from "fast-check";
import { expect, test } from "vitest";
import { decimalText, quotients } from "./numbers.ts";

test("a decimal of up to 15 digits is the same number by division as by its text", () => {
  const digits = fc.integer({ min: 1 - 1e15, max: 1e15 - 1 });
  fc.assert(
    fc.property(digits, fc.nat(22), (unscaled, scale) => {
      const [number] = quotients([unscaled], Number(`1e${scale}`))!;
      expect(number).toBe(Number(decimalText(unscaled, scale)));
    }),
    { numRuns: 2000 },
  );
  expect(quotients([1, -1e15], 100)).toBeUndefined();
});
