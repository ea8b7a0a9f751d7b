import * as fc from "fast-check";
import { describe, expect, it, vi } from "vitest";
import { anyKey, readAll } from "../../../../test/support/shuffle-model.ts";
import { code as sortCode } from "../../../kernels/generated/sort.ts";
import { SlotMemory } from "../../../kernels/slot-memory.ts";
import { RecordBuffer } from "./record-buffer.ts";

/** The indexes of the keys in sorted order, with a kernel or without. */
function sortedIndexes(keys: readonly Buffer[], kernels: "on" | "off"): number[] {
  const [roomy, full] = [false, true].map((isFull) => sortedIn(keys, kernels, isFull));
  expect(full).toEqual(roomy);
  return roomy!;
}

/** A full buffer is sorted in place. */
function sortedIn(keys: readonly Buffer[], kernels: "on" | "off", isFull: boolean): number[] {
  vi.stubEnv("SHEAF_KERNELS", kernels);
  const memory = new SlotMemory(1 << 24);
  expect(memory.kernel(sortCode) !== undefined).toBe(kernels === "on");
  const buffer = new RecordBuffer(memory, 1, undefined);
  vi.unstubAllEnvs();
  const index = Buffer.alloc(4);
  for (const [i, key] of keys.entries()) {
    index.writeInt32LE(i);
    buffer.add(key, 0, key.length, index, 0, 4);
  }
  if (isFull) buffer.freeBytes = 0;
  return readAll(buffer.sort().source(0)).map(({ value }) => value.readInt32LE());
}

/** The expected order. */
function expectedIndexes(keys: readonly Buffer[]): number[] {
  return keys.map((_, i) => i).sort((a, b) => Buffer.compare(keys[a]!, keys[b]!));
}

/** Whole numbers below `limit` that look random and are always the same. */
function* numbers(limit: number): Generator<number, never> {
  let state = 1;
  for (;;) {
    state = (Math.imul(state, 1103515245) + 12345) >>> 0;
    yield (state >>> 8) % limit;
  }
}

function many(count: number, keyOf: (random: () => number, i: number) => string): Buffer[] {
  const source = numbers(2 ** 24);
  return Array.from({ length: count }, (_, i) => {
    return Buffer.from(
      keyOf(() => source.next().value, i),
      "latin1",
    );
  });
}

describe("sorting records", () => {
  it("orders any keys by their bytes, equal ones as they were emitted", async () => {
    await fc.assert(
      fc.property(fc.array(anyKey, { maxLength: 400 }), (keys) => {
        const expected = expectedIndexes(keys);
        expect(sortedIndexes(keys, "off")).toEqual(expected);
        expect(sortedIndexes(keys, "on")).toEqual(expected);
      }),
      { numRuns: 300 },
    );
  });

  const shapes: Record<string, Buffer[]> = {
    "random bytes": many(3000, (random) => String.fromCharCode(random() & 255, random() & 255)),
    "URLs that share long prefixes": many(3000, (random) => {
      return `https://www.example.com/articles/${random() % 30}/pages/${random() % 500}.html`;
    }),
    "few words, many times": many(3000, (random) => {
      return ["the", "there", "therefore", "a", ""][random() % 5]!;
    }),
    "one key": many(3000, () => "always the same key"),
    "sorted keys": many(3000, (_random, i) => String(i).padStart(8, "0")),
    "reversed keys": many(3000, (_random, i) => String(9999 - i).padStart(8, "0")),
    "runs of zero bytes of any length": many(1000, (random) => "\0".repeat(random() % 40)),
    "a word and then zero bytes": many(1000, (random) => `there${"\0".repeat(random() % 40)}`),
    "each a prefix of the next": many(400, (random) => "a".repeat(random() % 2000)),
    "keys of six megabytes in all that differ in the last byte": many(100, (random) => {
      return "x".repeat(60_000) + String.fromCharCode(random() & 255);
    }),
  };
  for (const [shape, keys] of Object.entries(shapes)) {
    it(`orders ${shape}`, () => {
      const expected = expectedIndexes(keys);
      expect(sortedIndexes(keys, "off")).toEqual(expected);
      expect(sortedIndexes(keys, "on")).toEqual(expected);
    });
  }
});
