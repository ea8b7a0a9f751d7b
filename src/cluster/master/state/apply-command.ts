/**
 * Applies a command of the log to the state of the masters. Deterministic and idempotent, as the
 * scheduler's own `apply` is.
 */

import type { StepLabel } from "../../../api/results/report.ts";
import { type JobId, ownerOf } from "../../../base/ids.ts";
import { apply } from "../../../engine/scheduler/apply.ts";
import type { Command } from "../../../engine/scheduler/command.ts";
import type { Effect } from "../../../engine/scheduler/effect.ts";
import type { JobSpec } from "../../rpc/wire/job.ts";
import { attemptAssigned, attemptEnded, emptyJournal, stepEnded } from "./attempt-journal.ts";
import type {
  AcceptJob,
  BeginStep,
  EndStep,
  Measured,
  RecordEvent,
  SetMemberAddress,
  TimedCommand,
} from "./cluster-command.ts";
import type { ClusterEffect, FinishedRun } from "./cluster-effect.ts";
import {
  type ClusterJob,
  type ClusterState,
  type CurrentStep,
  stepJobId,
} from "./cluster-state.ts";
import { keepResult } from "./task-result.ts";

/** How many ended jobs the state keeps. */
const ENDED_JOBS_MAX = 1000;
/** The most events of all ended jobs together. An event has up to some thousand characters. */
const ENDED_EVENTS_MAX = 20_000;
/**
 * The state also lists the output parts of a succeeded job. This many parts take about as much
 * memory as one event, or less.
 */
const PARTS_PER_EVENT = 20;
/**
 * The limit on the events of one job. Later ones are dropped, and failures are then only counted.
 */
const EVENTS_MAX = 10_000;

/**
 * The size limit for the journals of a job's ended steps. A journal that does not fit is dropped.
 */
const JOURNALS_BYTES_MAX = 32 * 1024 * 1024;

/** Empty values for the fields of a `JobSpec` that may be large, and are useless after the job. */
const EMPTIED_FIELDS = { inputs: [], params: new Uint8Array(0), environment: {} };
/** A failed job keeps its input paths and params if they take at most this many bytes. */
const REPLAY_BYTES_MAX = 16 * 1024;
/** An empty list of effects. */
const NONE: readonly ClusterEffect[] = [];

/** Applies one command to `state`, and returns the effects. */
export function applyCommand(state: ClusterState, command: TimedCommand): readonly ClusterEffect[] {
  const { timeMs } = command;
  switch (command.type) {
    case "accept-job":
      return acceptJob(state, command);
    case "begin-step":
      return beginStep(state, command, timeMs);
    case "end-step":
      return endStep(state, command);
    case "record-event":
      return recordEvent(state, command);
    case "request-cancel":
      return requestCancel(state, command.job, timeMs);
    case "set-member-address":
      return setMemberAddress(state, command);
    case "succeed-attempt": {
      const result = keepResult(command.result);
      return applyToTasks(state, { ...command, result }, timeMs, command);
    }
    case "fail-attempt":
      return applyToTasks(state, command, timeMs, command);
    default:
      return applyToTasks(state, command, timeMs);
  }
}

/**
 * Applies a command of the scheduler, and adds the attempts that it starts or ends to the step's
 * journal.
 */
function applyToTasks(
  state: ClusterState,
  command: Command,
  timeMs = 0,
  measured: Measured = {},
): readonly Effect[] {
  const effects = apply(state.scheduler, command);
  for (const effect of effects) {
    if (effect.type !== "attempt-assigned" && effect.type !== "attempt-ended") continue;
    const { attempt } = effect;
    const current = state.jobs.get(ownerOf(attempt.job))?.current;
    if (current?.journal === undefined) continue;
    if (effect.type === "attempt-assigned") {
      const worker = state.scheduler.workers.live.get(attempt.worker)!;
      attemptAssigned(current.journal, attempt, worker, timeMs);
    } else {
      // A command may also end the other attempts of a task, which nobody has measured.
      const isMeasured = effect.why === "reported";
      attemptEnded(current.journal, effect, timeMs, isMeasured ? measured : {});
    }
  }
  return effects;
}

function acceptJob(state: ClusterState, command: AcceptJob): readonly ClusterEffect[] {
  if (state.submissions.has(command.submission) || state.jobs.has(command.job)) return NONE;
  const { job: id, submission, spec, outputId, slots, timeMs } = command;
  state.submissions.set(submission, id);
  const job: ClusterJob = {
    id,
    submission,
    spec,
    outputId,
    slots,
    submittedMs: timeMs,
    standing: "pending",
    isCancelled: false,
    steps: [],
    current: undefined,
    totals: undefined,
    events: [],
    ended: undefined,
  };
  state.jobs.set(id, job);
  return [{ type: "job-accepted", job }];
}

function requestCancel(
  state: ClusterState,
  id: JobId,
  timeMs: number | undefined,
): readonly ClusterEffect[] {
  const job = state.jobs.get(id);
  if (job === undefined || job.ended !== undefined || job.isCancelled) return NONE;
  job.isCancelled = true;
  const { current } = job;
  // The attempts end first, so that the driver can then remove what they have written.
  const cancelled =
    current === undefined
      ? NONE
      : applyToTasks(state, { type: "cancel-job", job: stepJobId(id, current.label) }, timeMs);
  return [...cancelled, { type: "cancel-requested", job: id }];
}

