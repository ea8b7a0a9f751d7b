/**
 * The messages of a worker to its leader. `proto/sheaf/v1/worker.proto` describes the whole
 * protocol.
 */

import type { Failure } from "../../../api/results/failure.ts";
import { unreachable } from "../../../base/assert.ts";
import type { Incarnation, JobId, TaskIndex, Term, WorkerName } from "../../../base/ids.ts";
import {
  ATTEMPT_LOG_BYTES_MAX,
  SLOT_MEMORY_BYTES_MAX,
  SLOT_MEMORY_BYTES_MIN,
  SLOTS_MAX,
} from "../../../base/limits.ts";
import {
  FetchFailed_Reason,
  SessionRequest,
  type FetchFailed as WireFetchFailed,
  type Register as WireRegister,
} from "../generated/sheaf/v1/worker.ts";
import { LIST_ITEMS_MAX, MESSAGE_CHARS_MAX } from "../limits.ts";
import {
  type AnyAttemptRef,
  attemptFromWire,
  attemptToWire,
  incarnationFromWire,
  jobFromWire,
  taskFromWire,
  termFromWire,
  workerFromWire,
} from "./attempt.ts";
import {
  address,
  choice,
  count,
  ifDefined,
  list,
  numberOf,
  present,
  sha256,
  sha256Bytes,
  text,
} from "./checks.ts";
import { failureFromWire, failureToWire } from "./failure.ts";
import { messageCodec } from "./message-codec.ts";
import {
  type MachineLoad,
  machineFromWire,
  machineToWire,
  metricsFromWire,
  metricsToWire,
  type ReportedMetrics,
} from "./metrics.ts";
import { type ReportedResult, resultFromWire, resultToWire } from "./result.ts";

/**
 * A message with the leader's term and the worker's incarnation (the id of its current
 * registration). The receiver uses both to drop outdated messages.
 */
export interface FromWorker {
  /** The leader's term, as the worker knows it; 0 in `register`. */
  readonly term: Term;
  readonly incarnation: Incarnation;
  readonly message: WorkerMessage;
}

export type WorkerMessage =
  | Register
  | { readonly type: "pong"; readonly sequence: number; readonly machine?: MachineLoad }
  | { readonly type: "progress"; readonly attempts: readonly AttemptProgress[] }
  | {
      readonly type: "attempt-succeeded";
      readonly attempt: AnyAttemptRef;
      readonly result: ReportedResult;
      readonly metrics?: ReportedMetrics;
    }
  | {
      readonly type: "attempt-failed";
      readonly attempt: AnyAttemptRef;
      readonly failure: Failure;
      readonly fatal: boolean;
      /** What the job's code wrote to the console. */
      readonly log: string;
      readonly metrics?: ReportedMetrics;
    }
  | { readonly type: "attempt-killed"; readonly attempt: AnyAttemptRef }
  | FetchFailed
  /** `problem` is empty unless the worker lacks a package of the bundle. */
  | { readonly type: "packages-checked"; readonly bundle: string; readonly problem: string }
  /** The worker is shutting down. Its attempts and map outputs are lost with it. */
  | { readonly type: "leaving" };

/**
 * The registration of a worker: its name, its slots, and the attempts and jobs that it still has
 * from earlier sessions.
 */
export interface Register {
  readonly type: "register";
  readonly worker: WorkerName;
  /** The address where other workers fetch its map outputs, "host:port". */
  readonly regionAddress: string;
  readonly slots: number;
  readonly slotMemoryBytes: number;
  /** The host name, which is matched against the input's locations; empty if unknown. */
  readonly host: string;
  /** The rack name, which is matched against the input's locations; empty if unknown. */
  readonly rack: string;
  readonly version: string;
  readonly running: readonly AnyAttemptRef[];
  readonly ended: readonly AnyAttemptRef[];
  readonly jobs: readonly JobId[];
  /**
   * Map tasks whose outputs survived a restart of this worker, so that it need not run them again.
   */
  readonly finishedMaps?: readonly FinishedMaps[];
}

