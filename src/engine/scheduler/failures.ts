/**
 * Counts the failed and the lost attempts of each task. If a task has too many of either, its job
 * fails. If attempts fail repeatedly at the same record, the record counts as bad, and is skipped
 * from then on.
 */

import type { Failure } from "../../api/results/failure.ts";
import { assert } from "../../base/assert.ts";
import type { AttemptRef, FailAttempt } from "./command.ts";
import type { JobFailure, JobState, PhaseState, TaskState, TaskTrouble } from "./state.ts";

/** A record is bad, and is skipped, after this many attempts have failed at it. */
const FAILURES_OF_A_BAD_RECORD = 2;
/** Two messages count as the same if they agree in this many characters at their start. */
const MESSAGE_CHARS_KEPT = 500;
/** How many different messages are counted. */
const MESSAGES_MAX = 32;

/**
 * Counts a failed attempt against its task. If the job must fail as a result, returns the reason.
 */
export function countFailure(
  job: JobState,
  phase: PhaseState,
  task: TaskState,
  { failure, fatal, ...ref }: FailAttempt,
): JobFailure | undefined {
  const { limits } = job;
  const trouble = troubleOf(task);
  const ordinal = limits.skippedMax > 0 ? failure.record?.ordinal : undefined;
  // The record is already on the skip list: this attempt began before it was added.
  if (trouble.skip.some((record) => record.ordinal === ordinal)) return undefined;
  trouble.failures++;
  countMessage(trouble, failure.message);
  const { phase: name, task: index, attempt } = ref;
  const { failures } = trouble;
  const jobFailure = (reason: JobFailure["reason"]): JobFailure => {
    const occurrences = occurrencesOf(failure.message, job);
    return { phase: name, task: index, attempt, failure, failures, occurrences, reason };
  };
  if (failure.code === "TOO_MANY_BAD_RECORDS") return jobFailure("skipped");
  if (fatal && ordinal === undefined) return jobFailure("fatal");
  if (ordinal !== undefined && isBad(trouble, ordinal)) {
    job.skipped++;
    if (job.skipped > limits.skippedMax) return jobFailure("skipped");
    trouble.skip.push({ ordinal, error: failure.message });
    trouble.suspects.delete(ordinal);
    trouble.failures = 0;
    phase.badRecords++;
    return undefined;
  }
  if (trouble.failures < limits.attemptsMax) return undefined;
  return jobFailure("attempts");
}

/**
 * Counts a lost attempt against its task. The task itself may be the cause: it may crash its
 * workers, or need more disk space than they have. If the job must fail as a result, returns the
 * reason.
 */
export function countLoss(
  job: JobState,
  task: TaskState,
  { phase, attempt }: AttemptRef,
  failure: Failure,
): JobFailure | undefined {
  // The leader and the worker could not reach each other, which is not the fault of the task. An
  // assignment that a worker refuses does count. Otherwise the leader could repeat it forever.
  if (failure.code === "CLUSTER_UNREACHABLE") return undefined;
  const trouble = troubleOf(task);
  const failures = ++trouble.losses;
  countMessage(trouble, failure.message);
  if (failures < job.limits.lossesMax) return undefined;
  const occurrences = occurrencesOf(failure.message, job);
  return { phase, task: task.index, attempt, failure, failures, occurrences, reason: "losses" };
}

function troubleOf(task: TaskState): TaskTrouble {
  task.trouble ??= { failures: 0, losses: 0, messages: new Map(), skip: [], suspects: new Map() };
  return task.trouble;
}

/**
 * How often a message occurred in all tasks of a job. It has to look at every task, so it is called
 * only when the job fails.
 */
function occurrencesOf(message: string, { map, reduce }: JobState): number {
  const kept = message.slice(0, MESSAGE_CHARS_KEPT);
  let times = 0;
  for (const { tasks } of [map, reduce]) {
    for (const task of tasks) times += task?.trouble?.messages.get(kept) ?? 0;
  }
  return times;
}

function countMessage({ messages }: TaskTrouble, message: string): void {
  const kept = message.slice(0, MESSAGE_CHARS_KEPT);
  messages.set(kept, (messages.get(kept) ?? 0) + 1);
  if (messages.size > MESSAGES_MAX) {
    const [oldest] = messages.keys();
    assert(oldest !== undefined, "a map with too many messages is not empty");
    messages.delete(oldest);
  }
}

function isBad({ suspects }: TaskTrouble, ordinal: number): boolean {
  const times = (suspects.get(ordinal) ?? 0) + 1;
  suspects.set(ordinal, times);
  return times >= FAILURES_OF_A_BAD_RECORD;
}
