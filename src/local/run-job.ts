/**
 * Runs a job on the slots of a pool, or on a remote engine: it loads the job, plans it, and
 * prepares the output; `run-steps.ts` runs the steps and commits. Whatever happens, this file
 * removes all intermediate files.
 */

import { randomBytes } from "node:crypto";
import { tmpdir } from "node:os";
import { resolve } from "node:path";
import { definitionIndex } from "../api/defined-in.ts";
import { isRemote, sizeOf } from "../api/input.ts";
import type { JobResult } from "../api/results/report.ts";
import { atExit } from "../base/at-exit.ts";
import { settingOf, settingsIn } from "../base/settings.ts";
import { loadBundle } from "../engine/bundle/load-bundle.ts";
import { throwIfCancelled, unlessCancelled } from "../engine/plan/cancellation.ts";
import { checkOutput } from "../engine/plan/check-output.ts";
import type { Executor } from "../engine/plan/executor.ts";
import { listInputs } from "../engine/plan/input/job-input.ts";
import { JobFiles } from "../engine/plan/job-files.ts";
import { runSteps } from "../engine/plan/run-steps.ts";
import { UncaughtErrors } from "../engine/plan/uncaught-errors.ts";
import {
  clearWorkDirectories,
  makeWorkDirectory,
  removeWorkDirectory,
} from "../engine/plan/work-directory.ts";
import { Sampler } from "../engine/slot/sampler.ts";
import { OpenResources } from "../engine/task/open-resources.ts";
import { removedSoFar, removeSoon } from "../files/commit/folders.ts";
import { STANDARD_STREAM } from "../files/commit/one-file/standard-output.ts";
import { openCommitter } from "../files/commit/open-committer.ts";
import { partName } from "../files/commit/part/part-name.ts";
import { RecordsCommitter } from "../files/commit/records-committer.ts";
import { FolderStepRuns } from "../files/commit/step-runs.ts";
import { checkWorkFolder } from "../files/stores/disk/check-folder.ts";
import { isRemoteUrl } from "../files/stores/remote-stores.ts";
import { planJob, type RunRequest } from "./plan-job.ts";
import type { StartedRun } from "./remote-engine.ts";
import { FailedTasks } from "./replay/failed-tasks.ts";
import { SequentialExecutor } from "./sequential-executor.ts";
import { ThreadExecutor } from "./thread-executor.ts";

const JOB_ID_BYTES = 8;
/** The pieces of an array count as files. */
const TINY_FILES_MAX = 100;

