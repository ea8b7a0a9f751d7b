import { setImmediate as turn } from "node:timers/promises";
import { afterEach, beforeEach, describe, expect, test } from "vitest";
import { DriverMemory } from "./driver-memory.ts";

const MIB = 1024 * 1024;
const GIB = 1024 * MIB;

describe("the drivers of a master with 1 GB", () => {
  let memory: DriverMemory;
  let ended: string[];
  let forget: (() => void)[];
  beforeEach(() => {
    memory = new DriverMemory(GIB);
    ended = [];
    forget = [];
  });
  afterEach(() => {
    for (const each of forget) each();
  });

  /**
   * A thread of this size, of which this much is garbage. It does not answer if its size is
   * undefined.
   */
  function thread(name: string, sizeMiB: number | undefined, garbageMiB = 0) {
    const heap = { used_heap_size: (sizeMiB ?? 0) * MIB, external_memory: 0 };
    const collect = () => {
      heap.used_heap_size -= garbageMiB * MIB;
    };
    const answers = { getHeapStatistics: () => Promise.resolve(heap) };
    const silent = { getHeapStatistics: () => new Promise<typeof heap>(() => {}) };
    const answering = sizeMiB === undefined ? silent : answers;
    const watched = { threadId: 1, postMessage: collect, ...answering };
    forget.push(memory.watch(watched, () => ended.push(name)));
    return heap;
  }

  /**
   * Polls as often as a decision takes. At the first poll, the sizes of some threads are not known
   * yet.
   */
  async function look(): Promise<void> {
    for (let i = 0; i < 6; i++) {
      memory.poll();
      await turn();
    }
  }

  test("are at most eight, and none has more than half of the memory", async () => {
    expect(memory.atOnceMax).toBe(8);
    thread("waits for a lock", undefined);
    const one = thread("one", 500);
    await look();
    expect(ended).toEqual([]);
    one.external_memory = 13 * MIB;
    await look();
    expect(ended).toEqual(["one"]);
  });

  test("are not ended because of garbage", async () => {
    thread("one", 900, 500);
    await look();
    expect(ended).toEqual([]);
  });

  test("may be as large as a single driver while the others are small", async () => {
    for (const sizeMiB of [32, 510, 32, 32]) thread(String(sizeMiB), sizeMiB);
    await look();
    expect(ended).toEqual([]);
  });

  test("are ended one by one, the largest first, before the master runs out of memory", async () => {
    for (const sizeMiB of [100, 400, 300]) thread(String(sizeMiB), sizeMiB);
    await look();
    expect(ended).toEqual(["400"]);
    await look();
    expect(ended).toEqual(["400"]);
  });
});

test("a large master has room for many drivers, each at most as large as a plan may be", () => {
  const memory = new DriverMemory(64 * GIB);
  expect(memory.atOnceMax).toBe(64);
  expect(memory.v8LimitMiB).toBeGreaterThanOrEqual(2048);
});
