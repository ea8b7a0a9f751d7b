/**
 * Implements `run()`, which runs a job on this machine. It checks the options, starts the first
 * thread while the job is being loaded, calls `run-job.ts`, and finally ends all threads, whatever
 * happens.
 */

import type { JobEvent, JobResult } from "../api/results/report.ts";
import { messageOf, SheafError } from "../base/error.ts";
import type { ModuleText } from "../engine/bundle/module-text.ts";
import { isJobValue } from "../engine/live/live-job.ts";
import { throwIfCancelled } from "../engine/plan/cancellation.ts";
import { allPathsOf, withPaths } from "../engine/plan/input/given-inputs.ts";
import { checkShapes } from "../engine/plan/option-shapes.ts";
import { type RunOptions, resolveOptions } from "../engine/plan/options.ts";
import type { JobSource } from "../engine/plan/resolve-job.ts";
import { heapMiBFor } from "../engine/slot/v8-settings.ts";
import { typedInput } from "../files/find/typed-input.ts";
import { checkUrls } from "../files/stores/remote-stores.ts";
import { refuseBundledSheaf } from "./bundled-sheaf.ts";
import type { RunHooks, RunRequest } from "./plan-job.ts";
import { runJob } from "./run-job.ts";
import { SlotPool } from "./slot-pool.ts";

/** Re-exported so that `sheaf run` can load this class and `run` from one file. */
export { RecordedRun } from "../history/store/recorded-run.ts";

/**
 * The public `run()` in `src/run.ts` calls this function. With `writes` set to "records", the
 * parts hold encoded records for `run-for-records.ts`, and the job's output format is not used.
 */
export async function run(
  job: JobSource | ModuleText,
  options: RunOptions,
  hooks: RunHooks = {},
  writes: "parts" | "records" = "parts",
): Promise<JobResult> {
  checkShapes(options);
  const onEvent = (event: JobEvent): void => {
    hooks.recorder?.event(event);
    options.onEvent?.(event);
  };
  let result: JobResult;
  try {
    result = await runOnSlots(job, options, onEvent, hooks, writes);
  } catch (error) {
    const code = error instanceof SheafError ? error.code : "BUG";
    onEvent({ type: "job-ended", ok: false, error: { code, message: messageOf(error) } });
    throw error;
  }
  onEvent({ type: "job-ended", ok: true, result });
  return result;
}

async function runOnSlots(
  source: JobSource | ModuleText,
  options: RunOptions,
  onEvent: (event: JobEvent) => void,
  hooks: RunHooks,
  writes: "parts" | "records",
): Promise<JobResult> {
  const startMs = performance.now();
  refuseBundledSheaf();
  const resolved = {
    ...resolveOptions(options),
    asRecords: writes === "records",
    allowsLargeSplits: true,
  };
  await checkUrls(allPathsOf(options.inputs), options.output);
  throwIfCancelled(options.signal);
  const { slots, memoryBytes } = resolved;
  const pool = new SlotPool(slots, {
    heapMiB: heapMiBFor(slots, memoryBytes),
    // The job's code may read the arguments.
    argv: process.argv.slice(2),
  });
  try {
    // Starting a thread takes as long as bundling the job, so both happen at the same time.
    if (options.inline !== true && hooks.remote === undefined && !isJobValue(source))
      pool.prepare(1);
    const inputs = withPaths(options.inputs, (input) => typedInput(input));
    const typedOptions = { ...options, inputs };
    const request: RunRequest = { source, options: typedOptions, resolved, pool, onEvent, startMs };
    return await runJob({ ...hooks, ...request });
  } finally {
    await pool.close();
  }
}
