/**
 * Collects the record of one step from its events and its attempts. Its cost depends on the number
 * of attempts, not on the number of records.
 */

import {
  addTaskCounters,
  type Counters,
  TASK_COUNTERS,
  zeroTaskCounters,
} from "../api/results/counters.ts";
import type { AttemptEnded, Progress, StepLabel, StepStarted } from "../api/results/report.ts";
import { addOperatorMetrics } from "../engine/task/attempt-metrics.ts";
import type { KeyCount } from "../engine/task/task-spec.ts";
import type { EndedAttempt, StartedAttempt } from "./attempt-recorder.ts";
import { type AttemptRow, packAttempts } from "./attempt-table.ts";
import { FailureGroups } from "./failure-groups.ts";
import type { HotKey, PhaseCount, StepRecord } from "./run-record.ts";

const KEYS_MAX = 10;
const PENDING_COUNTERS_MAX = 4096;
/** More than the result of `taskKey` for any task. */
const TASK_KEYS = 2 ** 24;

/** A running attempt, and when it started. */
interface RunningAttempt {
  readonly started: StartedAttempt;
  readonly startMs: number;
}

/** Totals of all tasks so far. Used if the executor does not report counters for each attempt. */
export interface StepSums {
  readonly counters?: Counters["task"] | undefined;
  readonly failedCounters?: Counters["task"] | undefined;
  /** The records and bytes of each partition. */
  readonly partitions?: StepRecord["partitions"] | undefined;
  readonly operators?: StepRecord["operators"] | undefined;
  readonly slowest?: StepRecord["slowestRecord"] | undefined;
}

/** The fields of the record that are known before the step's first attempt. */
export interface StepSetup {
  readonly name: string;
  /** When the step started, counted from the submission of the run. */
  readonly startMs: number;
  readonly workers: StepRecord["workers"];
}

export class StepRecorder {
  readonly #started: StepStarted;
  readonly #facts: StepSetup;
  readonly #nowMs: () => number;
  readonly #beganMs: number;
  readonly #running = new Map<number, RunningAttempt>();
  readonly #rows: AttemptRow[] = [];
  /** Tasks with a result, by phase. A map may run again after its output was lost. */
  readonly #completed = { map: new Set<number>(), reduce: new Set<number>() };
  /** Tasks whose last attempt has failed. */
  readonly #failing = new Set<number>();
  readonly #counters = zeroTaskCounters();
  /** Counters that are not added to `#counters` yet. A short step ends before anybody reads them. */
  readonly #pendingCounters: Counters["task"][] = [];
  #failedCounters: Counters["task"] | undefined;
  #records: number[] = [];
  #bytes: number[] = [];
  readonly #failures = new FailureGroups();
  #keys: readonly HotKey[] = [];
  #operators: StepRecord["operators"];
  #progress: Progress | undefined;
  #slowest: StepRecord["slowestRecord"];
  #ended: StepRecord | undefined;
  #hasFailed = false;

  /** `nowMs` is any clock that never goes back. */
  constructor(started: StepStarted, facts: StepSetup, nowMs: () => number) {
    this.#started = started;
    this.#facts = facts;
    this.#nowMs = nowMs;
    this.#beganMs = nowMs();
  }

