/**
 * The state of a run, as the live display and the plain display show it. `advance` updates it with
 * each event and its time. It uses no stream and no clock.
 */

import type {
  AttemptEnded,
  JobEvent,
  LeftOut,
  Progress,
  StepLabel,
  StepStarted,
} from "../../api/results/report.ts";
import { durationInWords } from "../../base/wording/duration.ts";
import { counted, withCommas } from "../../base/wording/numbers.ts";
import { sizeInWords } from "../../base/wording/size.ts";
import { type DescribedStep, inputKeysOf, labelKey, stepName } from "../../history/step-graph.ts";
import { nextPhase, type PhaseView, waitingPhase } from "./phase-view.ts";

/** Of the steps that run at once, the displays show at most this many. */
const STEPS_SHOWN_MAX = 4;

/** The state of a run. */
export interface ViewState {
  readonly startedMs: number;
  readonly job: string;
  /** Whether its input is listed and its first step has begun. */
  planned: boolean;
  files: number;
  /** How many pieces the job's `source()` has listed; undefined if the job reads files. */
  pieces: number | undefined;
  /** The unit of the offsets of input records. */
  offsetUnit: "byte" | "row" | "record";
  inputBytes: number;
  partitions: number;
  slots: number;
  /** How many steps the job has, or a dataset is expected to have. */
  steps: number;
  /** The steps that run. One that has ended stays until the next one begins. */
  current: StepView[];
  /** Attempts that failed, over the whole run. */
  failures: number;
  lastFailure: string | undefined;
  cancelling: boolean;
  /** Replaces the default status text before the first step, for example while Spark starts. */
  preparing?: string | undefined;
  /** When the last event came. */
  lastEventMs: number;
}

export interface StepView extends DescribedStep {
  map: PhaseView;
  reduce: PhaseView;
  hasEnded: boolean;
  /** When it began, or when its last progress came. */
  lastEventMs: number;
}

/** The state of a run that has just begun. */
export function newView(job: string, nowMs: number): ViewState {
  return {
    startedMs: nowMs,
    job,
    planned: false,
    files: 0,
    pieces: undefined,
    offsetUnit: "byte",
    inputBytes: 0,
    partitions: 0,
    slots: 0,
    steps: 1,
    current: [],
    failures: 0,
    lastFailure: undefined,
    cancelling: false,
    lastEventMs: nowMs,
  };
}

/** Updates the state with one event. */
export function advance(view: ViewState, event: JobEvent, nowMs: number): void {
  switch (event.type) {
    case "job-started":
      view.files = event.files;
      view.pieces = event.pieces;
      view.offsetUnit = event.offsetUnit ?? "byte";
      view.inputBytes = event.inputBytes;
      view.partitions = event.partitions;
      view.slots = event.slots;
      view.steps = event.steps;
      break;
    case "step-started":
      view.planned = true;
      startStep(view, event, nowMs);
      break;
    case "progress":
      takeProgress(view, event, nowMs);
      break;
    case "attempt-failed":
      view.failures++;
      view.lastFailure = describeFailure(view, event);
      break;
    case "step-ended": {
      const step = stepOf(view, event);
      if (step !== undefined) step.hasEnded = true;
      break;
    }
    case "job-ended":
      break;
  }
  view.lastEventMs = nowMs;
}

export function stepOf(view: ViewState, label: StepLabel): StepView | undefined {
  return view.current.find((step) => labelKey(step) === labelKey(label));
}

function startStep(view: ViewState, event: StepStarted, nowMs: number): void {
  const { step, iteration, description, mapTasks, reduceTasks, inputBytes } = event;
  if (description !== undefined) view.steps = Math.max(description.steps, step + 1);
  // The steps of a pipeline run one after the other.
  // A job that restarts begins with its first step again.
  const isFirst = step === 0 && iteration === 1;
  const others = description && !isFirst ? view.current.filter(({ hasEnded }) => !hasEnded) : [];
  const started: StepView = {
    ...{ step, iteration, ...(description && { description }) },
    map: waitingPhase(mapTasks, inputBytes, filesOf(view, event)),
    reduce: waitingPhase(reduceTasks),
    hasEnded: false,
    lastEventMs: nowMs,
  };
  view.current = [...others, started];
}

/** Of a pipeline, only the first run of the first step reads the job's input. */
function filesOf(view: ViewState, event: StepStarted): number {
  const { description, iteration } = event;
  if (description === undefined)
    return iteration === 1 ? view.files * inputKeysOf(event).length : 0;
  return description.inputs.reduce((sum, it) => sum + (it.kind === "files" ? it.files : 0), 0);
}

