/**
 * Makes a job's summary for the list of runs from the replicated state. When the job has ended and
 * its record is written, the history has a more complete summary.
 */

import { zeroTaskCounters } from "../../../api/results/counters.ts";
import type { JobResult, Progress } from "../../../api/results/report.ts";
import type { RunState, RunSummary } from "../../../api/results/run-summary.ts";
import { type JobState, type PhaseState, phaseOf } from "../../../engine/scheduler/state.ts";
import { type DescribedStep, InputTally, labelKey } from "../../../history/step-graph.ts";
import { progressTogether } from "../leader/jobs/running-step.ts";
import type { Leader } from "../leader/leader.ts";
import { waitOf } from "../services/waiting-jobs.ts";
import { type ClusterJob, runningSteps } from "../state/cluster-state.ts";

export function jobSummary(leader: Leader, job: ClusterJob): RunSummary {
  const { id, spec, submittedMs, ended } = job;
  const facts = { id, name: spec.name, submittedMs };
  const priority = spec.priority === 0 ? {} : { priority: spec.priority };
  if (ended === undefined) return { ...facts, ...liveFacts(leader, job), ...priority };
  const { result, error } = ended.event;
  return {
    ...{ ...facts, state: job.standing as RunState, endedMs: ended.timeMs },
    sums: result === undefined ? NO_SUMS : sumsOfResult(result),
    skippedRecords: result?.skippedRecords ?? 0,
    ...(error !== undefined && { error }),
    ...priority,
  };
}

/** Whether no attempt of the job has begun. */
export function hasNotStarted({ steps, running }: ClusterJob): boolean {
  return steps.length === 0 && running.every(({ journal }) => journal?.entries.length === 0);
}

const NO_SUMS = { inputRecords: 0, inputBytes: 0, outputRecords: 0, outputBytes: 0 };

function liveFacts(
  leader: Leader,
  job: ClusterJob,
): Omit<RunSummary, "id" | "name" | "submittedMs"> {
  if (hasNotStarted(job)) {
    const wait = waitOf(leader, job);
    const waits = wait === undefined ? {} : { waits: `for ${wait.forWhat}` };
    return { state: "waiting", sums: NO_SUMS, skippedRecords: 0, ...waits };
  }
  const ofSteps = leader.progressOf(job.id);
  const progress = progressTogether(ofSteps);
  const steps = runningSteps(leader.state, job).map(({ tasks }) => tasks);
  const silentMs = Math.max(0, ...ofSteps.map(({ slowRecord }) => slowRecord?.elapsedMs ?? 0));
  return {
    state: "running",
    ...(progress !== undefined && {
      progress: { map: countsOf(progress.map), reduce: countsOf(progress.reduce) },
    }),
    sums: { ...NO_SUMS, ...inputSoFar(job, ofSteps) },
    skippedRecords: Math.max(0, ...steps.map(({ skipped }) => skipped)),
    failingTasks: steps.reduce((sum, step) => sum + failingTasks(step), 0),
    ...(silentMs > 0 && { silentMs: Math.round(silentMs) }),
  };
}

/** What the ended and the running steps have read of the job's input. */
function inputSoFar({ events }: ClusterJob, running: readonly Progress[]) {
  const started = new Map<string, DescribedStep>();
  const tally = new InputTally();
  for (const { event } of events) {
    if (event.type === "step-started") started.set(labelKey(event), event);
    if (event.type !== "step-ended") continue;
    tally.set(started.get(labelKey(event)) ?? event, event.counters.task);
  }
  for (const step of running) {
    const read = { MAP_INPUT_RECORDS: step.map.records, MAP_INPUT_BYTES: step.map.bytes };
    tally.set(started.get(labelKey(step)) ?? step, { ...zeroTaskCounters(), ...read });
  }
  const { records, bytes } = tally.sum;
  return { inputRecords: records, inputBytes: bytes };
}

function countsOf({ completed, tasks }: { readonly completed: number; readonly tasks: number }) {
  return { completed, tasks };
}

/** Counts the tasks that have failed and are waiting for a retry or running again. */
function failingTasks(step: JobState): number {
  return (["map", "reduce"] as const).reduce((sum, name) => {
    return sum + failingIn(phaseOf(step, name));
  }, 0);
}

function failingIn({ retry, running, tasks }: PhaseState): number {
  const tried = new Set<number>(retry);
  for (const { task } of running) tried.add(task);
  return [...tried].filter((task) => (tasks[task]?.trouble?.failures ?? 0) > 0).length;
}

function sumsOfResult({ parts, counters }: JobResult): RunSummary["sums"] {
  return {
    inputRecords: counters.task.MAP_INPUT_RECORDS,
    inputBytes: counters.task.MAP_INPUT_BYTES,
    outputRecords: parts.reduce((sum, { records }) => sum + records, 0),
    outputBytes: parts.reduce((sum, { bytes }) => sum + bytes, 0),
  };
}
