import * as fc from "fast-check";
import { expect, test } from "vitest";
import { kernelOf, PageMemory, Room } from "./page-memory.ts";
import { isSwitchedOff } from "./slot-memory.ts";

test.skipIf(isSwitchedOff())("fromInt64 converts just the integers that are safe", async () => {
  const memory = new PageMemory();
  const [input, output] = [new Room(memory), new Room(memory)];
  const edge = fc
    .tuple(fc.constantFrom(0n, 51n, 52n, 53n, 62n, 63n), fc.bigInt(-2n, 2n), fc.boolean())
    .map(([bits, more, isNegative]) => (isNegative ? -1n : 1n) * ((1n << bits) + more));
  const usual = fc.array(fc.bigInt(0n, 2n ** 51n - 1n));
  await fc.assert(
    fc.property(usual, edge, usual, fc.boolean(), (before, odd, after, isSigned) => {
      const all = [...before, odd, ...after];
      const stored = isSigned ? BigInt64Array.from(all) : BigUint64Array.from(all);
      const expected = [...stored].map(Number);
      const [from, to] = [input.copyOf(stored), output.float64s(all.length)];
      const fit = kernelOf(from, to)!.fromInt64(
        from.byteOffset,
        to.byteOffset,
        to.length,
        isSigned,
      );
      expect(fit === 1 && [...to]).toEqual(expected.every(Number.isSafeInteger) && expected);
    }),
    { numRuns: 1000 },
  );
});
