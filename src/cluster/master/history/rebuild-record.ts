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
import { labelKey } from "../../../history/step-graph.ts";
import type { WorkSlice } from "../../consensus/replica/clock.ts";
import {
  type AttemptJournal,
  attemptsIn,
  type Measures,
  workersIn,
} from "../state/attempt-journal.ts";
import type { FinishedRun } from "../state/cluster-effect.ts";
import { isSameStep } from "../state/cluster-state.ts";
import { addRegions, type PackedResult, unpackResult } from "../state/task-result.ts";
import { type PlacedAttempt, placeAttempts } from "./slot-places.ts";

/** Data about a running job that only the leader has, outside the replicated state. */
export interface LiveFacts {
  /** Milliseconds since 1970, by the leader's clock. */
  readonly nowMs: number;
  /** For each running step, its progress and its slowest input record so far. */
  readonly running: readonly {
    readonly progress: Progress;
    readonly slowest: SlowRecord | undefined;
  }[];
}

/** A step whose start has been replayed, and its end has not. */
interface OpenStep {
  readonly label: StepLabel;
  readonly journal: AttemptJournal | undefined;
  /** In the order of their ends. */
  readonly attempts: readonly PlacedAttempt[];
  /** How many of them have been replayed. */
  played: number;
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
  /** By `labelKey`. */
  readonly #open = new Map<string, OpenStep>();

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
    const ends = ({ label }: OpenStep): boolean =>
      event.type === "job-ended" || (event.type === "step-ended" && isSameStep(event, label));
    const open = [...this.#open.values()];
    for (const step of open) {
      await this.#playUntil(step, ends(step) ? Number.POSITIVE_INFINITY : timeMs);
    }
    this.#nowMs = Math.max(this.#nowMs, timeMs);
    if (event.type === "step-started") this.#beginStep(event);
    for (const step of open.filter(ends)) {
      const { label, journal } = step;
      if (event.type === "job-ended") await this.#sumTasks(step);
      else this.recorder.setTotals(label, { partitions: receivedIn(step) });
      const { slowest, failedCounters, operators } = journal ?? {};
      this.recorder.setTotals(label, { slowest, failedCounters, operators });
      this.#open.delete(labelKey(label));
    }
    this.recorder.event(event);
    if (this.#slice.isOver) await this.#slice.pause();
  }

  /** Replays the running steps up to the current time. */
  async untilNow({ nowMs, running }: LiveFacts): Promise<void> {
    for (const step of this.#open.values()) {
      await this.#playUntil(step, Number.POSITIVE_INFINITY);
      await this.#sumTasks(step);
      const { label, journal } = step;
      const { slowest } = running.find(({ progress }) => isSameStep(progress, label)) ?? {};
      const { failedCounters, operators } = journal ?? {};
      this.recorder.setTotals(label, { slowest, failedCounters, operators });
    }
    this.#nowMs = Math.max(this.#nowMs, nowMs);
    for (const { progress } of running) this.recorder.event(progress);
  }

  #beginStep(label: StepLabel): void {
    const journal = journalOf(this.#run, label);
    const placed = journal && placeAttempts(workersIn(journal), attemptsIn(journal));
    if (placed !== undefined) this.recorder.setNextWorkers(placed.workers);
    this.#open.set(labelKey(label), {
      label,
      journal,
      attempts: placed?.attempts ?? [],
      played: 0,
    });
  }

  async #playUntil(step: OpenStep, timeMs: number): Promise<void> {
    const { attempts, journal, label } = step;
    for (; journal !== undefined && step.played < attempts.length; step.played++) {
      const placed = attempts[step.played]!;
      if (journal.beganMs + placed.attempt.endedMs > timeMs) return;
      this.#play(label, journal, placed);
      if (this.#slice.isOver) await this.#slice.pause();
    }
  }

  #play(label: StepLabel, journal: AttemptJournal, placed: PlacedAttempt): void {
    const { phase, task, attempt, isBackup, outcome, measures, endedMs } = placed.attempt;
    this.#nowMs = journal.beganMs + placed.startMs;
    this.recorder.attemptStarted(label, { phase, task, attempt, slot: placed.slot, isBackup });
    this.#nowMs = journal.beganMs + endedMs;
    if (outcome === "running") return;
    const metrics = measures && metricsOf(measures);
    const waitMs = measures?.waitMs ?? 0;
    const isReduced = phase === "reduce" && outcome === "succeeded";
    const keys = isReduced ? journal.keys.filter(({ partition }) => partition === task) : [];
    this.recorder.attemptEnded(label, { phase, task, attempt, outcome, metrics, waitMs, keys });
  }

  /** Adds up the counters of the tasks, because a running or aborted step has no totals. */
  async #sumTasks({ label }: OpenStep): Promise<void> {
    const tasks = this.#run.unended.find(({ step }) => isSameStep(step.label, label))?.tasks;
    if (tasks !== undefined) this.recorder.setTotals(label, await sumsOfTasks(tasks, this.#slice));
  }
}

/**
 * The records and bytes that each reduce has received. Undefined if no worker has reported them.
 */
function receivedIn({ attempts }: OpenStep): StepRecord["partitions"] | undefined {
  const [records, bytes]: [number[], number[]] = [[], []];
  for (const { attempt } of attempts) {
    const { phase, task, outcome, measures } = attempt;
    if (phase !== "reduce" || outcome !== "succeeded" || measures === undefined) continue;
    records[task] = measures.records;
    bytes[task] = measures.bytes;
  }
  if (records.length === 0) return undefined;
  return { records: Array.from(records, orZero), bytes: Array.from(bytes, orZero) };
}

function orZero(value: number | undefined): number {
  return value ?? 0;
}

function journalOf({ steps, unended }: FinishedRun, label: StepLabel): AttemptJournal | undefined {
  const isIt = (step: { readonly label: StepLabel }): boolean => isSameStep(step.label, label);
  return (unended.map(({ step }) => step).find(isIt) ?? steps.findLast(isIt))?.journal;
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
