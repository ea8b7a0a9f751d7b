/**
 * Drives one job of the cluster: loads the job, lists its input, plans its steps one after the
 * other, publishes the output of attempts, and commits the job's output at the end. Only the tasks
 * run elsewhere.
 *
 * After a change of leader, a driver gets everything that it needs from the log, except the list of
 * input files. That list is stored with the output until the output is published. The driver of the
 * next leader starts again: it gets the outcomes of the steps that have ended, and plans the
 * running step for the same files, so that the plan is the same.
 */

import { tmpdir } from "node:os";
import { join } from "node:path";
import type { InputFile } from "../../../api/input.ts";
import { unpackParams } from "../../../api/packed-params.ts";
import type { Manifest } from "../../../api/results/manifest.ts";
import type { JobEnded, JobResult } from "../../../api/results/report.ts";
import { messageOf, SheafError } from "../../../base/error.ts";
import { fromStored, settingOf } from "../../../base/settings.ts";
import { loadBundle } from "../../../engine/bundle/load-bundle.ts";
import { beginNoting } from "../../../engine/bundle/observe/load-reads.ts";
import { receiveBundle } from "../../../engine/bundle/shipped/shipment-folder.ts";
import { throwIfCancelled, unlessCancelled } from "../../../engine/plan/cancellation.ts";
import { checkOutput } from "../../../engine/plan/check-output.ts";
import { listInputs } from "../../../engine/plan/input/job-input.ts";
import { planInputs } from "../../../engine/plan/input/plan-input.ts";
import {
  type ResolvedOptions,
  type RunOptions,
  resolveOptions,
} from "../../../engine/plan/options.ts";
import type { BoundProgram, Program } from "../../../engine/plan/program.ts";
import { programOf } from "../../../engine/plan/program-of.ts";
import { runSteps } from "../../../engine/plan/run-steps.ts";
import {
  clearWorkDirectories,
  makeWorkDirectory,
  removeWorkDirectory,
  type WorkDirectory,
} from "../../../engine/plan/work-directory.ts";
import { joinFramed } from "../../../files/commit/one-file/join-parts.ts";
import { openCommitter } from "../../../files/commit/open-committer.ts";
import type { OutputCommitter } from "../../../files/commit/output-committer.ts";
import { partName } from "../../../files/commit/part/part-name.ts";
import { LeftOutNames } from "../../../files/find/left-out-names.ts";
import type { DriverExecutor } from "./driver-executor.ts";
import type { DriverData, FromDriver } from "./driver-message.ts";
import { refuseForeignPaths } from "./foreign-path.ts";
import { keepInput, type PlannedInput, readInput } from "./planned-input.ts";

/** What a driver needs to drive its job. */
export interface DriveOptions {
  readonly data: DriverData;
  readonly executor: DriverExecutor;
  readonly send: (message: FromDriver) => void;
  readonly signal: AbortSignal;
}

/** Drives the job to its end. The last event that it sends is `job-ended`. */
export async function driveJob(driving: DriveOptions): Promise<void> {
  let ended: JobEnded;
  try {
    ended = { type: "job-ended", ok: true, result: await drive(driving) };
  } catch (error) {
    const code = error instanceof SheafError ? error.code : "BUG";
    ended = { type: "job-ended", ok: false, error: { code, message: messageOf(error) } };
  }
  driving.send({ type: "event", event: ended });
}

async function drive(driving: DriveOptions): Promise<JobResult> {
  const { data, executor, send, signal } = driving;
  const { isResumed, outputId } = data;
  const startMs = performance.now() - Math.max(0, Date.now() - data.submittedMs);
  if (data.abandoned !== undefined) {
    const former = { ...data, outputId: data.abandoned };
    const published = await orUndefined(() => settleOutput(former, startMs));
    if (published !== undefined) return published;
  }
  const options = optionsOf(data);
  const leftOut = new LeftOutNames();
  let loaded: Awaited<ReturnType<typeof load>>;
  try {
    loaded = await load(driving, options, leftOut);
  } catch (error) {
    const result = isResumed ? await orUndefined(() => settleOutput(data, startMs)) : undefined;
    if (result === undefined) throw error;
    return result;
  }
  const { stated, program, listing } = loaded;
  const { bundle } = stated;
  const committer = await committerOf(data, program);
  const workFolder = await makeWorkFolder();
  try {
    const published = isResumed ? await committer.published() : undefined;
    if (published !== undefined) return resultOf(published, committer, startMs);
    const { path } = workFolder;
    const { compression, ending, partPaths } = program;
    const part = data.spec.oneFile === true ? undefined : partName(0, compression, ending);
    const output = { committer, path, partName: part, partPaths };
    const input = await prepare({ driving, stated, listing, leftOut, ...output });
    executor.sinks = program.sinks;
    return await runSteps({
      bundle,
      program,
      files: input.files,
      patterns: patternsOf(data),
      leftOut,
      options,
      executor,
      committer,
      stepRuns: committer.stepRuns,
      workDirectory: path,
      signal,
      onEvent: (event) => send({ type: "event", event }),
      startMs,
      runId: outputId,
      environment: data.spec.environment,
      mayMove: true,
    });
  } catch (error) {
    // The driver of a deposed leader may have published the output just before it ended.
    const published = isResumed ? await orUndefined(() => committer.published()) : undefined;
    if (published === undefined) throw error;
    return resultOf(published, committer, startMs);
  } finally {
    await committer.abort();
    removeWorkDirectory(workFolder);
  }
}

