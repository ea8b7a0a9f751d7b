import * as fc from "fast-check";
import { describe, expect, it } from "vitest";
import { anyKey, readAll } from "../../../../test/support/shuffle-model.ts";
import { viewOf } from "../../../base/bytes/byte-views.ts";
import type { ByteWriter } from "../../../base/bytes/bytes.ts";
import { hashBytes } from "../../../base/bytes/hash.ts";
import { hashOfLong } from "../../../base/bytes/key-hash.ts";
import { SlotMemory } from "../../../kernels/slot-memory.ts";
import { type FoldOperation, foldFunction } from "../combine-option.ts";
import { hashPartitionOf } from "../partition-of.ts";
import { CombinedRecords } from "./combined-records.ts";
import { NumberTable } from "./number-table.ts";
import type { SortedRecords } from "./sorted-records.ts";

function writeValue(writer: ByteWriter, value: number): void {
  writer.writeText(String(value));
}

function combinerOf(bytes: number, fold: FoldOperation = "sum"): NumberTable {
  return new NumberTable(new SlotMemory(bytes), fold);
}

function add(combiner: NumberTable, key: Buffer, amount: number): boolean {
  return combiner.add(key, 0, key.length, amount);
}

function entriesOf(totals: SortedRecords, partition: number): [string, number][] {
  return readAll(new CombinedRecords(totals, writeValue).source(partition)).map(
    ({ key, value }) => [key.toString("latin1"), Number(value.toString())],
  );
}

/** The expected result: combined in a Map, and sorted by bytes. */
function expectedEntries(
  amounts: readonly (readonly [Buffer, number])[],
  fold: FoldOperation,
): [string, number][] {
  const of = foldFunction(fold);
  const map = new Map<string, number>();
  for (const [bytes, amount] of amounts) {
    const key = bytes.toString("latin1");
    const before = map.get(key);
    map.set(key, before === undefined ? amount : of(before, amount));
  }
  return [...map].sort(([a], [b]) => (a < b ? -1 : 1));
}

const partitionOf = (key: string, partitions: number) => {
  return (hashBytes(Buffer.from(key, "latin1"), 0, key.length) >>> 0) % partitions;
};

describe("the hash table of a combiner", () => {
  const folds: FoldOperation[] = ["sum", "min", "max", (a, b) => a * 2 + b];

  it("folds the numbers of each key in order, and returns the keys sorted", async () => {
    const amounts = fc.array(fc.tuple(anyKey, fc.integer({ min: -1000, max: 1000 })), {
      maxLength: 300,
    });
    await fc.assert(
      fc.property(
        fc.array(amounts, { minLength: 1, maxLength: 3 }),
        fc.integer({ min: 1, max: 50 }),
        fc.constantFrom(...folds),
        (fillings, partitions, fold) => {
          const combiner = combinerOf(1 << 18, fold);
          for (const filling of fillings) {
            combiner.clear();
            for (const [key, amount] of filling) add(combiner, key, amount);
            const expected = expectedEntries(filling, fold);
            expect(combiner.count).toBe(expected.length);
            const totals = combiner.sort(partitions, hashPartitionOf(partitions));
            for (let partition = 0; partition < partitions; partition++) {
              expect(entriesOf(totals, partition)).toEqual(
                expected.filter(([key]) => partitionOf(key, partitions) === partition),
              );
            }
          }
        },
      ),
      { numRuns: 100 },
    );
  });

  it("distinguishes keys with equal hashes, also when the table grows", () => {
    const combiner = combinerOf(1 << 20);
    const amounts: [Buffer, number][] = [];
    // All keys have one of a few places at both ends of the table, so that every probe sequence is
    // long and wraps around.
    const keys: Buffer[] = [];
    for (let i = 0; keys.length < 1500; i++) {
      const key = Buffer.from(`the key ${i}`);
      const place = hashOfLong(viewOf(key), 0, key.length) & 0xffff;
      if (place < 400 || place >= 0x10000 - 400) keys.push(key);
    }
    // In descending order, so that a key often comes after a longer one that begins with it.
    for (let i = 3000; i > 0; i--) amounts.push([keys[i % 1500]!, i]);
    for (const [key, amount] of amounts) expect(add(combiner, key, amount)).toBe(true);
    const totals = combiner.sort(1, undefined);
    expect(entriesOf(totals, 0)).toEqual(expectedEntries(amounts, "sum"));
  });

  it("grows from small to many keys without losing a number", () => {
    const combiner = combinerOf(1 << 23);
    const amounts: [Buffer, number][] = [];
    for (let i = 0; i < 100_000; i++) amounts.push([Buffer.from(String((i * 7919) % 60_000)), i]);
    for (const [key, amount] of amounts) add(combiner, key, amount);
    const totals = combiner.sort(3, hashPartitionOf(3));
    const entries = [0, 1, 2].flatMap((partition) => entriesOf(totals, partition));
    const text = (pairs: [string, number][]) => pairs.map(String).sort().join(" ");
    expect(text(entries)).toBe(text(expectedEntries(amounts, "sum")));
  });

  it("refuses a key that does not fit without any change, and still folds existing keys", async () => {
    await fc.assert(
      fc.property(
        fc.integer({ min: 512, max: 8000 }),
        fc.iterator(anyKey, { minLength: Infinity }),
        fc.boolean(),
        (bytes, keys, again) => {
          const combiner = combinerOf(bytes);
          if (again) {
            while (add(combiner, keys.next().value as Buffer, 1));
            combiner.clear();
          }
          const taken: [Buffer, number][] = [];
          for (let unique = 0; ; unique++) {
            const key = Buffer.concat([keys.next().value as Buffer, Buffer.from(String(unique))]);
            if (!add(combiner, key, unique)) break;
            taken.push([key, unique]);
          }
          for (const [key] of [...taken]) {
            expect(add(combiner, key, 5)).toBe(true);
            taken.push([key, 5]);
          }
          const totals = combiner.sort(1, undefined);
          expect(entriesOf(totals, 0)).toEqual(expectedEntries(taken, "sum"));
        },
      ),
      { numRuns: 50 },
    );
  });

  it("has room for a large key after many small ones", () => {
    const bytes = 82_000;
    const combiner = combinerOf(bytes);
    let count = 0;
    while (add(combiner, Buffer.from([count >> 8, count & 255]), 1)) count++;
    // So many that the table has grown to 4096 slots, which are four fifths of the memory.
    expect(count).toBeGreaterThan(2048 * 0.6);
    combiner.clear();
    expect(add(combiner, Buffer.alloc((bytes * 2) / 7), 1)).toBe(true);
  });

  it("partitions by a given function of the key", () => {
    const combiner = combinerOf(1 << 16);
    for (const key of ["b", "a", "c", "b"]) add(combiner, Buffer.from(key), 1);
    const totals = combiner.sort(2, (bytes, start) => (bytes[start] === 0x62 ? 1 : 0));
    expect(entriesOf(totals, 0)).toEqual([
      ["a", 1],
      ["c", 1],
    ]);
    expect(entriesOf(totals, 1)).toEqual([["b", 2]]);
  });
});
