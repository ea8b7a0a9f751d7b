/**
 * Converts the events of a job to and from protocol buffers. They are the events of `run()`, with a
 * sequence number and the leader's time.
 */

import type {
  AttemptEnded,
  JobEnded,
  JobEvent,
  JobResult,
  JobStarted,
  LeftOut,
  PhaseProgress,
  Progress,
  SlowRecord,
  StepLabel,
} from "../../../api/results/report.ts";
import { unreachable } from "../../../base/assert.ts";
import type { WorkerName } from "../../../base/ids.ts";
import { PARTITIONS_MAX, SPLITS_MAX } from "../../../base/limits.ts";
import type {
  AttemptEnded as WireAttemptEnded,
  JobEnded as WireEnded,
  JobEvent as WireEvent,
  JobStarted as WireJobStarted,
  LeftOut as WireLeftOut,
  PhaseProgress as WirePhase,
  StepProgress as WireProgress,
  JobResult as WireResult,
  SlowRecord as WireSlowRecord,
  StepLabel as WireStep,
} from "../generated/sheaf/v1/event.ts";
import { LIST_ITEMS_MAX, MESSAGE_CHARS_MAX, PATH_CHARS_MAX, STEP_RUNS_MAX } from "../limits.ts";
import {
  attemptNumberFromWire,
  phaseFromWire,
  phaseToWire,
  taskFromWire,
  workerFromWire,
} from "./attempt.ts";
import { count, list, present, text } from "./checks.ts";
import { countersFromWire, countersToWire } from "./counters.ts";
import { failureFromWire, failureToWire, originFromWire, originToWire } from "./failure.ts";
import { partFromWire, partToWire } from "./part.ts";
import { descriptionFromWire, descriptionToWire } from "./step-description.ts";

/** An event as a client sees it. */
export interface NumberedEvent {
  /** The sequence number of the event in its job, from 1. */
  readonly sequence: number;
  /** Milliseconds since 1970, by the leader's clock. */
  readonly timeMs: number;
  readonly event: JobEvent;
  /** The worker of an ended attempt; undefined for other events. */
  readonly worker: WorkerName | undefined;
}

type Wire = NonNullable<WireEvent["event"]>;

export function eventToWire({ sequence, timeMs, event, worker }: NumberedEvent): WireEvent {
  return { sequence, timeMs, event: bodyToWire(event, worker) };
}

function bodyToWire(event: JobEvent, worker: WorkerName | undefined): Wire {
  switch (event.type) {
    case "warning":
      return { $case: "warning", value: { message: event.message } };
    case "job-started":
      return { $case: "jobStarted", value: jobStartedToWire(event) };
    case "step-started": {
      const { mapTasks, reduceTasks, inputBytes, cacheReason } = event;
      const description = event.description && descriptionToWire(event.description);
      const value = {
        label: stepToWire(event),
        mapTasks,
        reduceTasks,
        inputBytes,
        description,
        cacheReason,
      };
      return { $case: "stepStarted", value };
    }
    case "progress":
      return { $case: "stepProgress", value: progressToWire(event) };
    case "attempt-failed":
      return { $case: "attemptEnded", value: attemptEndedToWire(event, worker) };
    case "step-ended": {
      const { counters, elapsedMs } = event;
      const value = {
        label: stepToWire(event),
        counters: countersToWire(counters),
        elapsedMs: Math.round(elapsedMs),
      };
      return { $case: "stepEnded", value };
    }
    case "job-ended":
      return { $case: "jobEnded", value: endedToWire(event) };
    default:
      return unreachable(event);
  }
}

export function eventFromWire(field: string, wire: WireEvent | undefined): NumberedEvent {
  const { sequence, timeMs, event } = present(field, wire);
  const body = present(`${field}.event`, event);
  const worker = body.$case === "attemptEnded" ? body.value.workerName : "";
  return {
    sequence: count(`${field}.sequence`, sequence, Number.MAX_SAFE_INTEGER, 1),
    timeMs: count(`${field}.time_ms`, timeMs),
    event: bodyFromWire(field, body),
    worker: worker === "" ? undefined : workerFromWire(`${field}.worker_name`, worker),
  };
}

