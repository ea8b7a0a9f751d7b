/**
 * The journal of a step's attempts, for the history: when each was assigned and ended, and what its
 * worker has measured. It is a part of the replicated state, so it survives a change of leader. An
 * attempt takes about 20 bytes.
 *
 *     assigned   [head: bits] [ms since the entry before] [task] [attempt] [index of the worker]
 *     ended      [head: bits] [ms since the entry before] [task] [attempt] [count] [measures]
 *
 * All numbers are LEB128. The times are those of the log's commands.
 */

import { addTaskCounters, type Counters } from "../../../api/results/counters.ts";
import type { SlowRecord } from "../../../api/results/report.ts";
import { NumberReader, NumberWriter } from "../../../base/bytes/packed-numbers.ts";
import type { WorkerId, WorkerName } from "../../../base/ids.ts";
import type { AttemptEndEffect } from "../../../engine/scheduler/effect.ts";
import type {
  AttemptState,
  AttemptStatus,
  Phase,
  WorkerState,
} from "../../../engine/scheduler/state.ts";
import { addOperatorMetrics, type OperatorMetrics } from "../../../engine/task/attempt-metrics.ts";
import type { KeyCount } from "../../../engine/task/task-spec.ts";
import type { ReportedMetrics } from "../../rpc/wire/metrics.ts";
import type { Measured, StepTotals } from "./cluster-command.ts";

/** Plain data, which only this file changes. */
export interface AttemptJournal {
  /** When the step began, in milliseconds since 1970, by the clock of its leader. */
  readonly beganMs: number;
  /** The time of the last entry. */
  lastMs: number;
  /** The workers that had attempts, by incarnation. */
  readonly workers: Record<WorkerId, JournalWorker>;
  /** The encoded entries, in small pieces, so that appending one copies few bytes. */
  readonly entries: Uint8Array[];
  bytes: number;
  /** The keys with the most records, the largest first. */
  keys: readonly JournalKey[];
  /** Summed over the attempts that have succeeded, also those whose output was lost later. */
  operators?: readonly OperatorMetrics[];
  /** The summed counters of the attempts that have failed. */
  failedCounters?: Counters["task"];
  /** The record that took longest, once the step has ended. */
  slowest?: SlowRecord;
}

export interface JournalKey extends KeyCount {
  readonly partition: number;
}

export interface JournalWorker {
  readonly index: number;
  readonly name: WorkerName;
  readonly slots: number;
}

/**
 * A worker's measurements for one attempt. The log has the numbers in this order, and later
 * versions may add some at the end. All are 0 if they are unknown.
 */
export interface Measures {
  /** The number of the slot on its worker, from 1; 0 if the attempt had none. */
  readonly slotNumber: number;
  readonly elapsedMs: number;
  readonly waitMs: number;
  readonly fetchMs: number;
  readonly gcMs: number;
  readonly writeMs: number;
  readonly spills: number;
  readonly memoryMib: number;
  /** The records and bytes that a reduce has received. */
  readonly records: number;
  readonly bytes: number;
}

/** An attempt, decoded from the journal. Times are in milliseconds since the step began. */
export interface JournalAttempt {
  readonly phase: Phase;
  readonly task: number;
  readonly attempt: number;
  readonly isBackup: boolean;
  readonly worker: JournalWorker;
  readonly assignedMs: number;
  /** `running` if the journal does not have its end. */
  outcome: AttemptStatus;
  /** For a running attempt, this is the time of the journal's last entry. */
  endedMs: number;
  /** Undefined if its worker has not reported the end. */
  measures: Measures | undefined;
}

/** The measures of an attempt, for the log. `counters` is given for a successful reduce. */
export function measuresOf(
  { slot, elapsedMs, waitMs, fetchMs, gcMs, writeMs, spills, memoryBytes }: ReportedMetrics,
  counters?: Counters["task"],
): readonly number[] {
  const memoryMib = Math.ceil(memoryBytes / MIB);
  const measures = [slot + 1, elapsedMs, waitMs, fetchMs, gcMs, writeMs, spills, memoryMib];
  if (counters === undefined) return measures;
  return [...measures, counters.REDUCE_INPUT_RECORDS, counters.REDUCE_SHUFFLE_BYTES];
}

const STATUSES: readonly AttemptStatus[] = ["running", "succeeded", "failed", "killed", "lost"];
const STATUS_MASK = 7;
const IS_REDUCE = 8;
const IS_BACKUP = 16;
const KEYS_MAX = 10;
const MIB = 1024 * 1024;
const PIECE_BYTES = 1024;
/** The size limit of a journal. A step with a million tasks stays below it. */
const BYTES_MAX = 64 * MIB;

const writer = new NumberWriter();

export function emptyJournal(beganMs: number): AttemptJournal {
  return { beganMs, lastMs: beganMs, workers: {}, entries: [], bytes: 0, keys: [] };
}

