/**
 * Asks the leader for a job's findings, which explain why it was slow. `sheaf run` and
 * `sheaf status` print them last.
 */

import type { JobId } from "../../base/ids.ts";
import type { Cluster } from "../../cluster/client/cluster.ts";
import { clusterRuns } from "../../cluster/client/cluster-runs.ts";
import type { Finding } from "../../history/finding.ts";
import { RUN_MS_MIN } from "../../history/findings.ts";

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
  try {
    const record = await clusterRuns(cluster).read(job, AbortSignal.timeout(FINDINGS_MS));
    return record?.findings ?? [];
  } catch {
    return [];
  }
}
