/**
 * Facts about a step that several rules need: its attempts, its slots, and the medians. They are
 * computed once for each step.
 */

import { type AttemptRow, endMsOf, unpackAttempts } from "../attempt-table.ts";
import type { RunRecord, StepRecord } from "../run-record.ts";
import { inputKeysOf } from "../step-graph.ts";

export interface StepFacts {
  readonly run: RunRecord;
  readonly step: StepRecord;
  /** How long the run has taken so far. */
  readonly runMs: number;
  readonly slots: number;
  /** Until this time, counted from its start, other steps have used the slots too. */
  readonly sharedUntilMs: number;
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
    sharedUntilMs: sharedUntilMs(run, step),
    maps: rows.filter(({ phase }) => phase === "map"),
    reduces: rows.filter(({ phase }) => phase === "reduce"),
  };
}

function sharedUntilMs({ steps }: RunRecord, step: StepRecord): number {
  if (step.description === undefined) return 0;
  return steps.reduce((until, other) => {
    if (other === step || other.startMs >= step.startMs + step.elapsedMs) return until;
    return Math.max(until, other.startMs + other.elapsedMs - step.startMs);
  }, 0);
}

/** Whether the step reads the job's input, so that `--split-size` decides about its map tasks. */
export function readsFiles({ step }: StepFacts): boolean {
  return inputKeysOf(step).length > 0;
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

/**
 * The time from when the first of these attempts began to work until the last one ended, without
 * the time before `fromMs`.
 */
export function spanMs(rows: readonly AttemptRow[], fromMs: number): number {
  if (rows.length === 0) return 0;
  const start = rows.reduce((least, row) => Math.min(least, workStartMs(row)), Infinity);
  const end = rows.reduce((most, row) => Math.max(most, endMsOf(row)), 0);
  return Math.max(0, end - Math.max(start, fromMs));
}

/** Formats a ratio: `1.5`, `31`. */
export function timesInWords(ratio: number): string {
  return ratio < 9.95 ? ratio.toFixed(1) : String(Math.round(ratio));
}

/** Formats a share: `38 %`. It is `0 %` only for a share of exactly 0. */
export function percentInWords(share: number): string {
  return share > 0 && share < 0.01 ? "< 1 %" : `${Math.round(share * 100)} %`;
}
