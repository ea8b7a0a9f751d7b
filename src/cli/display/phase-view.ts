/**
 * The progress of the maps or of the reduces of a step, as the displays show it: how much is done,
 * how fast it goes, and how long the rest will take.
 */

import type { PhaseProgress, SlowRecord } from "../../api/results/report.ts";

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

export function waitingPhase(tasks: number, bytesTotal = 0, files = 0): PhaseView {
  const counts = { running: 0, completed: 0, records: 0, bytes: 0 };
  const incidents = { spills: 0, retries: 0, skippedRecords: 0 };
  const progress = { tasks, bytesTotal, ...counts, ...incidents };
  const times = { startedMs: undefined, endedMs: undefined, grownMs: undefined };
  return { progress, ...times, samples: [], slowRecord: undefined, files };
}

export function nextPhase(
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
