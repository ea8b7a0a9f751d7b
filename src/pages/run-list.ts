/**
 * Searches, filters and sorts the list of runs on the server, and returns one page of it.
 */

import type { RunState, RunSummary } from "../history/run-record.ts";
import type { PastRun, RunList } from "./api.ts";

const RUNS_OF_PAGE = 100;
/** How many earlier runs of the same name are shown beside a run. */
const PAST_MAX = 20;

/**
 * `submitted`: running runs, then waiting ones, then the others, each with the latest first.
 * `took`: the longest first.
 */
export const RUN_SORTS = ["submitted", "took"] as const;
export type RunSort = (typeof RUN_SORTS)[number];

const STATES = ["waiting", "running", "succeeded", "failed", "cancelled"] as const;

export interface RunQuery {
  /** Words that must all be in the name, the id, the state, the error or the remark. */
  readonly q: string;
  /** Only runs in this state are shown. */
  readonly state: RunState | undefined;
  readonly sort: RunSort;
  /** The index of the page, from 0. If it is too large, the last page is returned. */
  readonly page: number;
}

/** Parses the query parameter `sort`. An unknown value means the default. */
export function runSortOf(word: string | null): RunSort {
  return RUN_SORTS.find((sort) => sort === word) ?? "submitted";
}

/** Parses the query parameter `state`. An unknown value means every state. */
export function runStateOf(word: string | null): RunState | undefined {
  return STATES.find((state) => state === word);
}

type PageOfRuns = Pick<RunList, "runs" | "counts" | "page" | "pages" | "past">;

export function runPage(
  all: readonly RunSummary[],
  nowMs: number,
  { q, state, sort, page }: RunQuery,
): PageOfRuns {
  const words = q.toLowerCase().split(/\s+/).filter(Boolean);
  const found = all.filter((run) => {
    const text = textOf(run);
    return words.every((word) => text.includes(word));
  });
  const counts = { waiting: 0, running: 0, succeeded: 0, failed: 0, cancelled: 0 };
  for (const run of found) counts[run.state]++;
  const shown = found.filter((run) => state === undefined || run.state === state);
  const latest = (a: RunSummary, b: RunSummary): number => b.submittedMs - a.submittedMs;
  const took = ({ submittedMs, endedMs = nowMs }: RunSummary): number => endedMs - submittedMs;
  shown.sort((a, b) =>
    sort === "took"
      ? took(b) - took(a) || latest(a, b)
      : STAGES[a.state] - STAGES[b.state] || latest(a, b),
  );
  const pages = Math.max(1, Math.ceil(shown.length / RUNS_OF_PAGE));
  const index = Math.min(Math.max(0, page), pages - 1);
  const runs = shown.slice(index * RUNS_OF_PAGE, (index + 1) * RUNS_OF_PAGE);
  return { runs, counts, page: index, pages, past: pastOf(all, runs) };
}

const STAGES: Readonly<Record<RunState, number>> = {
  running: 0,
  waiting: 1,
  succeeded: 2,
  failed: 2,
  cancelled: 2,
};

function textOf({ name, id, state, error, waits, remark }: RunSummary): string {
  return [name, id, state, error?.code, error?.message, waits, remark].join(" ").toLowerCase();
}

/**
 * Returns earlier runs for each name on the page, the oldest first: the runs on the page, and the
 * 20 before them. Only runs that succeeded or failed count.
 */
export function pastOf(
  all: readonly RunSummary[],
  shown: readonly RunSummary[],
): Record<string, readonly PastRun[]> {
  const ranges = new Map<string, { readonly firstMs: number; readonly lastMs: number }>();
  for (const { name, submittedMs } of shown) {
    const { firstMs, lastMs } = ranges.get(name) ?? { firstMs: submittedMs, lastMs: submittedMs };
    ranges.set(name, {
      firstMs: Math.min(firstMs, submittedMs),
      lastMs: Math.max(lastMs, submittedMs),
    });
  }
  const past = new Map<string, PastRun[]>([...ranges.keys()].map((name) => [name, []]));
  const oldestFirst = [...all].sort((a, b) => b.submittedMs - a.submittedMs).reverse();
  for (const { id, name, state, submittedMs, endedMs } of oldestFirst) {
    const runs = past.get(name);
    if (runs === undefined || endedMs === undefined) continue;
    if (state !== "succeeded" && state !== "failed") continue;
    const { firstMs, lastMs } = ranges.get(name)!;
    if (submittedMs > lastMs) continue;
    runs.push({ id, elapsedMs: endedMs - submittedMs, hasFailed: state === "failed" });
    if (submittedMs < firstMs && runs.length > PAST_MAX) runs.shift();
  }
  // A name may be any word, such as "__proto__". `fromEntries` makes it an own property.
  return Object.fromEntries(past);
}
