/**
 * The events that the state keeps of a job, for the clients that watch it and for its history.
 *
 * What always holds: their number is bounded, their sequence numbers grow, and `job-ended` is kept.
 */

import type { JobEvent, StepLabel } from "../../../api/results/report.ts";
import type { RecordEvent } from "./cluster-command.ts";
import { type ClusterJob, isSameStep } from "./cluster-state.ts";

/**
 * The limit on the events of one job. Later ones are dropped, and failures are then only counted.
 */
const EVENTS_MAX = 10_000;
/** With this many events, a dataset forgets an early round's step for each step that starts. */
const FORGETS_FROM_EVENTS = 2500;

/** The number of the job's last event; 0 without any. */
export function lastSequence({ events }: Pick<ClusterJob, "events">): number {
  return events.at(-1)?.sequence ?? 0;
}

/** Whether the job is a dataset that has begun a step. */
export function isDataset({ events }: Pick<ClusterJob, "events">): boolean {
  return events.some(
    ({ event }) => event.type === "step-started" && event.description !== undefined,
  );
}

/** The index of the first event with this sequence number or a later one. */
export function indexFrom({ events }: Pick<ClusterJob, "events">, sequence: number): number {
  return events.findLastIndex((event) => event.sequence < sequence) + 1;
}

export function addEvent(job: ClusterJob, { event, timeMs, worker }: RecordEvent): void {
  const { events } = job;
  const sequence = lastSequence(job) + 1;
  if (isLaterRound(event) && events.length >= FORGETS_FROM_EVENTS) forgetStep(job);
  if (events.length < EVENTS_MAX || event.type === "job-ended") {
    events.push({ sequence, timeMs, event, worker });
  }
}

/** Replaces the events of all steps, which will be reported again, by a warning. */
export function restartEvents(job: ClusterJob, message: string, timeMs: number): void {
  const sequence = lastSequence(job) + 1;
  const kept = job.events.splice(0).filter(({ event }) => !("step" in event));
  job.events.push(...kept, {
    sequence,
    timeMs,
    event: { type: "warning", message },
    worker: undefined,
  });
}

/** The first round shows how the steps of a dataset are connected, so it is kept. */
function isLaterRound(event: JobEvent): boolean {
  return event.type === "step-started" && event.description !== undefined && event.iteration > 1;
}

/** Forgets the start, the end and the journal of the oldest step of a later round. */
function forgetStep({ events, steps }: ClusterJob): void {
  const start = events.findIndex(({ event }) => isLaterRound(event));
  if (start < 0) return;
  const label = events[start]!.event as StepLabel;
  const end = events.findIndex(
    ({ event }) => event.type === "step-ended" && isSameStep(event, label),
  );
  if (end < 0) return;
  events.splice(end, 1);
  events.splice(start, 1);
  const index = steps.findLastIndex((step) => isSameStep(step.label, label));
  if (index < 0) return;
  const { journal: _, ...step } = steps[index]!;
  steps[index] = step;
}
