/**
 * The state of a run, as the live display and the plain display show it. `advance` updates it with
 * each event and its time. It uses no stream and no clock.
 */

import type {
  AttemptEnded,
  JobEvent,
  LeftOut,
  PhaseProgress,
  Progress,
  SlowRecord,
  StepLabel,
} from "../../api/results/report.ts";
import { durationInWords } from "../../base/wording/duration.ts";
import { counted, withCommas } from "../../base/wording/numbers.ts";
import { sizeInWords } from "../../base/wording/size.ts";

/** Rates are measured over this time, so that they follow a change of speed. */
const RATE_WINDOW_MS = 5000;
/** A shorter time is not enough to measure a rate. */
const RATE_WINDOW_MS_MIN = 400;
/**
 * If the byte count grew fewer times than this within `RATE_WINDOW_MS`, it is assumed to grow in
 * jumps of whole files.
 */
const STEADY_GROWTHS_MIN = 3;
/** Until this share of the work is done, the time for the rest cannot be estimated. */
const KNOWN_SHARE_MIN = 0.01;
/** If two estimates differ by more than this factor, neither is shown. */
const ESTIMATES_RATIO_MAX = 2;

/** The state of a run. It shows the last step that has begun. */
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
  /** How many steps the job has. */
  steps: number;
  /** Index of the current step, and its iteration from 1. */
  step: number;
  iteration: number;
  map: PhaseView;
  reduce: PhaseView;
  /** Attempts that failed, over the whole run. */
  failures: number;
  lastFailure: string | undefined;
  cancelling: boolean;
  /** Replaces the default status text before the first step, for example while Spark starts. */
  preparing?: string | undefined;
  /** When the last event came. */
  lastEventMs: number;
}

/** A phase, with samples of its recent progress. */
export interface PhaseView {
  readonly progress: PhaseProgress;
  /** When its first task began; undefined while it waits. */
  readonly startedMs: number | undefined;
  /** When its last task ended. */
  readonly endedMs: number | undefined;
  /** Samples of the records and bytes read, from the last few seconds, oldest first. */
  readonly samples: readonly Sample[];
  /** When its byte count last grew. */
  readonly grownMs: number | undefined;
  /** The record that one of its tasks has been processing for long, if any. */
  readonly slowRecord: SlowRecord | undefined;
  /** How many files it reads; 0 for phases that read no files, such as those of later steps. */
  readonly files: number;
}

interface Sample {
  readonly atMs: number;
  readonly records: number;
  readonly bytes: number;
}

/** Records and bytes per second. */
export interface Rate {
  readonly records: number;
  readonly bytes: number;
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
    step: 0,
    iteration: 1,
    map: waitingPhase(0),
    reduce: waitingPhase(0),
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
      view.step = event.step;
      view.iteration = event.iteration;
      view.map = waitingPhase(event.mapTasks, event.inputBytes, filesOf(view, event));
      view.reduce = waitingPhase(event.reduceTasks);
      break;
    case "progress":
      takeProgress(view, event, nowMs);
      break;
    case "attempt-failed":
      view.failures++;
      view.lastFailure = failureInOneLine(event);
      break;
    case "step-ended":
    case "job-ended":
      break;
  }
  view.lastEventMs = nowMs;
}

/** Only the first run of the first step reads the job's input. */
function filesOf(view: ViewState, { step, iteration }: StepLabel): number {
  return step === 0 && iteration === 1 ? view.files : 0;
}

function waitingPhase(tasks: number, bytesTotal = 0, files = 0): PhaseView {
  const counts = { running: 0, completed: 0, records: 0, bytes: 0 };
  const incidents = { spills: 0, retries: 0, skippedRecords: 0 };
  const progress = { tasks, bytesTotal, ...counts, ...incidents };
  const times = { startedMs: undefined, endedMs: undefined, grownMs: undefined };
  return { progress, ...times, samples: [], slowRecord: undefined, files };
}

function takeProgress(view: ViewState, event: Progress, nowMs: number): void {
  for (const name of ["map", "reduce"] as const) {
    const phase = nextPhase(view[name], event[name], view.lastEventMs, nowMs);
    const slowRecord = event.slowRecord?.phase === name ? event.slowRecord : undefined;
    view[name] = { ...phase, slowRecord };
  }
}

function nextPhase(
  phase: PhaseView,
  progress: PhaseProgress,
  lastEventMs: number,
  nowMs: number,
): PhaseView {
  if (progress.running === 0 && progress.completed === 0) return { ...phase, progress };
  // The phase began between the last event and this one. Taking the earlier time avoids overstating
  // the rate.
  const startedMs = phase.startedMs ?? lastEventMs;
  const ended = progress.completed >= progress.tasks;
  const endedMs = ended ? (phase.endedMs ?? nowMs) : undefined;
  const before = phase.startedMs === undefined ? [{ atMs: startedMs, records: 0, bytes: 0 }] : [];
  const all = [...before, ...phase.samples];
  const recent = all.filter(({ atMs }) => nowMs - atMs <= RATE_WINDOW_MS);
  const kept = recent.length === 0 ? all.slice(-1) : recent;
  const sample = { atMs: nowMs, records: progress.records, bytes: progress.bytes };
  const hasGrown = progress.bytes > phase.progress.bytes;
  const grownMs = hasGrown ? nowMs : phase.grownMs;
  return { ...phase, progress, startedMs, endedMs, grownMs, samples: [...kept, sample] };
}

