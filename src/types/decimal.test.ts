import fc from "fast-check";
import { expect, test } from "vitest";
import { decimalOf } from "./decimal.ts";

test("decimalOf gives a number the digits and the scale of its text", () => {
  const short = fc
    .tuple(fc.maxSafeInteger(), fc.integer({ min: 2, max: 17 }), fc.nat(20))
    .map(([digits, length, scale]) => Number(`${String(digits).slice(0, length)}e-${scale}`));
  for (const value of fc.sample(fc.oneof(fc.noBias(short), fc.double()), 5000))
    expect(decimalOf(value)).toEqual(decimalOf(String(value)));
});