export function attemptAssigned(
  journal: AttemptJournal,
  attempt: AttemptState,
  { id, name, slots }: WorkerState,
  timeMs: number,
): void {
  const { workers } = journal;
  if (!Object.hasOwn(workers, id))
    workers[id] = { index: Object.keys(workers).length, name, slots };
  append(journal, attempt, timeMs, [workers[id]!.index]);
}

export function attemptEnded(
  journal: AttemptJournal,
  { attempt }: AttemptEndEffect,
  timeMs: number,
  { measures = [], keys = [], failedCounters, operators }: Measured,
): void {
  append(journal, attempt, timeMs, [measures.length, ...measures]);
  if (failedCounters !== undefined) {
    journal.failedCounters = addTaskCounters(journal.failedCounters, failedCounters);
  }
  if (operators !== undefined && attempt.state === "succeeded")
    journal.operators = addOperatorMetrics(journal.operators, operators);
  if (keys.length === 0 || attempt.state !== "succeeded") return;
  const added = keys.map((key) => ({ ...key, partition: attempt.task }));
  const sorted = [...journal.keys, ...added].sort((a, b) => b.records - a.records);
  journal.keys = sorted.slice(0, KEYS_MAX);
}

/** Stores the slowest record when a step ends or is abandoned. */
export function stepEnded(
  journal: AttemptJournal | undefined,
  totals: StepTotals | undefined,
): void {
  if (journal !== undefined && totals?.slowest !== undefined) journal.slowest = totals.slowest;
}

/** Returns the keys that are large enough to enter the journal. Most reduces have none. */
export function largestKeys(
  { keys: known }: AttemptJournal,
  keys: readonly KeyCount[],
): readonly KeyCount[] {
  const least = known.length < KEYS_MAX ? 0 : known.at(-1)!.records;
  return keys.filter(({ records }) => records > least);
}

function append(
  journal: AttemptJournal,
  { phase, task, attempt, backup, state }: AttemptState,
  timeMs: number,
  rest: readonly number[],
): void {
  const { entries } = journal;
  if (journal.bytes > BYTES_MAX) return;
  // The clock of a new leader may be behind.
  const sinceMs = Math.max(0, timeMs - journal.lastMs);
  journal.lastMs += sinceMs;
  const head = STATUSES.indexOf(state) + (phase === "reduce" ? IS_REDUCE : 0);
  writer.number(head + (backup ? IS_BACKUP : 0));
  for (const number of [sinceMs, task, attempt, ...rest]) writer.number(number);
  const entry = writer.take();
  journal.bytes += entry.length;
  const last = entries.at(-1);
  if (last === undefined || last.length + entry.length > PIECE_BYTES) entries.push(entry);
  else entries[entries.length - 1] = joined(last, entry);
}

function joined(a: Uint8Array, b: Uint8Array): Uint8Array {
  const both = new Uint8Array(a.length + b.length);
  both.set(a);
  both.set(b, a.length);
  return both;
}

/** The workers that had attempts, in the order of their indices. */
export function workersIn({ workers }: AttemptJournal): JournalWorker[] {
  return Object.values(workers).sort((a, b) => a.index - b.index);
}

/** The attempts in the order in which they were assigned. */
export function attemptsIn(journal: AttemptJournal): JournalAttempt[] {
  const workers = workersIn(journal);
  const attempts: JournalAttempt[] = [];
  const running = new Map<string, JournalAttempt>();
  let timeMs = 0;
  for (const piece of journal.entries) {
    const reader = new NumberReader(piece);
    while (!reader.isAtEnd) {
      const head = reader.number();
      timeMs += reader.number();
      const task = reader.number();
      const attempt = reader.number();
      const key = `${head & IS_REDUCE} ${task} ${attempt}`;
      const outcome = STATUSES[head & STATUS_MASK]!;
      if (outcome === "running") {
        const assigned: JournalAttempt = {
          phase: (head & IS_REDUCE) === 0 ? "map" : "reduce",
          task,
          attempt,
          isBackup: (head & IS_BACKUP) !== 0,
          worker: workers[reader.number()]!,
          assignedMs: timeMs,
          outcome,
          endedMs: timeMs,
          measures: undefined,
        };
        attempts.push(assigned);
        running.set(key, assigned);
        continue;
      }
      const count = reader.number();
      const measures = count === 0 ? undefined : readMeasures(reader, count);
      const ended = running.get(key);
      if (ended === undefined) continue;
      running.delete(key);
      ended.outcome = outcome;
      ended.endedMs = timeMs;
      ended.measures = measures;
    }
  }
  for (const attempt of running.values()) attempt.endedMs = timeMs;
  return attempts;
}

/** Reads the numbers without an array, because a job may have hundreds of thousands of attempts. */
function readMeasures(reader: NumberReader, count: number): Measures {
  let left = count;
  const next = (): number => (left-- > 0 ? reader.number() : 0);
  const measures = {
    slotNumber: next(),
    elapsedMs: next(),
    waitMs: next(),
    fetchMs: next(),
    gcMs: next(),
    writeMs: next(),
    spills: next(),
    memoryMib: next(),
    records: next(),
    bytes: next(),
  };
  while (left > 0) next();
  return measures;
}
