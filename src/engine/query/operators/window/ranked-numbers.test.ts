import * as fc from "fast-check";
import { expect, test } from "vitest";
import { RankedNumbers } from "./ranked-numbers.ts";

test("RankedNumbers has the ranks of a sorted array, as values come and go", async () => {
  const value = fc.oneof(fc.nat(9), fc.integer(), fc.constantFrom(Infinity, -Infinity));
  const action = fc.constantFrom(...Array(40).fill("ask"), "add", "add", "remove");
  const steps = fc.array(fc.tuple(value, action, fc.nat()), { maxLength: 600, size: "max" });
  const numbers = new RankedNumbers();
  await fc.assert(
    fc.property(steps, (all) => {
      const plain: number[] = [];
      numbers.clear();
      for (const [number, what, place] of all) {
        numbers.add(number);
        plain.splice(plain.filter((it) => it < number).length, 0, number);
        if (what === "remove") numbers.remove(plain.splice(place % plain.length, 1)[0]!);
        if (what !== "ask") continue;
        const ranks = [0, place % plain.length, plain.length - 1];
        expect(ranks.map((it) => numbers.at(it))).toEqual(ranks.map((it) => plain[it]));
      }
    }),
    { seed: 1, numRuns: 60 },
  );
});
