/**
 * The state of the scheduler: for each task its state, its attempts and their workers, as in
 * section 3.2 of the paper. It is the result of applying commands to an empty state (apply.ts), so
 * two copies that applied the same commands are equal. It uses no clock, no promise and no socket.
 * All code may read it, and only apply() writes it.
 *
 * What always holds, per job:
 * - a task is in-progress exactly while one or two of its attempts run, never two on one worker;
 * - a completed task has exactly one attempt that succeeded, and `result` is the result of that
 *   attempt;
 * - running attempts are on live workers, and while a job runs, so are the outputs of its completed
 *   maps, if it has reduces;
 * - a reduce task is assigned only while at least `mapsBeforeReduces` maps are completed, and is
 *   completed only after every map was completed once;
 * - a job that has ended (`done`, `failed`, `cancelled`) has no running attempts;
 * - the indices for quick planning (idle sets, counts, attempts by worker) agree with the tasks.
 */

import type { Failure, SkippedRecord } from "../../api/results/failure.ts";
import type { AttemptNumber, JobId, TaskIndex, WorkerId, WorkerName } from "../../base/ids.ts";
import { IndexSet } from "./index-set.ts";

/** Everything the scheduler knows. */
export interface SchedulerState {
  /** In the order of submission. */
  readonly jobs: Map<JobId, JobState>;
  /** The jobs that have not ended, in the order of submission. */
  readonly active: Map<JobId, JobState>;
  readonly workers: WorkerTable;
  /** How many attempts were assigned so far, which is the serial number of the next one. */
  assignments: number;
  /** Snapshots that are being written. Each is notified before a task changes. */
  readonly observers: Set<TaskObserver>;
}

/** See `SchedulerState.observers`. */
export interface TaskObserver {
  willChange(job: JobState, phase: Phase, task: TaskIndex): void;
}

/** Which half of a job a task belongs to. */
export type Phase = "map" | "reduce";

/** A job runs, and then ends in one of three ways. */
export type JobStatus = "running" | "done" | "failed" | "cancelled";

/** One MapReduce. Each step of a pipeline is a job of its own here. */
export interface JobState {
  readonly id: JobId;
  readonly limits: JobLimits;
  /** From -100 to 100. Jobs of a higher priority are served first. */
  readonly priority: number;
  /** How many maps must be completed before a reduce is assigned. */
  mapsBeforeReduces: number;
  /** Whether backup attempts are made. */
  readonly speculation: boolean;
  /**
   * For each host or rack, the maps whose input is there. Maps with no known location are absent.
   */
  readonly mapHosts: readonly LabelledTasks[];
  status: JobStatus;
  readonly map: PhaseState;
  readonly reduce: PhaseState;
  /** Records and groups that were skipped so far, in all tasks and in earlier steps. */
  skipped: number;
  /** Why the job failed, if it did. */
  jobFailure: JobFailure | undefined;
}

/** The limits that a job was submitted with. All are finite whole numbers. */
export interface JobLimits {
  /** How many failed attempts of one task fail the job. Lost attempts do not count. */
  readonly attemptsMax: number;
  /**
   * How many lost attempts of one task fail the job. An attempt is lost if its worker is lost, or
   * if the worker could not run it.
   */
  readonly lossesMax: number;
  /** How many bad records may be skipped. 0 to skip none. */
  readonly skippedMax: number;
}

/** The map tasks whose input is on one host or in one rack. `label` is its name. */
export interface LabelledTasks {
  readonly label: string;
  /** In increasing order. */
  readonly tasks: Uint32Array;
}

/** The tasks of a phase, and the sums that planning needs. */
export interface PhaseState {
  /** The number of tasks. */
  count: number;
  /** By index. A task that was never attempted is undefined, so it takes almost no memory. */
  readonly tasks: (TaskState | undefined)[];
  /**
   * Idle tasks that were attempted before. They come first, so that a job that must fail does so
   * early.
   */
  readonly retry: IndexSet;
  /** Idle tasks that were never attempted. Once a job has ended, this set and `retry` are empty. */
  readonly fresh: IndexSet;
  /** Tasks in progress. */
  inProgress: number;
  completed: number;
  /** Tasks that were completed once, even if their output was lost since. */
  everCompleted: number;
  /** Attempts assigned so far. */
  attempts: number;
  /** How many of these were backups. */
  backups: number;
  /** Tasks that were attempted at least once. */
  attempted: number;
  /** Records on the skip lists of its tasks. */
  badRecords: number;
  /** The running attempts, in the order of their assignment. */
  readonly running: Set<AttemptState>;
}

/** One task that was attempted. */
export interface TaskState {
  readonly index: TaskIndex;
  state: "idle" | "in-progress" | "completed";
  /** Whether it was completed once, even if its output was lost since. */
  wasCompleted: boolean;
  /** The number of its next attempt. */
  nextAttempt: AttemptNumber;
  /** The running attempts, the winner (the attempt that completed it), and the latest others. */
  attempts: readonly AttemptState[];
  /**
   * The result that the last winner reported. It is opaque to the scheduler. The counters of a map
   * stay valid even if its output is lost.
   */
  result: unknown;
  /** How many bad records the last winner skipped while it ran. */
  skipped: number;
  /** Undefined while nothing went wrong. */
  trouble: TaskTrouble | undefined;
}

