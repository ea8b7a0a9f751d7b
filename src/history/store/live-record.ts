/**
 * The record of a live run, which the run's process rewrites at intervals. If the process dies, the
 * last record is turned into the record of a failed run.
 */

import { readFileSync } from "node:fs";
import { join } from "node:path";
import { packAttempts, unpackAttempts } from "../attempt-table.ts";
import { elapsedMsOf } from "../findings/step-facts.ts";
import { findingsOf } from "../findings.ts";
import { unpackRun } from "../run-file.ts";
import type { RunRecord, StepRecord } from "../run-record.ts";

/** The name of the record in the folder of a live run. */
export const LIVE_FILE = "record";

/** Returns undefined if the folder has no record yet, or was removed. */
export function readLive(folder: string): RunRecord | undefined {
  try {
    return unpackRun(readFileSync(join(folder, LIVE_FILE)));
  } catch {
    return undefined;
  }
}

/**
 * The final record of a run whose process has died. The time of its last record counts as its end,
 * because the real end is not known.
 */
export function abandonedRecord(record: RunRecord): RunRecord {
  const { progress, failingTasks, silentMs, remark, ...rest } = record;
  const error = {
    code: "THREAD_DIED",
    message: "The process of the run has died: it was killed, or the machine stopped.",
  };
  const ended: RunRecord = {
    ...rest,
    state: "failed",
    error,
    steps: record.steps.map(abandonedStep),
    endedMs: record.submittedMs + elapsedMsOf(record),
  };
  const findings = findingsOf(ended);
  return { ...ended, findings, ...(findings[0] && { remark: findings[0].remark }) };
}

function abandonedStep(step: StepRecord): StepRecord {
  if (step.state !== "running") return step;
  const rows = unpackAttempts(step.attempts).map((row) =>
    row.outcome === "running" ? { ...row, outcome: "lost" as const } : row,
  );
  return { ...step, state: "failed", attempts: packAttempts(rows) };
}
