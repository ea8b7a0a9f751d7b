/**
 * Builds and caches the history records of running jobs, for clients that ask for them. Building a
 * record takes the leader's time, so the longer it took, the longer the record is cached.
 */

import type { JobId } from "../../../base/ids.ts";
import type { RunRecord } from "../../../history/run-record.ts";
import type { Leader } from "../leader/leader.ts";
import { type ClusterJob, runningSteps, stepJobId } from "../state/cluster-state.ts";
import { jobSummary } from "./job-summary.ts";
import { newSlice } from "./master-history.ts";
import { rebuildRecord } from "./rebuild-record.ts";

interface LiveRecord {
  readonly record: Promise<RunRecord>;
  /** Until this time, all requests get this record. */
  freshUntilMs: number;
}

/** The largest share of the leader's time that is spent on the record of one job. */
const SHARE_MAX = 0.05;
const FRESH_MS_MIN = 400;
/** The number of records that are kept in memory. */
const RECORDS_MAX = 4;

export class LiveRecords {
  readonly #records = new Map<JobId, LiveRecord>();

  async read(leader: Leader, job: ClusterJob): Promise<RunRecord> {
    const known = this.#records.get(job.id);
    if (known !== undefined && leader.nowMs < known.freshUntilMs) return await known.record;
    const live = { record: recordOf(leader, job), freshUntilMs: Number.POSITIVE_INFINITY };
    this.#records.delete(job.id);
    this.#records.set(job.id, live);
    const [oldest] = this.#records.keys();
    if (this.#records.size > RECORDS_MAX && oldest !== undefined) this.#records.delete(oldest);
    const startMs = leader.nowMs;
    try {
      return await live.record;
    } finally {
      const tookMs = leader.nowMs - startMs;
      live.freshUntilMs = leader.nowMs + Math.max(FRESH_MS_MIN, tookMs / SHARE_MAX);
    }
  }
}

async function recordOf(leader: Leader, job: ClusterJob): Promise<RunRecord> {
  const { spec, steps } = job;
  const unended = runningSteps(leader.state, job);
  const run = { job, inputs: spec.inputs, command: spec.command ?? [], steps, unended };
  const planned = leader.activeJob(job.id)?.steps;
  const running = leader.progressOf(job.id).map((progress) => {
    return { progress, slowest: planned?.get(stepJobId(job, progress))?.slowest };
  });
  const record = await rebuildRecord(run, newSlice(), { nowMs: leader.wallMs, running });
  // The summary overrides the record's fields, so that the job's page agrees with the list of runs.
  return { ...record, ...jobSummary(leader, job) };
}
