import { expect, test } from "vitest";
import { planSplits } from "../../engine/plan/input/plan-splits.ts";
import { resolveOptions } from "../../engine/plan/options.ts";
import { fewPartitionsWarning, optionsFor } from "./scale.ts";

const TIB = 1024 ** 4;
const USUAL = resolveOptions({ output: "out" });

test("optionsFor cuts 10 TB into some 20,000 splits, unless the user has chosen their size", () => {
  const file = { modifiedMs: 0, compression: "none", sizeBytes: TIB / 10 } as const;
  const files = Array.from({ length: 100 }, (_, index) => {
    return { ...file, index, path: `/${index}`, name: `${index}` };
  });
  const { splitBytes, slots } = optionsFor(USUAL, 10 * TIB, 1600);
  const splits = planSplits(files, { splittable: true, splitBytes, slots });
  expect(splits.length).toBeGreaterThan(19_000);
  expect(splits.length).toBeLessThan(21_000);
  expect(optionsFor({ ...USUAL, splitBytes: 4096 }, 10 * TIB, 1600).splitBytes).toBe(4096);
  expect(optionsFor(USUAL, TIB, 1600).splitBytes).toBeUndefined();
});

test("fewPartitionsWarning suggests -R for a large input, unless the user has chosen it", () => {
  expect(fewPartitionsWarning(USUAL, 10 * TIB)).toMatch(/32 reduce tasks.*320 GB.*-R 5120\./);
  expect(fewPartitionsWarning({ ...USUAL, partitions: 8 }, 10 * TIB)).toBeUndefined();
  expect(fewPartitionsWarning(USUAL, TIB / 10)).toBeUndefined();
});
