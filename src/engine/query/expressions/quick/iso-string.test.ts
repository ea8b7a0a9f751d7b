import * as fc from "fast-check";
import { expect, test } from "vitest";
import { isoString } from "./iso-string.ts";

test("isoString gives what the method gives, and fails where that does", async () => {
  const near = fc.date({ min: new Date(-3e8), max: new Date(3e8), noInvalidDate: true });
  await fc.assert(
    fc.property(fc.oneof(fc.date({ noInvalidDate: true }), fc.noBias(near)), (date) => {
      expect(isoString(date)).toBe(date.toISOString());
    }),
    { numRuns: 2000 },
  );
  expect(() => isoString(new Date(Number.NaN))).toThrow(RangeError);
  expect(isoString(Object.assign(new Date(0), { toISOString: () => "own" }))).toBe("own");
});
