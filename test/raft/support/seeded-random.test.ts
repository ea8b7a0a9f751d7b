import { describe, expect, it } from "vitest";
import { seededRandom } from "./seeded-random.ts";

const draws = (seed: number, count: number): readonly number[] => {
  const random = seededRandom(seed);
  return Array.from({ length: count }, () => random());
};

describe("seededRandom", () => {
  it("returns the same numbers for the same seed, and others for another seed", () => {
    expect(draws(1, 5)).toEqual(draws(1, 5));
    expect(draws(1, 5)).not.toEqual(draws(2, 5));
  });

  it("spreads them over [0, 1)", () => {
    const numbers = draws(3, 10_000);
    const tenths = new Map<number, number>();
    for (const number of numbers) {
      const tenth = Math.floor(number * 10);
      tenths.set(tenth, (tenths.get(tenth) ?? 0) + 1);
    }
    expect([...tenths.keys()].sort()).toEqual([0, 1, 2, 3, 4, 5, 6, 7, 8, 9]);
    expect(Math.min(...tenths.values())).toBeGreaterThan(850);
  });
});
