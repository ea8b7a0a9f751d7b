import fc from "fast-check";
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

describe("TextSearch", () => {
  let memory: SlotMemory;
  afterEach(() => returnSlotMemory(memory));

  const compare = (content: string, wanted: readonly string[]): [number[], number[]] => {
    memory = borrowSlotMemory(16 * MIB);
    const end = START + memory.block.write(content, START);
    // No text stands across the end.
    memory.block.fill(0, end, end + 64);
    const encoded = wanted.map((text) => Buffer.from(text));
    const plain = places(new TextSearch(encoded), Buffer.from(memory.block.subarray(0, end)), end);
    return [places(new TextSearch(encoded), memory.block, end), plain];
  };

  test("finds the same positions in the slot's memory and in other memory", () => {
    fc.assert(
      fc.property(some({ maxLength: 300 }), texts(3), (content, wanted) => {
        const [found, plain] = compare(content, wanted);
        expect(found).toEqual(plain);
        returnSlotMemory(memory);
      }),
      { numRuns: 1000, seed: 21 },
    );
  });

  test("may find too many positions for long texts, but misses none", () => {
    let count = 0;
    fc.assert(
      fc.property(some({ maxLength: 300 }), texts(12), (content, wanted) => {
        const [found, plain] = compare(`${content}${wanted.join("")}${content}`, wanted);
        expect(found).toEqual(expect.arrayContaining(plain));
        count += plain.length;
        returnSlotMemory(memory);
      }),
      { numRuns: 500, seed: 21 },
    );
    expect(count).toBeGreaterThan(500);
  });

  test("reports if it is slower than a test of each line", () => {
    memory = borrowSlotMemory(16 * MIB);
    const many = new TextSearch(["a", "b", "c", "d", "e"].map((text) => Buffer.from(text)));
    expect(many.enterBlock(memory.block, 0, 100)).toBe(process.env.SHEAF_KERNELS !== "off");
    expect(many.enterBlock(Buffer.alloc(100), 0, 100)).toBe(false);
  });
});

test("ByteSearch finds the first place of a byte, and none outside its range", () => {
  const memory = borrowSlotMemory(16 * MIB);
  const places = fc.nat(300);
  fc.assert(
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
