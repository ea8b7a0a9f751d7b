/**
 * Runs a job on a cluster: prepares it on this machine, submits it, and follows it to its end. It
 * reports the same events, and has the same results and errors, as a local run.
 */

import type { JobResult } from "../../api/results/report.ts";
import type { JobId } from "../../base/ids.ts";
import type { ModuleText } from "../../engine/bundle/module-text.ts";
import type { JobSource } from "../../engine/plan/resolve-job.ts";
import { STANDARD_STREAM } from "../../files/commit/one-file/standard-output.ts";
import type { Cluster } from "./cluster.ts";
import { type OnClusterEvent, watchToEnd } from "./follow-job.ts";
import { type ClusterJobOptions, prepareJob } from "./prepare-job.ts";
import type { LeaderChange } from "./resumed-stream.ts";
import { streamOutput } from "./stream-output.ts";
import { submitJob } from "./submit-job.ts";

/** The options of the run, and its callbacks. */
export interface ClusterRunOptions extends ClusterJobOptions {
  readonly onEvent: OnClusterEvent;
  /**
   * Called when the job is submitted. From then on the cluster runs it, even if this process ends.
   */
  readonly onSubmitted: (job: JobId) => void;
  readonly onChange: (change: LeaderChange) => void;
  /** Called before the result is written to standard output, if the output is "-". */
  readonly beforeOutput?: () => void;
}

/**
 * Runs the job at `path`, and resolves to its result. If the signal aborts, the job is cancelled on
 * the cluster, and this waits for its end.
 */
export async function runOnCluster(
  cluster: Cluster,
  path: JobSource | ModuleText,
  options: ClusterRunOptions,
): Promise<JobResult> {
  const { signal, onEvent, onChange } = options;
  const prepared = await prepareJob(path, options);
  const warnings = new Set(prepared.warnings);
  for (const message of warnings) onEvent({ type: "warning", message }, 0);
  const job = await submitJob(cluster, prepared, signal);
  options.onSubmitted(job);
  // Stops following the job if the cancel call fails.
  const stop = new AbortController();
  const cancel = (): void => {
    cluster
      .jobs((jobs, bounds) => jobs.cancelJob(job, bounds))
      .catch((thrown: unknown) => stop.abort(thrown));
  };
  signal?.addEventListener("abort", cancel, { once: true });
  if (signal?.aborted === true) cancel();
  try {
    const result = await watchToEnd(cluster, job, {
      signal: stop.signal,
      onChange,
      onEvent: (event, agoMs) => {
        // The masters may report the bundle's warnings again.
        if (event.type !== "warning" || !warnings.delete(event.message)) onEvent(event, agoMs);
      },
    });
    if (options.output !== STANDARD_STREAM) return result;
    return await streamOutput(result, options.beforeOutput, signal);
  } finally {
    signal?.removeEventListener("abort", cancel);
  }
}
