import * as fc from "fast-check";
import { expect, test } from "vitest";
import { topN } from "./top-n.ts";

function selected<V>(n: number, values: readonly V[], by: (value: V) => number): V[] {
  const found: V[] = [];
  topN(n, by).reduce("key", values, (value) => found.push(value));
  return found;
}

test("topN gives the first values of a stable sort", async () => {
  const ranks = fc.array(fc.integer({ min: 0, max: 9 }), { maxLength: 200, size: "max" });
  const property = fc.property(fc.integer({ min: 1, max: 40 }), ranks, (n, all) => {
    const values = all.map((rank, index) => ({ rank, index }));
    const sorted = values.toSorted((a, b) => b.rank - a.rank);
    expect(selected(n, values, ({ rank }) => rank)).toEqual(sorted.slice(0, n));
  });
  await fc.assert(property, { seed: 1 });
});

test("topN of many rising values ends at once", { timeout: 20_000 }, () => {
  const values = Array.from({ length: 1_000_000 }, (_, index) => index);
  const found = selected(100_000, values, (value) => value);
  expect([found.length, found[0], found.at(-1)]).toEqual([100_000, 999_999, 900_000]);
});
