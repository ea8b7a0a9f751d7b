/**
 * Answers the calls that list and read runs. The leader answers for the whole cluster: it knows the
 * running jobs, and has the history. Every master also answers from its own folder, so that other
 * masters can fetch the records that they lack.
 */

import type { RunSummary } from "../../../api/results/run-summary.ts";
import { SheafError } from "../../../base/error.ts";
import type { JobId } from "../../../base/ids.ts";
import type { RunRecord } from "../../../history/run-record.ts";
import { runChunks } from "../../rpc/run-chunks.ts";
import type { RunPage, RunRecordRequest, RunsRequest } from "../../rpc/wire/history.ts";
import { jobSummary } from "../history/job-summary.ts";
import { LiveRecords } from "../history/live-records.ts";
import { type MasterHistory, newSlice } from "../history/master-history.ts";
import { rebuildRecord } from "../history/rebuild-record.ts";
import type { Leader } from "../leader/leader.ts";

export interface RunCallsOptions {
  readonly history: Pick<MasterHistory, "list" | "read" | "fetchMissing">;
  /** Rejects with `NOT_LEADER`. */
  readonly confirmedLeader: () => Promise<Leader>;
}

export class RunCalls {
  readonly #options: RunCallsOptions;
  readonly #live = new LiveRecords();

  constructor(options: RunCallsOptions) {
    this.#options = options;
  }

  /** Lists runs, the latest first. `pageToken` is the `nextPageToken` of the previous page. */
  async list({ pageSize, pageToken, keptHere }: RunsRequest): Promise<RunPage> {
    const runs = keptHere ? await this.#options.history.list() : await this.#all();
    const [, time, id] = /^(\d{1,16}) (.+)$/.exec(pageToken) ?? [];
    const last = id === undefined ? undefined : { submittedMs: Number(time), id };
    const from = last === undefined ? 0 : runs.findIndex((run) => byLatest(last, run) < 0);
    const page = from < 0 ? [] : runs.slice(from, from + pageSize);
    const isLast = from < 0 || from + pageSize >= runs.length;
    const end = page.at(-1);
    const nextPageToken = isLast || end === undefined ? "" : `${end.submittedMs} ${end.id}`;
    return { runs: page, nextPageToken };
  }

  /** Yields the record of a run in pieces. Throws `NOT_FOUND`. */
  async *read({ run, keptHere }: RunRecordRequest): AsyncGenerator<Uint8Array> {
    const record = keptHere ? await this.#options.history.read(run) : await this.#recordOf(run);
    if (record === undefined) {
      throw new SheafError("NOT_FOUND", `Nothing is kept of run ${run}, or there was none.`);
    }
    yield* runChunks(record);
  }

  /** Returns the jobs in the replicated state, and older jobs that only the history has. */
  async #all(): Promise<readonly RunSummary[]> {
    const leader = await this.#options.confirmedLeader();
    const runs = new Map((await this.#options.history.list()).map((run) => [run.id, run]));
    for (const job of leader.state.jobs.values()) {
      if (!runs.has(job.id)) runs.set(job.id, jobSummary(leader, job));
    }
    return [...runs.values()].sort(byLatest);
  }

  async #recordOf(run: JobId): Promise<RunRecord | undefined> {
    const leader = await this.#options.confirmedLeader();
    const { history } = this.#options;
    const job = leader.state.jobs.get(run);
    if (job !== undefined && job.ended === undefined) return await this.#live.read(leader, job);
    const kept = await history.read(run);
    if (kept !== undefined || job === undefined) return kept;
    // Another master may have the record. If none has, it is rebuilt from the replicated state.
    await history.fetchMissing();
    const ended = { job, inputs: [], command: [], steps: job.steps, unended: [] };
    return (await history.read(run)) ?? (await rebuildRecord(ended, newSlice()));
  }
}

function byLatest(
  a: Pick<RunSummary, "submittedMs" | "id">,
  b: Pick<RunSummary, "submittedMs" | "id">,
): number {
  return b.submittedMs - a.submittedMs || (a.id < b.id ? 1 : a.id > b.id ? -1 : 0);
}