function beginStep(
  state: ClusterState,
  command: BeginStep,
  timeMs: number | undefined,
): readonly ClusterEffect[] {
  const { label, planHash, boundaries, submit } = command;
  const job = state.jobs.get(command.job);
  if (job === undefined || job.ended !== undefined || job.current !== undefined) return NONE;
  // Two leaders, one after the other, may have begun the same step. It runs once.
  if (job.steps.some((step) => isSameStep(step.label, label))) return NONE;
  job.standing = "running";
  const journal = timeMs === undefined ? undefined : emptyJournal(timeMs);
  job.current = { label, planHash, boundaries, ...(journal && { journal }) };
  const begun = { type: "step-begun", job: job.id, label } as const;
  return [begun, ...apply(state.scheduler, submit)];
}

function endStep(
  state: ClusterState,
  { job: id, label, outcome, totals }: EndStep,
): readonly ClusterEffect[] {
  const job = state.jobs.get(id);
  if (job?.current === undefined || !isSameStep(job.current.label, label)) return NONE;
  const { journal } = job.current;
  stepEnded(journal, totals);
  const isKept = journal !== undefined && journalBytes(job) + journal.bytes <= JOURNALS_BYTES_MAX;
  job.steps.push({ label, outcome, ...(isKept && { journal }) });
  job.totals = totals;
  job.current = undefined;
  const forgotten = apply(state.scheduler, { type: "forget-job", job: stepJobId(id, label) });
  return [...forgotten, { type: "step-ended", job: id, label, outcome }];
}

function journalBytes({ steps }: ClusterJob): number {
  return steps.reduce((sum, { journal }) => sum + (journal?.bytes ?? 0), 0);
}

function setMemberAddress(
  { members }: ClusterState,
  { member, address }: SetMemberAddress,
): readonly ClusterEffect[] {
  if (address === undefined) members.delete(member);
  else members.set(member, address);
  return NONE;
}

function isSameStep(a: StepLabel, b: StepLabel): boolean {
  return a.step === b.step && a.iteration === b.iteration;
}

function recordEvent(
  state: ClusterState,
  { job: id, event, timeMs, worker, totals }: RecordEvent,
): readonly ClusterEffect[] {
  const job = state.jobs.get(id);
  if (job === undefined || job.ended !== undefined) return NONE;
  if (event.type !== "job-ended") {
    if (job.events.length < EVENTS_MAX) {
      job.events.push({ sequence: job.events.length + 1, timeMs, event, worker });
    }
    return NONE;
  }
  job.events.push({ sequence: job.events.length + 1, timeMs, event, worker });
  job.ended = { event, timeMs };
  job.totals = totals ?? job.totals;
  job.standing = event.ok ? "succeeded" : job.isCancelled ? "cancelled" : "failed";
  const { steps, current, spec } = job;
  stepEnded(current?.journal, totals);
  // The files between steps are removed. Their locations would waste memory for a thousand ended
  // jobs.
  job.steps = steps.map(({ label, outcome }) => ({ label, outcome: { ...outcome, runs: [] } }));
  const { command = [], ...rest } = spec;
  job.spec = { ...rest, ...EMPTIED_FIELDS, ...(job.standing === "failed" && replayFacts(spec)) };
  const { last, effects } = forgetCurrent(state, job, current, timeMs);
  job.current = undefined;
  forgetOldest(state);
  const run = { job, inputs: spec.inputs, command, steps, last };
  return [...effects, { type: "job-finished", job: id, run }];
}

/**
 * Returns the fields that `sheaf replay` needs to rerun a failed job's task. Large ones are
 * dropped, because the state keeps a thousand ended jobs.
 */
function replayFacts({ inputs, params }: JobSpec): Partial<JobSpec> {
  const bytes = inputs.reduce((sum, input) => sum + input.length, params.length);
  return bytes <= REPLAY_BYTES_MAX ? { inputs, params } : {};
}

/** Forgets the tasks of the step that was running when its job ended. */
function forgetCurrent(
  state: ClusterState,
  { id }: ClusterJob,
  step: CurrentStep | undefined,
  timeMs: number,
): { readonly last: FinishedRun["last"]; readonly effects: readonly Effect[] } {
  if (step === undefined) return { last: undefined, effects: [] };
  const job = stepJobId(id, step.label);
  const tasks = state.scheduler.jobs.get(job);
  const effects = applyToTasks(state, { type: "forget-job", job }, timeMs);
  return { last: tasks && { step, tasks }, effects };
}

/**
 * Forgets the oldest ended jobs, but never the one that has just ended, because its client still
 * reads the result.
 */
function forgetOldest(state: ClusterState): void {
  const ended = [...state.jobs.values()].filter((job) => job.ended !== undefined);
  let events = ended.reduce((sum, job) => sum + eventsOf(job), 0);
  for (const [i, job] of ended.slice(0, -1).entries()) {
    if (ended.length - i <= ENDED_JOBS_MAX && events <= ENDED_EVENTS_MAX) return;
    events -= eventsOf(job);
    state.jobs.delete(job.id);
    state.submissions.delete(job.submission);
  }
}

/** The memory of an ended job, counted in events. */
function eventsOf({ events, ended }: ClusterJob): number {
  const parts = ended?.event.result?.parts.length ?? 0;
  return events.length + Math.ceil(parts / PARTS_PER_EVENT);
}
