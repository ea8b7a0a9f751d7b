/**
 * The calls of clients about jobs. Changes go through the leader's log. Reads are answered only
 * after a majority has confirmed that this master still leads, so they see the latest state.
 */

import type { JobId } from "../../../base/ids.ts";
import type { Replica } from "../../consensus/replica/replica.ts";
import type { ClusterJobState, JobReport, JobSummary, Submission } from "../../rpc/wire/job.ts";
import type { CurrentLeader } from "../group/current-leader.ts";
import type { Leader } from "../leader/leader.ts";
import { jobOf, reportOf, summaryOf } from "./job-report.ts";

/** The dependencies of the calls. The simulator passes its own. */
export interface JobCallsOptions {
  readonly currentLeader: Pick<CurrentLeader, "require">;
  readonly replica: Pick<Replica, "read">;
  /** Resolves when a majority of the masters has the bundle of this hash. */
  readonly replicateBundle: (hash: string) => Promise<void>;
}

/** How long a majority may take to confirm that this master still leads. */
const CONFIRM_MS = 3000;

/** All calls reject with `NOT_LEADER` if this master does not lead. */
export class JobCalls {
  readonly #options: JobCallsOptions;

  constructor(options: JobCallsOptions) {
    this.#options = options;
  }

  /**
   * Returns the leader, after a majority has confirmed that no other master led when the call
   * began. So its state is not stale.
   */
  async confirmedLeader(): Promise<Leader> {
    const { currentLeader, replica } = this.#options;
    currentLeader.require();
    await replica.read(CONFIRM_MS);
    return currentLeader.require();
  }

  async submit(submission: Submission): Promise<{ job: JobId; repeated: boolean }> {
    const leader = this.#options.currentLeader.require();
    await this.#options.replicateBundle(submission.spec.bundle);
    return await leader.submit(submission);
  }

  /** Lists jobs, the newest first. `pageToken` is the `nextPageToken` of the previous page. */
  async list(page: {
    readonly pageSize: number;
    readonly pageToken: string;
  }): Promise<{ jobs: JobSummary[]; nextPageToken: string }> {
    const { pageSize, pageToken } = page;
    const leader = await this.confirmedLeader();
    const jobs = [...leader.state.jobs.values()].reverse();
    // If the job of the token was forgotten meanwhile, it was one of the oldest. The list starts
    // again then.
    const from = Math.max(
      0,
      jobs.findIndex(({ id }) => id === pageToken),
    );
    const summaries = jobs.slice(from, from + pageSize).map((job) => summaryOf(leader, job));
    return { jobs: summaries, nextPageToken: jobs[from + pageSize]?.id ?? "" };
  }

  async get(job: JobId): Promise<JobReport> {
    const leader = await this.confirmedLeader();
    return reportOf(leader, jobOf(leader, job));
  }

  async cancel(job: JobId): Promise<ClusterJobState> {
    const leader = await this.confirmedLeader();
    jobOf(leader, job);
    await leader.cancel(job);
    return jobOf(leader, job).standing;
  }
}
