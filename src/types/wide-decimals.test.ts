import * as fc from "fast-check";
import { expect, test } from "vitest";
import { haveDigits, readBigEndian, splitBigEndian, writeBigEndian } from "./wide-decimals.ts";

const integersOf = (widthMax: number) =>
  fc.integer({ min: 1, max: widthMax }).chain((width) => {
    const end = 2n ** BigInt(8 * width - 1);
    return fc.record({ width: fc.constant(width), whole: fc.bigInt(-end, end - 1n) });
  });

/** With a byte before and after it. */
function bytesOf(whole: bigint, width: number): Buffer {
  const digits = BigInt.asUintN(8 * width, whole).toString(16);
  return Buffer.from(`a5${digits.padStart(2 * width, "0")}5a`, "hex");
}

test("reads and writes integers of any width", async () => {
  await fc.assert(
    fc.property(integersOf(70), ({ width, whole }) => {
      const [bytes, written] = [bytesOf(whole, width), bytesOf(-1n, width)];
      writeBigEndian(whole, written, 1, 1 + width);
      expect(written).toEqual(bytes);
      expect(readBigEndian(bytes, 1, 1 + width)).toBe(whole);
    }),
    { numRuns: 1000 },
  );
  expect(readBigEndian(Uint8Array.of(0xff), 0, 0)).toBe(0n);
});

test("splits an integer into doubles that add up to it", async () => {
  await fc.assert(
    fc.property(integersOf(16), ({ width, whole }) => {
      const parts = [0, 1, 2].map(() => new Float64Array(1));
      splitBigEndian(bytesOf(whole, width), 1, 1 + width, parts, 0);
      expect(parts.reduce((sum, [part]) => sum + BigInt(part!), 0n)).toBe(whole);
    }),
    { numRuns: 1000 },
  );
});

test.each([1n, -1n])("finds an integer of the sign %i with too many digits", (sign) => {
  const fits = (whole: bigint) => haveDigits(bytesOf(sign * whole, 16).subarray(1, -1), 16, 20);
  expect([1n, 10n ** 19n, 10n ** 20n, 10n ** 38n].map(fits)).toEqual([true, true, false, false]);
});
