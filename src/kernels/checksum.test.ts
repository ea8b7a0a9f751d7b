import { crc32 } from "node:zlib";
import * as fc from "fast-check";
import { expect, test } from "vitest";
import { checksumOfBlock } from "./checksum.ts";
import { borrowSlotMemory, returnSlotMemory } from "./slot-memory.ts";

test("checksumOfBlock equals zlib's CRC-32, for any place, length and earlier checksum", async () => {
  const memory = borrowSlotMemory(1024 * 1024);
  const { block } = memory;
  for (let i = 0; i < block.length; i++) block[i] = crc32(String(i));
  // Around the shortest block for the kernel, and around the ends of its rounds.
  const lengths = fc.oneof(
    fc.integer({ min: 1, max: 200_000 }),
    ...[2048, 17_584, 33_968].map((at) => fc.integer({ min: at - 40, max: at + 40 })),
  );
  const checksums = fc.integer({ min: 0, max: 0xffffffff });
  await fc.assert(
    fc.property(fc.nat(1000), lengths, checksums, (start, length, before) => {
      const bytes = block.subarray(start, start + length);
      const expected = crc32(bytes, before);
      expect(checksumOfBlock(bytes, before)).toBe(expected);
      expect(checksumOfBlock(Buffer.from(bytes), before)).toBe(expected);
    }),
    { numRuns: 2000, seed: 21 },
  );
  returnSlotMemory(memory);
});
