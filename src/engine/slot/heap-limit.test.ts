import { getHeapStatistics } from "node:v8";
import { expect, test } from "vitest";
import { HeapLimit } from "./heap-limit.ts";

const MIB = 1024 * 1024;
const megabytes = (count: number): number[][] =>
  Array.from({ length: count }, () => new Array<number>(MIB / 8).fill(0.5));

test("HeapLimit: is exceeded by live data, not by garbage", () => {
  const limit = new HeapLimit(getHeapStatistics().used_heap_size / MIB + 100);
  expect(limit.isPassed()).toBe(false);
  let kept = megabytes(150);
  expect(kept.length).toBe(150);
  kept = [];
  expect(limit.isPassed()).toBe(false);
  kept = megabytes(150);
  expect(limit.isPassed()).toBe(true);
  expect(kept.length).toBe(150);
});
