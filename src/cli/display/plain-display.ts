/**
 * Plain lines on stderr, for pipes, logs and terminals without control codes. It prints a line when
 * the job is planned, every two seconds, at the end of each phase, for each failed attempt, and
 * when completed maps run again.
 */

import type { AttemptEnded, JobEvent } from "../../api/results/report.ts";
import { spellOneLine } from "../../base/wording/controls.ts";
import { durationInWords } from "../../base/wording/duration.ts";
import { compact, counted } from "../../base/wording/numbers.ts";
import { sizeInWords } from "../../base/wording/size.ts";
import { stepName } from "../../history/step-graph.ts";
import type { OutputStream } from "../dependencies.ts";
import { CANCELLING, type Display } from "./display.ts";
import { incidentsOf } from "./incidents.ts";
import { fractionOf, type PhaseView, rateOf, remainingMs } from "./phase-view.ts";
import {
  advance,
  describeInput,
  describeLeftOut,
  describeSlowRecord,
  describeSteps,
  failureInOneLine,
  newView,
  type StepView,
  shownSteps,
  stepOf,
  type ViewState,
} from "./view-state.ts";

const PHASES = ["map", "reduce"] as const;
const LINE_INTERVAL_MS = 2000;
/** How many failures are shown. */
const FAILURES_SHOWN_MAX = 10;

export class PlainDisplay implements Display {
  readonly #stderr: OutputStream;
  readonly #nowMs: () => number;
  readonly #view: ViewState;
  /** The steps whose maps were done once, and then lost output. */
  readonly #repeating = new WeakSet<StepView>();
  #lastLineMs: number;

  constructor(
    stderr: OutputStream,
    options: { readonly job: string; readonly nowMs: () => number; readonly agoMs?: number },
  ) {
    this.#stderr = stderr;
    this.#nowMs = options.nowMs;
    this.#lastLineMs = options.nowMs();
    this.#view = newView(options.job, this.#lastLineMs - (options.agoMs ?? 0));
  }

  event(event: JobEvent, agoMs = 0): void {
    const nowMs = this.#nowMs();
    const thenMs = nowMs - agoMs;
    const view = this.#view;
    const step = "step" in event ? stepOf(view, event) : undefined;
    const before = {
      map: step?.map.endedMs !== undefined,
      reduce: step?.reduce.endedMs !== undefined,
    };
    advance(view, event, thenMs);
    if (event.type === "job-started") {
      this.#line(startLine(view), nowMs);
      if (event.input !== undefined) this.#line(event.input, nowMs);
      if (event.leftOut !== undefined) this.#line(describeLeftOut(event.leftOut), nowMs);
    }
    if (event.type === "warning") {
      const only = view.current.find(({ description }) => description === undefined);
      this.#line(`warning: ${event.message}`, nowMs, only);
    }
    if (event.type === "attempt-failed")
      for (const line of failureLines(view, event)) this.#line(line, nowMs, step);
    if (event.type !== "progress" || step === undefined) return;
    if (before.map && step.map.endedMs === undefined) {
      this.#repeating.add(step);
      this.#line("map output was lost: its tasks run again", nowMs, step);
    }
    const due = nowMs - this.#lastLineMs >= LINE_INTERVAL_MS;
    // A job of many short steps would print more lines than anybody can read.
    const isOnly = step.description === undefined && view.steps * step.iteration === 1;
    const ended = PHASES.filter((name) => !before[name] && step[name].endedMs !== undefined);
    for (const name of ended) {
      const isLong = thenMs - step[name].startedMs! >= LINE_INTERVAL_MS;
      const isDue = due && (step.description === undefined || name === ended.at(-1));
      if (name === "map" && this.#repeating.has(step))
        this.#line("the lost map tasks ran again", nowMs, step);
      else if (isDue || isOnly || isLong)
        this.#line(endLine(name, step[name], thenMs), nowMs, step);
    }
    if (!due || ended.length > 0) return;
    for (const each of shownSteps(view)) {
      const isBusy = !each.hasEnded && each.map.startedMs !== undefined;
      if (each === step || isBusy) this.#line(progressLine(view, each, nowMs), nowMs, each);
    }
  }

  note(text: string): void {
    this.#stderr.write(`${spellOneLine(text)}\n`);
  }

  cancelling(): void {
    this.note(CANCELLING);
  }

  close(): void {}

  #line(line: string, nowMs: number, step?: StepView): void {
    const place = step && [describeSteps(this.#view, [step]), step.description && stepName(step)];
    const words = place?.filter(Boolean).join(", ");
    this.#stderr.write(`${spellOneLine(words ? `${words}: ${line}` : line)}\n`);
    this.#lastLineMs = nowMs;
  }
}

/** `word-count.ts: 12 files, 500 MB, 2 slots, 4 partitions, 3 steps`. */
function startLine(view: ViewState): string {
  const parts = [describeInput(view)];
  if (view.partitions > 0) parts.push(counted(view.partitions, "partition"));
  if (view.steps > 1) parts.push(counted(view.steps, "step"));
  return `${view.job}: ${parts.join(", ")}`;
}

function failureLines(view: ViewState, event: AttemptEnded): string[] {
  if (view.failures > FAILURES_SHOWN_MAX) return [];
  const line = `${failureInOneLine(event)}${event.retry ? " (will run again)" : ""}`;
  return view.failures < FAILURES_SHOWN_MAX ? [line] : [line, "further failures are not shown"];
}

/** `map 62%, 5/8 tasks, 1.2M records/s, 98 MB/s, 4.0 s left, 3 spills`. */
function progressLine(view: ViewState, step: StepView, nowMs: number): string {
  const inReduce = step.map.endedMs !== undefined && step.reduce.progress.tasks > 0;
  const phase = inReduce ? step.reduce : step.map;
  const { completed, tasks } = phase.progress;
  const parts = [
    `${inReduce ? "reduce" : "map"} ${Math.floor(fractionOf(phase) * 100)}%`,
    `${completed}/${counted(tasks, "task")}`,
    ...rateParts(phase),
  ];
  const remaining = remainingMs(phase, nowMs);
  if (remaining !== undefined) parts.push(`${durationInWords(Math.max(1000, remaining))} left`);
  return [...parts, ...incidents(phase), describeSlowRecord(view, step) ?? []].flat().join(", ");
}

function endLine(label: string, phase: PhaseView, nowMs: number): string {
  const { tasks, records, bytes } = phase.progress;
  const parts = [
    `${label} done: ${counted(tasks, "task")} in ${durationInWords(nowMs - phase.startedMs!)}`,
    counted(records, "record"),
    sizeInWords(bytes),
    ...rateParts(phase),
  ];
  return [...parts, ...incidents(phase)].join(", ");
}

function rateParts(phase: PhaseView): string[] {
  const rate = rateOf(phase);
  if (rate === undefined) return [];
  return [`${compact(rate.records)} records/s`, `${sizeInWords(rate.bytes)}/s`];
}

function incidents({ progress }: PhaseView): string[] {
  return incidentsOf(progress).map(({ words }) => words);
}
