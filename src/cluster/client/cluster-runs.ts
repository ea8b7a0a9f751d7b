/**
 * Reads the running and past jobs of a cluster for the web pages. Each call looks for the leader,
 * so the pages keep working after the leader changes.
 */

import { SheafError } from "../../base/error.ts";
import { type JobId, jobId, taskIndex } from "../../base/ids.ts";
import { ATTEMPT_LOG_BYTES_MAX } from "../../base/limits.ts";
import type { RunRecord, RunSummary } from "../../history/run-record.ts";
import type { AttemptName, RunSource } from "../../history/run-source.ts";
import { PAGE_JOBS_MAX } from "../rpc/limits.ts";
import { joinRun } from "../rpc/run-chunks.ts";
import { isId } from "../rpc/wire/checks.ts";
import type { RunPage } from "../rpc/wire/history.ts";
import type { Cluster } from "./cluster.ts";
import { clusterState } from "./cluster-state.ts";
import { readLogs } from "./read-logs.ts";

export interface ClusterRunsOptions {
  /** Whether the source may cancel jobs. */
  readonly mayCancel?: boolean;
}

/** `list` returns at most this many runs. */
const RUNS_MAX = 10_000;
/** How long the runs after the first page of a list are cached. */
const LATER_PAGES_MS = 60_000;
/** The time limit for reading the record of a run. */
const READ_MS = 30_000;

/** The caller closes the cluster. All calls throw `CLUSTER_UNREACHABLE` without a leader. */
export function clusterRuns(cluster: Cluster, { mayCancel }: ClusterRunsOptions = {}): RunSource {
  const source = new ClusterRuns(cluster);
  return {
    list: (signal) => source.list(signal),
    read: (id, signal) => source.read(id, signal),
    readLog: (id, attempt, signal) => source.readLog(id, attempt, signal),
    cluster: () => source.cluster(),
    ...(mayCancel === true && { cancel: (id, signal) => source.cancel(id, signal) }),
  };
}

class ClusterRuns {
  readonly #cluster: Cluster;
  /** The cached runs after the first page. Most of them ended long ago. */
  #later: { readonly runs: readonly RunSummary[]; readonly readMs: number } | undefined;

  constructor(cluster: Cluster) {
    this.#cluster = cluster;
  }

  async list(signal: AbortSignal): Promise<readonly RunSummary[]> {
    const { runs: latest, nextPageToken } = await this.#page("", signal);
    if (nextPageToken === "") return latest;
    if (this.#later === undefined || performance.now() - this.#later.readMs > LATER_PAGES_MS) {
      const runs = await this.#laterRuns(nextPageToken, signal);
      this.#later = { runs, readMs: performance.now() };
    }
    const known = new Set(latest.map(({ id }) => id));
    const later = this.#later.runs.filter(({ id }) => !known.has(id));
    return [...latest, ...later].slice(0, RUNS_MAX);
  }

  async read(id: string, signal: AbortSignal): Promise<RunRecord | undefined> {
    const run = idOf(id);
    if (run === undefined) return undefined;
    const bounds = { signal, tryMs: READ_MS, answerMs: READ_MS };
    try {
      return await this.#cluster.history(
        (history, options) => joinRun(run, history.readRun({ run, keptHere: false }, options)),
        bounds,
      );
    } catch (thrown) {
      if (thrown instanceof SheafError && thrown.code === "NOT_FOUND") return undefined;
      throw thrown;
    }
  }

  async readLog(id: string, name: AttemptName, signal: AbortSignal): Promise<string | undefined> {
    const job = idOf(id);
    if (job === undefined) return undefined;
    const { step, iteration, phase, task, attempt } = name;
    const wanted = { job, phase, task: taskIndex(task), follow: false };
    let text: string | undefined;
    for await (const piece of readLogs(this.#cluster, wanted, { signal })) {
      const isStep = piece.attempt.job === `${job}.${step}.${iteration}`;
      if (!isStep || piece.attempt.attempt !== attempt) continue;
      text = `${text ?? ""}${piece.text}`.slice(-ATTEMPT_LOG_BYTES_MAX);
    }
    return text;
  }

  /** See `ClusterView` in src/pages/api.ts. */
  async cluster(): Promise<unknown> {
    const state = await clusterState(this.#cluster);
    if (state.kind === "leaderless") return { nowMs: Date.now(), masters: state.answers };
    const { status } = state;
    const longest = Math.max(...status.members.map(({ matchIndex }) => matchIndex));
    const members = status.members.map((member) => {
      return { ...member, behind: longest - member.matchIndex };
    });
    return { nowMs: Date.now(), ...status, members };
  }

  async cancel(id: string, signal: AbortSignal): Promise<void> {
    await this.#cluster.jobs((jobs, options) => jobs.cancelJob(jobId(id), options), { signal });
  }

  async #laterRuns(firstToken: string, signal: AbortSignal): Promise<RunSummary[]> {
    const runs: RunSummary[] = [];
    for (let token = firstToken; token !== "" && runs.length < RUNS_MAX;) {
      const page = await this.#page(token, signal);
      runs.push(...page.runs);
      token = page.nextPageToken;
    }
    return runs;
  }

  async #page(pageToken: string, signal: AbortSignal): Promise<RunPage> {
    const request = { pageSize: PAGE_JOBS_MAX, pageToken, keptHere: false };
    return await this.#cluster.history((history, options) => history.listRuns(request, options), {
      signal,
    });
  }
}

/** Returns undefined if the text is not a valid job id. */
function idOf(id: string): JobId | undefined {
  return isId(id) ? jobId(id) : undefined;
}
