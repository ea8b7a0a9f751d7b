/**
 * Converts the requests and answers of the HistoryService to and from protocol buffers.
 */

import type { PhaseCount, RunState, RunSummary } from "../../../api/results/run-summary.ts";
import { type JobId, jobId } from "../../../base/ids.ts";
import { PRIORITY_MAX, SPLITS_MAX } from "../../../base/limits.ts";
import * as wire from "../generated/sheaf/v1/history.ts";
import { MESSAGE_CHARS_MAX, PAGE_JOBS_DEFAULT, PAGE_JOBS_MAX } from "../limits.ts";
import { jobFromWire } from "./attempt.ts";
import { chunkFromWire } from "./bundle.ts";
import { choice, count, ifDefined, list, numberOf, text } from "./checks.ts";
import type { PageRequest } from "./job-calls.ts";
import { messageCodec } from "./message-codec.ts";

export interface RunsRequest extends PageRequest {
  /** Whether to list only the records in the called master's own folder. */
  readonly keptHere: boolean;
}

export interface RunPage {
  /** The latest first. */
  readonly runs: readonly RunSummary[];
  /** Empty at the end. */
  readonly nextPageToken: string;
}

export interface RunRecordRequest {
  readonly run: JobId;
  /** Whether to look for the run only in the called master's own folder. */
  readonly keptHere: boolean;
}

const STATES: Readonly<Record<RunState, wire.RunState>> = {
  waiting: wire.RunState.WAITING,
  running: wire.RunState.RUNNING,
  succeeded: wire.RunState.SUCCEEDED,
  failed: wire.RunState.FAILED,
  cancelled: wire.RunState.CANCELLED,
};

export const listRunsCodec = messageCodec<RunsRequest, wire.ListRunsRequest>(
  wire.ListRunsRequest,
  (request) => request,
  ({ pageSize, pageToken, keptHere }) => ({
    pageSize: Math.min(count("page_size", pageSize) || PAGE_JOBS_DEFAULT, PAGE_JOBS_MAX),
    pageToken: text("page_token", pageToken),
    keptHere,
  }),
);

export const runPageCodec = messageCodec<RunPage, wire.ListRunsResponse>(
  wire.ListRunsResponse,
  ({ runs, nextPageToken }) => ({ runs: runs.map(summaryToWire), nextPageToken }),
  ({ runs, nextPageToken }) => ({
    runs: list("runs", runs, PAGE_JOBS_MAX, summaryFromWire),
    nextPageToken: text("next_page_token", nextPageToken),
  }),
);

export const readRunCodec = messageCodec<RunRecordRequest, wire.ReadRunRequest>(
  wire.ReadRunRequest,
  ({ run, keptHere }) => ({ runId: run, keptHere }),
  ({ runId, keptHere }) => ({ run: jobFromWire("run_id", runId), keptHere }),
);

export const runChunkCodec = messageCodec<Uint8Array, wire.ReadRunResponse>(
  wire.ReadRunResponse,
  (data) => ({ data }),
  ({ data }) => chunkFromWire(data),
);

function summaryToWire(summary: RunSummary): wire.RunSummary {
  const { id, state, progress, sums, failingTasks, error, ...rest } = summary;
  return {
    endedMs: undefined,
    silentMs: undefined,
    waits: undefined,
    remark: undefined,
    ...rest,
    ...sums,
    failingTasks,
    runId: id,
    state: numberOf(state, STATES),
    map: progress && { ...progress.map },
    reduce: progress && { ...progress.reduce },
    error: error && { ...error },
    priority: rest.priority ?? 0,
  };
}

function summaryFromWire(field: string, summary: wire.RunSummary): RunSummary {
  const { map, reduce, endedMs, failingTasks, silentMs, waits, remark, error } = summary;
  const number = (name: string, value: number): number => count(`${field}.${name}`, value);
  const line = (name: string, value: string | undefined): string | undefined =>
    value === undefined ? undefined : text(`${field}.${name}`, value, MESSAGE_CHARS_MAX);
  return {
    id: jobId(jobFromWire(`${field}.run_id`, summary.runId)),
    name: text(`${field}.name`, summary.name),
    state: choice(`${field}.state`, summary.state, STATES),
    submittedMs: number("submitted_ms", summary.submittedMs),
    ...ifDefined("endedMs", endedMs),
    ...(map !== undefined &&
      reduce !== undefined && {
        progress: {
          map: phaseFromWire(`${field}.map`, map),
          reduce: phaseFromWire(`${field}.reduce`, reduce),
        },
      }),
    sums: {
      inputRecords: number("input_records", summary.inputRecords),
      inputBytes: number("input_bytes", summary.inputBytes),
      outputRecords: number("output_records", summary.outputRecords),
      outputBytes: number("output_bytes", summary.outputBytes),
    },
    skippedRecords: number("skipped_records", summary.skippedRecords),
    ...ifDefined("failingTasks", failingTasks),
    ...ifDefined("silentMs", silentMs),
    ...ifDefined("waits", line("waits", waits)),
    ...ifDefined("remark", line("remark", remark)),
    ...(error !== undefined && {
      error: {
        code: text(`${field}.error.code`, error.code),
        message: text(`${field}.error.message`, error.message, MESSAGE_CHARS_MAX),
      },
    }),
    ...(summary.priority !== 0 && { priority: priorityFromWire(field, summary.priority) }),
  };
}

function phaseFromWire(field: string, { completed, tasks }: wire.PhaseCount): PhaseCount {
  return {
    completed: count(`${field}.completed`, completed, SPLITS_MAX),
    tasks: count(`${field}.tasks`, tasks, SPLITS_MAX),
  };
}

function priorityFromWire(field: string, priority: number): number {
  return count(`${field}.priority`, priority, PRIORITY_MAX, -PRIORITY_MAX);
}