/** Map tasks of one job. */
export interface FinishedMaps {
  readonly job: JobId;
  readonly tasks: readonly TaskIndex[];
}

export interface AttemptProgress {
  readonly attempt: AnyAttemptRef;
  readonly records: number;
  readonly bytes: number;
  readonly spills: number;
}

/** Reports that a region (one partition of a map output) could not be fetched. */
export interface FetchFailed {
  readonly type: "fetch-failed";
  readonly attempt: AnyAttemptRef;
  readonly producer: AnyAttemptRef;
  readonly worker: WorkerName;
  readonly workerIncarnation: Incarnation;
  readonly reason: FetchFault;
  readonly message: string;
}

/** Why a region could not be fetched. */
export type FetchFault = "unreachable" | "gone" | "timeout" | "length" | "corrupt" | "refused";

const FAULTS: Readonly<Record<FetchFault, FetchFailed_Reason>> = {
  unreachable: FetchFailed_Reason.UNREACHABLE,
  gone: FetchFailed_Reason.GONE,
  timeout: FetchFailed_Reason.TIMEOUT,
  length: FetchFailed_Reason.LENGTH,
  corrupt: FetchFailed_Reason.CORRUPT,
  refused: FetchFailed_Reason.REFUSED,
};

export const fromWorkerCodec = messageCodec<FromWorker, SessionRequest>(
  SessionRequest,
  ({ term, incarnation, message }) => ({ term, incarnation, message: messageToWire(message) }),
  (wire) => ({
    term: termFromWire("term", wire.term),
    incarnation: incarnationFromWire("incarnation", wire.incarnation),
    message: messageFromWire(present("message", wire.message)),
  }),
);

function messageToWire(message: WorkerMessage): SessionRequest["message"] {
  switch (message.type) {
    case "register":
      return { $case: "register", value: registerToWire(message) };
    case "pong":
      return {
        $case: "pong",
        value: { sequence: message.sequence, machine: machineToWire(message.machine) },
      };
    case "progress": {
      const attempts = message.attempts.map(({ attempt, records, bytes, spills }) => ({
        attempt: attemptToWire(attempt),
        records,
        bytes,
        spills,
      }));
      return { $case: "progress", value: { attempts } };
    }
    case "attempt-succeeded": {
      const { attempt, result, metrics } = message;
      const value = {
        attempt: attemptToWire(attempt),
        result: resultToWire(result),
        metrics: metricsToWire(metrics),
      };
      return { $case: "attemptSucceeded", value };
    }
    case "attempt-failed": {
      const { attempt, failure, fatal, log } = message;
      const value = {
        attempt: attemptToWire(attempt),
        failure: failureToWire(failure),
        fatal,
        log,
        metrics: metricsToWire(message.metrics),
      };
      return { $case: "attemptFailed", value };
    }
    case "attempt-killed":
      return { $case: "attemptKilled", value: { attempt: attemptToWire(message.attempt) } };
    case "fetch-failed":
      return { $case: "fetchFailed", value: fetchFailedToWire(message) };
    case "packages-checked": {
      const value = { bundleSha256: sha256Bytes(message.bundle), problem: message.problem };
      return { $case: "packagesChecked", value };
    }
    case "leaving":
      return { $case: "leaving", value: {} };
    default:
      return unreachable(message);
  }
}

