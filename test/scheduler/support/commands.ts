/**
 * Short functions that make commands for tests, with defaults for everything that does not matter.
 */

import type { Failure } from "../../../src/api/results/failure.ts";
import {
  attemptNumber,
  type JobId,
  jobId,
  taskIndex,
  type WorkerId,
  workerId,
  workerName,
} from "../../../src/base/ids.ts";
import type { AttemptRef, Command, SubmitJob } from "../../../src/engine/scheduler/command.ts";
import type { Phase } from "../../../src/engine/scheduler/state.ts";

export const JOB = jobId("job");

/** Submits a job with these numbers of tasks. By default its limits allow almost any failure. */
export function submit(
  mapTasks: number,
  reduceTasks: number,
  options: Partial<Omit<SubmitJob, "limits">> & { limits?: Partial<SubmitJob["limits"]> } = {},
): SubmitJob {
  const { limits, ...rest } = options;
  return {
    type: "submit-job",
    job: JOB,
    mapTasks,
    reduceTasks,
    skipped: 0,
    priority: 0,
    slowStart: 1,
    speculation: false,
    mapHosts: [],
    ...rest,
    limits: { attemptsMax: 4, lossesMax: 1000, skippedMax: 0, ...limits },
  };
}

/** Registers a worker incarnation. The worker's name is the part before the "#". */
export function register(id: string, slots = 2, place: { host?: string; rack?: string } = {}) {
  return {
    type: "register-worker",
    worker: workerId(id),
    name: workerName(id.split("#")[0]!),
    slots,
    address: `${id}:1`,
    host: "",
    rack: "",
    ...place,
  } satisfies Command;
}

export function lose(id: string): Command {
  return { type: "lose-worker", worker: workerId(id) };
}

/** Names an attempt: `ref("map", 3, 0)`. */
export function ref(phase: Phase, task: number, attempt: number, job: JobId = JOB): AttemptRef {
  return { job, phase, task: taskIndex(task), attempt: attemptNumber(attempt) };
}

export function assign(attempt: AttemptRef, worker: WorkerId | string, backup = false): Command {
  return { type: "assign-task", ...bare(attempt), worker: workerId(worker), backup };
}

export function succeed(attempt: AttemptRef, skipped = 0): Command {
  const { phase, task, attempt: number } = attempt;
  const result = `${phase} ${task} ${number}`;
  return { type: "succeed-attempt", ...bare(attempt), result, skipped, lastSkipped: undefined };
}

export function fail(attempt: AttemptRef, failed = failure("no"), fatal = false): Command {
  return { type: "fail-attempt", ...bare(attempt), failure: failed, fatal };
}

export function kill(attempt: AttemptRef): Command {
  return { type: "kill-attempt", ...bare(attempt) };
}

export function loseOutput({ job, task, attempt }: AttemptRef): Command {
  return { type: "lose-map-output", job, task, attempt };
}

export function failure(
  message: string,
  ordinal?: number,
  kind: Failure["kind"] = "failed",
): Failure {
  const record =
    ordinal === undefined ? undefined : { ordinal, file: "f", offset: ordinal, excerpt: "" };
  return { kind, code: "USER_CODE", message, stack: "", codeFrame: undefined, record, logTail: "" };
}

function bare({ job, phase, task, attempt }: AttemptRef): AttemptRef {
  return { job, phase, task, attempt };
}
