/**
 * Measures attempts: when each began, how far it is, and how long the completed ones took. The data
 * comes from the effects of apply() and from the progress reports of workers. It is only in the
 * leader's memory.
 */

import type { JobId, WorkerId } from "../../../base/ids.ts";
import type { AttemptEndEffect, Effect } from "../effect.ts";
import { type AttemptState, type Phase, phaseOf, type SchedulerState } from "../state.ts";
import type { AttemptSpeeds, SpeedReading } from "./attempt-speeds.ts";

/** For each phase, the durations of this many latest completed attempts are kept. */
const DURATIONS_MAX = 256;

export class AttemptClock implements AttemptSpeeds {
  readonly #state: SchedulerState;
  readonly #running = new Map<AttemptState, AttemptTimer>();
  readonly #completed = new Map<JobId, Record<Phase, CompletedAttempts>>();
  readonly #sizeOf: (attempt: AttemptState) => number;

  /**
   * Starts with the attempts that an earlier leader assigned and that still run. `sizeOf` returns
   * the bytes of an attempt's input, or 0 if that is not known.
   */
  constructor(state: SchedulerState, sizeOf: (attempt: AttemptState) => number = () => 0) {
    this.#state = state;
    this.#sizeOf = sizeOf;
    for (const job of state.active.values()) {
      for (const phase of [job.map, job.reduce]) {
        for (const attempt of phase.running)
          this.#running.set(attempt, new AttemptTimer(undefined));
      }
    }
  }

  /** Takes an effect of a command. */
  applied(effect: Effect, nowMs: number): void {
    switch (effect.type) {
      case "attempt-assigned":
        return this.#assigned(effect.attempt, nowMs);
      case "attempt-ended":
        return this.#ended(effect, nowMs);
      case "phase-completed":
        // Reduces had to wait for the last map. Their speed is measured from now on.
        if (effect.phase !== "map") return;
        for (const attempt of phaseOf(effect.job, "reduce").running) {
          this.#running.get(attempt)?.startAnew(nowMs);
        }
        return;
      case "job-ended":
        this.#completed.delete(effect.job.id);
        return;
    }
  }

  /**
   * Takes a worker's progress report: the share of the input that an attempt has read, in [0, 1].
   */
  progressed(attempt: AttemptState, share: number, nowMs: number): void {
    this.#running.get(attempt)?.progressed(share, nowMs);
  }

  reading(attempt: AttemptState): SpeedReading | undefined {
    const reading = this.#running.get(attempt)?.reading();
    return reading && { ...reading, sizeBytes: this.#sizeOf(attempt) };
  }

  durationsMs(job: JobId, phase: Phase): readonly number[] {
    return this.#completed.get(job)?.[phase].durationsMs ?? [];
  }

  sizesBytes(job: JobId, phase: Phase): readonly number[] {
    return this.#completed.get(job)?.[phase].sizesBytes ?? [];
  }

  #assigned(attempt: AttemptState, nowMs: number): void {
    const worker = this.#state.workers.live.get(attempt.worker);
    const timer = new AttemptTimer(nowMs);
    timer.isQueued = worker !== undefined && worker.running.size > worker.slots;
    this.#running.set(attempt, timer);
  }

  #ended({ attempt }: AttemptEndEffect, nowMs: number): void {
    const timer = this.#running.get(attempt);
    this.#running.delete(attempt);
    if (timer?.isQueued === false) this.#beginNext(attempt.worker, nowMs);
    const durationMs = timer?.durationMs(nowMs);
    if (attempt.state !== "succeeded" || durationMs === undefined) return;
    let completed = this.#completed.get(attempt.job);
    if (completed === undefined) {
      completed = { map: noneCompleted(), reduce: noneCompleted() };
      this.#completed.set(attempt.job, completed);
    }
    const { durationsMs, sizesBytes } = completed[attempt.phase];
    if (durationsMs.length === DURATIONS_MAX) {
      durationsMs.shift();
      sizesBytes.shift();
    }
    durationsMs.push(durationMs);
    sizesBytes.push(this.#sizeOf(attempt));
  }

  /** A slot has become free. The first attempt that waits on that worker starts. */
  #beginNext(id: WorkerId, nowMs: number): void {
    for (const attempt of this.#state.workers.live.get(id)?.running ?? []) {
      const timer = this.#running.get(attempt);
      if (timer?.isQueued !== true) continue;
      timer.isQueued = false;
      return timer.startAnew(nowMs);
    }
  }
}

/** The duration and the input size of each completed attempt of a phase. */
interface CompletedAttempts {
  readonly durationsMs: number[];
  readonly sizesBytes: number[];
}

function noneCompleted(): CompletedAttempts {
  return { durationsMs: [], sizesBytes: [] };
}

/** The measurements of one running attempt. */
class AttemptTimer {
  /** Whether the attempt waits for a slot, because its worker has more attempts than slots. */
  isQueued = false;
  #share = 0;
  #startShare = 0;
  #movedMs = 0;
  #stepShare = 0;
  /** Undefined until the first report, if the attempt began under an earlier leader. */
  #startMs: number | undefined;

  constructor(startMs: number | undefined) {
    this.#startMs = startMs;
    this.#movedMs = startMs ?? 0;
  }

  progressed(share: number, nowMs: number): void {
    const before = this.#share;
    this.#share = Math.min(1, Math.max(0, share));
    if (this.#startMs === undefined) return this.startAnew(nowMs);
    if (this.#share <= before) return;
    this.#movedMs = nowMs;
    this.#stepShare = Math.max(this.#stepShare, this.#share - before);
  }

  startAnew(nowMs: number): void {
    this.#startMs = nowMs;
    this.#startShare = this.#share;
    this.#movedMs = nowMs;
    this.#stepShare = 0;
  }

  reading(): Omit<SpeedReading, "sizeBytes"> | undefined {
    const startMs = this.#startMs;
    if (startMs === undefined) return undefined;
    return {
      share: this.#share,
      startMs,
      startShare: this.#startShare,
      movedMs: this.#movedMs,
      stepShare: this.#stepShare,
    };
  }

  /** How long the whole attempt would have taken at the speed that was measured. */
  durationMs(nowMs: number): number | undefined {
    if (this.#startMs === undefined || this.#startShare > 0.9) return undefined;
    return (nowMs - this.#startMs) / (1 - this.#startShare);
  }
}
