/**
 * Converts job submissions, and the leader's reports about jobs, to and from protocol buffers.
 */

import type {
  AttemptEnded,
  JobEnded,
  PhaseProgress,
  StepLabel,
} from "../../../api/results/report.ts";
import type { JobId, WorkerName } from "../../../base/ids.ts";
import { JOB_NAME_CHARS_MAX, PRIORITY_MAX } from "../../../base/limits.ts";
import {
  fromStored,
  type Settings,
  type StoredSettings,
  toStored,
} from "../../../base/settings.ts";
import * as wire from "../generated/sheaf/v1/job.ts";
import * as limits from "../limits.ts";
import {
  type AnyAttemptRef,
  attemptFromWire,
  attemptToWire,
  jobFromWire,
  workerFromWire,
} from "./attempt.ts";
import * as check from "./checks.ts";
import {
  attemptEndedFromWire,
  attemptEndedToWire,
  endedFromWire,
  endedToWire,
  phaseProgressFromWire,
  phaseProgressToWire,
  stepFromWire,
  stepToWire,
} from "./event.ts";
import { settingsFromWire, settingsToWire } from "./settings.ts";
import { environmentFromWire, paramsFromWire } from "./task.ts";

/** A job as a client submits it. The master chooses a value for each undefined option. */
export interface JobSpec extends StoredSettings {
  readonly name: string;
  /** SHA-256 of the bundle's bytes, in hexadecimal. */
  readonly bundle: string;
  readonly inputs: readonly string[];
  /** Of a dataset: how many of `inputs` belong to each of its inputs, in their order. */
  readonly inputCounts?: readonly number[];
  readonly output: string;
  readonly overwrite: boolean;
  /** `RawParams` as MessagePack. */
  readonly params: Uint8Array;
  readonly environment: Readonly<Record<string, string>>;
  readonly priority: number;
  /** The command that submits the job, for the history. */
  readonly command?: readonly string[];
}

/** A job with its submission id, by which the master recognizes a repeated request. */
export interface Submission {
  /** The submission id: at least 16 random characters, the same in each retry. */
  readonly submission: string;
  readonly spec: JobSpec;
}

export type ClusterJobState = "pending" | "running" | "succeeded" | "failed" | "cancelled";

/** One row of the list of jobs. */
export interface JobSummary {
  readonly job: JobId;
  readonly name: string;
  readonly state: ClusterJobState;
  /** Milliseconds since 1970, by the leader's clock. */
  readonly submittedMs: number;
  readonly endedMs: number | undefined;
  readonly priority: number;
  readonly map: PhaseProgress;
  readonly reduce: PhaseProgress;
  readonly runningAttempts: number;
  readonly output: string;
}

/** The detailed status of a job. */
export interface JobReport {
  readonly summary: JobSummary;
  readonly step: StepLabel;
  readonly running: readonly RunningAttempt[];
  readonly failures: readonly (AttemptEnded & { readonly worker: WorkerName | undefined })[];
  readonly ended: JobEnded | undefined;
  readonly lastSequence: number;
  /** Set if the job has failed and can be replayed. */
  readonly failed: FailedJob | undefined;
}

/** The fields of a failed job that the masters keep for `sheaf replay`. */
export type FailedJob = Pick<JobSpec, "bundle" | "inputs" | "params"> & {
  readonly settings: Settings;
  readonly isDataset?: true;
};

export interface RunningAttempt {
  readonly attempt: AnyAttemptRef;
  readonly worker: WorkerName;
  readonly elapsedMs: number;
  readonly records: number;
  readonly bytes: number;
  readonly isBackup: boolean;
}

const STATES: Readonly<Record<ClusterJobState, wire.JobState>> = {
  pending: wire.JobState.PENDING,
  running: wire.JobState.RUNNING,
  succeeded: wire.JobState.SUCCEEDED,
  failed: wire.JobState.FAILED,
  cancelled: wire.JobState.CANCELLED,
};

const SUBMISSION_CHARS_MIN = 16;

export const stateToWire = (state: ClusterJobState) => check.numberOf(state, STATES);

export const stateFromWire = (field: string, state: number) => check.choice(field, state, STATES);

export function submissionToWire({ submission, spec }: Submission): wire.SubmitJobRequest {
  const { bundle, inputs, params, environment, command = [], inputCounts = [], ...rest } = spec;
  const job = {
    ...rest,
    bundleSha256: check.sha256Bytes(bundle),
    inputs: [...inputs],
    inputCounts: [...inputCounts],
    paramsMsgpack: params,
    environment: new Map(Object.entries(environment)),
    command: [...command],
    settings: settingsToWire(fromStored(spec)),
  };
  return { submissionId: submission, job };
}

export function submissionFromWire(request: wire.SubmitJobRequest): Submission {
  return {
    submission: check.id("submission_id", request.submissionId, SUBMISSION_CHARS_MIN),
    spec: specFromWire(check.present("job", request.job)),
  };
}

function specFromWire(job: wire.JobSpec): JobSpec {
  return {
    ...toStored(settingsFromWire("job", job.settings, job)),
    name: check.text("job.name", job.name, JOB_NAME_CHARS_MAX),
    bundle: check.sha256("job.bundle_sha256", job.bundleSha256),
    inputs: inputsFromWire("job.inputs", job.inputs),
    output: check.path("job.output", job.output, limits.PATH_CHARS_MAX),
    overwrite: job.overwrite,
    params: paramsFromWire("job.params_msgpack", job.paramsMsgpack),
    environment: environmentFromWire("job.environment", job.environment),
    priority: job.priority,
    ...(job.command.length > 0 && { command: commandFromWire("job.command", job.command) }),
    ...(job.inputCounts.length > 0 && { inputCounts: inputCountsFromWire(job) }),
  };
}

