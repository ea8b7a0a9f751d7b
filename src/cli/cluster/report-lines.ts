/**
 * Formats the report of `sheaf status` for the terminal: the job's state, its running attempts, its
 * failures, and its result.
 */

import type { JobEnded, PhaseProgress } from "../../api/results/report.ts";
import { spellControls, spellOneLine } from "../../base/wording/controls.ts";
import { durationInWords } from "../../base/wording/duration.ts";
import { compact, counted, withCommas } from "../../base/wording/numbers.ts";
import { sizeInWords } from "../../base/wording/size.ts";
import type { AnyAttemptRef } from "../../cluster/rpc/wire/attempt.ts";
import type { JobReport, RunningAttempt } from "../../cluster/rpc/wire/job.ts";
import { incidentsOf } from "../display/incidents.ts";
import { fact, type Line, span } from "../display/line.ts";
import { partsInWords } from "../display/summary.ts";
import { type Column, tableLines } from "../display/table.ts";
import { agoInWords, momentInWords, stateCell, tookInWords } from "./job-words.ts";

/** How many rows are shown. The others are only counted; `--json` has them all. */
const ROWS_MAX = 20;

export function reportLines(report: JobReport, nowMs: number): Line[] {
  return [
    ...headLines(report, nowMs),
    ...runningLines(report.running),
    ...failureLines(report.failures),
    ...(report.ended === undefined ? [] : endLines(report.ended)),
  ];
}

function headLines({ summary, step, running }: JobReport, nowMs: number): Line[] {
  const { job, name, state, submittedMs, endedMs, priority, map, reduce, output } = summary;
  const [words, style] = stateCell(state) as [string, Parameters<typeof span>[1]];
  const submitted = `${momentInWords(submittedMs)}, ${agoInWords(submittedMs, nowMs)}`;
  const isPipeline = step.step > 0 || step.iteration > 1;
  const hasOnlyMaps = map.tasks > 0 && reduce.tasks === 0;
  return [
    [span(spellOneLine(name), "strong"), span(`  ${job}  `), span(words, style)],
    [],
    fact("submitted", submitted),
    fact(endedMs === undefined ? "running" : "took", tookInWords(summary, nowMs)),
    ...(priority === 0 ? [] : [fact("priority", String(priority))]),
    fact("output", output),
    ...(isPipeline && !areSeveralSteps(running)
      ? [fact("step", `${step.step + 1}, iteration ${step.iteration}`)]
      : []),
    ...phaseFacts("map", map, endedMs),
    ...(hasOnlyMaps ? [] : phaseFacts("reduce", reduce, endedMs)),
  ];
}

/** The progress of a phase. The masters may no longer have it for a job that has ended. */
function phaseFacts(label: string, phase: PhaseProgress, endedMs: number | undefined): Line[] {
  if (phase.tasks > 0) return [fact(label, phaseInWords(phase))];
  return endedMs === undefined ? [fact(label, "not planned yet")] : [];
}

/** `5/8 tasks, 2 running, 1.2M records, 98 MB of 160 MB, 3 spills, 1 retry`. */
function phaseInWords(phase: PhaseProgress): string {
  const { tasks, completed, running, records, bytes, bytesTotal } = phase;
  const parts = [`${withCommas(completed)}/${counted(tasks, "task")}`];
  if (running > 0) parts.push(`${withCommas(running)} running`);
  if (records > 0) parts.push(`${compact(records)} records`);
  if (bytes > 0) {
    const of = bytesTotal > bytes ? ` of ${sizeInWords(bytesTotal)}` : "";
    parts.push(`${sizeInWords(bytes)}${of}`);
  }
  parts.push(...incidentsOf(phase).map(({ words }) => words));
  return parts.join(", ");
}

const RUNNING_COLUMNS: readonly Column[] = [
  { title: "RUNNING" },
  { title: "WORKER" },
  { title: "FOR", align: "right" },
  { title: "RECORDS", align: "right" },
  { title: "BYTES", align: "right" },
  { title: "" },
];

function runningLines(running: readonly RunningAttempt[]): Line[] {
  if (running.length === 0) return [];
  // The longest first, because a problem is most likely there.
  const all = [...running].sort((a, b) => b.elapsedMs - a.elapsedMs);
  const hasSteps = areSeveralSteps(running);
  const rows = all
    .slice(0, ROWS_MAX)
    .map((it) => [
      `${hasSteps ? `${stepOf(it.attempt)}: ` : ""}${attemptInWords(it.attempt)}`,
      it.worker,
      durationInWords(it.elapsedMs),
      compact(it.records),
      sizeInWords(it.bytes),
      it.isBackup ? "backup" : "",
    ]);
  return [[], ...tableLines(RUNNING_COLUMNS, rows, "  "), ...restLine(all.length, "attempt")];
}

function areSeveralSteps(running: readonly RunningAttempt[]): boolean {
  return running.some(({ attempt }) => attempt.job !== running[0]!.attempt.job);
}

/** The job of an attempt is `JOB.STEP.ITERATION`. */
function stepOf({ job }: AnyAttemptRef): string {
  return `step ${Number(job.split(".")[1]) + 1}`;
}

function attemptInWords({
  phase,
  task,
  attempt,
}: Pick<AnyAttemptRef, "phase"> & { readonly task: number; readonly attempt: number }): string {
  return `${phase} ${task}, attempt ${attempt}`;
}

const FAILURE_COLUMNS: readonly Column[] = [
  { title: "ENDED" },
  { title: "WORKER" },
  { title: "HOW" },
  { title: "WHY" },
];

function failureLines(failures: JobReport["failures"]): Line[] {
  if (failures.length === 0) return [];
  const hasSteps = failures.some(({ step }) => step > 0);
  const rows = failures
    .slice(0, ROWS_MAX)
    .map((it) => [
      `${hasSteps ? `step ${it.step + 1}: ` : ""}${attemptInWords(it)}`,
      it.worker ?? "-",
      it.failure.kind,
      it.failure.message.split("\n", 1)[0]!,
    ]);
  return [[], ...tableLines(FAILURE_COLUMNS, rows, "  "), ...restLine(failures.length, "attempt")];
}

function restLine(count: number, noun: string): Line[] {
  const left = count - ROWS_MAX;
  return left <= 0 ? [] : [[span(`  and ${counted(left, noun)} more`)]];
}

function endLines({ result, error }: JobEnded): Line[] {
  if (result !== undefined) return [fact("result", partsInWords(result.parts))];
  const message = spellControls(error?.message ?? "It ended without an error message.");
  return [[], ...message.split("\n").map((line) => [span(line === "" ? "" : `  ${line}`)])];
}
