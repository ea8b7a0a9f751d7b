/**
 * Builds the history record of a job from the replicated state. It replays the job's events and the
 * attempts in its journals (attempt-journal.ts) to a `RunRecorder`, in chronological order. So
 * every master can make the record, not only the leader. For a large job this takes long, so the
 * work is done in time slices.
 */

import { type Counters, TASK_COUNTERS, zeroTaskCounters } from "../../../api/results/counters.ts";
import type { JobEvent, Progress, SlowRecord, StepLabel } from "../../../api/results/report.ts";
import { MIB, SLOT_MEMORY_BYTES_DEFAULT } from "../../../base/limits.ts";
import type { JobState } from "../../../engine/scheduler/state.ts";
import type { AttemptMetrics } from "../../../engine/task/attempt-metrics.ts";
import type { RunRecord, StepRecord } from "../../../history/run-record.ts";
import { RunRecorder } from "../../../history/run-recorder.ts";
import type { WorkSlice } from "../../consensus/replica/clock.ts";
import {
  type AttemptJournal,
  attemptsIn,
  type Measures,
  workersIn,
} from "../state/attempt-journal.ts";
import type { FinishedRun } from "../state/cluster-effect.ts";
import { addRegions, type PackedResult, unpackResult } from "../state/task-result.ts";
import { type PlacedAttempt, placeAttempts } from "./slot-places.ts";

/** Data about a running job that only the leader has, outside the replicated state. */
export interface LiveFacts {
  /** Milliseconds since 1970, by the leader's clock. */
  readonly nowMs: number;
  readonly progress: Progress | undefined;
  /** The slowest input record of the running step so far. */
  readonly slowest: SlowRecord | undefined;
}

const INPUTS_SHOWN_MAX = 1000;

/** The record of a run. `live` is given if the job has not ended. */
export async function rebuildRecord(
  run: FinishedRun,
  slice: WorkSlice,
  live?: LiveFacts,
): Promise<RunRecord> {
  const builder = new RecordBuilder(run, slice);
  for (const { timeMs, event } of run.job.events) await builder.event(event, timeMs);
  if (live !== undefined) await builder.untilNow(live);
  return builder.recorder.read();
}

class RecordBuilder {
  readonly recorder: RunRecorder;
  readonly #run: FinishedRun;
  readonly #slice: WorkSlice;
  /** The time of the event or attempt that is being replayed. It is the recorder's clock. */
  #nowMs: number;
  #beganMs = 0;
  /** The attempts of the running step, in the order of their ends. */
  #attempts: readonly PlacedAttempt[] = [];
  #next = 0;
  #journal: AttemptJournal | undefined;
  #hasStep = false;
  #label: StepLabel = { step: 0, iteration: 1 };

  constructor(run: FinishedRun, slice: WorkSlice) {
    this.#run = run;
    this.#slice = slice;
    const { id, spec, submittedMs } = run.job;
    const { name, output, priority, memoryBytes = SLOT_MEMORY_BYTES_DEFAULT } = spec;
    const { command } = run;
    const inputs = run.inputs.slice(0, INPUTS_SHOWN_MAX);
    this.#nowMs = submittedMs;
    this.recorder = new RunRecorder(
      {
        ...{ id, name, inputs, output, memoryBytes, command, isLocal: false },
        ...(priority !== 0 && { priority }),
      },
      () => this.#nowMs,
    );
  }

