/**
 * Exports the record of a run as files: JSON with all attempts, and a trace for chrome://tracing
 * and Perfetto. The browser makes them, so a report that was opened from disk offers them, too.
 */

import { endMsOf } from "../../../history/attempt-table.ts";
import type { SentRun } from "../../api.ts";
import { stepView } from "./step-view.ts";

export function download({ name }: SentRun["run"], ending: string, text: string): void {
  const link = document.createElement("a");
  link.href = URL.createObjectURL(new Blob([text], { type: "application/json" }));
  link.download = `${name}.${ending}`;
  link.click();
  // By then, the browser has read the file.
  setTimeout(() => URL.revokeObjectURL(link.href), 60_000);
}

export function recordJson(run: SentRun["run"]): string {
  const steps = run.steps.map((step) => ({ ...step, attempts: stepView(step).times.rows }));
  return `${JSON.stringify({ ...run, steps }, null, 1)}\n`;
}

const PART_WORDS = { waitMs: "wait", fetchMs: "fetch", runMs: "run", gcMs: "gc", writeMs: "write" };

/**
 * In the trace, workers are processes and slots are threads. Each attempt has nested events for its
 * fetch, run and other times.
 */
export function traceJson(run: SentRun["run"]): string {
  const events: object[] = [];
  for (const step of run.steps) {
    const { times, workerOfSlot } = stepView(step);
    const names = step.workers.map(({ name }) => name);
    const pidOf = (slot: number): number => names.indexOf(workerOfSlot[slot] ?? "") + 1;
    names.forEach((name, index) => {
      events.push({ ph: "M", name: "process_name", pid: index + 1, args: { name } });
    });
    for (const row of times.rows) {
      const { phase, task, attempt, outcome, isBackup, spills, memoryBytes, slot } = row;
      const place = { ph: "X", pid: pidOf(slot), tid: slot + 1 };
      const microseconds = (ms: number): number => Math.round(ms * 1000);
      let atMs = step.startMs + row.startMs;
      events.push({
        ...place,
        name: `${phase} ${task}`,
        cat: step.name,
        ts: microseconds(atMs),
        dur: microseconds(endMsOf(row) - row.startMs),
        args: { attempt, outcome, isBackup, spills, memoryBytes },
      });
      for (const [part, name] of Object.entries(PART_WORDS)) {
        const ms = row[part as keyof typeof PART_WORDS];
        if (ms > 0) events.push({ ...place, name, ts: microseconds(atMs), dur: microseconds(ms) });
        atMs += ms;
      }
    }
  }
  return `${JSON.stringify({ displayTimeUnit: "ms", traceEvents: events })}\n`;
}