/** The recent rate of a phase, or its mean once it has ended; undefined while unknown. */
export function rateOf(phase: PhaseView): Rate | undefined {
  const { progress, startedMs, endedMs, samples } = phase;
  if (startedMs !== undefined && endedMs !== undefined) {
    return perSecond(progress.records, progress.bytes, endedMs - startedMs);
  }
  const first = samples[0];
  const last = samples.at(-1);
  if (first === undefined || last === undefined) return undefined;
  // The records of a failed attempt are subtracted, which could make the rate negative.
  const records = Math.max(0, last.records - first.records);
  const bytes = Math.max(0, last.bytes - first.bytes);
  return perSecond(records, bytes, last.atMs - first.atMs);
}

function perSecond(records: number, bytes: number, ms: number): Rate | undefined {
  if (ms < RATE_WINDOW_MS_MIN) return undefined;
  return { records: (records * 1000) / ms, bytes: (bytes * 1000) / ms };
}

/** How much of a phase is done, in [0, 1]; 1 only when every task is. */
export function fractionOf({ progress }: PhaseView): number {
  const { tasks, completed, bytes, bytesTotal } = progress;
  if (completed >= tasks) return 1;
  const fraction = bytesTotal > 0 ? bytes / bytesTotal : completed / tasks;
  return Math.min(Math.max(fraction, 0), 0.99);
}

/** The estimated time until the end of a phase; undefined while there is no good estimate. */
export function remainingMs(phase: PhaseView, nowMs: number): number | undefined {
  const { progress, startedMs, endedMs, files } = phase;
  if (startedMs === undefined || endedMs !== undefined) return undefined;
  const { completed, tasks, records, bytes, bytesTotal } = progress;
  if (phase.slowRecord !== undefined || bytes < KNOWN_SHARE_MIN * bytesTotal) return undefined;
  if (bytesTotal === 0) return atMeanPace(completed, tasks, nowMs - startedMs);
  const byBytes = isSteady(phase)
    ? atRecentPace(phase)
    : sinceGrowth(phase, bytes, bytesTotal, nowMs);
  // If each record may be a whole file, a large file may be quick and a small one slow, so the
  // estimates by bytes and by files must agree.
  if (byBytes === undefined || records > files) return byBytes;
  const byFiles = sinceGrowth(phase, records, files, nowMs);
  return byFiles !== undefined && areClose(byBytes, byFiles) ? byBytes : undefined;
}

function atMeanPace(done: number, total: number, elapsedMs: number): number | undefined {
  return done === 0 ? undefined : (elapsedMs * Math.max(0, total - done)) / done;
}

function isSteady({ samples }: PhaseView): boolean {
  const growths = samples.filter(({ bytes }, i) => i > 0 && bytes > samples[i - 1]!.bytes);
  return growths.length >= STEADY_GROWTHS_MIN;
}

function atRecentPace(phase: PhaseView): number | undefined {
  const { bytes, bytesTotal } = phase.progress;
  const rate = rateOf(phase);
  if (rate === undefined || rate.bytes === 0) return undefined;
  return (Math.max(0, bytesTotal - bytes) * 1000) / rate.bytes;
}

/**
 * Estimates the remaining time as of the last growth of the byte count, and subtracts the time
 * since then. Returns undefined once the result is negative.
 */
function sinceGrowth(
  { startedMs, grownMs }: PhaseView,
  done: number,
  total: number,
  nowMs: number,
): number | undefined {
  if (startedMs === undefined || grownMs === undefined) return undefined;
  // If the pause since the last growth is longer than all the time before it, the pace is no longer
  // valid.
  if (nowMs - grownMs > grownMs - startedMs) return undefined;
  const atGrowth = atMeanPace(done, total, grownMs - startedMs) ?? 0;
  const remaining = atGrowth - (nowMs - grownMs);
  return remaining > 0 ? remaining : undefined;
}

function areClose(a: number, b: number): boolean {
  return Math.max(a, b) <= ESTIMATES_RATIO_MAX * Math.min(a, b);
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
export function describeSlowRecord({ map, reduce, offsetUnit }: ViewState): string | undefined {
  const slowRecord = map.slowRecord ?? reduce.slowRecord;
  if (slowRecord === undefined) return undefined;
  const { phase, task, elapsedMs, record } = slowRecord;
  const what = phase === "map" ? "record" : "key";
  const since = `${phase} ${task} has been at one ${what} for ${durationInWords(elapsedMs)}`;
  if (record === undefined) return since;
  const { file, offset, excerpt } = record;
  const unit = map.files > 0 ? offsetUnit : "record";
  return `${since}: ${file === "" ? "" : `${file}, ${unit} ${offset}: `}${excerpt}`;
}

/** The input and the slots: `12 files, 500 MB, 2 slots`. */
export function describeInput(view: ViewState): string {
  const { files, pieces, inputBytes, slots } = view;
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

/** The current step, for jobs that have several or repeat one: `step 2 of 3, iteration 4`. */
export function describeStep(view: ViewState): string {
  const parts: string[] = [];
  if (view.steps > 1) parts.push(`step ${view.step + 1} of ${view.steps}`);
  if (view.iteration > 1) parts.push(`iteration ${view.iteration}`);
  return parts.join(", ");
}