function inputCountsFromWire({ inputCounts, inputs }: wire.JobSpec): number[] {
  const sum = inputCounts.reduce((before, count) => before + count, 0);
  check.count("job.input_counts, in total,", sum, inputs.length, inputs.length);
  return check.list("job.input_counts", inputCounts, limits.INPUTS_MAX, (_, count) => count);
}

function commandFromWire(field: string, command: readonly string[]): string[] {
  const chars = command.reduce((sum, word) => sum + word.length, 0);
  check.count(`${field}, in characters,`, chars, limits.COMMAND_CHARS_MAX);
  return check.list(field, command, limits.COMMAND_WORDS_MAX, (_, word) => word);
}

function inputsFromWire(field: string, inputs: readonly string[]): string[] {
  const sumBytes = inputs.reduce((sum, input) => sum + Buffer.byteLength(input), 0);
  check.count(`${field}, in bytes,`, sumBytes, limits.INPUTS_BYTES_MAX);
  return check.list(field, inputs, limits.INPUTS_MAX, (name, input) =>
    check.path(name, input, limits.PATH_CHARS_MAX),
  );
}

export function summaryToWire(summary: JobSummary): wire.JobSummary {
  const { job, state, map, reduce, ...rest } = summary;
  return {
    ...rest,
    jobId: job,
    state: stateToWire(state),
    submittedMs: Math.round(summary.submittedMs),
    map: phaseProgressToWire(map),
    reduce: phaseProgressToWire(reduce),
  };
}

export function summaryFromWire(field: string, summary: wire.JobSummary | undefined): JobSummary {
  const received = check.present(field, summary);
  return {
    job: jobFromWire(`${field}.job_id`, received.jobId),
    name: check.text(`${field}.name`, received.name, JOB_NAME_CHARS_MAX),
    state: stateFromWire(`${field}.state`, received.state),
    submittedMs: check.count(`${field}.submitted_ms`, received.submittedMs),
    endedMs:
      received.endedMs === undefined
        ? undefined
        : check.count(`${field}.ended_ms`, received.endedMs),
    priority: check.count(`${field}.priority`, received.priority, PRIORITY_MAX, -PRIORITY_MAX),
    map: phaseProgressFromWire(`${field}.map`, received.map),
    reduce: phaseProgressFromWire(`${field}.reduce`, received.reduce),
    runningAttempts: check.count(`${field}.running_attempts`, received.runningAttempts),
    output: check.text(`${field}.output`, received.output, limits.PATH_CHARS_MAX),
  };
}

export function reportToWire(report: JobReport): wire.GetJobResponse {
  return {
    summary: summaryToWire(report.summary),
    step: stepToWire(report.step),
    running: report.running.map(({ attempt, worker, elapsedMs, ...rest }) => ({
      ...rest,
      attempt: attemptToWire(attempt),
      workerName: worker,
      elapsedMs: Math.round(elapsedMs),
    })),
    failures: report.failures.map((ended) => attemptEndedToWire(ended, ended.worker)),
    ended: report.ended && endedToWire(report.ended),
    lastSequence: report.lastSequence,
    failed: report.failed && {
      bundleSha256: check.sha256Bytes(report.failed.bundle),
      inputs: [...report.failed.inputs],
      paramsMsgpack: report.failed.params,
      settings: settingsToWire(report.failed.settings),
      isDataset: report.failed.isDataset === true,
    },
  };
}

export function reportFromWire(report: wire.GetJobResponse): JobReport {
  return {
    summary: summaryFromWire("summary", report.summary),
    step: stepFromWire("step", report.step),
    running: check.list("running", report.running, limits.LIST_ITEMS_MAX, runningFromWire),
    failures: check.list("failures", report.failures, limits.LIST_ITEMS_MAX, (field, ended) => ({
      ...attemptEndedFromWire(field, ended),
      worker:
        ended.workerName === "" ? undefined : workerFromWire(`${field}.worker`, ended.workerName),
    })),
    ended: report.ended && endedFromWire("ended", report.ended),
    lastSequence: check.count("last_sequence", report.lastSequence),
    failed: report.failed && {
      bundle: check.sha256("failed.bundle_sha256", report.failed.bundleSha256),
      inputs: inputsFromWire("failed.inputs", report.failed.inputs),
      params: paramsFromWire("failed.params_msgpack", report.failed.paramsMsgpack),
      settings: settingsFromWire("failed", report.failed.settings),
      ...(report.failed.isDataset && { isDataset: true }),
    },
  };
}

function runningFromWire(field: string, running: wire.RunningAttempt): RunningAttempt {
  return {
    attempt: attemptFromWire(`${field}.attempt`, running.attempt),
    worker: workerFromWire(`${field}.worker_name`, running.workerName),
    elapsedMs: check.count(`${field}.elapsed_ms`, running.elapsedMs),
    records: check.count(`${field}.records`, running.records),
    bytes: check.count(`${field}.bytes`, running.bytes),
    isBackup: running.isBackup,
  };
}
