/**
 * A running step: its plan and its progress. They are only in the leader's memory.
 */

import type { Counters } from "../../../../api/results/counters.ts";
import { recordsDone, sumCounters } from "../../../../api/results/counters.ts";
import type { RecordOrigin } from "../../../../api/results/failure.ts";
import type { PhaseProgress, Progress, SlowRecord } from "../../../../api/results/report.ts";
import { type JobId, ownerOf } from "../../../../base/ids.ts";
import { SPLITS_MAX } from "../../../../base/limits.ts";
import type { RecordNumber } from "../../../../engine/plan/report/find-record.ts";
import { SLOW_RECORD_MS, SlowRecords } from "../../../../engine/plan/report/slow-records.ts";
import {
  type AttemptState,
  type JobState,
  type Phase,
  phaseOf,
  type TaskState,
  winnerOf,
} from "../../../../engine/scheduler/state.ts";
import type { Written } from "../../../../files/commit/part/written.ts";
import type { RunRegion } from "../../../../files/commit/region.ts";
import { stepRunPath } from "../../../../files/commit/step-runs.ts";
import type { AttemptProgress } from "../../../rpc/wire/from-worker.ts";
import type { PlannedStep } from "../../driver/driver-message.ts";
import type { KeptOutcome, StepTotals } from "../../state/cluster-command.ts";
import { type KeptResult, type PackedResult, unpackResult } from "../../state/task-result.ts";
import type { TakenSlot } from "../workers/worker-session.ts";

/** Sums over the completed tasks of a phase. Each task counts once. */
interface PhaseSums {
  readonly counted: Set<number>;
  records: number;
  bytes: number;
  spills: number;
  skippedRecords: number;
}

/** What a running step needs besides its plan. */
export interface RunningStepOptions {
  readonly startMs: number;
  /** Asks the driver to look up an input record by its number. `foundRecord` takes the answer. */
  readonly findRecord: (record: RecordNumber) => void;
}

export class RunningStep {
  readonly plan: PlannedStep;
  readonly job: JobState;
  readonly startMs: number;
  /** The `attemptKey` of each attempt for which the driver stores console output or bad records. */
  readonly withSideFiles = new Set<string>();
  /** All tasks are completed, and this was reported to the driver or to the log. */
  isReported = false;
  /** The slowest input record that `progress` has reported. */
  slowest: SlowRecord | undefined;
  readonly #slow: SlowRecords;
  #foundRecord: ((record: RecordOrigin | undefined) => void) | undefined;
  readonly #done: Readonly<Record<Phase, PhaseSums>> = { map: emptySums(), reduce: emptySums() };
  #shuffleBytes = 0;

