/**
 * Runs a failed task of an earlier run again, in this thread, so that breakpoints in the job's .ts
 * files work and its console output appears. It writes no output.
 *
 *     stored run ─▶ load the bundle ─▶ one record, or all ─▶ map or reduce ─▶ its output or error
 */

import { tmpdir } from "node:os";
import { join } from "node:path";
import { validateParams } from "../../api/params.ts";
import type { Failure } from "../../api/results/failure.ts";
import { assert } from "../../base/assert.ts";
import { SheafError } from "../../base/error.ts";
import type { JobBundle } from "../../engine/bundle/job-bundle.ts";
import { type LoadedJob, loadBundle } from "../../engine/bundle/load-bundle.ts";
import { withFilesIn } from "../../engine/bundle/shipped/shipment-folder.ts";
import { unlessCancelled } from "../../engine/plan/cancellation.ts";
import { leftRunningWarning } from "../../engine/plan/report/failure-message.ts";
import { UncaughtErrors } from "../../engine/plan/uncaught-errors.ts";
import {
  clearWorkDirectories,
  makeWorkDirectory,
  removeWorkDirectory,
} from "../../engine/plan/work-directory.ts";
import { exitFailure, failureOf } from "../../engine/slot/failure-of.ts";
import { LeftRunning } from "../../engine/slot/left-running.ts";
import type { AttemptEnvironment } from "../../engine/task/map/map-attempt.ts";
import { ProgressCells } from "../../engine/task/progress.ts";
import type {
  ReplayableRecord,
  ReplayableRun,
  ReplayableTask,
} from "../../history/replay/replayable-run.ts";
import { refuseChangedInput } from "./changed-input.ts";
import { copyRecord, placeRegions, regionsOf } from "./kept-regions.ts";
import { placeSides } from "./kept-sides.ts";
import { replayMapTask, replayRecord } from "./replay-map.ts";
import { replayReduceTask } from "./replay-reduce.ts";
import { ReplayWatcher } from "./replay-watcher.ts";

/** The task to run again, or one record of it. */
export interface Replay {
  readonly run: Pick<ReplayableRun, "definitionIndex" | "params">;
  readonly task: ReplayableTask;
  /** The record, or group, to run alone; undefined for the whole task. */
  readonly record: ReplayableRecord | undefined;
  /** The job's code: as it was in the run, or as it is now. */
  readonly bundle: JobBundle;
}

/** Shows a replay to the user. */
export interface ReplayDisplay {
  /** Prints the input record and the emitted records. */
  readonly print: (text: string) => void;
  readonly warn: (message: string) => void;
  /** Called if the job's code calls `process.exit`. Prints the failure, and ends the process. */
  readonly exit: (failure: Failure) => never;
}

/** The result of a replay. */
export interface ReplayResult {
  /** Undefined if the task succeeded this time. */
  readonly failure: Failure | undefined;
  /** How often `emit` was called, or a call of a dataset gave a record. */
  readonly emitted: number;
}

/**
 * Throws `INPUT_CHANGED` if the task's input has changed, `JOB_INVALID` if the code cannot be
 * loaded, and `USER_CODE` if the code fails in an operation that it does not await.
 */
export async function replayTask(replay: Replay, display: ReplayDisplay): Promise<ReplayResult> {
  const { task, bundle } = replay;
  if (task.spec.kind === "map") refuseChangedInput(task.spec);
  const uncaught = new UncaughtErrors();
  await clearWorkDirectories(tmpdir());
  const folder = makeWorkDirectory(tmpdir());
  const { exit } = process;
  try {
    uncaught.watch(bundle);
    process.exit = (code) => {
      process.exit = exit;
      removeWorkDirectory(folder);
      return display.exit(exitFailure(code, bundle));
    };
    // A dataset is compared call by call instead, which gives a better message.
    const definitionIndex = task.spec.work === undefined ? replay.run.definitionIndex : undefined;
    const placed = await withFilesIn(bundle, join(folder.path, "job"));
    const loaded = await unlessCancelled(loadBundle(placed, { definitionIndex }), uncaught.signal);
    uncaught.running();
    const running = runAgain(replay, loaded, folder.path, display);
    return await unlessCancelled(running, uncaught.signal);
  } catch (error) {
    throw uncaught.error ?? error;
  } finally {
    process.exit = exit;
    uncaught.close();
    removeWorkDirectory(folder);
  }
}

