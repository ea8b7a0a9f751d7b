import * as fc from "fast-check";
import { describe, expect, it } from "vitest";
import { type AttemptRow, endMsOf, packAttempts, unpackAttempts } from "./attempt-table.ts";

const ms = fc.nat(10_000);
const row: fc.Arbitrary<AttemptRow> = fc.record({
  slot: fc.nat(5),
  phase: fc.constantFrom("map", "reduce"),
  task: fc.nat(200_000),
  attempt: fc.nat(3),
  outcome: fc.constantFrom("succeeded", "failed", "lost", "killed", "running"),
  isBackup: fc.boolean(),
  startMs: ms,
  waitMs: ms,
  fetchMs: ms,
  runMs: ms,
  gcMs: ms,
  writeMs: ms,
  spills: fc.nat(9),
  memoryBytes: fc.nat(200).map((count) => count * 1024 * 1024),
});

describe("packAttempts", () => {
  it("keeps every attempt, by slot and start time", async () => {
    await fc.assert(
      fc.property(fc.array(row), (rows) => {
        const sorted = [...rows].sort((a, b) => a.slot - b.slot || a.startMs - b.startMs);
        expect(unpackAttempts(packAttempts(rows))).toEqual(sorted);
      }),
    );
  });

  it("rounds the times of a long step to a hundred-thousandth of it", async () => {
    const hour = 3_600_000;
    const long = {
      ...(await fc.sample(row, { seed: 1, numRuns: 1 }))[0]!,
      runMs: 10 * hour,
      startMs: hour,
    };
    const [back] = unpackAttempts(packAttempts([long]));
    expect(Math.abs(endMsOf(back!) - endMsOf(long))).toBeLessThan(3000);
  });

  it("needs at most ten bytes for a map without failures", () => {
    const maps = Array.from({ length: 1000 }, (_, task) => ({
      slot: task % 8,
      phase: "map" as const,
      task,
      attempt: 0,
      outcome: "succeeded" as const,
      isBackup: false,
      startMs: Math.floor(task / 8) * 2600,
      waitMs: 0,
      fetchMs: 0,
      runMs: 2500,
      gcMs: 40,
      writeMs: 0,
      spills: 0,
      memoryBytes: 64 * 1024 * 1024,
    }));
    expect(packAttempts(maps).length / maps.length).toBeLessThanOrEqual(10);
  });
});