  constructor(plan: PlannedStep, job: JobState, { startMs, findRecord }: RunningStepOptions) {
    this.plan = plan;
    this.job = job;
    this.startMs = startMs;
    this.#slow = new SlowRecords((record) => {
      findRecord(record);
      return new Promise((resolve) => {
        this.#foundRecord = resolve;
      });
    });
  }

  /** Takes the driver's answer to `findRecord`. */
  foundRecord(record: RecordOrigin | undefined): void {
    this.#foundRecord?.(record);
  }

  /** Counts a completed task. Returns what its attempt wrote, if it is a reduce. */
  completed(winner: AttemptState, { index, result }: TaskState): Written | undefined {
    const kept = unpackResult(result as PackedResult);
    const done = this.#done[winner.phase];
    // A map that ran again has read the same records, which must not count twice.
    if (!done.counted.has(index)) {
      const { task } = kept.counters;
      const isMap = winner.phase === "map";
      done.counted.add(index);
      done.records += recordsDone(task, winner.phase, this.plan.output);
      done.bytes += isMap ? task.MAP_INPUT_BYTES : task.REDUCE_SHUFFLE_BYTES;
      done.spills += kept.spills;
      done.skippedRecords += kept.skipped;
      if (isMap) this.#shuffleBytes += task.MAP_OUTPUT_MATERIALIZED_BYTES;
    }
    return this.#writtenBy(winner, kept);
  }

  /** The output of a reduce attempt. The driver publishes it, or passes it to the next step. */
  #writtenBy({ task, attempt }: AttemptState, { output }: KeptResult): Written | undefined {
    if (output.kind === "part") return { kind: "part", part: output.part };
    if (output.kind !== "step") return undefined;
    const path = stepRunPath(this.plan.output.path, task, attempt);
    return { kind: "step", run: { path, offset: 0, ...output.run } };
  }

  /** The outcome of the step, once all its tasks are completed. */
  outcome(): KeptOutcome {
    const counters: Counters[] = [];
    const runs: RunRegion[] = [];
    const files: Uint8Array[] = [];
    for (const { tasks } of [this.job.map, this.job.reduce]) {
      for (const task of tasks) {
        const winner = winnerOf(task);
        // The map output may have been lost after the last reduce had fetched it.
        if (task?.wasCompleted !== true) continue;
        const kept = unpackResult(task.result as PackedResult);
        counters.push(kept.counters);
        if (kept.files !== undefined) files.push(kept.files);
        const written = winner && this.#writtenBy(winner, kept);
        if (written?.kind === "step") runs.push(written.run);
      }
    }
    // A step with `runs` only writes the output of the last iteration. It calls none of the job's
    // functions, so its counters are left out.
    const counted = sumCounters(this.plan.runs === undefined ? counters : []);
    const outcome = { runs, counters: counted, skipped: this.job.skipped };
    return this.plan.output.kind === "files"
      ? { ...outcome, files: Buffer.concat(files) }
      : outcome;
  }

  /** The progress of the step. `slots` are the slots that its attempts occupy. */
  progress(nowMs: number, slots: readonly TakenSlot[]): Progress {
    const running = slots.map(({ progress }) => progress);
    const slowRecord = this.#slowRecord(nowMs, slots);
    if (slowRecord !== undefined && slowRecord.elapsedMs >= (this.slowest?.elapsedMs ?? 0)) {
      this.slowest = slowRecord;
    }
    return {
      type: "progress",
      ...this.plan.label,
      elapsedMs: nowMs - this.startMs,
      map: this.#phase("map", this.plan.inputBytes, running),
      reduce: this.#phase("reduce", this.#shuffleBytes, running),
      ...(slowRecord !== undefined && { slowRecord }),
    };
  }

  #slowRecord(nowMs: number, slots: readonly TakenSlot[]): SlowRecord | undefined {
    let slowest: TakenSlot | undefined;
    for (const slot of slots) {
      // Before its first record, an attempt loads the job or fetches regions.
      if (slot.progress.records === 0) continue;
      if (slowest === undefined || slot.progressedMs < slowest.progressedMs) slowest = slot;
    }
    if (slowest === undefined) return undefined;
    const { attempt, records } = slowest.progress;
    const { phase, task } = attempt;
    if (phase === "sample") return undefined;
    return this.#slow.describe({ phase, task, ordinal: records - 1 }, nowMs - slowest.progressedMs);
  }

  /** The progress that is kept after the step has ended. */
  totals(): StepTotals {
    const { map, reduce } = this.progress(this.startMs, []);
    const { slowest } = this;
    return {
      map: { ...map, running: 0 },
      reduce: { ...reduce, running: 0 },
      ...(slowest && { slowest }),
    };
  }

  #phase(name: Phase, bytesTotal: number, attempts: readonly AttemptProgress[]): PhaseProgress {
    const phase = phaseOf(this.job, name);
    const { counted, ...sum } = this.#done[name];
    sum.skippedRecords += phase.badRecords;
    for (const [task, { records, bytes, spills }] of furthestOf(name, attempts)) {
      if (counted.has(task)) continue;
      sum.records += records;
      sum.bytes += bytes;
      sum.spills += spills;
    }
    return {
      tasks: phase.count,
      running: phase.inProgress,
      completed: phase.completed,
      bytesTotal,
      retries: phase.attempts - phase.attempted,
      ...(phase.backups > 0 && { backups: phase.backups }),
      ...sum,
    };
  }
}

/** The progress of several steps, as that of one. Undefined for none. */
export function progressTogether(steps: readonly StepTotals[]): StepTotals | undefined {
  const [first, ...others] = steps;
  if (first === undefined) return undefined;
  const sumOf = (phase: Phase): PhaseProgress => {
    const sum = { ...first[phase] };
    for (const [name, count] of others.flatMap((step) => Object.entries(step[phase]))) {
      sum[name as keyof PhaseProgress] = (sum[name as keyof PhaseProgress] ?? 0) + count;
    }
    // Clients accept no more tasks than one step may have.
    const [tasks, completed] = [
      Math.min(sum.tasks, SPLITS_MAX),
      Math.min(sum.completed, SPLITS_MAX),
    ];
    return { ...sum, tasks, completed };
  };
  const { slowest } = first;
  return { map: sumOf("map"), reduce: sumOf("reduce"), ...(slowest && { slowest }) };
}

/** The jobs in which an attempt has spent at least `SLOW_RECORD_MS` on its current record. */
export function jobsAtSlowRecords(
  workers: ReadonlyMap<unknown, { readonly takenSlots: Iterable<TakenSlot> }>,
  nowMs: number,
): ReadonlySet<JobId> {
  const jobs = new Set<JobId>();
  for (const { takenSlots } of workers.values()) {
    for (const { progress, progressedMs } of takenSlots) {
      const isSlow = progress.records > 0 && nowMs - progressedMs >= SLOW_RECORD_MS;
      if (isSlow) jobs.add(ownerOf(progress.attempt.job));
    }
  }
  return jobs;
}

/**
 * For each task, the attempt that has read the most. A second attempt repeats the same work, so its
 * progress does not count.
 */
function furthestOf(
  phase: Phase,
  attempts: readonly AttemptProgress[],
): ReadonlyMap<number, AttemptProgress> {
  const furthest = new Map<number, AttemptProgress>();
  for (const progress of attempts) {
    const { attempt, bytes } = progress;
    if (attempt.phase !== phase) continue;
    if (bytes >= (furthest.get(attempt.task)?.bytes ?? 0)) furthest.set(attempt.task, progress);
  }
  return furthest;
}

function emptySums(): PhaseSums {
  return { counted: new Set(), records: 0, bytes: 0, spills: 0, skippedRecords: 0 };
}
