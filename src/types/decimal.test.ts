import * as fc from "fast-check";
import { expect, test } from "vitest";
import { Decimal, decimalOf } from "./decimal.ts";

test("decimalOf gives a number the digits and the scale of its text", async () => {
  const short = fc
    .tuple(fc.maxSafeInteger(), fc.integer({ min: 2, max: 17 }), fc.nat(20))
    .map(([digits, length, scale]) => Number(`${String(digits).slice(0, length)}e-${scale}`));
  for (const value of await fc.sample(fc.oneof(fc.noBias(short), fc.double()), { numRuns: 5000 }))
    expect(decimalOf(value)).toEqual(decimalOf(String(value)));
});

test.each([
  ["1234.50", "$1,234.50"],
  ["-1.005", "-$1.01"],
  ["12345678901234567890.125", "$12,345,678,901,234,567,890.13"],
])("toLocaleString formats %s as %s", (value, text) => {
  const dollars = { style: "currency", currency: "USD" } as const;
  expect(Decimal.from(value).toLocaleString("en-US", dollars)).toBe(text);
});
