/**
 * Applies a command of the log to the state of the masters. Deterministic and idempotent, as the
 * scheduler's own `apply` is.
 */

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
  RestartJob,
  SetMemberAddress,
  TimedCommand,
} from "./cluster-command.ts";
import type { ClusterEffect } from "./cluster-effect.ts";
import {
  type ClusterJob,
  type ClusterState,
  currentStep,
  isSameStep,
  runningSteps,
  stepJobId,
} from "./cluster-state.ts";
import { addEvent, restartEvents } from "./job-events.ts";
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
    case "restart-job":
      return restartJob(state, command, timeMs);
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
    const current = currentStep(state, attempt.job);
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
  const failed = effects.flatMap((effect) =>
    effect.type === "job-ended" && effect.job.status === "failed" ? effect.job.id : [],
  );
  if (failed.length === 0) return effects;
  // A step that fails ends its job, so the job's other steps must stop writing.
  return [...effects, ...failed.flatMap((id) => endAll(state, ownerOf(id), "cancel-job", timeMs))];
}

/** Cancels or forgets the tasks of all running steps of a job. */
function endAll(
  state: ClusterState,
  id: JobId,
  type: "cancel-job" | "forget-job",
  timeMs: number | undefined,
): readonly Effect[] {
  const job = state.jobs.get(id);
  if (job === undefined) return [];
  return job.running.flatMap(({ label }) =>
    applyToTasks(state, { type, job: stepJobId(job, label) }, timeMs),
  );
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
    running: [],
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
  // The attempts end first, so that the driver can then remove what they have written.
  const cancelled = endAll(state, id, "cancel-job", timeMs);
  return [...cancelled, { type: "cancel-requested", job: id }];
}

function beginStep(
  state: ClusterState,
  command: BeginStep,
  timeMs: number | undefined,
): readonly ClusterEffect[] {
  const { label, planHash, boundaries, submit } = command;
  const job = state.jobs.get(command.job);
  if (job === undefined || job.ended !== undefined) return NONE;
  // Two leaders, one after the other, may have begun the same step. It runs once.
  const isIt = (step: Pick<BeginStep, "label">): boolean => isSameStep(step.label, label);
  if (job.running.some(isIt) || job.steps.some(isIt)) return NONE;
  // The step was planned before a restart.
  if (submit.job !== stepJobId(job, label)) return NONE;
  if (command.build !== undefined) job.build = command.build;
  job.standing = "running";
  const journal = timeMs === undefined ? undefined : emptyJournal(timeMs);
  job.running.push({ label, planHash, boundaries, ...(journal && { journal }) });
  const begun = { type: "step-begun", job: job.id, label } as const;
  return [begun, ...apply(state.scheduler, submit)];
}

function endStep(
  state: ClusterState,
  { job: id, label, outcome, totals }: EndStep,
): readonly ClusterEffect[] {
  const job = state.jobs.get(id);
  const current = job?.running.find((step) => isSameStep(step.label, label));
  if (job === undefined || current === undefined) return NONE;
  const { journal, planHash } = current;
  stepEnded(journal, totals);
  const isKept = journal !== undefined && journalBytes(job) + journal.bytes <= JOURNALS_BYTES_MAX;
  job.steps.push({
    label,
    outcome,
    ...(outcome.files && { planHash }),
    ...(isKept && { journal }),
  });
  job.totals = totals;
  job.running = job.running.filter((step) => step !== current);
  const forgotten = apply(state.scheduler, { type: "forget-job", job: stepJobId(job, label) });
  return [...forgotten, { type: "step-ended", job: id, label, outcome }];
}

function restartJob(
  state: ClusterState,
  command: RestartJob,
  timeMs = 0,
): readonly ClusterEffect[] {
  const { job: id, abandoned, outputId, message } = command;
  const job = state.jobs.get(id);
  if (job?.outputId !== abandoned || job.ended !== undefined || job.isCancelled) return NONE;
  const effects = endAll(state, id, "forget-job", timeMs);
  job.abandoned = [...(job.abandoned ?? []), abandoned];
  job.outputId = outputId;
  job.steps = [];
  job.running = [];
  job.totals = undefined;
  delete job.build;
  restartEvents(job, message, timeMs);
  return [...effects, { type: "job-restarted", job, message }];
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

function recordEvent(state: ClusterState, recorded: RecordEvent): readonly ClusterEffect[] {
  const { job: id, event, timeMs, totals } = recorded;
  const job = state.jobs.get(id);
  if (job === undefined || job.ended !== undefined) return NONE;
  addEvent(job, recorded);
  if (event.type !== "job-ended") return NONE;
  job.ended = { event, timeMs };
  job.totals = totals ?? job.totals;
  job.standing = event.ok ? "succeeded" : job.isCancelled ? "cancelled" : "failed";
  const { steps, spec } = job;
  stepEnded(job.running[0]?.journal, totals);
  // The files between steps are removed. Their locations would waste memory for a thousand ended
  // jobs.
  job.steps = steps.slice(-1).map(({ label, outcome: { counters, skipped } }) => {
    return { label, outcome: { runs: [], counters, skipped } };
  });
  const { command = [], ...rest } = spec;
  job.spec = { ...rest, ...EMPTIED_FIELDS, ...(job.standing === "failed" && replayFacts(spec)) };
  const unended = runningSteps(state, job);
  const effects = endAll(state, id, "forget-job", timeMs);
  job.running = [];
  forgetOldest(state);
  const run = { job, inputs: spec.inputs, command, steps, unended };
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
