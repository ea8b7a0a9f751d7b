import { join } from "node:path";
import process from "node:process";
import * as fc from "fast-check";
import { describe, expect, it } from "vitest";
import { anyKey, sorted, temporaryFolder } from "../../../../test/support/shuffle-model.ts";
import { int } from "../../../api/codec/int.ts";
import { ByteReader, ByteWriter } from "../../../base/bytes/bytes.ts";
import { type MemoryArea, SlotMemory } from "../../../kernels/slot-memory.ts";
import { BatchedMerge } from "../merge/batched-merge.ts";
import { PLACE_WORDS } from "../record-batches.ts";
import { RunWriter } from "../run-file/run-writer.ts";
import { FoldedBatches } from "./folded-batches.ts";

type Amount = readonly [key: Buffer, value: number];

const folder = temporaryFolder();
const memory = new SlotMemory(1 << 20);
const start = memory.arenaOffset;
const area: MemoryArea = { memory, start, end: start + memory.lengthBytes };

const OPERATIONS = {
  sum: (a: number, b: number) => a + b,
  min: (a: number, b: number) => Math.min(a, b),
  max: (a: number, b: number) => Math.max(a, b),
};

function mergeOf(lists: readonly (readonly Amount[])[]): BatchedMerge {
  const regions = lists.map((list, i) => {
    const run = new RunWriter(join(folder, `run-${i}`), 200);
    const records = list.map(([key, value]) => {
      const writer = new ByteWriter();
      int().writeLast(writer, value);
      return { key, value: Buffer.from(writer.written()) };
    });
    for (const { key, value } of sorted(records)) {
      run.write(key, 0, key.length, value, 0, value.length);
    }
    const region = run.endRegion();
    return { path: run.finish().path, ...region };
  });
  return BatchedMerge.of(regions, area)!;
}

function fold(lists: readonly (readonly Amount[])[], operation: keyof typeof OPERATIONS): string[] {
  const merge = mergeOf(lists);
  const folded = new FoldedBatches(merge, operation, int());
  const results: string[] = [];
  for (let count = folded.nextBatch(); count > 0; count = folded.nextBatch()) {
    expect(folded.keys).toBe(count);
    for (let i = 0; i < count; i++) {
      const place = folded.first + i * PLACE_WORDS;
      const [keyStart, keyEnd, valueStart, valueEnd] = folded.places.subarray(place, place + 4);
      const value = int().readLast(new ByteReader(folded.bytes, valueStart, valueEnd));
      results.push(`${folded.bytes.toString("latin1", keyStart, keyEnd)}=${value}`);
    }
  }
  merge.close();
  return results;
}

describe.runIf(process.env.SHEAF_KERNELS !== "off")("folding batches", () => {
  it("returns for each key the result of folding its values one by one", async () => {
    const value = fc.oneof(fc.integer(), fc.integer({ min: -300, max: 300 }), fc.constant(2 ** 46));
    const list = fc.array(fc.tuple(anyKey, value), { minLength: 1, maxLength: 150 });
    const lists = fc.array(list, { minLength: 1, maxLength: 12 });
    const operation = fc.constantFrom("sum", "min", "max") as fc.Arbitrary<"sum" | "min" | "max">;
    await fc.assert(
      fc.property(lists, operation, (amounts, name) => {
        const expected = new Map<string, number>();
        for (const [key, each] of amounts.flat()) {
          const text = key.toString("latin1");
          const before = expected.get(text);
          expected.set(text, before === undefined ? each : OPERATIONS[name](before, each));
        }
        const keys = [...expected.keys()].sort();
        expect(fold(amounts, name)).toEqual(keys.map((key) => `${key}=${expected.get(key)}`));
      }),
      { numRuns: 60 },
    );
  });

  it("continues a key over many batches", () => {
    const key = Buffer.from("a key");
    const list = Array.from({ length: 5000 }, (): Amount => [key, 7]);
    expect(fold([list, list, [[Buffer.from("b"), 1]]], "sum")).toEqual(["a key=70000", "b=1"]);
  });

  it("refuses an inexact sum, and names the key", () => {
    const large = (key: string): Amount => [Buffer.from(key), Number.MAX_SAFE_INTEGER];
    const merge = mergeOf([
      [large("a"), large("b")],
      [large("b"), large("c")],
    ]);
    const folded = new FoldedBatches(merge, "sum", int());
    expect(folded.nextBatch()).toBe(1);
    expect(() => folded.nextBatch()).toThrow("int() cannot");
    const { keyBytes, keyStart, keyEnd } = folded.key;
    expect(keyBytes.toString("latin1", keyStart, keyEnd)).toBe("b");
    merge.close();
  });
});
