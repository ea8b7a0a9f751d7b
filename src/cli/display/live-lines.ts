/**
 * The lines of the live display, as a pure function of the view, the time, the width and the theme.
 * The first line names the job. Each phase has a line with its progress, and below it a line with
 * its incidents, such as spills and retries. A step of a dataset has the user's line above them.
 * Columns that do not fit are left out.
 */

import type { StepDescription } from "../../api/results/report.ts";
import { spellOneLine } from "../../base/wording/controls.ts";
import { durationInWords } from "../../base/wording/duration.ts";
import { compact, counted } from "../../base/wording/numbers.ts";
import { sizeInWords } from "../../base/wording/size.ts";
import { cellWidth, cutToCells } from "./cell-width.ts";
import { incidentsOf } from "./incidents.ts";
import { fitLine, type Line, lineWidth, type Span, span } from "./line.ts";
import { fractionOf, type PhaseView, rateOf, remainingMs } from "./phase-view.ts";
import type { Theme } from "./theme.ts";
import {
  describeInput,
  describeSlowRecord,
  describeSteps,
  type StepView,
  shownSteps,
  type ViewState,
} from "./view-state.ts";

const BAR_CELLS_MIN = 10;
const BAR_CELLS_MAX = 40;
const LABEL_CELLS = "reduce".length;
const GAP = "  ";
const INDENT = " ".repeat(LABEL_CELLS + GAP.length);
/** Publishing an output usually takes less time. On S3, a server may copy its parts for minutes. */
const PUBLISHING_MS_MIN = 1000;

/** The display at `nowMs`, each line at most `width` cells. */
export function liveLines(view: ViewState, nowMs: number, width: number, theme: Theme): Line[] {
  const lines: Line[] = [headLine(view, nowMs, width, theme)];
  const steps = shownSteps(view);
  for (const step of steps) {
    if (step.description !== undefined) lines.push(callLine(step.description));
    lines.push(...phaseLines(step, nowMs, width, theme));
    const slow = describeSlowRecord(view, step);
    if (slow !== undefined) lines.push([span(INDENT), span(spellOneLine(slow), "warning")]);
  }
  const more = view.current.filter((step) => !step.hasEnded && !steps.includes(step)).length;
  if (more > 0) lines.push([span(`and ${counted(more, "step")} more`, "faint")]);
  if (isPublishing(view, nowMs)) lines.push([span(INDENT), span("publishing the output", "faint")]);
  if (view.lastFailure !== undefined) {
    lines.push([span(INDENT), span(spellOneLine(view.lastFailure), "warning")]);
  }
  if (view.cancelling) {
    lines.push([
      span(`${INDENT}Cancelling${theme.glyphs.cut} press Ctrl-C again to force.`, "warning"),
    ]);
  }
  return lines.map((line) => fitLine(line, width, theme.glyphs.cut));
}

function isPublishing({ current, steps }: ViewState, nowMs: number): boolean {
  if (!current.some(({ step }) => step >= steps - 1)) return false;
  return current.every(({ map, reduce }) => {
    const { endedMs } = reduce.progress.tasks === 0 ? map : reduce;
    return endedMs !== undefined && nowMs - endedMs >= PUBLISHING_MS_MIN;
  });
}

/** `revenue.ts:14  .groupBy("country")` */
function callLine({ name: { place, code, method } }: StepDescription): Line {
  const text = spellOneLine(code.trim() || method);
  return place === "" ? [span(text)] : [span(spellOneLine(place), "busy"), span(GAP + text)];
}

/** The name of the job on the left, the time on the right, and details in between if they fit. */
function headLine(view: ViewState, nowMs: number, width: number, theme: Theme): Line {
  const elapsed = durationInWords(nowMs - view.startedMs);
  const step = describeSteps(view, view.current);
  const { preparing = "reading the job and listing its input" } = view;
  const facts = view.planned ? describeInput(view) : preparing;
  const name = spellOneLine(view.job);
  const room = width - elapsed.length - GAP.length;
  const left: Span[] = [span(name, "strong")];
  if (step !== "") left.push(span(GAP + step, "busy"));
  if (lineWidth(left) + GAP.length + facts.length <= room) {
    left.push(span(GAP + facts, "faint"));
  }
  const excessCells = lineWidth(left) - room;
  if (excessCells > 0) {
    const cells = Math.max(BAR_CELLS_MIN, cellWidth(name) - excessCells);
    left[0] = span(cutToCells(name, cells, theme.glyphs.cut), "strong");
  }
  const fill = " ".repeat(Math.max(GAP.length, width - lineWidth(left) - elapsed.length));
  return [...left, span(fill), span(elapsed, "faint")];
}

