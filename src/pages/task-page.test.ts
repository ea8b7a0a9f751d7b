import { describe, expect, it } from "vitest";
import type { AttemptRow } from "../history/attempt-table.ts";
import { taskPage } from "./task-page.ts";

const workers = [
  { name: "worker-1", slots: 2 },
  { name: "worker-2", slots: 1 },
];
const rows = Array.from({ length: 120 }, (_, task): AttemptRow => {
  const times = { startMs: task, waitMs: 0, fetchMs: 0, runMs: 1000 - task, gcMs: 0, writeMs: 0 };
  return {
    slot: task % 3,
    phase: task < 100 ? "map" : "reduce",
    task: task % 100,
    attempt: 0,
    outcome: task === 17 ? "failed" : "succeeded",
    isBackup: task === 40,
    ...times,
    spills: task % 7,
    memoryBytes: 0,
  };
});
const tasksOf = (filter: string) =>
  taskPage(workers, rows, { sort: "task", filter, page: 0 }).rows.map(
    ({ phase, task }) => `${phase}/${task}`,
  );

describe("taskPage", () => {
  it("has every attempt on exactly one page", () => {
    const pages = [0, 1, 2, 3, 4].map((page) =>
      taskPage(workers, rows, { sort: "spills", filter: "", page }),
    );
    expect(pages.map(({ page, pages: of, count }) => [page, of, count])).toEqual([
      [0, 5, 120],
      [1, 5, 120],
      [2, 5, 120],
      [3, 5, 120],
      [4, 5, 120],
    ]);
    expect(new Set(pages.flatMap((page) => page.rows)).size).toBe(120);
  });

  it("sorts by duration, the longest first", () => {
    const first = taskPage(workers, rows, { sort: "took", filter: "", page: 0 }).rows[0];
    expect(first).toBe(rows[0]);
  });

  it("searches tasks, outcomes, backups and workers for all words", () => {
    expect(tasksOf("map/17")).toEqual(["map/17"]);
    expect(tasksOf("17")).toEqual(["map/17", "reduce/17"]);
    expect(tasksOf("failed")).toEqual(["map/17"]);
    expect(tasksOf("backup")).toEqual(["map/40"]);
    expect(tasksOf("reduce worker-2")).toHaveLength(7);
    expect(tasksOf("nothing")).toEqual([]);
  });

  it("finds a worker whose name begins with a digit, and takes a number for a task", () => {
    const named = ["10.0.0.4", "4f2a", "2024"].map((name) => ({ name, slots: 1 }));
    const countOf = (filter: string) =>
      taskPage(named, rows, { sort: "task", filter, page: 0 }).count;
    expect(["10.0.0.4", "0.4", "4F", "2024"].map(countOf)).toEqual([40, 40, 40, 40]);
    expect(["10", "4"].map(countOf)).toEqual([2, 2]);
  });

  it("returns the last page for a number beyond it", () => {
    const { page, pages } = taskPage(workers, rows, { sort: "took", filter: "map", page: 9 });
    expect([page, pages]).toEqual([3, 4]);
  });
});
