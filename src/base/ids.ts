/**
 * Branded identifiers. At run time they are numbers or strings, but the compiler does not accept
 * one in place of another.
 */

declare const brand: unique symbol;
type Branded<T, Name extends string> = T & { readonly [brand]: Name };

/** One run of a job. */
export type JobId = Branded<string, "JobId">;
/** Index of a partition, in [0, R). */
export type Partition = Branded<number, "Partition">;
/** Index of a map or reduce task within its phase. */
export type TaskIndex = Branded<number, "TaskIndex">;
/** The number of an attempt within its task, from 0. */
export type AttemptNumber = Branded<number, "AttemptNumber">;
/** The worker that runs an attempt: this process, or one incarnation of a remote worker. */
export type WorkerId = Branded<string, "WorkerId">;
/** The name of a worker, which stays the same after a restart. */
export type WorkerName = Branded<string, "WorkerName">;
/** The incarnation of a worker: a new id for each start of its process. */
export type Incarnation = Branded<string, "Incarnation">;
/** The number of a master in its group, as given with `--id`. */
export type MemberId = Branded<number, "MemberId">;
/** A term of Raft, which has at most one leader. */
export type Term = Branded<number, "Term">;
/** The index of an entry in the replicated log, from 1. */
export type LogIndex = Branded<number, "LogIndex">;

export const jobId = (id: string): JobId => id as JobId;
export const partition = (index: number): Partition => index as Partition;
export const taskIndex = (index: number): TaskIndex => index as TaskIndex;
export const attemptNumber = (ordinal: number): AttemptNumber => ordinal as AttemptNumber;
export const workerId = (id: string): WorkerId => id as WorkerId;
export const workerName = (name: string): WorkerName => name as WorkerName;
export const incarnation = (id: string): Incarnation => id as Incarnation;
export const memberId = (id: number): MemberId => id as MemberId;
export const term = (number: number): Term => number as Term;
export const logIndex = (index: number): LogIndex => index as LogIndex;

/** On a cluster, each step of a job has an id that begins with the job's. Returns the job's id. */
export function ownerOf(stepJob: JobId): JobId {
  const end = stepJob.indexOf(".");
  return end < 0 ? stepJob : jobId(stepJob.slice(0, end));
}

/** The job's id, and how often the job had restarted before this step. See `stepJobId`. */
export function runKeyOf(stepJob: JobId): string {
  return `${ownerOf(stepJob)}.${stepJob.split(".")[3] ?? 0}`;
}
