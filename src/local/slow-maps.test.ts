import * as fc from "fast-check";
import { describe, expect, it } from "vitest";
import type { Split } from "../api/input.ts";
import { MapShares } from "./map-shares.ts";
import { SlowMaps } from "./slow-maps.ts";

const ALL = Number.POSITIVE_INFINITY;

/** A split of one file, with lines of ten bytes. */
function splitOf(lines: number, index = 0): Split {
  const file = {
    path: "/in",
    name: "in",
    index,
    sizeBytes: 10 * lines,
    modifiedMs: 0,
    compression: "none" as const,
  };
  const sizeBytes = 10 * lines;
  return { index, segments: [{ file, start: 0, end: sizeBytes }], sizeBytes };
}

/** A slot whose progress the test sets, and which records where it should end. */
class FakeSlot {
  ordinal = -1;
  end = ALL;
  reading = 0;
  /** The first record of its share. */
  start = 0;

  progress() {
    const bytes = 10 * Math.max(0, this.ordinal - this.start);
    const { ordinal, reading } = this;
    return { ordinal, reading, records: 0, bytes, spills: 0, steps: 0, late: 0 };
  }

  endAt(ordinal: number): void {
    this.end = ordinal;
  }
}

/**
 * One map of a hundred lines. It is observed every 100 ms, and `at` returns the record that it is
 * at.
 */
function watched(at: (nowMs: number) => number, forMs: number, reading = 0) {
  const shares = new MapShares([splitOf(100)]);
  const maps = new SlowMaps(shares);
  const slot = new FakeSlot();
  slot.reading = reading;
  maps.began(0, slot);
  for (let nowMs = 0; nowMs <= forMs; nowMs += 100) {
    slot.ordinal = at(nowMs);
    maps.observe(nowMs);
  }
  return { shares, maps, slot };
}

describe("a slow map", () => {
  it("keeps its current record and half of the others", () => {
    const { shares, maps, slot } = watched((ms) => Math.floor(ms / 200), 2000);
    expect(maps.divide(2050)).toBe(true);
    // It is at record 10, and 89 are left.
    expect(slot.end).toBe(55);
    expect(shares.of(0)).toMatchObject({ start: 0, end: 55 });
    expect(shares.of(1)).toMatchObject({ start: 55, end: ALL });
  });

  it("is not divided once only its first record has turned out to be slow", () => {
    const maps = new SlowMaps(new MapShares([splitOf(1_000_000)]));
    const slot = new FakeSlot();
    maps.began(0, slot);
    for (let nowMs = 0; nowMs <= 2000; nowMs += 100) {
      slot.ordinal = Math.max(0, 100 * (nowMs - 1000));
      maps.observe(nowMs);
    }
    expect(maps.divide(2050)).toBe(false);
  });

  it("is not divided if its time goes into reading, which a new task would repeat", () => {
    expect(watched((ms) => Math.floor(ms / 200), 2000, 1).maps.divide(2050)).toBe(false);
  });

  it("gives away everything after its first record if that does not end", () => {
    const { maps, slot } = watched(() => 0, 600);
    expect(maps.divide(650)).toBe(true);
    expect(slot.end).toBe(1);
    // Nothing is left to be given away.
    expect(maps.divide(700)).toBe(false);
  });

  it("keeps all its records after a thread has died", () => {
    const { maps } = watched(() => 0, 600);
    maps.threadDied();
    expect(maps.divide(650)).toBe(false);
  });

  it("must have run for half a second, and have slow records", () => {
    expect(watched(() => 0, 400).maps.divide(400)).toBe(false);
    expect(watched((ms) => 2 * ms, 600).maps.divide(600)).toBe(false);
  });

  it("keeps the next record, which may have started", () => {
    const { maps, slot } = watched((ms) => (ms < 10_000 ? 97 : 98), 10_000);
    // The slot was just seen at record 98, so it may begin 99 before it receives the request.
    expect(maps.divide(10_000)).toBe(false);
    expect(slot.end).toBe(ALL);
    expect(maps.divide(10_050)).toBe(true);
    expect(slot.end).toBe(99);
  });
});

describe("the parts of a map", () => {
  it("contain each record once, in the order of the input, however often they are divided", async () => {
    const cut = fc.record({ task: fc.nat(), at: fc.integer({ min: 1, max: 50 }) });
    await fc.assert(
      fc.property(fc.integer({ min: 1, max: 4 }), fc.array(cut), (count, cuts) => {
        const splits = Array.from({ length: count }, (_, index) => splitOf(50, index));
        const shares = new MapShares(splits);
        for (const { task, at } of cuts) {
          const which = task % shares.splits.length;
          const { start, end } = shares.of(which);
          if (at > start && at < end) shares.divide(which, at);
        }
        const inOrder = shares.order.map((task) => shares.of(task));
        expect(new Set(shares.order).size).toBe(shares.splits.length);
        let before = { split: -1, end: ALL };
        for (const { split, start, end } of inOrder) {
          if (before.end === ALL) expect([split.index, start]).toEqual([before.split + 1, 0]);
          else expect([split.index, start]).toEqual([before.split, before.end]);
          before = { split: split.index, end };
        }
        expect(before).toEqual({ split: count - 1, end: ALL });
      }),
      { numRuns: 200 },
    );
  });
});

it("the tasks of a compressed file together read it only a few times", () => {
  const { segments, ...plain } = splitOf(100);
  const file = { ...segments[0]!.file, compression: "gzip" as const };
  const shares = new MapShares([{ ...plain, segments: [{ ...segments[0]!, file }] }]);
  const maps = new SlowMaps(shares);
  const records = 100_000;
  let [nowMs, passedOver] = [0, 0];
  // Only the task with the end of the file runs. Its records take 2 ms each.
  for (let task = 0; shares.of(task).start < records; task++) {
    const slot = new FakeSlot();
    slot.ordinal = shares.of(task).start;
    passedOver += slot.ordinal;
    maps.began(task, slot);
    for (; !maps.divide(nowMs); nowMs += 100) slot.ordinal += 50;
    maps.ended(task);
  }
  expect(passedOver).toBeLessThan(2 * records);
});
