/**
 * Converts job setups and task assignments to and from protocol buffers. Unlike a `TaskSpec`, which
 * a worker gives to its task thread, they contain no paths on a worker's own disk and nothing from
 * the worker's flags. The worker adds both.
 */

import type { Split } from "../../../api/input.ts";
import type { SkippedRecord } from "../../../api/results/failure.ts";
import type { JobId } from "../../../base/ids.ts";
import {
  ENVIRONMENT_VALUE_CHARS_MAX,
  ENVIRONMENT_VARIABLES_MAX,
  KEY_BYTES_MAX,
  PARTITIONS_MAX,
  SLOT_MEMORY_BYTES_MAX,
  SPLITS_MAX,
  TASK_TIMEOUT_MS_MAX,
} from "../../../base/limits.ts";
import { type Settings, settingOf } from "../../../base/settings.ts";
import type { SampleWindow } from "../../../engine/task/task-spec.ts";
import type { UploadTarget } from "../../../files/stores/remote-stores.ts";
import {
  type ObjectLocation,
  ReduceOutput,
  type JobSetup as WireSetup,
  type TaskSpec as WireSpec,
} from "../generated/sheaf/v1/task.ts";
import * as limits from "../limits.ts";
import { type AnyAttemptRef, attemptFromWire, attemptToWire, jobFromWire } from "./attempt.ts";
import * as check from "./checks.ts";
import { userCountersFromWire, userCountersToWire } from "./counters.ts";
import { skippedFromWire, skippedToWire } from "./failure.ts";
import { splitFromWire, splitToWire } from "./input.ts";
import { settingsFromWire, settingsToWire } from "./settings.ts";

/** The settings for all attempts of a job. They are sent once per worker. */
export interface JobSetup {
  readonly job: JobId;
  /** SHA-256 of the bundle's bytes, in hexadecimal. */
  readonly bundle: string;
  readonly step: number;
  /** See `StepPlan.work`. */
  readonly work?: string | undefined;
  /** See `StepPlan.cache`. */
  readonly cache?: string | undefined;
  /** `RawParams` as MessagePack. The job's schema validates them. */
  readonly params: Uint8Array;
  readonly environment: Readonly<Record<string, string>>;
  readonly partitions: number;
  readonly mapTasks: number;
  /** The user counters of the previous step. */
  readonly previous: Readonly<Record<string, number>>;
  readonly output: "part" | "step" | "files";
  /** Empty for "files". */
  readonly outputPath: string;
  /** `memoryBytes` can only lower the memory that the worker has for a slot. */
  readonly settings: Settings;
}

/** The assignment of one attempt. */
export interface Assignment {
  readonly attempt: AnyAttemptRef;
  readonly skip: readonly SkippedRecord[];
  readonly skipsLeft: number;
  /** See `TaskSpec.processes`. */
  readonly processes?: number;
  readonly task: AssignedTask;
}

/** The task of an attempt; its kind is the phase of the attempt. */
export type AssignedTask =
  | { readonly kind: "map"; readonly split: Split }
  | {
      readonly kind: "reduce";
      readonly passThrough: boolean;
      /**
       * Where to upload the complete part; undefined if its file is committed in the file system.
       */
      readonly upload: UploadTarget | undefined;
      /** The previous step's sorted runs, if the task reads these instead of map outputs. */
      readonly input: Split | undefined;
    }
  | { readonly kind: "sample"; readonly windows: readonly SampleWindow[] };

const OUTPUTS = {
  part: ReduceOutput.PART,
  step: ReduceOutput.STEP,
  files: ReduceOutput.FILES,
} as const;

export function setupToWire(setup: JobSetup): WireSetup {
  const { memoryBytes = 0, taskTimeoutMs: _, ...others } = setup.settings;
  return {
    jobId: setup.job,
    bundleSha256: check.sha256Bytes(setup.bundle),
    step: setup.step,
    work: setup.work,
    cache: setup.cache,
    paramsMsgpack: setup.params,
    environment: new Map(Object.entries(setup.environment)),
    partitions: setup.partitions,
    mapTasks: setup.mapTasks,
    previousCounters: userCountersToWire(setup.previous),
    output: check.numberOf(setup.output, OUTPUTS),
    outputPath: setup.outputPath,
    taskTimeoutMs: settingOf(setup.settings, "taskTimeoutMs"),
    memoryBytesMax: memoryBytes,
    settings: settingsToWire(others),
  };
}

export function setupFromWire(wire: WireSetup): JobSetup {
  const output = check.choice("job_setup.output", wire.output, OUTPUTS);
  const writesFiles = output === "files";
  return {
    job: jobFromWire("job_setup.job_id", wire.jobId),
    bundle: check.sha256("job_setup.bundle_sha256", wire.bundleSha256),
    step: check.count("job_setup.step", wire.step, limits.STEP_RUNS_MAX),
    ...(wire.cache !== undefined && {
      cache: check.text("job_setup.cache", wire.cache, limits.WORK_BYTES_MAX),
    }),
    ...(wire.work !== undefined && {
      work: check.text("job_setup.work", wire.work, limits.WORK_BYTES_MAX),
    }),
    params: paramsFromWire("job_setup.params_msgpack", wire.paramsMsgpack),
    environment: environmentFromWire("job_setup.environment", wire.environment),
    partitions: check.count(
      "job_setup.partitions",
      wire.partitions,
      PARTITIONS_MAX,
      writesFiles ? 0 : 1,
    ),
    mapTasks: check.count("job_setup.map_tasks", wire.mapTasks, SPLITS_MAX),
    previous: userCountersFromWire("job_setup.previous_counters", wire.previousCounters),
    output,
    outputPath: writesFiles
      ? ""
      : check.path("job_setup.output_path", wire.outputPath, limits.PATH_CHARS_MAX),
    settings: {
      ...settingsFromWire("job_setup", wire.settings),
      taskTimeoutMs: check.count(
        "job_setup.task_timeout_ms",
        wire.taskTimeoutMs,
        TASK_TIMEOUT_MS_MAX,
        1,
      ),
      memoryBytes:
        check.count("job_setup.memory_bytes_max", wire.memoryBytesMax, SLOT_MEMORY_BYTES_MAX) ||
        undefined,
    },
  };
}