function bodyFromWire(field: string, wire: Wire): JobEvent {
  switch (wire.$case) {
    case "warning":
      return { type: "warning", message: text(field, wire.value.message, MESSAGE_CHARS_MAX) };
    case "jobStarted":
      return jobStartedFromWire(field, wire.value);
    case "stepStarted": {
      const { label, mapTasks, reduceTasks, inputBytes, description, cacheReason } = wire.value;
      return {
        type: "step-started",
        ...stepFromWire(`${field}.label`, label),
        mapTasks: count(`${field}.map_tasks`, mapTasks, SPLITS_MAX),
        reduceTasks: count(`${field}.reduce_tasks`, reduceTasks, PARTITIONS_MAX),
        inputBytes: count(`${field}.input_bytes`, inputBytes),
        ...(description && {
          description: descriptionFromWire(`${field}.description`, description),
        }),
        ...(cacheReason !== undefined && {
          cacheReason: text(`${field}.cache_reason`, cacheReason),
        }),
      };
    }
    case "stepProgress":
      return progressFromWire(field, wire.value);
    case "attemptEnded":
      return attemptEndedFromWire(field, wire.value);
    case "stepEnded": {
      const { label, counters, elapsedMs } = wire.value;
      return {
        type: "step-ended",
        ...stepFromWire(`${field}.label`, label),
        counters: countersFromWire(`${field}.counters`, counters),
        elapsedMs: count(`${field}.elapsed_ms`, elapsedMs),
      };
    }
    case "jobEnded":
      return endedFromWire(field, wire.value);
  }
}

function jobStartedToWire({ leftOut, input = "", ...event }: JobStarted): WireJobStarted {
  const left = leftOut && { ...leftOut, examples: [...leftOut.examples] };
  return { ...event, leftOut: left, input };
}

function jobStartedFromWire(field: string, wire: WireJobStarted): JobStarted {
  const { leftOut, pieces, offsetUnit } = wire;
  return {
    type: "job-started",
    job: text(`${field}.job`, wire.job, PATH_CHARS_MAX),
    files: count(`${field}.files`, wire.files),
    inputBytes: count(`${field}.input_bytes`, wire.inputBytes),
    partitions: count(`${field}.partitions`, wire.partitions, PARTITIONS_MAX),
    slots: count(`${field}.slots`, wire.slots),
    steps: count(`${field}.steps`, wire.steps, STEP_RUNS_MAX),
    ...(leftOut !== undefined && { leftOut: leftOutFromWire(`${field}.left_out`, leftOut) }),
    ...(wire.input !== "" && { input: text(`${field}.input`, wire.input, MESSAGE_CHARS_MAX) }),
    ...(pieces !== undefined && { pieces: count(`${field}.pieces`, pieces, SPLITS_MAX) }),
    // A later version may know more units. Only messages use them, so they are not refused.
    ...((offsetUnit === "row" || offsetUnit === "record") && { offsetUnit }),
  };
}

function leftOutFromWire(field: string, { hidden, links, examples }: WireLeftOut): LeftOut {
  return {
    hidden: count(`${field}.hidden`, hidden),
    links: count(`${field}.links`, links),
    examples: list(`${field}.examples`, examples, LIST_ITEMS_MAX, (name, example) =>
      text(name, example, PATH_CHARS_MAX),
    ),
  };
}

export function stepToWire({ step, iteration }: StepLabel): WireStep {
  return { step, iteration };
}

export function stepFromWire(field: string, wire: WireStep | undefined): StepLabel {
  const { step, iteration } = present(field, wire);
  return {
    step: count(`${field}.step`, step, STEP_RUNS_MAX),
    iteration: count(`${field}.iteration`, iteration, STEP_RUNS_MAX),
  };
}

function progressToWire(event: Progress): WireProgress {
  const { elapsedMs, map, reduce, slowRecord } = event;
  return {
    label: stepToWire(event),
    elapsedMs: Math.round(elapsedMs),
    map: phaseProgressToWire(map),
    reduce: phaseProgressToWire(reduce),
    slowRecord: slowRecord && {
      ...slowRecord,
      phase: phaseToWire(slowRecord.phase),
      record: slowRecord.record && originToWire(slowRecord.record),
    },
  };
}

function progressFromWire(field: string, wire: WireProgress): Progress {
  return {
    type: "progress",
    ...stepFromWire(`${field}.label`, wire.label),
    elapsedMs: count(`${field}.elapsed_ms`, wire.elapsedMs),
    map: phaseProgressFromWire(`${field}.map`, wire.map),
    reduce: phaseProgressFromWire(`${field}.reduce`, wire.reduce),
    ...(wire.slowRecord && {
      slowRecord: slowRecordFromWire(`${field}.slow_record`, wire.slowRecord),
    }),
  };
}

