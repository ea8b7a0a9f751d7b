import { describe, expect, test } from "vitest";
import {
  jobStarted,
  mapPhase,
  progress,
  reducePhase,
  stepStarted,
} from "../../../test/support/fake-process.ts";
import type { JobStarted, PhaseProgress, Progress } from "../../api/results/report.ts";
import { remainingMs } from "./phase-view.ts";
import { advance, describeSlowRecord, newView, type StepView } from "./view-state.ts";

const MIB = 1024 ** 2;

/** A map phase over 12 files, which have 100 MB together. Each record is a whole file. */
function filesRead(files: number, megabytes: number): PhaseProgress {
  return { ...mapPhase(0), records: files, bytes: megabytes * MIB, running: 2 };
}

/** A view after this progress at these times in seconds. */
function seen(...steps: readonly (readonly [second: number, map: PhaseProgress])[]): StepView {
  const view = newView("job.ts", 0);
  advance(view, jobStarted(), 0);
  advance(view, stepStarted(), 0);
  for (const [second, map] of steps) {
    advance(view, progress(map, reducePhase(0)), second * 1000);
  }
  return view.current[0]!;
}

describe("remainingMs", () => {
  test("follows the recent speed", () => {
    const view = seen([1, mapPhase(10)], [2, mapPhase(20)], [3, mapPhase(30)], [4, mapPhase(40)]);
    expect(remainingMs(view.map, 4000)).toBe(6000);
  });

  test("is unknown while only small files are done, because large ones may be faster", () => {
    const small = [1, 2, 3, 4, 5, 6].map((n) => [n / 2, filesRead(n, n / 100)] as const);
    const view = seen(...small);
    // An estimate from the bytes alone would be more than an hour.
    expect(remainingMs(view.map, 3000)).toBeUndefined();
  });

  test("is unknown while a record takes longer than all before it", () => {
    const view = seen([1, mapPhase(1)], [2, mapPhase(1)], [4, mapPhase(1)]);
    expect(remainingMs(view.map, 1500)).toBe(98_500);
    expect(remainingMs(view.map, 4000)).toBeUndefined();
  });

  test("decreases steadily for files of equal size", () => {
    const view = seen([0, filesRead(0, 0)], [10, filesRead(6, 50)], [14, filesRead(6, 50)]);
    expect(remainingMs(view.map, 14_000)).toBe(6000);
    // The estimated time has passed, so there is no estimate any more.
    expect(remainingMs(view.map, 21_000)).toBeUndefined();
  });
});

describe("describeSlowRecord", () => {
  test.each([
    [{}, 0, "byte"],
    [{ offsetUnit: "row" }, 0, "row"],
    [{ offsetUnit: "record" }, 0, "record"],
    [{ offsetUnit: "row" }, 1, "record"],
  ] as const)("with %j, the offset in step %d is a %s", (format, step, unit) => {
    const record = { ordinal: 7, file: "a", offset: 40, excerpt: "x" };
    const slowRecord = { phase: "map", task: 3, elapsedMs: 12_000, record } as const;
    const view = newView("job.ts", 0);
    advance(view, { ...(jobStarted(2) as JobStarted), ...format }, 0);
    advance(view, stepStarted(step), 0);
    advance(
      view,
      { ...(progress(mapPhase(45), reducePhase(0)) as Progress), step, slowRecord },
      1000,
    );
    expect(describeSlowRecord(view, view.current[0]!)).toContain(`: a, ${unit} 40: x`);
  });
});
