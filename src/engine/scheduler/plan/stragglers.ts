/**
 * Finds the attempts that are so slow that a second one would finish earlier: the paper's backup
 * tasks (section 3.6). As in LATE (M. Zaharia et al., OSDI 2008), an attempt is judged by its
 * estimated time left, from its speed so far. If it shows no speed, because its input is a single
 * heavy record for example, it is judged by how long the others took.
 */

import type { AttemptSpeeds, SpeedReading } from "../liveness/attempt-speeds.ts";
import { type AttemptState, idleCount, type JobState, type Phase } from "../state.ts";

/** Younger attempts are not judged. */
const AGE_MS_MIN = 3000;
/**
 * A backup must be expected to finish well before the original, because it starts from the
 * beginning.
 */
const GAIN_MIN = 1.2;
/**
 * An attempt is compared with this quantile of the other attempts' durations, so that a few slow
 * attempts do not distort the comparison.
 */
const COMPARED_QUANTILE = 0.75;
/** An attempt is slow if it takes at least this many times as long as most others. */
const SLOW_MIN = 1.5;
/**
 * With few others to compare with, the factor is larger, because one of a few equal attempts may
 * take much longer by chance. The factor is the square root of this number divided by the number of
 * attempts. With a single other attempt it is 3.
 */
const SLOW_SQUARED = 18;
/**
 * An attempt is far behind if it takes this many times as long as most of its phase. It gets a
 * backup before the phase ends.
 */
const FAR_BEHIND = 3;
/**
 * An attempt makes progress in steps, such as one heavy record after another. It has stalled if its
 * current step takes this many times as long as its earlier steps did on average.
 */
const STALLED_STEPS = 3;
/** Below this input size, a task's time is mostly overhead, and does not depend on the size. */
const SMALL_BYTES = 1024 * 1024;
/** The most running attempts to compare with, in addition to the completed ones. */
const COMPARED_MAX = 256;

/** An attempt that seems slow. */
export interface Straggler {
  readonly attempt: AttemptState;
  /** The estimated time that it still takes. */
  readonly leftMs: number;
  /** Whether it is so slow that it gets a backup even while other tasks wait. */
  readonly isFarBehind: boolean;
}

/** The estimated total time of a running attempt, and the time left. */
interface Estimate {
  readonly attempt: AttemptState;
  readonly sizeBytes: number;
  readonly totalMs: number;
  readonly leftMs: number;
  /**
   * Whether the estimate is based on a measured speed. Other attempts are compared only with such
   * estimates.
   */
  readonly hasRate: boolean;
}

/**
 * Returns the slow attempts of a phase, sorted by decreasing time left. `slots` is the number of
 * slots in the cluster.
 */
export function findStragglers(
  job: JobState,
  phase: Phase,
  speeds: AttemptSpeeds,
  nowMs: number,
  slots: number,
): readonly Straggler[] {
  const running: Estimate[] = [];
  for (const attempt of job[phase].running) {
    const reading = speeds.reading(attempt);
    if (reading === undefined || nowMs - reading.startMs < AGE_MS_MIN) continue;
    running.push(estimate(attempt, reading, nowMs));
  }
  if (running.length === 0) return [];
  const sizes = speeds.sizesBytes(job.id, phase);
  const known = speeds.durationsMs(job.id, phase).map((totalMs, i) => ({
    totalMs,
    sizeBytes: sizes[i] ?? 0,
  }));
  const compared = [...known, ...running.filter(({ hasRate }) => hasRate).slice(0, COMPARED_MAX)];
  const totalsMs = compared.map(({ totalMs }) => totalMs).sort((a, b) => a - b);
  // One position lower, because this list still includes the attempt itself.
  const lowerBoundMs =
    totalsMs[Math.max(0, Math.floor(totalsMs.length * COMPARED_QUANTILE) - 1)] ?? 0;
  const found: Straggler[] = [];
  for (const one of running) {
    // This cheap test skips most attempts, even if very many run.
    if (one.totalMs <= SLOW_MIN * lowerBoundMs) continue;
    const others = compared.filter((other) => other !== one);
    // There is nothing to compare a single attempt with.
    if (others.length === 0) continue;
    const othersMs = others.map((other) => scaledMs(other, one)).sort((a, b) => a - b);
    const usualMs = othersMs[Math.floor(othersMs.length / 2)]!;
    const mostMs = othersMs[Math.floor(othersMs.length * COMPARED_QUANTILE)]!;
    const slow = Math.max(SLOW_MIN, Math.sqrt(SLOW_SQUARED / (othersMs.length + 1)));
    const { attempt, totalMs, leftMs } = one;
    if (totalMs <= slow * mostMs || leftMs <= GAIN_MIN * usualMs) continue;
    // A slow attempt does not delay the job if it ends before the waiting tasks have run.
    const waitingTasksMs = (idleCount(job[phase]) * usualMs) / Math.max(1, slots);
    const isFarBehind =
      totalMs > FAR_BEHIND * mostMs && leftMs > Math.max(FAR_BEHIND * usualMs, waitingTasksMs);
    found.push({ attempt, leftMs, isFarBehind });
  }
  return found.sort((a, b) => b.leftMs - a.leftMs || a.attempt.serial - b.attempt.serial);
}

/**
 * Estimates the time of an attempt from its speed. The current step counts as complete, because it
 * may be almost done: an attempt that has reported two of three heavy records may be about to
 * finish the third. If an attempt shows no speed or has stalled, only its age is known, and it is
 * assumed to need the same time again.
 */
function estimate(attempt: AttemptState, reading: SpeedReading, nowMs: number): Estimate {
  const { share, startMs, startShare, movedMs, stepShare, sizeBytes } = reading;
  const ageMs = nowMs - startMs;
  const done = share - startShare;
  const stepMs = done > 0 ? ((movedMs - startMs) * stepShare) / done : 0;
  if (done <= 0 || share >= 1 || nowMs - movedMs > STALLED_STEPS * stepMs) {
    return { attempt, sizeBytes, totalMs: ageMs, leftMs: ageMs, hasRate: false };
  }
  const whole = 1 - startShare;
  const soonDone = Math.min(whole, done + stepShare);
  const leftMs = (ageMs * (whole - soonDone)) / soonDone;
  return { attempt, sizeBytes, totalMs: ageMs + leftMs, leftMs, hasRate: true };
}

/** Scales the duration of `other` up to an input of `sizeBytes`. It is never scaled down. */
function scaledMs(
  other: { readonly totalMs: number; readonly sizeBytes: number },
  { sizeBytes }: { readonly sizeBytes: number },
): number {
  const ratio = Math.max(sizeBytes, SMALL_BYTES) / Math.max(other.sizeBytes, SMALL_BYTES);
  return other.totalMs * Math.max(1, ratio);
}
