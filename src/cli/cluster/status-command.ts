/**
 * `sheaf status`: shows one job. With `--follow` it shows the job until its end as `sheaf run`
 * does, with the same exit code.
 */

import { usage } from "../../base/error.ts";
import type { JobId } from "../../base/ids.ts";
import type { Cluster } from "../../cluster/client/cluster.ts";
import { watchToEnd } from "../../cluster/client/follow-job.ts";
import type { Dependencies } from "../dependencies.ts";
import { findingLines } from "../display/finding-lines.ts";
import { writeLines } from "../display/table.ts";
import { EXIT_DONE } from "../exit-code.ts";
import { type ClusterFlags, openCluster, readJobId } from "../flags/cluster-flags.ts";
import { leaderChangeInWords, withFollowAdvice } from "../run/lost-leader.ts";
import { showRun } from "../run/show-run.ts";
import { findingsOfJob } from "./job-findings.ts";
import { reportLines } from "./report-lines.ts";

/** The flags as commander returns them. */
export interface StatusFlags extends ClusterFlags {
  readonly follow?: boolean;
  readonly quiet?: boolean;
}

/** Runs the command and returns the exit code. Throws `USAGE`, or a master's error. */
export async function statusCommand(
  words: string | undefined,
  flags: StatusFlags,
  dependencies: Dependencies,
): Promise<number> {
  const job = readJobId(words, "sheaf status JOB [options]");
  if (flags.quiet === true && flags.follow !== true) {
    throw usage("--quiet needs --follow: without --follow, there is only the status to print.");
  }
  const cluster = openCluster(flags, dependencies);
  const { stdout, env } = dependencies;
  try {
    const report = await cluster.jobs((jobs, bounds) => jobs.getJob(job, bounds));
    if (flags.follow === true) {
      const { name, submittedMs } = report.summary;
      return await follow(cluster, job, { name, submittedMs, flags }, dependencies);
    }
    if (flags.json === true) {
      // The field `failed` is only for `sheaf replay`, and may change.
      stdout.write(`${JSON.stringify({ ...report, failed: undefined })}\n`);
      return EXIT_DONE;
    }
    const { submittedMs, endedMs = Number.POSITIVE_INFINITY } = report.summary;
    writeLines(stdout, env, reportLines(report, Date.now()));
    const found = findingLines(await findingsOfJob(cluster, job, endedMs - submittedMs));
    if (found.length > 0) writeLines(stdout, env, [[], ...found]);
    return EXIT_DONE;
  } finally {
    cluster.close();
  }
}

async function follow(
  cluster: Cluster,
  job: JobId,
  shown: { readonly name: string; readonly submittedMs: number; readonly flags: StatusFlags },
  dependencies: Dependencies,
): Promise<number> {
  const { name, submittedMs, flags } = shown;
  return await showRun(
    {
      name,
      flags,
      agoMs: Math.max(0, Date.now() - submittedMs),
      atInterrupt: "leave",
      facts: async ({ elapsedMs }) => ({ findings: await findingsOfJob(cluster, job, elapsedMs) }),
      async start({ signal, onEvent, note }) {
        try {
          const onChange = (change: Parameters<typeof leaderChangeInWords>[0]): void =>
            note(leaderChangeInWords(change));
          return await watchToEnd(cluster, job, { signal, onEvent, onChange });
        } catch (thrown) {
          throw withFollowAdvice(thrown, job, flags);
        }
      },
    },
    dependencies,
  );
}
