import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import process from "node:process";
import { crc32 } from "node:zlib";
import * as fc from "fast-check";
import { describe, expect, it } from "vitest";
import {
  anyRecords,
  type Encoded,
  encoded,
  readAll,
  shown,
  sorted,
  temporaryFolder,
} from "../../../../test/support/shuffle-model.ts";
import type { RunRegion } from "../../../files/commit/region.ts";
import { type MemoryArea, SlotMemory } from "../../../kernels/slot-memory.ts";
import { RunReader } from "../run-file/run-reader.ts";
import { RunWriter } from "../run-file/run-writer.ts";
import { BatchedMerge } from "./batched-merge.ts";
import { mergeSources } from "./merge.ts";

const folder = temporaryFolder();
const memory = new SlotMemory(1 << 20);
const start = memory.arenaOffset;
const area: MemoryArea = { memory, start, end: start + memory.lengthBytes };

function writeRun(records: readonly Encoded[], name: string, blockBytes?: number): RunRegion {
  const writer = new RunWriter(join(folder, name), blockBytes);
  for (const { key, value } of records) writer.write(key, 0, key.length, value, 0, value.length);
  const region = writer.endRegion();
  return { path: writer.finish().path, ...region };
}

function errorOf(read: () => unknown): unknown {
  try {
    read();
  } catch (error) {
    return error;
  }
  return undefined;
}

describe.runIf(process.env.SHEAF_KERNELS !== "off")("merging in batches", () => {
  it("returns the same as a merge record by record", async () => {
    const runs = fc.array(anyRecords, { maxLength: 20 });
    await fc.assert(
      fc.property(
        runs,
        fc.constantFrom(20, 300, 65536),
        fc.boolean(),
        (lists, blockBytes, readsAhead) => {
          const all = lists.filter((records) => records.length > 0).map(sorted);
          const regions = all.map((records, i) => writeRun(records, `run-${i}`, blockBytes));
          const merged = BatchedMerge.of(regions, area, { readsAhead })!;
          const keys = new Set(all.flat().map(({ key }) => key.toString("latin1")));
          expect(shown(readAll(merged))).toEqual(shown(sorted(all.flat())));
          expect(merged.next()).toBe(false);
          expect(merged.bytesRead).toBe(
            regions.reduce((sum, region) => sum + region.lengthBytes, 0),
          );
          merged.close();
          const again = BatchedMerge.of(regions, area, { readsAhead })!;
          let count = 0;
          while (again.nextBatch() > 0) count += again.keys;
          expect(count).toBe(keys.size);
          again.close();
        },
      ),
      { numRuns: 60 },
    );
  });

  it("fills a batch from many blocks if it reads ahead", () => {
    const records = Array.from({ length: 9000 }, (_, i) => encoded(`${10_000 + i}`, `value ${i}`));
    const regions = [0, 1].map((i) => writeRun(records, `ahead-${i}`, 300));
    const merged = BatchedMerge.of(regions, area, { readsAhead: true })!;
    expect(shown(readAll(merged))).toEqual(shown(records.flatMap((it) => [it, it])));
    merged.close();
    const again = BatchedMerge.of(regions, area, { readsAhead: true })!;
    expect(again.nextBatch()).toBeGreaterThan(2000);
    again.close();
  });

  it("recognizes keys that are longer than a block, and those in several blocks", () => {
    const long = "long".repeat(20_000);
    const records = [
      encoded("a", "1"),
      encoded(long, "2"),
      encoded(long, "3"),
      encoded(`${long}!`, ""),
    ];
    const regions = [0, 1, 2].map((i) => writeRun(records, `long-${i}`, 40));
    const merged = BatchedMerge.of(regions, area)!;
    expect(shown(readAll(merged))).toEqual(shown(sorted([...records, ...records, ...records])));
    merged.close();
  });

  it("is not used for blocks that do not fit into the memory", () => {
    const region = writeRun([encoded("a", "v".repeat(300_000))], "large");
    expect(BatchedMerge.of([region], area)).toBeDefined();
    expect(BatchedMerge.of([region, region], area)).toBeUndefined();
  });

  it("reports damage like the simple reader", async () => {
    const records = Array.from({ length: 12 }, (_, i) => encoded(`key ${i >> 1}`, `value ${i}`));
    const whole = writeRun(records, "whole", 64);
    const region = writeRun(records, "damaged", 64);
    const intact = readFileSync(region.path);
    const damaged = fc.tuple(
      fc.nat(intact.length - 1),
      fc.integer({ min: 1, max: 255 }),
      fc.boolean(),
    );
    await fc.assert(
      fc.property(damaged, fc.boolean(), ([at, bits, isChecked], readsAhead) => {
        const bytes = Buffer.from(intact);
        bytes[at]! ^= bits;
        if (isChecked) writeChecksums(bytes);
        writeFileSync(region.path, bytes);
        const regions = [whole, region];
        const plain = mergeSources(regions.map((each) => new RunReader(each.path, each)));
        const expected = errorOf(() => readAll(plain));
        plain.close();
        const merged = BatchedMerge.of(regions, area, { readsAhead })!;
        const error = errorOf(() => readAll(merged));
        merged.close();
        expect(String(error)).toBe(String(expected));
      }),
      { numRuns: 300 },
    );
  });
});

/** Corrects the checksums of all blocks that the lengths still lead to. */
function writeChecksums(run: Buffer): void {
  for (let at = 0; at + 8 < run.length;) {
    const end = at + 8 + run.readUInt32LE(at);
    if (end > run.length) return;
    run.writeUInt32LE(crc32(run.subarray(at + 8, end)), at + 4);
    at = end;
  }
}
