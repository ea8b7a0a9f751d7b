import { describe, expect, test } from "vitest";
import { logIndex, term } from "../../../base/ids.ts";
import type { LogEntry } from "../raft/log/log-entry.ts";
import { REPLICA_LIMITS } from "./limits.ts";
import { ENTRY_WEIGHT_BYTES, LogGrowth } from "./log-growth.ts";

const WEIGHT = 1000;
const LIMITS = {
  ...REPLICA_LIMITS,
  snapshotBytesMin: 100 * WEIGHT,
  snapshotBytesMax: 1000 * WEIGHT,
  tailBytes: 32 * WEIGHT,
};

/** The growth after an empty snapshot and this many entries. */
function growthOf(entries: number, random = () => 0): LogGrowth {
  const growth = new LogGrowth(LIMITS, random, logIndex(0), 0);
  apply(growth, 1, entries);
  return growth;
}

function apply(growth: LogGrowth, first: number, last: number): void {
  for (let index = first; index <= last; index++) growth.applied(entryOf(index));
}

function entryOf(index: number): LogEntry {
  const data = new Uint8Array(WEIGHT - ENTRY_WEIGHT_BYTES);
  return { index: logIndex(index), term: term(1), kind: "command", data };
}

describe("LogGrowth", () => {
  test("requests a snapshot when the log is as large as the smallest snapshot", () => {
    expect(growthOf(99).isDue).toBe(false);
    expect(growthOf(100).isDue).toBe(true);
  });

  test("adds a random delay, so that members do not all pause at the same time", () => {
    const growth = growthOf(149, () => 1);
    expect(growth.isDue).toBe(false);
    apply(growth, 150, 150);
    expect(growth.isDue).toBe(true);
  });

  test("waits until the log is larger than a large snapshot, up to a limit", () => {
    for (const [sizeBytes, wait] of [
      [300 * WEIGHT, 300],
      [9000 * WEIGHT, 1000],
    ] as const) {
      const growth = growthOf(100);
      growth.snapshotBegins();
      growth.snapshotDone(sizeBytes);
      apply(growth, 101, 100 + wait - 1);
      expect(growth.isDue).toBe(false);
      apply(growth, 100 + wait, 100 + wait);
      expect(growth.isDue).toBe(true);
    }
  });

  test("does not request the next one at once after a failure", () => {
    const growth = growthOf(100);
    growth.snapshotBegins();
    expect(growth.isDue).toBe(false);
    apply(growth, 101, 200);
    expect(growth.isDue).toBe(true);
  });

  test("keeps at least the given number of bytes at the end of the log, and not much more", () => {
    const growth = growthOf(500);
    const kept = 500 - growth.compactIndexFor(logIndex(500), []);
    expect(kept).toBeGreaterThanOrEqual(32);
    expect(kept).toBeLessThanOrEqual(36);
  });

  test("keeps all of a shorter log", () => {
    expect(growthOf(20).compactIndexFor(logIndex(20), [])).toBe(0);
  });

  test("never removes entries that the snapshot does not contain", () => {
    expect(growthOf(500).compactIndexFor(logIndex(100), [])).toBe(100);
  });

  test("keeps the entries after a snapshot that is being sent, unless that takes too long", () => {
    const growth = growthOf(100);
    growth.snapshotBegins();
    const sent = logIndex(100);
    for (let i = 1; i <= 3; i++) {
      apply(growth, 100 * i + 1, 100 * i + 100);
      growth.snapshotBegins();
      expect(growth.compactIndexFor(logIndex(100 * i + 100), [sent])).toBe(100);
    }
    apply(growth, 401, 500);
    growth.snapshotBegins();
    expect(growth.compactIndexFor(logIndex(500), [sent])).toBeGreaterThan(400);
  });
});
