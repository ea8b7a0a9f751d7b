/**
 * Facts about a step that several rules need: its attempts, its slots, and the medians. They are
 * computed once for each step.
 */

import { type AttemptRow, endMsOf, unpackAttempts } from "../attempt-table.ts";
import type { RunRecord, StepRecord } from "../run-record.ts";

export interface StepFacts {
  readonly run: RunRecord;
  readonly step: StepRecord;
  /** How long the run has taken so far. */
  readonly runMs: number;
  readonly slots: number;
  /** Only the attempts that contribute to the result: those that succeeded or are still running. */
  readonly maps: readonly AttemptRow[];
  readonly reduces: readonly AttemptRow[];
}

export function stepFacts(run: RunRecord, step: StepRecord): StepFacts {
  const rows = unpackAttempts(step.attempts).filter(
    ({ outcome }) => outcome === "succeeded" || outcome === "running",
  );
  return {
    run,
    step,
    runMs: elapsedMsOf(run),
    slots: step.workers.reduce((sum, worker) => sum + worker.slots, 0),
    maps: rows.filter(({ phase }) => phase === "map"),
    reduces: rows.filter(({ phase }) => phase === "reduce"),
  };
}

/** Whether the step reads the job's input, so that `--split-size` decides about its map tasks. */
export function readsFiles({ step }: StepFacts): boolean {
  return step.step === 0;
}

/** How long a run took, or has taken so far. */
export function elapsedMsOf({ submittedMs, endedMs, steps }: RunRecord): number {
  if (endedMs !== undefined) return endedMs - submittedMs;
  return steps.reduce((most, step) => Math.max(most, step.startMs + step.elapsedMs), 0);
}

/** When an attempt began to work. A reduce attempt may have waited for maps before that. */
export function workStartMs({ startMs, waitMs }: AttemptRow): number {
  return startMs + waitMs;
}

/** The time from when the first of these attempts began to work until the last one ended. */
export function spanMs(rows: readonly AttemptRow[]): number {
  if (rows.length === 0) return 0;
  const start = rows.reduce((least, row) => Math.min(least, workStartMs(row)), Infinity);
  return rows.reduce((most, row) => Math.max(most, endMsOf(row)), 0) - start;
}

/** Formats a ratio: `1.5`, `31`. */
export function timesInWords(ratio: number): string {
  return ratio < 9.95 ? ratio.toFixed(1) : String(Math.round(ratio));
}

/** Formats a share: `38 %`. It is `0 %` only for a share of exactly 0. */
export function percentInWords(share: number): string {
  return share > 0 && share < 0.01 ? "< 1 %" : `${Math.round(share * 100)} %`;
}