export async function runJob(request: RunRequest): Promise<JobResult> {
  const { options, pool, onEvent, beforeOutput, startMs } = request;
  const { recorder, remote } = request;
  const { cwd } = request.resolved;
  const { inline = false, overwrite = false } = options;
  const uncaught = new UncaughtErrors();
  const signal = anyOf(uncaught.signal, options.signal);
  const workParent = resolve(cwd, options.workDirectory ?? tmpdir());
  const jobFiles = new JobFiles(options.files, workParent);
  const cleanups: (() => void | Promise<void>)[] = [];
  // The process may exit at any time after the first file is made. Then the synchronous part of the
  // cleanup runs, and the next run with this output does the rest.
  const cleanUp = (): (void | Promise<void>)[] => {
    const removals = cleanups.splice(0).reverse();
    return removals.map((remove) => remove());
  };
  const cancelCleanUp = atExit(cleanUp);
  const inlineResources = new OpenResources();
  const warnings = new Set<string>();
  const warn = (message: string): void => {
    if (!warnings.has(message)) onEvent({ type: "warning", message });
    warnings.add(message);
  };
  try {
    const plan = await planJob(request, { uncaught, signal, jobFiles, warn });
    const { loaded, stated, inputs, bound, found, leftOut, muchBytes, liveRun } = plan;
    const { bundle } = loaded;
    if (bundle.isLive && !inline) pool.useOnly(liveRun!.slot());
    const resolved = bundle.isLive
      ? { ...request.resolved, slots: 1, cache: undefined }
      : request.resolved;
    const files = await unlessCancelled(listInputs(stated, found), signal);
    const program = await stated.writingTo({ ...options, asRecords: resolved.asRecords });
    if (request.noOutput && !program.hasOnlySinks) throw request.noOutput;
    const { join, compression, ending, table } = program;
    const { output } = options;
    const isFile = join !== undefined;
    const path = isRemoteUrl(output) || output === STANDARD_STREAM ? output : resolve(cwd, output);
    if (!isFile && !isRemoteUrl(path)) checkWorkFolder(workParent, path);
    const id = recorder?.id.replace(/^r-/, "") ?? randomBytes(JOB_ID_BYTES).toString("hex");
    const committer = resolved.asRecords
      ? new RecordsCommitter(path)
      : await openCommitter({
          output: path,
          overwrite,
          jobId: id,
          compression,
          ending,
          table,
          cwd,
          join,
          beforeOutput,
          signal,
        });
    const part = isFile ? undefined : partName(0, compression, ending);
    await checkOutput({
      committer,
      output,
      inputs,
      files: found.flat(),
      bundle,
      partName: part,
      partPaths: program.partPaths,
      warn,
      cwd,
      signal,
    });
    const { params } = resolved;
    const job = { bundle, params, definitionIndex: definitionIndex(loaded.exported) };
    const hasCache = resolved.cache !== undefined;
    // With a cache, the tasks of a file may never run.
    const firstFiles = files.map(([it]) => (hasCache || (it && isRemote(it)) ? undefined : it));
    pool.load({
      ...job,
      hasCache,
      firstFiles,
      taskTimeoutMs: settingOf(resolved, "taskTimeoutMs"),
    });
    const inputBytes = sizeOf(files.flat());
    // A locked folder of its own would be a third of the time of a tiny query.
    const isTiny =
      bundle.isLive &&
      resolved.asRecords &&
      files.flat().length <= TINY_FILES_MAX &&
      inputBytes < muchBytes;
    if (!isTiny) await clearWorkDirectories(workParent);
    throwIfCancelled(signal);
    const made = isTiny ? undefined : makeWorkDirectory(workParent);
    const workDirectory = made?.path ?? path;
    if (made !== undefined) cleanups.push(() => removeWorkDirectory(made));
    cleanups.push(() => committer.abort());
    await unlessCancelled(Promise.resolve(committer.prepare(workDirectory)), signal);
    // A script is tried again by hand: `sheaf replay` calls the functions of a job.
    const kept = loaded.exported.kind === "stream" ? undefined : request.failedTasks;
    const failedTasks = kept && new FailedTasks(kept, id, path, job);
    if (inline) uncaught.running();
    const run = { bundle, options: resolved, workDirectory, signal, onEvent };
    const running = { run: id, warn, recorder, failedTasks };
    const locations = [...inputs, path, ...(resolved.cache === undefined ? [] : [resolved.cache])];
    const sampler =
      liveRun?.sampler ?? new Sampler(() => loadBundle(bundle, { isForSamples: true }), params);
    const where =
      remote === undefined
        ? {
            executor: localExecutor(
              request,
              { ...run, ...running },
              { resources: inlineResources, sampler },
            ),
            stepRuns: new FolderStepRuns(workDirectory, inline ? undefined : removeSoon),
          }
        : {
            ...(await remote.start({
              ...run,
              ...running,
              locations,
              inputBytes,
              isDataset: loaded.steps.length === 0,
            })),
            stepRuns: committer.stepRuns,
            runId: id,
          };
    const result = await runSteps({
      ...run,
      program,
      files,
      patterns: bound,
      leftOut,
      committer,
      startMs,
      isInThisThread: inline || bundle.isLive === true,
      environment: request.environment,
      beforeCommit: request.beforeCommit,
      ...where,
    });
    failedTasks?.save();
    liveRun?.ended(result.elapsedMs);
    return result;
  } catch (error) {
    throw uncaught.error ?? error;
  } finally {
    uncaught.close();
    // Tasks must not write to files that are being removed.
    const [unclosed] = await Promise.all([
      pool.close(),
      remote?.close(),
      inlineResources.close().catch(() => undefined),
    ]);
    for (const message of unclosed) onEvent({ type: "warning", message });
    await removedSoFar();
    await Promise.all(cleanUp());
    jobFiles.close();
    cancelCleanUp();
  }
}

function localExecutor(
  { options, pool, onAudit }: RunRequest,
  run: StartedRun,
  forInline: { readonly resources: OpenResources; readonly sampler: Sampler },
): Executor {
  if (options.inline === true) return new SequentialExecutor({ ...run, ...forInline });
  const settings = settingsIn(run.options);
  const audit = run.bundle.isLive ? undefined : options.audit;
  return new ThreadExecutor({ ...run, settings, pool, audit, onAudit });
}

function anyOf(signal: AbortSignal, other: AbortSignal | undefined): AbortSignal {
  return other === undefined ? signal : AbortSignal.any([signal, other]);
}
