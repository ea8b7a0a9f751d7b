/**
 * Merges the rows of attempts, for steps with hundreds of thousands of tasks. Ordinary attempts
 * that follow each other in a slot become one row, which has the sums of their times.
 */

import { type AttemptRow, tookMsOf } from "./attempt-table.ts";

/** This many of the longest attempts are never merged. */
const LONGEST_COUNT = 100;

/**
 * Returns about `rowsMax` rows. Attempts that failed, were lost or were backups keep rows of their
 * own. `rows` are sorted by slot, then by start.
 */
export function mergeAttempts(rows: readonly AttemptRow[], rowsMax: number): readonly AttemptRow[] {
  if (rows.length <= rowsMax) return rows;
  const took = rows.map(tookMsOf).sort((a, b) => b - a);
  const longMs = took[LONGEST_COUNT] ?? 0;
  const isOrdinary = (row: AttemptRow): boolean =>
    row.outcome === "succeeded" && !row.isBackup && tookMsOf(row) <= longMs;
  const attemptsPerRow = Math.ceil(rows.length / Math.max(1, rowsMax));
  const merged: AttemptRow[] = [];
  for (const row of rows) {
    const last = merged.at(-1);
    const isSame = last?.slot === row.slot && last.phase === row.phase;
    const isFull = (last?.others ?? 0) + 1 >= attemptsPerRow;
    if (last !== undefined && isSame && !isFull && isOrdinary(row) && canAbsorb(last, isOrdinary))
      merged[merged.length - 1] = sumOf(last, row);
    else merged.push(row);
  }
  return merged;
}

function canAbsorb(row: AttemptRow, isOrdinary: (row: AttemptRow) => boolean): boolean {
  return row.others !== undefined || isOrdinary(row);
}

function sumOf(first: AttemptRow, next: AttemptRow): AttemptRow {
  return {
    ...first,
    others: (first.others ?? 0) + 1,
    waitMs: first.waitMs + next.waitMs,
    fetchMs: first.fetchMs + next.fetchMs,
    runMs: first.runMs + next.runMs,
    gcMs: first.gcMs + next.gcMs,
    writeMs: first.writeMs + next.writeMs,
    spills: first.spills + next.spills,
    memoryBytes: Math.max(first.memoryBytes, next.memoryBytes),
  };
}
