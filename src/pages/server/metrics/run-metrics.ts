/**
 * The metrics of runs, for alerts: a job has not succeeded for some time, waits, or is stuck. Jobs
 * are distinguished by name, and only a limited number of names has metrics.
 */

import { packageFacts } from "../../../base/package-facts.ts";
import type { RunState, RunSummary } from "../../../history/run-record.ts";
import type { CachedList } from "../run-cache.ts";
import type { MetricFamily, MetricSample } from "./open-metrics.ts";

/** Only this many job names have metrics. The most recently ended jobs are chosen. */
export const NAMED_JOBS_MAX = 200;
/**
 * The label is not called `job`, because Prometheus adds that label to everything that it scrapes.
 */
const JOB_LABEL = "job_name";

const STATES: readonly RunState[] = ["waiting", "running", "succeeded", "failed", "cancelled"];

/** The last successful run and the last failed run of a job name. */
interface NamedJob {
  success?: RunSummary;
  failure?: RunSummary;
}

export function runMetrics({ runs, lostSinceMs }: CachedList, nowMs: number): MetricFamily[] {
  const jobs = jobsByName(runs);
  const named = [...jobs].slice(0, NAMED_JOBS_MAX);
  const lastOf = (which: keyof NamedJob, msOf: (run: RunSummary) => number): MetricSample[] =>
    named.flatMap(([job, { [which]: run }]) =>
      run === undefined ? [] : [{ labels: { [JOB_LABEL]: job }, value: msOf(run) / 1000 }],
    );
  const endOf = ({ endedMs = 0 }: RunSummary): number => endedMs;
  const waits = runs.filter(({ state }) => state === "waiting");
  return [
    {
      name: "sheaf_build_info",
      help: "The version of Sheaf.",
      samples: [{ labels: { version: packageFacts().version }, value: 1 }],
    },
    gauge(
      "sheaf_runs_readable",
      "1 if the runs can be read. If 0, the other metrics of runs keep their last values.",
      lostSinceMs === undefined ? 1 : 0,
    ),
    {
      name: "sheaf_runs",
      help: "Runs that wait or run, and those that are kept.",
      samples: STATES.map((state) => ({
        labels: { state },
        value: runs.filter((run) => run.state === state).length,
      })),
    },
    gauge(
      "sheaf_run_waiting_seconds",
      "How long the run that waits longest for its first task has waited.",
      Math.max(0, ...waits.map(({ submittedMs }) => nowMs - submittedMs)) / 1000,
    ),
    gauge(
      "sheaf_run_silent_seconds",
      "The longest time that any running task has spent on its current record.",
      runs.reduce((most, { silentMs = 0 }) => Math.max(most, silentMs), 0) / 1000,
    ),
    {
      name: "sheaf_job_last_success_timestamp_seconds",
      help: "When a run of the job last succeeded.",
      samples: lastOf("success", endOf),
    },
    {
      name: "sheaf_job_last_failure_timestamp_seconds",
      help: "When a run of the job last failed.",
      samples: lastOf("failure", endOf),
    },
    {
      name: "sheaf_job_last_success_duration_seconds",
      help: "How long the last run of the job that succeeded took.",
      samples: lastOf("success", (run) => endOf(run) - run.submittedMs),
    },
    gauge(
      "sheaf_jobs_without_metrics",
      `Jobs without metrics of their own: only the ${NAMED_JOBS_MAX} that ended last have them.`,
      jobs.size - named.length,
    ),
  ];
}

export function gauge(name: string, help: string, value: number): MetricFamily {
  return { name, help, samples: [{ value }] };
}

/** Groups the runs by job name. The most recently ended job comes first. */
function jobsByName(runs: readonly RunSummary[]): Map<string, NamedJob> {
  const ended = runs.filter(({ endedMs }) => endedMs !== undefined);
  const jobs = new Map<string, NamedJob>();
  for (const run of ended.sort((a, b) => (b.endedMs ?? 0) - (a.endedMs ?? 0))) {
    const job = jobs.get(run.name) ?? {};
    if (run.state === "succeeded") job.success ??= run;
    if (run.state === "failed") job.failure ??= run;
    if (job.success !== undefined || job.failure !== undefined) jobs.set(run.name, job);
  }
  return jobs;
}