function takeProgress(view: ViewState, event: Progress, nowMs: number): void {
  const step = stepOf(view, event);
  if (step === undefined) return;
  for (const name of ["map", "reduce"] as const) {
    const phase = nextPhase(step[name], event[name], step.lastEventMs, nowMs);
    const slowRecord = event.slowRecord?.phase === name ? event.slowRecord : undefined;
    step[name] = { ...phase, slowRecord };
  }
  step.lastEventMs = nowMs;
}

/** The steps that the displays show, in their order. Of many, those that work are chosen. */
export function shownSteps({ current }: ViewState): StepView[] {
  const rank = ({ hasEnded, map }: StepView): number =>
    hasEnded ? 2 : map.startedMs === undefined ? 1 : 0;
  const chosen = [...current].sort((a, b) => rank(a) - rank(b)).slice(0, STEPS_SHOWN_MAX);
  return current.filter((step) => chosen.includes(step));
}

/** Tasks of several steps have the same number, so that of a dataset is named with its step. */
function describeFailure(view: ViewState, event: AttemptEnded): string {
  const step = stepOf(view, event);
  return `${step?.description ? `${stepName(step)}: ` : ""}${failureInOneLine(event)}`;
}

/** A failed attempt in one line: `map 3, attempt 0 failed on w1: TypeError: x is undefined`. */
export function failureInOneLine(event: AttemptEnded): string {
  const { phase, task, attempt, failure, worker } = event;
  const words = failure.message.split("\n", 1)[0]!;
  const end = failure.kind === "failed" ? "failed" : "was lost";
  return `${phase} ${task}, attempt ${attempt} ${end}${worker ? ` on ${worker}` : ""}: ${words}`;
}

/**
 * `map 3 has been at one record for 1 min 12 s: access.log, byte 4096: GET /`; the record's own
 * text comes last, because it may be cut. Undefined if no record takes long.
 */
export function describeSlowRecord(view: ViewState, step: StepView): string | undefined {
  const { map, reduce, description } = step;
  const slowRecord = map.slowRecord ?? reduce.slowRecord;
  if (slowRecord === undefined) return undefined;
  const { phase, task, elapsedMs, record } = slowRecord;
  const what = phase === "map" ? "record" : "key";
  const since = `${phase} ${task} has been at one ${what} for ${durationInWords(elapsedMs)}`;
  if (record === undefined) return since;
  const { file, offset, excerpt } = record;
  const units = description?.inputs.flatMap((input) => {
    if (input.kind === "files") return input.offsetUnit ?? "byte";
    return input.kind === "step" ? "record" : [];
  }) ?? [map.files > 0 ? view.offsetUnit : "record"];
  const unit = new Set(units).size === 1 ? units[0] : "offset";
  return `${since}: ${file === "" ? "" : `${file}, ${unit} ${offset}: `}${excerpt}`;
}

/** The input and the slots: `12 files, 500 MB, 2 slots`. */
export function describeInput(view: ViewState): string {
  const { files, pieces, inputBytes, slots } = view;
  // A dataset may have its records in its program.
  if (files === 0 && pieces === undefined) return counted(slots, "slot");
  const input =
    pieces === undefined
      ? [counted(files, "file"), sizeInWords(inputBytes)]
      : [counted(pieces, "piece")];
  return [...input, counted(slots, "slot")].join(", ");
}

/**
 * The files that a run does not read: `not read: 2 hidden, 1 link (_SUCCESS, .git, latest.log)`.
 */
export function describeLeftOut({ hidden, links, examples }: LeftOut): string {
  const counts: string[] = [];
  if (hidden > 0) counts.push(`${withCommas(hidden)} hidden`);
  if (links > 0) counts.push(counted(links, "link"));
  const more = hidden + links > examples.length ? ", ..." : "";
  return `not read: ${counts.join(", ")} (${examples.join(", ")}${more})`;
}

/**
 * Where the run is, if it has several steps or repeats one: `step 2 of 3, iteration 4`, and for a
 * dataset `steps 2-3 of 7, round 4 of 20`.
 */
export function describeSteps(view: ViewState, steps: readonly StepView[]): string {
  const last = steps.at(-1);
  if (last === undefined) return "";
  const numbers = steps.map(({ step }) => step + 1);
  const [low, high] = [Math.min(...numbers), Math.max(...numbers)];
  const parts: string[] = [];
  const which = low === high ? `step ${low}` : `steps ${low}-${high}`;
  if (view.steps > 1) parts.push(`${which} of ${Math.max(view.steps, high)}`);
  const round = steps.findLast(({ description }) => description?.round)?.description?.round;
  if (round !== undefined) parts.push(`round ${round.number} of ${round.times}`);
  else if (last.iteration > 1) parts.push(`iteration ${last.iteration}`);
  return parts.join(", ");
}
