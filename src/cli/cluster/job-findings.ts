/**
 * Asks the leader for a job's findings, which explain why it was slow. `sheaf run` and
 * `sheaf status` print them last.
 */

import type { JobId } from "../../base/ids.ts";
import type { Cluster } from "../../cluster/client/cluster.ts";
import { clusterRuns } from "../../cluster/client/cluster-runs.ts";
import type { Finding } from "../../history/finding.ts";
import { RUN_MS_MIN } from "../../history/findings.ts";
import type { RunRecord } from "../../history/run-record.ts";

/** A summary waits at most this time for its findings. */
const FINDINGS_MS = 3000;

/**
 * Returns the reasons why a job was slow; `elapsedMs` is its running time. Never throws: masters of
 * earlier versions store no records, and the summary is correct without findings.
 */
export async function findingsOfJob(
  cluster: Cluster,
  job: JobId,
  elapsedMs: number,
): Promise<readonly Finding[]> {
  if (elapsedMs < RUN_MS_MIN) return [];
  return (await recordOfJob(cluster, job))?.findings ?? [];
}

/** Undefined if the masters do not give it in time. */
export function recordOfJob(cluster: Cluster, job: JobId): Promise<RunRecord | undefined> {
  return clusterRuns(cluster)
    .read(job, AbortSignal.timeout(FINDINGS_MS))
    .catch(() => undefined);
}
