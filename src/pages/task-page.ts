/**
 * Filters and sorts the table of a step's attempts, and returns one page of it. The server does
 * this for live pages, and the browser for a report.
 */

import { type AttemptRow, tookMsOf } from "../history/attempt-table.ts";
import type { StepRecord } from "../history/run-record.ts";
import type { TaskPage } from "./api.ts";

const ROWS_OF_PAGE = 25;

/** What to sort by. `task` and `start` are ascending, all others descending. */
export const TASK_SORTS = ["took", "task", "start", "spills", "memory"] as const;
export type TaskSort = (typeof TASK_SORTS)[number];

export interface TaskQuery {
  readonly sort: TaskSort;
  /**
   * Words that must all match: `map`, `reduce`, a task such as `17` or `map/17`, an outcome such as
   * `failed`, `backup`, or a part of the worker's name.
   */
  readonly filter: string;
  /** The index of the page, from 0. If it is too large, the last page is returned. */
  readonly page: number;
}

/** Parses the query parameter `sort`. An unknown value means the default. */
export function taskSortOf(word: string | null | undefined): TaskSort {
  return TASK_SORTS.find((sort) => sort === word) ?? "took";
}

const KEYS: Readonly<Record<TaskSort, (row: AttemptRow) => number>> = {
  took: (row) => -tookMsOf(row),
  task: (row) => row.task,
  start: (row) => row.startMs,
  spills: (row) => -row.spills,
  memory: (row) => -row.memoryBytes,
};

export function taskPage(
  workers: StepRecord["workers"],
  attempts: readonly AttemptRow[],
  { sort, filter, page }: TaskQuery,
): TaskPage {
  const words = filter.toLowerCase().split(/\s+/).filter(Boolean);
  const names = workers.flatMap(({ name, slots }) =>
    Array.from({ length: slots }, () => name.toLowerCase()),
  );
  const found = attempts.filter((row) =>
    words.every((word) => hasWord(row, word, names[row.slot] ?? "")),
  );
  const key = KEYS[sort];
  // Equal rows have a fixed order, so that no row is on two pages.
  found.sort(
    (a, b) =>
      key(a) - key(b) ||
      (a.phase === b.phase ? a.task - b.task || a.attempt - b.attempt : a.phase < b.phase ? -1 : 1),
  );
  const pages = Math.max(1, Math.ceil(found.length / ROWS_OF_PAGE));
  const shown = Math.min(Math.max(0, page), pages - 1);
  const rows = found.slice(shown * ROWS_OF_PAGE, (shown + 1) * ROWS_OF_PAGE);
  return { rows, count: found.length, page: shown, pages };
}

function hasWord(row: AttemptRow, word: string, worker: string): boolean {
  if (word === row.phase || word === row.outcome) return true;
  if (word === "backup" && row.isBackup) return true;
  // Many names of workers contain digits, so a number matches only a whole name.
  if (/^\d+$/.test(word)) return word === String(row.task) || word === worker;
  return word === `${row.phase}/${row.task}` || worker.includes(word);
}