  attemptStarted(attempt: StartedAttempt): void {
    const startMs = Math.max(0, this.#nowMs() - this.#beganMs - (attempt.agoMs ?? 0));
    this.#running.set(keyOf(attempt), { started: attempt, startMs });
  }

  attemptEnded(ended: EndedAttempt): void {
    const key = keyOf(ended);
    const running = this.#running.get(key);
    if (running === undefined) return;
    this.#running.delete(key);
    this.#rows.push(rowOf(running, ended, this.#nowMs() - this.#beganMs - (ended.agoMs ?? 0)));
    if (ended.outcome !== "succeeded") {
      if (ended.counters === undefined) return;
      this.#failedCounters = addTaskCounters(this.#failedCounters, ended.counters);
      return;
    }
    const { phase, task, counters, regions, keys } = ended;
    if (this.#failing.size > 0) this.#failing.delete(taskKey(ended));
    const completed = this.#completed[phase];
    if (completed.has(task)) return;
    completed.add(task);
    if (counters !== undefined && this.#pendingCounters.push(counters) >= PENDING_COUNTERS_MAX) {
      this.#addPendingCounters();
    }
    const operators = ended.metrics?.operators;
    if (operators !== undefined) this.#operators = addOperatorMetrics(this.#operators, operators);
    if (regions !== undefined) this.#addRegions(regions);
    if (keys !== undefined && keys.length > 0) this.#addKeys(task, keys);
  }

  setTotals({ counters, failedCounters, partitions, slowest, operators }: StepSums): void {
    this.#operators = operators ?? this.#operators;
    this.#failedCounters = failedCounters ?? this.#failedCounters;
    this.#slowest = slowest ?? this.#slowest;
    if (counters !== undefined) this.#setCounters(counters);
    if (partitions === undefined) return;
    this.#records = [...partitions.records];
    this.#bytes = [...partitions.bytes];
  }

  failed({ phase, task, attempt, retry, failure }: AttemptEnded): void {
    this.#failures.add(failure, { phase, task, attempt, retry });
    if (retry) this.#failing.add(taskKey({ phase, task }));
    this.#hasFailed = !retry;
  }

  progressed(progress: Progress): void {
    this.#progress = progress;
    const { slowRecord } = progress;
    if (slowRecord === undefined) return;
    if (slowRecord.elapsedMs >= (this.#slowest?.elapsedMs ?? 0)) this.#slowest = slowRecord;
  }

  /** The step has ended. Attempts that still run are killed. */
  end(state: StepRecord["state"], counters?: Counters["task"]): void {
    for (const { started } of this.#running.values()) {
      this.attemptEnded({ ...started, outcome: "killed" });
    }
    if (counters !== undefined) this.#setCounters(counters);
    this.#ended = { ...this.read(), state, ...(counters !== undefined && { counters }) };
    this.#rows.length = 0;
  }

  get label(): StepLabel {
    return this.#started;
  }

  /** Whether the task of the latest failed attempt does not run again. */
  get hasFailed(): boolean {
    return this.#hasFailed;
  }

  /** The number of tasks that have failed and are being retried. */
  get failingTasks(): number {
    return this.#failing.size;
  }

  /** How long a task has been working on its current record; undefined unless a record is slow. */
  get silentMs(): number | undefined {
    return this.#progress?.slowRecord?.elapsedMs;
  }

  get skippedRecords(): number {
    const { map, reduce } = this.#progress ?? {};
    return (map?.skippedRecords ?? 0) + (reduce?.skippedRecords ?? 0);
  }

  phase(phase: "map" | "reduce"): PhaseCount {
    const { mapTasks, reduceTasks } = this.#started;
    const planned = phase === "map" ? mapTasks : reduceTasks;
    const { completed, tasks } = this.#progress?.[phase] ?? {
      completed: this.#completed[phase].size,
      tasks: planned,
    };
    return { completed, tasks };
  }

  read(): StepRecord {
    if (this.#ended !== undefined) return this.#ended;
    const { step, iteration, description, cacheReason } = this.#started;
    const elapsedMs = Math.round(this.#nowMs() - this.#beganMs);
    const running = [...this.#running.values()].map((attempt) =>
      rowOf(attempt, { outcome: "running" }, elapsedMs),
    );
    return {
      step,
      iteration,
      ...this.#facts,
      ...(description !== undefined && { description }),
      ...(cacheReason !== undefined && { cacheReason }),
      state: "running",
      elapsedMs,
      maps: this.phase("map").tasks,
      reduces: this.phase("reduce").tasks,
      attempts: packAttempts([...this.#rows, ...running]),
      counters: this.#countersSoFar(),
      ...(this.#failedCounters !== undefined && { failedCounters: this.#failedCounters }),
      partitions: { records: [...this.#records], bytes: [...this.#bytes] },
      keys: this.#keys,
      ...(this.#operators !== undefined && { operators: this.#operators }),
      ...(this.#slowest !== undefined && { slowestRecord: this.#slowest }),
      failures: this.#failures.read(),
    };
  }

  #setCounters(counters: Counters["task"]): void {
    this.#pendingCounters.length = 0;
    Object.assign(this.#counters, counters);
  }

  #addPendingCounters(): void {
    for (const counters of this.#pendingCounters.splice(0)) {
      for (const name of TASK_COUNTERS) this.#counters[name] += counters[name] ?? 0;
    }
  }

  #addRegions(regions: NonNullable<EndedAttempt["regions"]>): void {
    for (let partition = 0; partition < regions.length; partition++) {
      const { records, lengthBytes } = regions[partition]!;
      this.#records[partition] = (this.#records[partition] ?? 0) + records;
      this.#bytes[partition] = (this.#bytes[partition] ?? 0) + lengthBytes;
    }
  }

  #addKeys(partition: number, keys: readonly KeyCount[]): void {
    const added = keys.map(({ key, records }) => {
      return { ...(key !== undefined && { key }), records, partition };
    });
    const sorted = [...this.#keys, ...added].sort((a, b) => b.records - a.records);
    this.#keys = sorted.slice(0, KEYS_MAX);
  }

  /** The counters of the finished tasks, plus the input that running tasks have read so far. */
  #countersSoFar(): Counters["task"] {
    this.#addPendingCounters();
    const counters = { ...this.#counters };
    const { map, reduce } = this.#progress ?? {};
    counters.MAP_INPUT_RECORDS = Math.max(counters.MAP_INPUT_RECORDS, map?.records ?? 0);
    counters.MAP_INPUT_BYTES = Math.max(counters.MAP_INPUT_BYTES, map?.bytes ?? 0);
    const counted = this.#started.description ? "REDUCE_INPUT_RECORDS" : "REDUCE_INPUT_GROUPS";
    counters[counted] = Math.max(counters[counted], reduce?.records ?? 0);
    return counters;
  }
}

function rowOf(
  { started: { slot, phase, task, attempt, isBackup = false }, startMs }: RunningAttempt,
  {
    outcome,
    metrics,
    waitMs = 0,
  }: Pick<EndedAttempt, "metrics" | "waitMs"> & Pick<AttemptRow, "outcome">,
  endMs: number,
): AttemptRow {
  const { fetchMs = 0, gcMs = 0, writeMs = 0, spills = 0, memoryBytes = 0 } = metrics ?? {};
  const runMs = Math.max(0, endMs - startMs - waitMs - fetchMs - gcMs - writeMs);
  // Spreading objects would take ten times as long, and there may be hundreds of thousands of rows.
  // The times are rounded, because V8 stores a whole number without an allocation.
  return {
    slot,
    phase,
    task,
    attempt,
    outcome,
    isBackup,
    startMs: Math.round(startMs),
    waitMs: Math.round(waitMs),
    fetchMs: Math.round(fetchMs),
    runMs: Math.round(runMs),
    gcMs: Math.round(gcMs),
    writeMs: Math.round(writeMs),
    spills,
    memoryBytes,
  };
}

function keyOf(label: Pick<EndedAttempt, "phase" | "task" | "attempt">): number {
  return label.attempt * TASK_KEYS + taskKey(label);
}

function taskKey({ phase, task }: Pick<EndedAttempt, "phase" | "task">): number {
  return 2 * task + (phase === "map" ? 0 : 1);
}
