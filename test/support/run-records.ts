/** Records of runs for tests. The default values are those of a run without problems. */

import { zeroTaskCounters } from "../../src/api/results/counters.ts";
import { type AttemptRow, packAttempts } from "../../src/history/attempt-table.ts";
import type { RichText } from "../../src/history/finding.ts";
import type { RunRecord, StepRecord } from "../../src/history/run-record.ts";

/** An attempt that succeeded in a second. */
export function attemptRow(row: Partial<AttemptRow>): AttemptRow {
  return {
    slot: 0,
    phase: "map",
    task: 0,
    attempt: 0,
    outcome: "succeeded",
    isBackup: false,
    startMs: 0,
    waitMs: 0,
    fetchMs: 0,
    runMs: 1000,
    gcMs: 0,
    writeMs: 0,
    spills: 0,
    memoryBytes: 0,
    ...row,
  };
}

/** A step on four slots of this machine. */
export function stepRecord(
  rows: readonly AttemptRow[],
  step: Partial<Omit<StepRecord, "counters">> & { readonly counters?: object } = {},
): StepRecord {
  const count = (phase: string): number =>
    new Set(rows.filter((row) => row.phase === phase).map(({ task }) => task)).size;
  return {
    step: 0,
    iteration: 1,
    name: "job",
    state: "succeeded",
    startMs: 0,
    elapsedMs: 10_000,
    maps: count("map"),
    reduces: count("reduce"),
    workers: [{ name: "this machine", slots: 4 }],
    attempts: packAttempts(rows),
    partitions: { records: [], bytes: [] },
    keys: [],
    failures: [],
    ...step,
    counters: { ...zeroTaskCounters(), ...step.counters },
  };
}

/** A run that took ten seconds. */
export function runRecord(steps: readonly StepRecord[], run: Partial<RunRecord> = {}): RunRecord {
  const submittedMs = Date.UTC(2026, 0, 2, 3, 4, 5);
  return {
    id: "r-1",
    name: "job",
    state: "succeeded",
    submittedMs,
    endedMs: submittedMs + 10_000,
    sums: { inputRecords: 0, inputBytes: 0, outputRecords: 0, outputBytes: 0 },
    skippedRecords: 0,
    sheaf: "0.1.0",
    isLocal: true,
    command: ["sheaf", "run", "job.ts"],
    inputs: ["input"],
    files: 1,
    output: "out",
    memoryBytes: 256 * 1024 * 1024,
    userCounters: {},
    warnings: [],
    findings: [],
    steps,
    ...run,
  };
}

/** The sentences of a finding as plain text. */
export function plainText(words: RichText): string {
  return words
    .map((word) => (typeof word === "string" ? word : "code" in word ? word.code : word.strong))
    .join("");
}