/** Loads the job. Lists its input too, unless an earlier driver has done that. */
async function load(
  { data, send, signal }: DriveOptions,
  { params, cwd, cache }: ResolvedOptions,
  leftOut: LeftOutNames,
) {
  throwIfCancelled(signal);
  refuseForeignPaths([...data.spec.inputs, data.spec.output]);
  const loading = Promise.all([
    receiveBundle(data.bundle, data.filesFolder!).then((bundle) => {
      data.bundle = new Uint8Array(0);
      if (cache !== undefined) beginNoting(bundle);
      return loadBundle(bundle);
    }),
    data.isResumed ? undefined : planInputs(patternsOf(data), cwd, leftOut),
  ]);
  const [loaded, listing] = await unlessCancelled(loading, signal);
  const { bundle } = loaded;
  for (const message of bundle.warnings)
    send({ type: "event", event: { type: "warning", message } });
  const stated = await unlessCancelled(programOf(loaded, params), signal);
  const { output, oneFile = false, partEndings } = data.spec;
  return { stated, program: await stated.writingTo({ output, oneFile, partEndings }), listing };
}

/** The paths of each input of the job. */
function patternsOf({ spec: { inputs, inputCounts = [inputs.length] } }: DriverData): string[][] {
  const left = [...inputs];
  return inputCounts.map((count) => left.splice(0, count));
}

/** What `prepare` needs. */
interface PrepareOptions {
  readonly driving: DriveOptions;
  readonly stated: Program;
  readonly listing: readonly (readonly InputFile[])[] | undefined;
  readonly leftOut: LeftOutNames;
  readonly committer: OutputCommitter;
  /** A folder on this machine, for `committer.prepare`. */
  readonly path: string;
  readonly partName: string | undefined;
  readonly partPaths: readonly string[] | undefined;
}

/**
 * Prepares the output, or takes over the output that an earlier driver has prepared. Returns the
 * job's input.
 */
async function prepare(preparing: PrepareOptions): Promise<PlannedInput> {
  const { driving, stated, listing, leftOut, committer, path, partName } = preparing;
  const { data, signal } = driving;
  const { inputs, output } = data.spec;
  const { isResumed } = data;
  const find = () => unlessCancelled(planInputs(patternsOf(data), "/", leftOut), signal);
  const list = (found: readonly (readonly InputFile[])[]) =>
    unlessCancelled(listInputs(stated, found), signal);
  // If an earlier driver has prepared the output, it has checked the output too.
  if (isResumed && (await committer.resume(path))) {
    const kept = await readInput(committer);
    if (kept !== undefined) return kept;
    return await keepInput(committer, { files: await list(await find()) });
  }
  const found = listing ?? (await find());
  const files = await list(found);
  const checked = {
    committer,
    output,
    inputs,
    files: found.flat(),
    bundle: stated.bundle,
    partName,
    partPaths: preparing.partPaths,
    warn: (message: string) => driving.send({ type: "event", event: { type: "warning", message } }),
    cwd: "/",
    signal,
  };
  await checkOutput(checked);
  throwIfCancelled(signal);
  await unlessCancelled(Promise.resolve(committer.prepare(path)), signal);
  return await keepInput(committer, { files });
}

function committerOf(
  { spec, outputId }: DriverData,
  { join, compression, ending, table }: Omit<BoundProgram, "run">,
): Promise<OutputCommitter> {
  const { output, overwrite } = spec;
  const layout = { join, compression, ending, table };
  return openCommitter({ output, overwrite, jobId: outputId, cwd: "/", ...layout });
}

async function makeWorkFolder(): Promise<WorkDirectory> {
  const parent = join(tmpdir(), "sheaf-master");
  await clearWorkDirectories(parent);
  return makeWorkDirectory(parent);
}

/**
 * Handles the output of an earlier driver that this driver cannot continue. If the output is
 * published, returns it as the job's result. An unpublished output is removed.
 */
async function settleOutput(data: DriverData, startMs: number): Promise<JobResult | undefined> {
  // Nothing is written, so any format can be used.
  const join = data.spec.oneFile === true ? joinFramed(undefined, "none") : undefined;
  const committer = await committerOf(data, { join, compression: "none" });
  const published = await committer.published();
  if (published !== undefined) return resultOf(published, committer, startMs);
  const workFolder = await makeWorkFolder();
  try {
    await committer.resume(workFolder.path);
    return undefined;
  } finally {
    await committer.abort();
    removeWorkDirectory(workFolder);
  }
}

function optionsOf({ spec, slots }: DriverData): ResolvedOptions {
  const settings = fromStored(spec);
  return resolveOptions({
    ...(settings as Partial<RunOptions>),
    inputs: spec.inputs,
    output: spec.output,
    params: unpackParams(spec.params),
    slots,
    memoryBytes: settingOf(settings, "memoryBytes"),
    cwd: "/",
  });
}

/**
 * Makes the job's result from the manifest. An earlier driver has published the output, but has not
 * reported the result.
 */
function resultOf(
  manifest: Manifest,
  { output, folderBeside: folder }: OutputCommitter,
  startMs: number,
): JobResult {
  const { parts, counters, steps, skippedRecords } = manifest;
  const elapsedMs = Math.round(performance.now() - startMs);
  const place = folder === undefined ? { output } : { output, folder };
  return { ...place, parts, counters, steps, skippedRecords, elapsedMs };
}

/** The result of a call, or undefined if it fails. The caller then reports its earlier error. */
async function orUndefined<T>(call: () => T | Promise<T>): Promise<T | undefined> {
  try {
    return await call();
  } catch {
    return undefined;
  }
}