function messageFromWire(wire: NonNullable<SessionRequest["message"]>): WorkerMessage {
  switch (wire.$case) {
    case "register":
      return registerFromWire(wire.value);
    case "pong":
      return {
        type: "pong",
        sequence: count("pong.sequence", wire.value.sequence),
        ...ifDefined("machine", machineFromWire("pong.machine", wire.value.machine)),
      };
    case "progress":
      return {
        type: "progress",
        attempts: list("progress", wire.value.attempts, LIST_ITEMS_MAX, (field, item) => ({
          attempt: attemptFromWire(`${field}.attempt`, item.attempt),
          records: count(`${field}.records`, item.records),
          bytes: count(`${field}.bytes`, item.bytes),
          spills: count(`${field}.spills`, item.spills),
        })),
      };
    case "attemptSucceeded": {
      const { attempt, result, metrics } = wire.value;
      return {
        type: "attempt-succeeded",
        attempt: attemptFromWire("attempt_succeeded.attempt", attempt),
        result: resultFromWire(result),
        ...metricsFromWire(metrics),
      };
    }
    case "attemptFailed": {
      const { attempt, failure, fatal, log } = wire.value;
      return {
        type: "attempt-failed",
        attempt: attemptFromWire("attempt_failed.attempt", attempt),
        failure: failureFromWire("attempt_failed.failure", failure),
        fatal,
        log: text("attempt_failed.log", log, ATTEMPT_LOG_BYTES_MAX),
        ...metricsFromWire(wire.value.metrics),
      };
    }
    case "attemptKilled": {
      const attempt = attemptFromWire("attempt_killed.attempt", wire.value.attempt);
      return { type: "attempt-killed", attempt };
    }
    case "fetchFailed":
      return fetchFailedFromWire(wire.value);
    case "packagesChecked": {
      const bundle = sha256("packages_checked.bundle_sha256", wire.value.bundleSha256);
      const problem = text("packages_checked.problem", wire.value.problem, MESSAGE_CHARS_MAX);
      return { type: "packages-checked", bundle, problem };
    }
    case "leaving":
      return { type: "leaving" };
  }
}

function registerToWire(register: Register): WireRegister {
  const { type: _, worker, running, ended, jobs, finishedMaps = [], ...rest } = register;
  return {
    revision: 0,
    ...rest,
    workerName: worker,
    running: running.map(attemptToWire),
    ended: ended.map(attemptToWire),
    jobIds: [...jobs],
    finishedMaps: finishedMaps.map(({ job, tasks }) => ({ jobId: job, tasks: [...tasks] })),
  };
}

function registerFromWire(wire: WireRegister): Register {
  return {
    type: "register",
    worker: workerFromWire("register.worker_name", wire.workerName),
    regionAddress: address("register.region_address", wire.regionAddress),
    slots: count("register.slots", wire.slots, SLOTS_MAX, 1),
    slotMemoryBytes: count(
      "register.slot_memory_bytes",
      wire.slotMemoryBytes,
      SLOT_MEMORY_BYTES_MAX,
      SLOT_MEMORY_BYTES_MIN,
    ),
    host: text("register.host", wire.host),
    rack: text("register.rack", wire.rack),
    version: text("register.version", wire.version),
    running: list("register.running", wire.running, LIST_ITEMS_MAX, attemptFromWire),
    ended: list("register.ended", wire.ended, LIST_ITEMS_MAX, attemptFromWire),
    jobs: list("register.job_ids", wire.jobIds, LIST_ITEMS_MAX, jobFromWire),
    finishedMaps: list(
      "register.finished_maps",
      wire.finishedMaps,
      LIST_ITEMS_MAX,
      (field, { jobId, tasks }) => ({
        job: jobFromWire(`${field}.job_id`, jobId),
        tasks: list(`${field}.tasks`, tasks, LIST_ITEMS_MAX, taskFromWire),
      }),
    ),
  };
}

function fetchFailedToWire(failed: FetchFailed): WireFetchFailed {
  return {
    attempt: attemptToWire(failed.attempt),
    producer: attemptToWire(failed.producer),
    workerName: failed.worker,
    workerIncarnation: failed.workerIncarnation,
    reason: numberOf(failed.reason, FAULTS),
    message: failed.message,
  };
}

function fetchFailedFromWire(wire: WireFetchFailed): FetchFailed {
  return {
    type: "fetch-failed",
    attempt: attemptFromWire("fetch_failed.attempt", wire.attempt),
    producer: attemptFromWire("fetch_failed.producer", wire.producer),
    worker: workerFromWire("fetch_failed.worker_name", wire.workerName),
    workerIncarnation: incarnationFromWire(
      "fetch_failed.worker_incarnation",
      wire.workerIncarnation,
    ),
    reason: choice("fetch_failed.reason", wire.reason, FAULTS),
    message: text("fetch_failed.message", wire.message, MESSAGE_CHARS_MAX),
  };
}