/** What went wrong with a task. */
export interface TaskTrouble {
  /** Failed attempts since a bad record of the task was last found. */
  failures: number;
  /**
   * Attempts that were lost, because their worker was lost or lacked something that they needed.
   */
  losses: number;
  /** How often each failure occurred, by the beginning of its message. */
  readonly messages: Map<string, number>;
  /** The records to skip, in the order they were found. */
  readonly skip: SkippedRecord[];
  /** How often an attempt failed at a record, by its ordinal. */
  readonly suspects: Map<number, number>;
}

/** Names one attempt. */
export interface AttemptRef {
  readonly job: JobId;
  readonly phase: Phase;
  readonly task: TaskIndex;
  readonly attempt: AttemptNumber;
}

/**
 * The states of an attempt. `failed`: the job's own code caused the failure. `lost`: the cluster
 * caused it.
 */
export type AttemptStatus = "running" | "succeeded" | "failed" | "killed" | "lost";

/** One attempt of a task on one worker. */
export interface AttemptState extends AttemptRef {
  readonly worker: WorkerId;
  /** Whether it was assigned while another attempt of the task ran. */
  readonly backup: boolean;
  /** How many attempts were assigned before this one. A younger attempt has a higher number. */
  readonly serial: number;
  state: AttemptStatus;
}

/** The live workers, and a short history of former workers. */
export interface WorkerTable {
  readonly live: Map<WorkerId, WorkerState>;
  /** The live workers, by name. */
  readonly byName: Map<WorkerName, WorkerState>;
  /**
   * Ended incarnations, by the worker's name, the latest last. The number for each name and the
   * number of names are bounded.
   */
  readonly past: Map<WorkerName, PastIncarnation[]>;
  /** The slots of all live workers. */
  slots: number;
}

/** One incarnation of a worker: a process from its registration to its end. */
export interface WorkerState {
  readonly id: WorkerId;
  readonly name: WorkerName;
  readonly slots: number;
  /** The address at which others fetch regions. */
  readonly address: string;
  /** The names of the worker's host and rack. Empty if it has none. */
  readonly host: string;
  readonly rack: string;
  /** The attempts that run on it. */
  readonly running: Set<AttemptState>;
  /** For each running job, the successful map attempts whose output is on this worker's disk. */
  readonly outputs: Map<JobId, Set<AttemptState>>;
}

/**
 * An ended incarnation: it was declared lost, has left, or was replaced by another one of the same
 * name.
 */
export interface PastIncarnation {
  readonly id: WorkerId;
  readonly how: "lost" | "left" | "superseded";
}

/** The failure that ended a job, and how often similar ones occurred. */
export interface JobFailure {
  readonly phase: Phase;
  readonly task: TaskIndex;
  readonly attempt: AttemptNumber;
  readonly failure: Failure;
  /** Failed attempts of the task, this one included. */
  readonly failures: number;
  /** Attempts of all tasks of the job that failed with the same message. */
  readonly occurrences: number;
  readonly reason: "attempts" | "losses" | "fatal" | "skipped";
}

/** A scheduler with no jobs and no workers. */
export function emptyState(): SchedulerState {
  return {
    jobs: new Map(),
    active: new Map(),
    workers: { live: new Map(), byName: new Map(), past: new Map(), slots: 0 },
    assignments: 0,
    observers: new Set(),
  };
}

/** A phase in which no task was attempted yet. */
export function untouchedPhase(count: number): PhaseState {
  return {
    count,
    tasks: new Array<TaskState | undefined>(count).fill(undefined),
    retry: new IndexSet(count),
    fresh: IndexSet.full(count),
    inProgress: 0,
    completed: 0,
    everCompleted: 0,
    attempts: 0,
    backups: 0,
    attempted: 0,
    badRecords: 0,
    running: new Set(),
  };
}

/** The tasks of one phase of a job. */
export function phaseOf(job: JobState, phase: Phase): PhaseState {
  return phase === "map" ? job.map : job.reduce;
}

/** Whether a job has ended. */
export function hasEnded(job: JobState): boolean {
  return job.status !== "running";
}

/**
 * Whether the results of a job's maps stay on their workers. Without reduces they are in a folder
 * that all machines share, so a completed map never runs again.
 */
export function keepsMapOutputs(job: JobState): boolean {
  return job.reduce.count > 0;
}

/** Tasks that wait to be assigned. */
export function idleCount(phase: PhaseState): number {
  return phase.retry.size + phase.fresh.size;
}

/** The attempt that `ref` names. Undefined if the state does not remember it. */
export function attemptOf(state: SchedulerState, ref: AttemptRef): AttemptState | undefined {
  const job = state.jobs.get(ref.job);
  if (job === undefined) return undefined;
  return phaseOf(job, ref.phase).tasks[ref.task]?.attempts.find(
    ({ attempt }) => attempt === ref.attempt,
  );
}

/** The attempt that completed a task. Undefined if the task is not completed. */
export function winnerOf(task: TaskState | undefined): AttemptState | undefined {
  if (task?.state !== "completed") return undefined;
  return task.attempts.find(({ state }) => state === "succeeded");
}

/** The records that attempts of a task must skip. */
export function skipListOf(phase: PhaseState, task: TaskIndex): readonly SkippedRecord[] {
  return phase.tasks[task]?.trouble?.skip ?? [];
}

/**
 * How many bad records an attempt may skip itself. Those of its task's earlier winner do not count.
 * It is at least 1 in a job that may skip: an attempt with 0 reads no broken file as one record.
 */
export function skipsLeftOf({ limits, skipped }: JobState, task: TaskState | undefined): number {
  return limits.skippedMax && Math.max(1, limits.skippedMax - skipped + (task?.skipped ?? 0));
}