function slowRecordFromWire(field: string, wire: WireSlowRecord): SlowRecord {
  const { record } = wire;
  return {
    phase: phaseFromWire(`${field}.phase`, wire.phase),
    task: taskFromWire(`${field}.task`, wire.task),
    elapsedMs: count(`${field}.elapsed_ms`, wire.elapsedMs),
    record: record && originFromWire(`${field}.record`, record),
  };
}

export function phaseProgressToWire(phase: PhaseProgress): WirePhase {
  return { backups: 0, ...phase };
}

export function phaseProgressFromWire(field: string, wire: WirePhase | undefined): PhaseProgress {
  const phase = present(field, wire);
  return {
    tasks: count(`${field}.tasks`, phase.tasks, SPLITS_MAX),
    running: count(`${field}.running`, phase.running, SPLITS_MAX),
    completed: count(`${field}.completed`, phase.completed, SPLITS_MAX),
    records: count(`${field}.records`, phase.records),
    bytes: count(`${field}.bytes`, phase.bytes),
    bytesTotal: count(`${field}.bytes_total`, phase.bytesTotal),
    spills: count(`${field}.spills`, phase.spills),
    retries: count(`${field}.retries`, phase.retries),
    skippedRecords: count(`${field}.skipped_records`, phase.skippedRecords),
    ...(phase.backups > 0 && { backups: count(`${field}.backups`, phase.backups) }),
  };
}

export function attemptEndedToWire(
  event: AttemptEnded,
  worker: WorkerName | undefined,
): WireAttemptEnded {
  const { phase, task, attempt, failure, retry, backup = false } = event;
  return {
    label: stepToWire(event),
    phase: phaseToWire(phase),
    task,
    attempt,
    failure: failureToWire(failure),
    retry,
    workerName: worker ?? "",
    isBackup: backup,
  };
}

export function attemptEndedFromWire(field: string, wire: WireAttemptEnded): AttemptEnded {
  return {
    type: "attempt-failed",
    ...stepFromWire(`${field}.label`, wire.label),
    phase: phaseFromWire(`${field}.phase`, wire.phase),
    task: taskFromWire(`${field}.task`, wire.task),
    attempt: attemptNumberFromWire(`${field}.attempt`, wire.attempt),
    failure: failureFromWire(`${field}.failure`, wire.failure),
    retry: wire.retry,
    ...(wire.isBackup && { backup: true }),
  };
}

export function endedToWire({ result, error }: JobEnded): WireEnded {
  if (result !== undefined) return { outcome: { $case: "result", value: resultToWire(result) } };
  const { code, message } = error ?? {
    code: "BUG",
    message: "The job ended without an error message.",
  };
  return { outcome: { $case: "error", value: { code, message } } };
}

export function endedFromWire(field: string, wire: WireEnded): JobEnded {
  const outcome = present(`${field}.outcome`, wire.outcome);
  if (outcome.$case === "result") {
    return { type: "job-ended", ok: true, result: resultFromWire(field, outcome.value) };
  }
  const { code, message } = outcome.value;
  return {
    type: "job-ended",
    ok: false,
    error: {
      code: text(`${field}.error.code`, code),
      message: text(`${field}.error.message`, message, MESSAGE_CHARS_MAX),
    },
  };
}

function resultToWire(result: JobResult): WireResult {
  return {
    output: result.output,
    parts: result.parts.map(partToWire),
    counters: countersToWire(result.counters),
    steps: result.steps.map((step) => ({
      label: stepToWire(step),
      counters: countersToWire(step.counters),
    })),
    skippedRecords: result.skippedRecords,
    elapsedMs: Math.round(result.elapsedMs),
    folder: result.folder,
  };
}

function resultFromWire(field: string, wire: WireResult): JobResult {
  return {
    output: text(`${field}.output`, wire.output, PATH_CHARS_MAX),
    parts: list(`${field}.parts`, wire.parts, PARTITIONS_MAX, partFromWire),
    counters: countersFromWire(`${field}.counters`, wire.counters),
    steps: list(`${field}.steps`, wire.steps, LIST_ITEMS_MAX, (name, { label, counters }) => ({
      ...stepFromWire(`${name}.label`, label),
      counters: countersFromWire(`${name}.counters`, counters),
    })),
    skippedRecords: count(`${field}.skipped_records`, wire.skippedRecords),
    elapsedMs: count(`${field}.elapsed_ms`, wire.elapsedMs),
    ...(wire.folder !== undefined && {
      folder: text(`${field}.folder`, wire.folder, PATH_CHARS_MAX),
    }),
  };
}
