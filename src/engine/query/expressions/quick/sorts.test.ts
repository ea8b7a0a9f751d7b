import * as fc from "fast-check";
import { expect, test, vi } from "vitest";
import { quickSortedBy } from "./sorts.ts";

const key = fc.oneof(fc.integer({ min: -3, max: 3 }), fc.double({ noNaN: true }), fc.constant(-0));
const itemsOf = (keys: readonly unknown[]) => keys.map((n, at) => ({ at, of: { n: n as number } }));

test.each([1, -1])(
  "quickSortedBy sorts numbers as a comparator with the sign %i does",
  async (sign) => {
    const lengths = [16, 17, 33, 65_535, 65_536];
    const examples = lengths.map((length) => [Array.from({ length }, (_, at) => (at * at) % 1009)]);
    await fc.assert(
      fc.property(fc.array(key, { maxLength: 300, size: "max" }), (keys) => {
        const items = itemsOf(keys);
        const expected = items.toSorted((a, b) => sign * (a.of.n - b.of.n));
        using standard = vi.spyOn(items, "toSorted");
        const found = quickSortedBy(items, sign, "value", "of", "n");
        expect(found.map(({ at }) => at).join()).toBe(expected.map(({ at }) => at).join());
        expect(standard).not.toHaveBeenCalled();
      }),
      { examples: examples as [number[]][] },
    );
  },
);

test.each([Number.NaN, undefined, "7"])("it leaves a list with %o to the comparator", (odd) => {
  const items = itemsOf(Array.from({ length: 40 }, (_, at) => (at === 30 ? odd : (at * 7) % 11)));
  const expected = items.toSorted((a, b) => a.of.n - b.of.n);
  expect(quickSortedBy(items, 1, "value", "of", "n")).toEqual(expected);
});
