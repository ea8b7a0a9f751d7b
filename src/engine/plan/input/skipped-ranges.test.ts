import * as fc from "fast-check";
import { expect, test } from "vitest";
import type { InputFile } from "../../../api/input.ts";
import type { ByteRange } from "../../../api/scan.ts";
import { planSplits } from "./plan-splits.ts";
import { balancedSplits, skippedRangesOf } from "./skipped-ranges.ts";

function fileOf(sizeBytes: number, index = 0, cutPoints: number[] = []): InputFile {
  const name = `${index}.parquet`;
  return {
    path: `/${name}`,
    name,
    index,
    sizeBytes,
    modifiedMs: 0,
    compression: "none",
    cutPoints,
  };
}

const cutFor = (slots: number) => (files: readonly InputFile[]) =>
  planSplits(files, {
    splittable: true,
    splitBytes: undefined,
    slots,
    splitsPerSlot: 1,
    leastBytes: 1,
    usesCutPoints: true,
  });

test("balancedSplits divides the bytes that are read, at the borders of row groups", () => {
  const file = fileOf(
    100_100,
    0,
    Array.from({ length: 99 }, (_, at) => 1000 * (at + 1)),
  );
  const splits = balancedSplits([file], new Map([[file, [[4, 80_000]]]]), cutFor(2));
  expect(splits.map(({ segments }) => segments)).toEqual([
    [{ file, start: 0, end: 90_000 }],
    [{ file, start: 90_000, end: 100_100 }],
  ]);
  expect(splits.map(({ sizeBytes }) => sizeBytes)).toEqual([90_000, 10_100]);
});

test("balancedSplits covers each byte once, in order, whatever ranges a format names", async () => {
  const offset = fc.integer({ min: -10, max: 5000 });
  const ranges = fc
    .tuple(fc.array(offset, { maxLength: 6 }), fc.boolean())
    .map(([all, isSorted]) => (isSorted ? all.sort((a, b) => a - b) : all))
    .map((all) => all.flatMap((it, at): ByteRange[] => (at % 2 ? [[all[at - 1]!, it]] : [])));
  const table = fc.array(fc.tuple(fc.integer({ min: 2500, max: 6000 }), ranges), { minLength: 1 });
  let balanced = 0;
  await fc.assert(
    fc.property(table, fc.integer({ min: 1, max: 9 }), async (all, slots) => {
      const files = all.map(([size], at) => fileOf(size, at, [1000, 2000]));
      const skipped = await skippedRangesOf(files, async ({ index }) => all[index]![1]);
      const ends = new Map<InputFile, number>();
      for (const { segments } of balancedSplits(files, skipped, cutFor(slots))) {
        for (const { file, start, end } of segments) {
          expect([start, end > start]).toEqual([ends.get(file) ?? 0, true]);
          ends.set(file, end);
        }
      }
      expect([...ends]).toEqual(files.map((file) => [file, file.sizeBytes]));
      balanced += skipped.size;
    }),
  );
  expect(balanced).toBeGreaterThan(30);
});
