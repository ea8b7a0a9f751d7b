import * as fc from "fast-check";
import { afterEach, describe, expect, test } from "vitest";
import { borrowSlotMemory, returnSlotMemory, type SlotMemory } from "./slot-memory.ts";
import { ByteSearch, TEXTS_MAX, TextSearch } from "./text-search.ts";

const MIB = 1024 * 1024;
const START = 3;

/** Few characters, so that parts of the texts are everywhere. */
const some = (lengths: { minLength?: number; maxLength: number }) =>
  fc.string({ unit: fc.constantFrom("a", "b", "q", "é", "\n"), ...lengths });
const texts = (maxLength: number) =>
  fc.array(some({ minLength: 1, maxLength }), { minLength: 1, maxLength: TEXTS_MAX });

/** All places that a search gives in `block[START, end)`. */
function places(search: TextSearch, block: Buffer, end: number): number[] {
  const found: number[] = [];
  search.enterBlock(block, START, end);
  for (let at = search.next(START); at < end; at = search.next(at + 1)) found.push(at);
  return found;
}

describe.skipIf(process.env.SHEAF_KERNELS === "off")("TextSearch", () => {
  let memory: SlotMemory;
  afterEach(() => returnSlotMemory(memory));

  test("finds a place in each occurrence of a text, and only places where one may end", async () => {
    memory = borrowSlotMemory(16 * MIB);
    const { block } = memory;
    // Another test may have left a wanted text there.
    block.fill(0, 0, START);
    let count = 0;
    await fc.assert(
      fc.property(some({ maxLength: 300 }), fc.oneof(texts(3), texts(12)), (content, wanted) => {
        const end = START + block.write(`${content}${wanted.join("")}${content}`, START);
        // No text stands across the end.
        block.fill(0, end, end + 64);
        const encoded = wanted.map((text) => Buffer.from(text));
        const found = places(new TextSearch(encoded), block, end);
        const bytes = block.toString("latin1", 0, end);
        const all = encoded.map((text) => text.toString("latin1"));
        const missed = all.flatMap((text) =>
          [...bytes.matchAll(new RegExp(`(?=${text})`, "g"))].filter(
            ({ index }) => !found.some((at) => at >= index && at < index + text.length),
          ),
        );
        // The kernel compares eight bytes of a text's end, which has at least three.
        const ends = all.flatMap((text) =>
          Array.from({ length: Math.max(1, text.length - 2) }, (_, at) => text.slice(at, at + 8)),
        );
        const wrong = found.filter((at) => !ends.some((part) => bytes.startsWith(part, at)));
        expect({ missed, wrong }).toEqual({ missed: [], wrong: [] });
        count += found.length;
      }),
      { numRuns: 1000, seed: 21 },
    );
    expect(count).toBeGreaterThan(1000);
  });

  test("searches only in the slot's memory", () => {
    memory = borrowSlotMemory(16 * MIB);
    const many = new TextSearch(["a", "b", "c", "d", "e"].map((text) => Buffer.from(text)));
    expect(many.enterBlock(memory.block, 0, 100)).toBe(true);
    expect(many.enterBlock(Buffer.alloc(100), 0, 100)).toBe(false);
  });
});

test("ByteSearch finds the first place of a byte, and none outside its range", async () => {
  const memory = borrowSlotMemory(16 * MIB);
  const places = fc.nat(300);
  await fc.assert(
    fc.property(fc.array(places, { maxLength: 4 }), places, places, (marked, from, length) => {
      const block = memory.block.fill(0, 0, 700);
      for (const at of marked) block[at] = 10;
      const to = from + length;
      const expected = Math.min(to, ...marked.filter((at) => at >= from));
      expect(new ByteSearch(block).find(10, from, to)).toBe(expected);
      expect(new ByteSearch(Buffer.from(block.subarray(0, 700))).find(10, from, to)).toBe(expected);
    }),
    { numRuns: 1000, seed: 21 },
  );
  returnSlotMemory(memory);
});
