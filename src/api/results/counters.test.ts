import { expect, test } from "vitest";
import { type Counters, countersOfRuns, sumCounters, zeroTaskCounters } from "./counters.ts";

function counted(records: number, user: Record<string, number>): Counters {
  return { task: { ...zeroTaskCounters(), MAP_INPUT_RECORDS: records }, user };
}

test("sumCounters: has the names of both sides, with the user's sorted", () => {
  const { task, user } = sumCounters([counted(3, { z: 1, a: 2 }), counted(4, { m: 5, a: 1 })]);
  expect(task).toEqual({ ...zeroTaskCounters(), MAP_INPUT_RECORDS: 7 });
  expect(Object.entries(user)).toEqual([
    ["a", 3],
    ["m", 5],
    ["z", 1],
  ]);
});

test("sumCounters: without counters is zero", () => {
  expect(sumCounters([])).toEqual({ task: zeroTaskCounters(), user: {} });
});

test("countersOfRuns: sums the engine's of all runs, and the user's of the last run of each step", () => {
  const runs = [
    { step: 0, counters: counted(10, { lines: 10 }) },
    { step: 1, counters: counted(8, { pages: 8, moving: 8, "first only": 1 }) },
    { step: 1, counters: counted(8, { pages: 8, moving: 3 }) },
    { step: 2, counters: counted(8, { pages: 1 }) },
  ];
  expect(countersOfRuns(runs)).toEqual(counted(34, { lines: 10, pages: 9, moving: 3 }));
});

test("countersOfRuns: refuses too many counters of the user in all steps together", () => {
  const names = (from: number) =>
    Object.fromEntries(Array.from({ length: 600 }, (_, i) => [`n${from + i}`, 1]));
  const runs = [0, 600].map((from, step) => ({ step, counters: counted(1, names(from)) }));
  expect(() => countersOfRuns(runs)).toThrow("a job may have 1,000.");
  expect(() => countersOfRuns(runs.slice(1))).not.toThrow();
});

test("countersOfRuns: of a single run are unchanged", () => {
  expect(countersOfRuns([{ step: 0, counters: counted(2, { a: 1 }) }])).toEqual(
    counted(2, { a: 1 }),
  );
});
