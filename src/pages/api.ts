/**
 * The HTTP API between the pages and their server. All answers are JSON. `src/pages/browser` sends
 * the requests, and `src/pages/server` answers them. Paths are relative, so that the pages work
 * behind a prefix.
 *
 *     GET api/runs?q=&state=&sort=&page=   RunList
 *     GET api/runs/ID                      SentRun
 *     GET api/runs/ID/tasks?step=&iteration=&sort=&filter=&page=   TaskPage, see task-page.ts
 *     GET api/runs/ID/log?step=&iteration=&task=reduce/17/0        AttemptLog
 *     GET api/cluster                      ClusterView
 *     GET api/changes?run=ID               server-sent events: `changed`, when the data has changed
 *     POST api/runs/ID/cancel              only with `--allow-cancel`
 *
 * An error is `{ error: { code, message } }` with a status of 400 or more.
 */

import type { WorkerStatus } from "../cluster/rpc/wire/cluster.ts";
import type { AttemptRow } from "../history/attempt-table.ts";
import type { RunRecord, RunState, RunSummary, StepRecord } from "../history/run-record.ts";

/** A page of the list of runs. */
export interface RunList {
  /** The clock of the server, or of the leader. */
  readonly nowMs: number;
  /** Where the runs are: `this machine`, or the addresses of the masters. */
  readonly place: string;
  readonly isCluster: boolean;
  readonly runs: readonly RunSummary[];
  /** The number of runs that match `q`, by state. */
  readonly counts: Readonly<Record<RunState, number>>;
  /** The index of this page, from 0. */
  readonly page: number;
  readonly pages: number;
  /** For each job name on this page, its ended runs: those on the page, and the 20 before them. */
  readonly past: Readonly<Record<string, readonly PastRun[]>>;
  /** When the masters stopped answering; absent while they answer. */
  readonly lostSinceMs?: number;
}

/** An earlier run of the same name. */
export interface PastRun {
  readonly id: string;
  readonly elapsedMs: number;
  readonly hasFailed: boolean;
}

/** A run as it is sent in JSON: the packed attempts are in base64. */
export interface SentRun {
  readonly nowMs: number;
  /** Whether the pages may cancel it: it has not ended, and the server allows it. */
  readonly mayCancel?: boolean;
  readonly run: Omit<RunRecord, "steps"> & {
    readonly steps: readonly (Omit<StepRecord, "attempts"> & { readonly attempts: string })[];
  };
  readonly past: readonly PastRun[];
}

/** A page of a step's tasks, sorted and filtered by the server. */
export interface TaskPage {
  readonly rows: readonly AttemptRow[];
  readonly count: number;
  readonly page: number;
  readonly pages: number;
}

export interface AttemptLogView {
  /** The last 1 MB of the attempt's console output; absent if it is not kept. */
  readonly text?: string;
}

/**
 * The data of `sheaf cluster --json`. If there is a leader, it has some more fields. Without a
 * leader, it has the status that each master reports about itself.
 */
export type ClusterView = LedCluster | LeaderlessCluster;

export interface LedCluster {
  /** The leader's clock. */
  readonly nowMs: number;
  readonly leader?: number | undefined;
  /** When the leader was elected. */
  readonly leaderSinceMs?: number;
  readonly term: number;
  readonly lastIndex: number;
  readonly version: string;
  readonly members: readonly ClusterMember[];
  readonly workers: readonly ClusterWorker[];
  /** The busy slots and all slots, for each minute of the last hour. */
  readonly busy?: readonly { readonly running: number; readonly slots: number }[];
  readonly waits?: readonly ClusterWait[];
}

export interface LeaderlessCluster {
  readonly nowMs: number;
  readonly masters: readonly {
    readonly peer: string;
    readonly status?: Pick<LedCluster, "term" | "members"> | undefined;
    readonly reason?: string | undefined;
  }[];
}

export interface ClusterMember {
  readonly member: number;
  readonly address: string;
  readonly role: string;
  readonly isReachable: boolean;
  readonly matchIndex: number;
  /** How many entries its log lags behind the longest log. */
  readonly behind: number;
  /** The time since its last answer. */
  readonly silentMs?: number;
}

export interface ClusterWorker extends Omit<WorkerStatus, "worker" | "incarnation" | "jobs"> {
  readonly worker: string;
  readonly jobs?: readonly string[];
}

/** Work that waits, and the reason: `40 maps` of a job wait for `a slot`. */
export interface ClusterWait {
  readonly job: string;
  readonly name: string;
  readonly what: string;
  readonly forWhat: string;
  readonly sinceMs: number;
}
