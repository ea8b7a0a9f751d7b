import * as fc from "fast-check";
import { expect, onTestFinished, test } from "vitest";
import { borrowSlotMemory, returnSlotMemory } from "../../kernels/slot-memory.ts";
import { countLines, KeyedLines } from "./keyed-lines.ts";

test("KeyedLines: finds the keys that split() finds, with the kernel and without", async () => {
  const memory = borrowSlotMemory(1024 * 1024);
  onTestFinished(() => returnSlotMemory(memory));
  // The kernel looks at 64 bytes at a time, so keys and values must also be longer than that.
  const line = fc.string({ unit: fc.constantFrom("a", "\t", ":", "\xff", "b".repeat(63)) });
  const key = fc.record({
    separator: fc.constantFrom("\t", "\t", "::"),
    fields: fc.constantFrom(1, 1, 2, 3),
  });
  await fc.assert(
    fc.property(fc.array(line), key, fc.boolean(), (texts, { separator, fields }, hasMemory) => {
      const lines = new KeyedLines({ separator, fields }, hasMemory ? memory : undefined);
      const block = Buffer.from(texts.map((text) => `${text}\n`).join(""), "latin1");
      lines.find(block);
      const { bytes, start, ends } = lines;
      const startOf = (index: number) => (index === 0 ? start : ends[2 * index - 1]! + 1);
      expect(texts.map((_, at) => bytes.toString("latin1", startOf(at), ends[2 * at]))).toEqual(
        texts.map((text) => text.split(separator).slice(0, fields).join(separator)),
      );
      expect(ends.length).toBe(2 * texts.length);
      expect(countLines(bytes.subarray(start, start + block.length))).toBe(texts.length);
    }),
    { numRuns: 500 },
  );
});

test("KeyedLines.hash: is the same with the kernel and without", async () => {
  const memory = borrowSlotMemory(1024 * 1024);
  onTestFinished(() => returnSlotMemory(memory));
  await fc.assert(
    fc.property(fc.uint8Array({ maxLength: 100, size: "max" }), fc.integer(), (bytes, seed) => {
      const [one, other] = [memory, undefined].map((where) => {
        const lines = new KeyedLines({ separator: "\t", fields: 1 }, where);
        lines.find(Buffer.from([...bytes, 0x0a]));
        return lines.hash(lines.start, lines.start + bytes.length, seed);
      });
      expect(one).toBe(other);
    }),
    { numRuns: 500 },
  );
});
