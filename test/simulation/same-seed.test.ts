/** A few seeds of the simulator: none fails, and a seed that is repeated runs the same way. */

import { expect, it } from "vitest";
import { simulate } from "./simulation.ts";

it("a simulated cluster runs the same way with the same seed, and another way with another", async () => {
  const hashes = new Set<unknown>();
  for (const seed of [3, 17, 40]) {
    const first = await simulate(seed);
    const second = await simulate(seed, { keepsLines: true });
    expect(first.problem).toBeUndefined();
    expect([second.hash, second.events]).toEqual([first.hash, first.events]);
    hashes.add(first.hash);
  }
  expect(hashes.size).toBe(3);
});