  async event(event: JobEvent, timeMs: number): Promise<void> {
    const endsStep = event.type === "step-ended" || event.type === "job-ended";
    await this.#playUntil(endsStep ? Number.POSITIVE_INFINITY : timeMs);
    this.#nowMs = Math.max(this.#nowMs, timeMs);
    if (event.type === "step-started") this.#beginStep(event);
    if (event.type === "step-ended")
      this.recorder.setTotals(this.#label, { partitions: this.#received() });
    if (event.type === "job-ended") await this.#sumTasks();
    if (endsStep) {
      const { slowest, failedCounters } = this.#journal ?? {};
      this.recorder.setTotals(this.#label, { slowest, failedCounters });
    }
    this.recorder.event(event);
    if (endsStep) this.#hasStep = false;
  }

  /** Replays the running step up to the current time. */
  async untilNow({ nowMs, progress, slowest }: LiveFacts): Promise<void> {
    await this.#playUntil(Number.POSITIVE_INFINITY);
    await this.#sumTasks();
    this.#nowMs = Math.max(this.#nowMs, nowMs);
    this.recorder.setTotals(this.#label, {
      slowest,
      failedCounters: this.#journal?.failedCounters,
    });
    if (progress !== undefined) this.recorder.event(progress);
  }

  #beginStep(label: StepLabel): void {
    const journal = journalOf(this.#run, label);
    this.#hasStep = true;
    this.#label = label;
    this.#next = 0;
    this.#attempts = [];
    this.#journal = journal;
    if (journal === undefined) return;
    const { workers, attempts } = placeAttempts(workersIn(journal), attemptsIn(journal));
    this.recorder.setNextWorkers(workers);
    this.#attempts = attempts;
    this.#beganMs = journal.beganMs;
  }

  async #playUntil(timeMs: number): Promise<void> {
    const attempts = this.#attempts;
    for (; this.#next < attempts.length; this.#next++) {
      const placed = attempts[this.#next]!;
      if (this.#beganMs + placed.attempt.endedMs > timeMs) return;
      this.#play(placed);
      if (this.#slice.isOver) await this.#slice.pause();
    }
  }

  #play({ attempt: played, slot, startMs }: PlacedAttempt): void {
    const { phase, task, attempt, isBackup, outcome, measures } = played;
    this.#nowMs = this.#beganMs + startMs;
    this.recorder.attemptStarted(this.#label, { phase, task, attempt, slot, isBackup });
    this.#nowMs = this.#beganMs + played.endedMs;
    if (outcome === "running") return;
    const metrics = measures && metricsOf(measures);
    const waitMs = measures?.waitMs ?? 0;
    const isReduced = phase === "reduce" && outcome === "succeeded";
    const keys = isReduced ? this.#journal!.keys.filter(({ partition }) => partition === task) : [];
    this.recorder.attemptEnded(this.#label, {
      phase,
      task,
      attempt,
      outcome,
      metrics,
      waitMs,
      keys,
    });
  }

  /** Adds up the counters of the tasks, because a running or aborted step has no totals. */
  async #sumTasks(): Promise<void> {
    const { last } = this.#run;
    if (this.#hasStep && last !== undefined)
      this.recorder.setTotals(this.#label, await sumsOfTasks(last.tasks, this.#slice));
  }

  /**
   * The records and bytes that each reduce has received. Undefined if no worker has reported them.
   */
  #received(): StepRecord["partitions"] | undefined {
    const [records, bytes]: [number[], number[]] = [[], []];
    for (const { attempt } of this.#attempts) {
      const { phase, task, outcome, measures } = attempt;
      if (phase !== "reduce" || outcome !== "succeeded" || measures === undefined) continue;
      records[task] = measures.records;
      bytes[task] = measures.bytes;
    }
    if (records.length === 0) return undefined;
    return { records: Array.from(records, orZero), bytes: Array.from(bytes, orZero) };
  }
}

function orZero(value: number | undefined): number {
  return value ?? 0;
}

function journalOf({ steps, last }: FinishedRun, label: StepLabel): AttemptJournal | undefined {
  const isIt = (it: StepLabel): boolean =>
    it.step === label.step && it.iteration === label.iteration;
  if (last !== undefined && isIt(last.step.label)) return last.step.journal;
  return steps.find((step) => isIt(step.label))?.journal;
}

function metricsOf(measures: Measures): AttemptMetrics {
  const { elapsedMs, fetchMs, gcMs, writeMs, spills, memoryMib } = measures;
  return { elapsedMs, fetchMs, gcMs, writeMs, spills, memoryBytes: memoryMib * MIB };
}

interface TaskSums {
  readonly counters: Counters["task"];
  readonly partitions: { readonly records: number[]; readonly bytes: number[] };
}

/** Adding up more regions would take over half a second. The regions of later maps are left out. */
const REGIONS_MAX = 10_000_000;

/**
 * Adds up the counters of the completed tasks, and the records and bytes of each partition, for a
 * step that is still running or was aborted.
 */
async function sumsOfTasks(step: JobState, slice: WorkSlice): Promise<TaskSums> {
  const counters = zeroTaskCounters();
  const partitions = { records: [], bytes: [] };
  const mapsMax = REGIONS_MAX / Math.max(1, step.reduce.count);
  for (const [phase, { tasks }] of [["map", step.map] as const, ["reduce", step.reduce] as const]) {
    for (const task of tasks) {
      if (task?.wasCompleted !== true) continue;
      const result = task.result as PackedResult;
      const counted = unpackResult(result).counters.task;
      for (const name of TASK_COUNTERS) counters[name] += counted[name];
      if (phase === "map" && task.index < mapsMax) addRegions(result, partitions);
      if (slice.isOver) await slice.pause();
    }
  }
  return { counters, partitions };
}
