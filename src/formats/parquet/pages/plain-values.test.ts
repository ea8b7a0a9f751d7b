import fc from "fast-check";
import { expect, test } from "vitest";
import { asciiTexts, safeIntegers } from "./plain-values.ts";

test("safeIntegers gives each number exactly, or none", () => {
  const near = fc
    .tuple(fc.constantFrom(0n, 2n ** 31n, 2n ** 32n, 2n ** 53n), fc.bigInt(-2n, 2n), fc.boolean())
    .map(([edge, step, isNegative]) => (isNegative ? step - edge : step + edge));
  fc.assert(
    fc.property(fc.array(near, { maxLength: 3 }), (values) => {
      const numbers = safeIntegers(BigInt64Array.from(values), new Int32Array(values.length));
      const expected = values.map(Number);
      const areSafe = expected.every(Number.isSafeInteger);
      expect(numbers && [...numbers]).toEqual(areSafe ? expected : undefined);
    }),
    { numRuns: 500, seed: 5 },
  );
});

test("asciiTexts leaves other texts, and a page that is cut, to hyparquet", () => {
  const page = Buffer.from("\x02\0\0\0ab\0\0\0\0\x01\0\0\0c");
  expect(asciiTexts(page, 3)).toEqual(["ab", "", "c"]);
  expect(asciiTexts(page, 4)).toBeUndefined();
  expect(asciiTexts(page.subarray(0, -1), 3)).toBeUndefined();
  expect(asciiTexts(Buffer.from("\x02\0\0\0é"), 1)).toBeUndefined();
});
