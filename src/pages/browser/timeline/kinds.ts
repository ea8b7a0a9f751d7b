/**
 * The kinds of activity that the timeline shows in different colours. A failed attempt or a backup
 * has one colour. Any other attempt is divided into parts, such as fetching, running and writing.
 */

import type { AttemptRow, AttemptTimes } from "../../../history/attempt-table.ts";

/** The colour of a kind is `--t-NAME` in the style sheet. */
export const KINDS = [
  "run",
  "gc",
  "fetch",
  "wait",
  "write",
  "backup",
  "failed",
  "now",
] as const satisfies readonly string[];
export type BarKind = (typeof KINDS)[number];

export const KIND_WORDS: Readonly<Record<BarKind, string>> = {
  run: "run",
  gc: "collect garbage",
  fetch: "fetch",
  wait: "wait for maps",
  write: "write output",
  backup: "backup",
  failed: "failed or lost",
  now: "running now",
};

/** Indices in `KINDS`, for loops over pixels. */
export const RUN = 0;
export const BACKUP = 5;
export const FAILED = 6;
export const RUNNING_NOW = 7;

/** The parts of an attempt, in their order. Garbage collection is drawn as one part. */
export const PARTS: readonly (readonly [keyof AttemptTimes, number])[] = [
  ["waitMs", KINDS.indexOf("wait")],
  ["fetchMs", KINDS.indexOf("fetch")],
  ["runMs", RUN],
  ["gcMs", KINDS.indexOf("gc")],
  ["writeMs", KINDS.indexOf("write")],
];

/** Calls `each` with the kind, the start and the end of every part of an attempt. */
export function forEachPart(
  row: AttemptRow,
  endMs: number,
  each: (kind: number, fromMs: number, toMs: number) => void,
): void {
  const { outcome } = row;
  if (outcome === "failed" || outcome === "lost") return each(FAILED, row.startMs, endMs);
  if (row.isBackup) return each(BACKUP, row.startMs, endMs);
  let from = row.startMs;
  for (const [name, kind] of PARTS) {
    const ms = row[name];
    if (ms === 0) continue;
    each(kind === RUN && outcome === "running" ? RUNNING_NOW : kind, from, from + ms);
    from += ms;
  }
}