export function paramsFromWire(field: string, wire: Uint8Array): Uint8Array {
  return check.bytes(field, wire, { most: limits.PARAMS_BYTES_MAX });
}

const ENVIRONMENT_NAME = /^[A-Za-z_][A-Za-z0-9_]{0,255}$/;

export function environmentFromWire(
  field: string,
  wire: Map<string, string>,
): Readonly<Record<string, string>> {
  if (wire.size > ENVIRONMENT_VARIABLES_MAX) {
    throw check.invalid(field, `has ${wire.size} variables`);
  }
  let sumBytes = 0;
  for (const [name, value] of wire) {
    sumBytes += name.length + Buffer.byteLength(value);
    if (!ENVIRONMENT_NAME.test(name)) throw check.invalid(field, "has an invalid name");
    if (value.includes("\0")) throw check.invalid(field, "holds a NUL");
    check.text(field, value, ENVIRONMENT_VALUE_CHARS_MAX);
  }
  check.count(`${field}, in bytes,`, sumBytes, limits.ENVIRONMENT_BYTES_MAX);
  return Object.fromEntries(wire);
}

/** Checks the boundaries of partitions: encoded keys in increasing order. */
export function boundariesFromWire(field: string, keys: readonly Uint8Array[]): Uint8Array[] {
  let sumBytes = 0;
  for (const key of keys) sumBytes += key.length;
  check.count(`${field}, in bytes,`, sumBytes, limits.BOUNDARIES_BYTES_MAX);
  return check.list(field, keys, PARTITIONS_MAX - 1, (name, key) =>
    check.bytes(name, key, { most: KEY_BYTES_MAX }),
  );
}

export function assignmentToWire({ attempt, skip, task, ...counts }: Assignment): WireSpec {
  return {
    attempt: attemptToWire(attempt),
    skip: skip.map(skippedToWire),
    ...counts,
    task: taskToWire(task),
  };
}

function taskToWire(task: AssignedTask): WireSpec["task"] {
  switch (task.kind) {
    case "map":
      return { $case: "map", value: { split: splitToWire(task.split) } };
    case "reduce": {
      const { passThrough, input } = task;
      const upload = task.upload && { bucket: "", key: "", ...task.upload };
      return {
        $case: "reduce",
        value: { passThrough, upload, input: input && splitToWire(input) },
      };
    }
    case "sample": {
      const windows = task.windows.map(({ split, stride }) => ({
        split: splitToWire(split),
        stride,
      }));
      return { $case: "sample", value: { windows } };
    }
  }
}

export function assignmentFromWire(wire: WireSpec): Assignment {
  const attempt = attemptFromWire("assign.attempt", wire.attempt);
  const task = taskFromWire(check.present("assign.task", wire.task));
  if (task.kind !== attempt.phase) {
    throw check.invalid("assign.task", `is a ${task.kind} task of the ${attempt.phase} phase`);
  }
  return {
    attempt,
    skip: check.list("assign.skip", wire.skip, limits.LIST_ITEMS_MAX, skippedFromWire),
    skipsLeft: check.count("assign.skips_left", wire.skipsLeft),
    ...(wire.processes ? { processes: wire.processes } : {}),
    task,
  };
}

function taskFromWire(wire: NonNullable<WireSpec["task"]>): AssignedTask {
  switch (wire.$case) {
    case "map":
      return { kind: "map", split: splitFromWire("assign.map.split", wire.value.split) };
    case "reduce": {
      const { passThrough, upload, input } = wire.value;
      return {
        kind: "reduce",
        passThrough,
        upload: upload && locationFromWire(upload),
        input: input && splitFromWire("assign.reduce.input", input),
      };
    }
    case "sample": {
      const { windows } = wire.value;
      return {
        kind: "sample",
        windows: check.list(
          "assign.sample.windows",
          windows,
          limits.SAMPLE_WINDOWS_MAX,
          (field, { split, stride }) => ({
            split: splitFromWire(`${field}.split`, split),
            stride: check.count(`${field}.stride`, stride, 2 ** 32 - 1, 1),
          }),
        ),
      };
    }
  }
}

function locationFromWire({ bucket, key, url }: ObjectLocation): UploadTarget {
  if (url !== undefined) {
    return { url: check.path("assign.reduce.upload.url", url, limits.PATH_CHARS_MAX) };
  }
  return {
    bucket: check.text("assign.reduce.upload.bucket", bucket),
    key: check.path("assign.reduce.upload.key", key, limits.PATH_CHARS_MAX),
  };
}