async function runAgain(
  replay: Replay,
  loaded: LoadedJob,
  directory: string,
  { print, warn }: ReplayDisplay,
): Promise<ReplayResult> {
  const { task, bundle } = replay;
  const { watcher, call } = await (task.spec.work === undefined ? jobCall : datasetCall)(
    replay,
    loaded,
    directory,
    { print, warn },
  );
  const leftRunning = new LeftRunning();
  let failure: Failure | undefined;
  try {
    await call();
    const kinds = await leftRunning.settle();
    if (kinds.length > 0) warn(leftRunningWarning(task.spec.kind, kinds));
  } catch (thrown) {
    failure = failureOf(thrown, bundle);
    if (failure.record !== undefined) watcher.failed(failure.record);
  }
  watcher.end();
  return { failure, emitted: watcher.emitted };
}

type Prepare = (
  replay: Replay,
  loaded: LoadedJob,
  directory: string,
  display: Pick<ReplayDisplay, "print" | "warn">,
) => Promise<{ readonly watcher: ReplayWatcher; readonly call: () => Promise<void> }>;

const jobCall: Prepare = async ({ run, task, record }, loaded, directory, { print }) => {
  const step = loaded.steps[task.label.step];
  if (step === undefined) {
    const why =
      record?.excerpt === undefined
        ? "the job no longer has its step. Run the job again"
        : "a cluster does not keep the steps of a dataset. Run it on this machine, with the " +
          "file of the record as its input, to replay the failure";
    throw new SheafError("NOT_FOUND", `Cannot replay the task: ${why}.`);
  }
  const job = step.job.definition;
  const params = await validateParams(job.params, job.params === undefined ? {} : run.params);
  const environment = { job, params, progress: new ProgressCells(), directory };
  const { offsetUnit = job.input(params).offsetUnit } = task;
  const watcher = new ReplayWatcher({ ...task, offsetUnit }, record, print);
  return { watcher, call: () => callJob(task, record, environment, watcher) };
};

const datasetCall: Prepare = async ({ run, task, record }, loaded, directory, { print, warn }) => {
  const { datasetReplay } = await import("./replay-dataset.ts");
  const { content, sides, isOneRecord } = task;
  const kept = content === undefined ? task.spec : placeRegions({ ...task, content }, directory);
  const spec = { ...kept, work: placeSides(kept.work!, sides!, directory) };
  // A record that was copied alone is the last of its copy.
  const ordinal = isOneRecord ? regionsOf(spec)[0]!.records - 1 : record?.ordinal;
  const watcher = new ReplayWatcher(task, record, print);
  const call = await datasetReplay(
    { loaded, params: run.params, spec, ordinal, directory, warn },
    watcher,
  );
  return { watcher, call };
};

/** Runs one record, or the whole task, with files in `directory`. */
async function callJob(
  task: ReplayableTask,
  record: ReplayableRecord | undefined,
  { directory, ...environment }: AttemptEnvironment & { readonly directory: string },
  watcher: ReplayWatcher,
): Promise<void> {
  const { content, isOneRecord } = task;
  const kept = content === undefined ? task.spec : placeRegions({ ...task, content }, directory);
  // The first record that fails ends the replay, although the run may have skipped it.
  const own = { directory, fileName: "replay", skip: [], skipsLeft: 0 };
  const one = record && { ...record, ordinal: isOneRecord ? 0 : record.ordinal };
  if (kept.kind === "map") {
    if (one === undefined) return replayMapTask({ ...kept, ...own }, environment, watcher);
    return replayRecord(kept, environment, one, watcher);
  }
  const spec = { ...kept, ...own };
  if (one === undefined) return replayReduceTask(spec, environment, watcher);
  const group = await copyRecord(environment.job, spec, one.ordinal, Number.POSITIVE_INFINITY);
  assert(group?.spec.kind === "reduce", `the task has a group ${one.ordinal}`);
  const placed = placeRegions(group, directory) as typeof spec;
  return replayReduceTask(placed, environment, watcher);
}
