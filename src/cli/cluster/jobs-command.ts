/** `sheaf jobs`: lists the jobs of a cluster, newest first. */

import type { Cluster } from "../../cluster/client/cluster.ts";
import { PAGE_JOBS_DEFAULT, PAGE_JOBS_MAX } from "../../cluster/rpc/limits.ts";
import type { JobSummary } from "../../cluster/rpc/wire/job.ts";
import type { Dependencies } from "../dependencies.ts";
import { type Column, type DisplayCell, tableLines, writeLines } from "../display/table.ts";
import { EXIT_DONE } from "../exit-code.ts";
import { type ClusterFlags, openCluster } from "../flags/cluster-flags.ts";
import { readCount } from "../flags/flag-values.ts";
import { agoInWords, stateCell, tasksInWords, tookInWords } from "./job-words.ts";

/** The flags as commander returns them. */
export interface JobsFlags extends ClusterFlags {
  readonly limit?: string;
}

const COLUMNS: readonly Column[] = [
  { title: "JOB" },
  { title: "NAME" },
  { title: "STATE" },
  { title: "MAP", align: "right" },
  { title: "REDUCE", align: "right" },
  { title: "RUNNING", align: "right" },
  { title: "PRIORITY", align: "right" },
  { title: "SUBMITTED", align: "right" },
  { title: "TOOK", align: "right" },
  { title: "OUTPUT" },
];

/** Runs the command and returns the exit code. Throws `USAGE`, or a master's error. */
export async function jobsCommand(flags: JobsFlags, dependencies: Dependencies): Promise<number> {
  const limit = readCount("--limit", flags.limit, 1, Number.MAX_SAFE_INTEGER) ?? PAGE_JOBS_DEFAULT;
  const cluster = openCluster(flags, dependencies);
  const { stdout, stderr, env } = dependencies;
  try {
    const { jobs, hasMore } = await newestJobs(cluster, limit);
    if (flags.json === true) for (const job of jobs) stdout.write(`${JSON.stringify(job)}\n`);
    else if (jobs.length === 0) stderr.write("The cluster has no jobs.\n");
    else writeLines(stdout, env, tableLines(COLUMNS, rowsOf(jobs)));
    if (hasMore) stderr.write(`There are older jobs: pass a --limit above ${limit} to see them.\n`);
    return EXIT_DONE;
  } finally {
    cluster.close();
  }
}

async function newestJobs(
  cluster: Cluster,
  limit: number,
): Promise<{ readonly jobs: readonly JobSummary[]; readonly hasMore: boolean }> {
  const jobs: JobSummary[] = [];
  let pageToken = "";
  do {
    const pageSize = Math.min(limit - jobs.length, PAGE_JOBS_MAX);
    const request = { pageSize, pageToken };
    const page = await cluster.jobs((calls, bounds) => calls.listJobs(request, bounds));
    jobs.push(...page.jobs);
    pageToken = page.nextPageToken;
  } while (pageToken !== "" && jobs.length < limit);
  return { jobs, hasMore: pageToken !== "" };
}

function rowsOf(jobs: readonly JobSummary[]): DisplayCell[][] {
  const nowMs = Date.now();
  return jobs.map((job) => [
    [job.job, "strong"],
    job.name,
    stateCell(job.state),
    tasksInWords(job.map),
    tasksInWords(job.reduce),
    job.runningAttempts === 0 ? "-" : String(job.runningAttempts),
    String(job.priority),
    agoInWords(job.submittedMs, nowMs),
    tookInWords(job, nowMs),
    job.output,
  ]);
}
