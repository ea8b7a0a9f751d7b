/** Implements `run()` with `masters`. */

import type { JobEvent, JobResult } from "../../api/results/report.ts";
import { messageOf, SheafError, usage } from "../../base/error.ts";
import { type ClusterOptions, checkRemoteOptions } from "../../engine/plan/remote-options.ts";
import type { JobSource } from "../../engine/plan/resolve-job.ts";
import { withSinkFolder } from "../../engine/plan/sink-folder.ts";
import { refuseBundledSheaf } from "../../local/bundled-sheaf.ts";
import { readIdentity, readMasterList } from "./client-settings.ts";
import { Cluster } from "./cluster.ts";
import { DEFAULT_TIMEOUTS } from "./leader-timeouts.ts";
import { runOnCluster } from "./run-on-cluster.ts";

export async function runOnMasters(job: JobSource, options: ClusterOptions): Promise<JobResult> {
  if (options.output !== undefined) return await runWith(job, options);
  return await withSinkFolder(options.cwd, (output, noOutput) =>
    runWith(job, { ...options, output }, noOutput),
  );
}

async function runWith(
  job: JobSource,
  options: ClusterOptions,
  noOutput?: Error,
): Promise<JobResult> {
  checkRemoteOptions(options, "cluster");
  refuseBundledSheaf();
  const cwd = options.cwd ?? process.cwd();
  const addresses = readMasterList("masters", [options.masters].flat().join());
  if (addresses.length === 0)
    throw usage('masters is empty. Specify at least one, as "HOST:PORT".');
  const identity = readIdentity(options, process.env, cwd);
  const cluster = new Cluster({ addresses, ...identity, timeouts: DEFAULT_TIMEOUTS });
  let hasEnded = false;
  const onEvent = (event: JobEvent): void => {
    hasEnded ||= event.type === "job-ended";
    options.onEvent?.(event);
  };
  try {
    const hooks = { onEvent, onSubmitted() {}, onChange() {} };
    return await runOnCluster(cluster, job, { ...options, cwd, ...hooks, noOutput });
  } catch (error) {
    // As on this machine, the last event is the end, also of a job that no master has seen.
    const code = error instanceof SheafError ? error.code : "BUG";
    const message = messageOf(error);
    if (!hasEnded) onEvent({ type: "job-ended", ok: false, error: { code, message } });
    throw error;
  } finally {
    cluster.close();
  }
}