/** The cells to the right of a phase's bar, the most important first. */
function phaseCells(phase: PhaseView, nowMs: number): string[] {
  const { completed, tasks } = phase.progress;
  const started = phase.startedMs !== undefined;
  const rate = started ? rateOf(phase) : undefined;
  return [
    `${Math.floor(fractionOf(phase) * 100)}%`,
    `${completed}/${tasks} ${tasks === 1 ? "task " : "tasks"}`,
    timeOf(phase, nowMs),
    rate === undefined ? "" : `${compact(rate.records)} rec/s`,
    rate === undefined ? "" : `${sizeInWords(rate.bytes)}/s`,
  ];
}

function timeOf(phase: PhaseView, nowMs: number): string {
  if (phase.startedMs === undefined) return "";
  if (phase.endedMs !== undefined) return `in ${durationInWords(phase.endedMs - phase.startedMs)}`;
  const remaining = remainingMs(phase, nowMs);
  return remaining === undefined ? "" : `${durationInWords(Math.max(1000, remaining))} left`;
}

/** Minimum widths, so that a further digit does not move the rest of the line. */
const CELL_WIDTHS = [4, 9, 10, 10, 9];
/** The order of the cells on the line: percent, tasks, records/s, bytes/s, time. */
const CELL_ORDER = [0, 1, 3, 4, 2];

function phaseLines(step: StepView, nowMs: number, width: number, theme: Theme): Line[] {
  const phases = [
    { label: "map", phase: step.map },
    ...(step.reduce.progress.tasks > 0 ? [{ label: "reduce", phase: step.reduce }] : []),
  ].map(({ label, phase }) => ({ label, phase, cells: phaseCells(phase, nowMs) }));
  const widths = CELL_WIDTHS.map((least, column) =>
    Math.max(least, ...phases.map(({ cells }) => cells[column]!.length)),
  );
  const { shown, bar } = fitColumns(widths, width);
  return phases.flatMap(({ label, phase, cells }) => {
    const line: Span[] = [span(label.padEnd(LABEL_CELLS), "strong")];
    if (bar > 0) line.push(span(GAP), ...barSpans(phase, bar, theme));
    for (const column of CELL_ORDER) {
      if (column >= shown) continue;
      const style = column === 0 ? phaseStyle(phase) : column === 1 ? "plain" : "faint";
      line.push(span(GAP + cells[column]!.padStart(widths[column]!), style));
    }
    while (line.at(-1)!.text.trim() === "") line.pop();
    const incidents = incidentSpans(phase, theme);
    return incidents.length === 0 ? [line] : [line, [span(INDENT), ...incidents]];
  });
}

/** How many cells fit beside a bar of minimum width, and how wide the bar becomes. */
function fitColumns(widths: readonly number[], width: number): { shown: number; bar: number } {
  const fixed = (count: number): number =>
    widths.slice(0, count).reduce((cells, cell) => cells + GAP.length + cell, LABEL_CELLS);
  let shown = widths.length;
  while (shown > 1 && fixed(shown) + GAP.length + BAR_CELLS_MIN > width) shown--;
  const room = width - fixed(shown) - GAP.length;
  return { shown, bar: room < BAR_CELLS_MIN ? 0 : Math.min(room, BAR_CELLS_MAX) };
}

function phaseStyle(phase: PhaseView): "good" | "busy" | "faint" {
  if (phase.startedMs === undefined) return "faint";
  return phase.endedMs === undefined ? "busy" : "good";
}

function barSpans(phase: PhaseView, cells: number, theme: Theme): Span[] {
  const fraction = phase.startedMs === undefined ? 0 : fractionOf(phase);
  const done = Math.floor(fraction * cells);
  return [
    span(theme.glyphs.barDone.repeat(done), phaseStyle(phase)),
    span(theme.glyphs.barLeft.repeat(cells - done), "faint"),
  ];
}

function incidentSpans({ progress }: PhaseView, theme: Theme): Span[] {
  return incidentsOf(progress).flatMap(({ words, isTrouble }, index) => [
    ...(index > 0 ? [span(` ${theme.glyphs.dot} `, "faint")] : []),
    span(words, isTrouble ? "warning" : "faint"),
  ]);
}
