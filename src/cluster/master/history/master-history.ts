/**
 * The history of one master: the records of ended runs in its own folder. It writes a record when
 * the log says that a job has ended, and fetches missing records from the other masters. A record
 * is missing if this master was down when the job ended, or got a snapshot instead of the log.
 *
 * What always holds: an error in this module harms neither a job nor the master.
 */

import { messageOf } from "../../../base/error.ts";
import { type JobId, jobId, type MemberId } from "../../../base/ids.ts";
import type { S3Location } from "../../../files/stores/s3/s3-url.ts";
import type { RunRecord, RunSummary } from "../../../history/run-record.ts";
import type { RunSource } from "../../../history/run-source.ts";
import { localRuns } from "../../../history/store/local-runs.ts";
import { RunStore } from "../../../history/store/run-store.ts";
import { REAL_REPLICA_CLOCK, WorkSlice } from "../../consensus/replica/clock.ts";
import type { Channel } from "../../rpc/client/channel.ts";
import { stub } from "../../rpc/client/stub.ts";
import { joinRun } from "../../rpc/run-chunks.ts";
import { historyService } from "../../rpc/services/history-service.ts";
import type { OtherMasters } from "../group/other-masters.ts";
import type { FinishedRun } from "../state/cluster-effect.ts";
import { HistoryCopy } from "./history-copy.ts";
import { rebuildRecord } from "./rebuild-record.ts";

export interface MasterHistoryOptions {
  readonly folder: string;
  readonly others: OtherMasters;
  /** The folder on S3 that gets a copy of each record. */
  readonly copy: S3Location | undefined;
  readonly onTrouble: (trouble: string) => void;
}

/** The name of the history's folder in the master's data folder. */
export const HISTORY_FOLDER = "history";

/** Making a record blocks the event loop for at most this time, then it pauses. */
const SLICE_MS = 5;
/**
 * The most records that may wait to be written. After a restart, the master applies its log again,
 * which may contain the ends of many jobs.
 */
const WAITING_MAX = 2000;

export class MasterHistory {
  readonly #options: MasterHistoryOptions;
  readonly #store: RunStore;
  readonly #runs: RunSource;
  readonly #copy: HistoryCopy | undefined;
  readonly #closing = new AbortController();
  /**
   * The ids of all runs that the folder has held since this process started. Removed runs stay in
   * the set, so that no run is fetched twice.
   */
  #known: Promise<Set<string>> | undefined;
  #waiting = 0;
  #queue: Promise<void> = Promise.resolve();
  /** The masters whose whole list of runs this master has fetched at least once. */
  readonly #fullyFetched = new Set<MemberId>();
  #isFetching = false;

  constructor(options: MasterHistoryOptions) {
    this.#options = options;
    this.#store = new RunStore(options.folder);
    this.#runs = localRuns(options.folder);
    const { folder, copy: to, onTrouble } = options;
    this.#copy = to && new HistoryCopy({ folder, to, onTrouble });
  }

  /**
   * Queues the writing of a job's record. It is called when the log says that the job has ended.
   */
  finished(run: FinishedRun): void {
    if (this.#waiting >= WAITING_MAX) return;
    this.#waiting++;
    this.#enqueue(async () => {
      this.#waiting--;
      const known = await this.#knownRuns();
      if (known.has(run.job.id)) return;
      this.#save(await rebuildRecord(run, newSlice()), known);
    });
  }

  /** The runs in the folder, the latest first. */
  async list(): Promise<readonly RunSummary[]> {
    return await this.#runs.list(this.#closing.signal);
  }

  /**
   * Returns undefined if the run is not in the folder. Waits for a record that is being written.
   */
  async read(run: JobId): Promise<RunRecord | undefined> {
    await this.#queue;
    return await this.#runs.read(run, this.#closing.signal);
  }

  /** Fetches the records that this master lacks from the other masters. */
  async fetchMissing(): Promise<void> {
    if (this.#isFetching) return;
    this.#isFetching = true;
    try {
      for (const member of this.#options.others.members) await this.#fetchFrom(member);
    } catch (thrown) {
      if (!this.#closing.signal.aborted) this.#reportError("fetch the records of runs", thrown);
    } finally {
      this.#isFetching = false;
    }
  }

  /** With `--history`, copies the records that are not on S3 yet. */
  copyMissing(): void {
    this.#copy?.copyMissing();
  }

  /** Removes old records. */
  clean(): void {
    this.#enqueue(() => this.#store.clean());
  }

  /** Resolves when all writes have ended. */
  async close(): Promise<void> {
    this.#closing.abort();
    await this.#queue;
    await this.#copy?.close();
  }

  async #fetchFrom(member: MemberId): Promise<void> {
    const { others } = this.#options;
    const { signal } = this.#closing;
    const channel = others.channel(member);
    try {
      for await (const runs of listStoredRuns(channel, signal)) {
        const known = await this.#knownRuns();
        const missing = runs.filter(({ id }) => !known.has(id));
        for (const { id } of missing) {
          const record = await fetchRunRecord(channel, jobId(id), signal);
          this.#enqueue(async () => this.#save(record, known));
          await this.#queue;
        }
        // The list begins with the latest runs. An earlier call has fetched the older ones.
        if (missing.length === 0 && this.#fullyFetched.has(member)) return;
      }
      this.#fullyFetched.add(member);
    } catch {
      // That master does not answer. It is asked again later.
      signal.throwIfAborted();
    } finally {
      channel.close();
    }
  }

  async #knownRuns(): Promise<Set<string>> {
    this.#known ??= this.list().then((runs) => new Set(runs.map(({ id }) => id)));
    return await this.#known;
  }

  #save(record: RunRecord, known: Set<string>): void {
    this.#store.save(record);
    known.add(record.id);
    this.copyMissing();
  }

  /** Runs the action after all earlier actions have ended. */
  #enqueue(action: () => Promise<void>): void {
    this.#queue = this.#queue.then(action).catch((thrown: unknown) => {
      if (!this.#closing.signal.aborted) this.#reportError("keep the record of a run", thrown);
    });
  }

  #reportError(what: string, thrown: unknown): void {
    const { folder, onTrouble } = this.#options;
    onTrouble(`Cannot ${what} in ${folder}: ${messageOf(thrown)}`);
  }
}

export function newSlice(): WorkSlice {
  return new WorkSlice(REAL_REPLICA_CLOCK, SLICE_MS);
}

const PAGE_SIZE = 100;
/** The time limit for a page of the list. */
const LIST_MS = 5000;
/** The time limit for a record. */
const READ_MS = 60_000;

/**
 * The runs in the folder of a master, page by page, the latest first.
 */
async function* listStoredRuns(
  channel: Channel,
  signal: AbortSignal,
): AsyncGenerator<readonly RunSummary[]> {
  let pageToken = "";
  do {
    const request = { pageSize: PAGE_SIZE, pageToken, keptHere: true };
    const options = { signal, deadlineMs: LIST_MS };
    const page = await stub(historyService, channel).listRuns(request, options);
    yield page.runs;
    pageToken = page.nextPageToken;
  } while (pageToken !== "");
}

/** Throws `NOT_FOUND`, and `MESSAGE_INVALID` for a record that this version cannot read. */
async function fetchRunRecord(
  channel: Channel,
  run: JobId,
  signal: AbortSignal,
): Promise<RunRecord> {
  const options = { signal, deadlineMs: READ_MS };
  return await joinRun(
    run,
    stub(historyService, channel).readRun({ run, keptHere: true }, options),
  );
}
