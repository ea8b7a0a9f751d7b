/**
 * One incarnation of a worker: its jobs, its attempts, and the map outputs on its disk. A leader
 * ignores all messages of an incarnation that was declared lost. The worker then closes that
 * incarnation and starts a new one, which takes over only the outputs of finished maps.
 */

import { randomBytes } from "node:crypto";
import { unreachable } from "../../base/assert.ts";
import type { Cancel, Clock } from "../../base/clock.ts";
import { type Incarnation, incarnation, type JobId } from "../../base/ids.ts";
import { missingPackage } from "../../engine/bundle/shipped/missing-package.ts";
import { jobEnvironment } from "../../engine/slot/job-environment.ts";
import { WarmThreads } from "../../engine/slot/warm-threads.ts";
import { LIST_ITEMS_MAX } from "../rpc/limits.ts";
import { RegionStore } from "../rpc/regions/region-store.ts";
import type { Register } from "../rpc/wire/from-worker.ts";
import type { JobSetup } from "../rpc/wire/task.ts";
import type { IncarnationContext } from "./attempt.ts";
import { Attempts } from "./attempts.ts";
import type { BundleStore } from "./bundle-store.ts";
import { FetchQueue } from "./fetch/fetch-queue.ts";
import type { FetchRegions } from "./fetch/wanted-region.ts";
import { FinishedOutputs } from "./finished/finished-outputs.ts";
import { IncarnationFolder } from "./incarnation-folder.ts";
import { ReusableSlots, type SlotThread, type StartThread } from "./reusable-slots.ts";
import type { LeaderMessage } from "./session.ts";
import { WorkerJob } from "./worker-job.ts";
import type { WorkerLog } from "./worker-log.ts";

export interface WorkerIncarnationOptions {
  /** The folder of this process. The incarnation makes its own folder in it. */
  readonly processFolder: string;
  readonly slots: number;
  readonly memoryBytes: number;
  /** The environment variables of this process, some of which are passed on to jobs. */
  readonly environment: Readonly<Record<string, string | undefined>>;
  readonly bundles: BundleStore;
  readonly fetch: FetchRegions;
  readonly fetchesOwn: IncarnationContext["fetchesOwn"];
  readonly startThread: StartThread;
  readonly send: IncarnationContext["send"];
  readonly clock: Clock;
  readonly log: WorkerLog;
  readonly onBug: (thrown: unknown) => void;
}

const INCARNATION_BYTES = 12;
/**
 * How many attempts may wait per slot. A leader assigns more short attempts than there are slots,
 * so that no slot stands idle between two of them.
 */
const WAITING_PER_SLOT_MAX = 16;
const PROGRESS_INTERVAL_MS = 300;

export class WorkerIncarnation {
  readonly id: Incarnation;
  readonly regionStore: RegionStore;
  readonly #finished: FinishedOutputs;
  readonly #options: WorkerIncarnationOptions;
  readonly #folder: IncarnationFolder;
  readonly #fetches: FetchQueue;
  readonly #warmThreads: WarmThreads<SlotThread>;
  readonly #slots: ReusableSlots;
  readonly #attempts: Attempts;
  readonly #jobs = new Map<JobId, WorkerJob>();
  /**
   * Messages about a job that arrive while its attempts are still being killed. A leader may end a
   * job and set it up again at once, under the same id.
   */
  readonly #postponed = new Map<JobId, LeaderMessage[]>();
  readonly #stopProgress: Cancel;

  constructor(options: WorkerIncarnationOptions) {
    this.#options = options;
    const { clock, log, onBug, memoryBytes, slots, send } = options;
    this.id = incarnation(`w-${randomBytes(INCARNATION_BYTES).toString("hex")}`);
    this.#folder = new IncarnationFolder(options.processFolder, this.id);
    this.regionStore = new RegionStore(this.#folder.path);
    this.#finished = new FinishedOutputs(this.id, this.#folder, this.regionStore);
    this.#fetches = new FetchQueue(options.fetch, clock);
    this.#warmThreads = new WarmThreads(slots, options.startThread, clock);
    const warn = (words: string): void => log.warn("trouble", words);
    this.#slots = new ReusableSlots(slots, () => this.#warmThreads.take(), clock, warn);
    const context: IncarnationContext = {
      incarnation: this.id,
      fetchesOwn: options.fetchesOwn,
      folder: this.#folder,
      regionStore: this.regionStore,
      finished: this.#finished,
      fetches: this.#fetches,
      clock,
      memoryBytes,
      environmentOf: (setup) => jobEnvironment(setup.environment, options.environment),
      send,
    };
    const queuedMax = WAITING_PER_SLOT_MAX * slots;
    this.#attempts = new Attempts({ context, slots: this.#slots, queuedMax, log, onBug });
    this.#stopProgress = clock.every(PROGRESS_INTERVAL_MS, () => this.#reportProgress());
  }

  /** The part of the registration that describes this incarnation. */
  facts(): Pick<Register, "running" | "ended" | "jobs" | "finishedMaps"> {
    const ended = this.#attempts.ended.all().map(({ attempt }) => attempt);
    const jobs = [...this.#jobs.keys()].slice(-LIST_ITEMS_MAX);
    const finishedMaps = this.#finished.tasks();
    return { running: this.#attempts.unfinished(), ended, jobs, finishedMaps };
  }

  /** Takes over the outputs of maps that former incarnations have finished in this folder. */
  async takeOver(processFolder: string): Promise<void> {
    const maps = await this.#finished.takeOver(processFolder);
    if (maps === 0) return;
    const words = `Found the outputs of ${maps} finished maps from before.`;
    this.#options.log.info("outputs-found", words, { maps });
  }

  /** A session has begun. Reports again what the leader may have missed. */
  registered(): void {
    this.#attempts.reportAgain();
    if (this.#jobs.size === 0) this.#warmThreads.idle();
  }

  receive(message: LeaderMessage): void {
    const job = jobOf(message);
    const postponed = job === undefined ? undefined : this.#postponed.get(job);
    if (postponed === undefined) this.#handle(message);
    else postponed.push(message);
  }

  #handle(message: LeaderMessage): void {
    switch (message.type) {
      case "job-setup":
        return this.#setUpJob(message.setup);
      case "boundaries": {
        const job = this.#jobs.get(message.job);
        if (job !== undefined) job.boundaries = message.keys;
        return;
      }
      case "assign": {
        const { assignment } = message;
        return this.#attempts.assign(assignment, this.#jobs.get(assignment.attempt.job));
      }
      case "kill":
        return this.#attempts.kill(message.attempt);
      case "region-locations":
        this.#jobs.get(message.job)?.locate(message);
        return this.#attempts.locate(message);
      case "lost-regions":
        this.#jobs.get(message.job)?.lose(message);
        return this.#attempts.lose(message);
      case "recorded":
        return this.#attempts.ended.recorded(message.attempts);
      case "check-packages":
        return void this.#checkPackages(message.bundle).catch(this.#options.onBug);
      case "forget-job":
        return void this.#forgetJob(message.job).catch(this.#options.onBug);
      default:
        return unreachable(message);
    }
  }

  /** Ends everything that runs. */
  async close(): Promise<void> {
    this.#stopProgress();
    this.#fetches.close();
    await this.#attempts.close();
    await Promise.all([this.#slots.close(), this.#warmThreads.close(), this.#finished.close()]);
    for (const job of this.#jobs.values()) job.close();
  }

  /** Removes all files. Call it after `close`. */
  async remove(): Promise<void> {
    await this.regionStore.close();
    await this.#folder.remove();
  }

  async #checkPackages(hash: string): Promise<void> {
    const { bundles, send } = this.#options;
    // If the bundle cannot be fetched, an attempt reports that.
    const bundle = await bundles.take(hash).catch(() => undefined);
    const problem = bundle && (await missingPackage(bundle).finally(() => bundles.giveBack(hash)));
    send({ type: "packages-checked", bundle: hash, problem: problem ?? "" });
  }

  #setUpJob(setup: JobSetup): void {
    // A new leader sends the setup again.
    if (this.#jobs.has(setup.job)) return;
    const job = new WorkerJob(setup, this.#options.bundles);
    this.#jobs.set(setup.job, job);
    this.#warmThreads.busy();
    // Starts the download now, before the first attempt is assigned.
    job.bundle().catch(() => {});
    const { mapTasks, partitions } = setup;
    const words = `Job ${setup.job}: ${mapTasks} maps, ${partitions} reduces.`;
    this.#options.log.info("job-begun", words, { job: setup.job, mapTasks, partitions });
  }

  async #forgetJob(id: JobId): Promise<void> {
    const job = this.#jobs.get(id);
    this.#jobs.delete(id);
    const postponed: LeaderMessage[] = [];
    this.#postponed.set(id, postponed);
    await Promise.all([this.regionStore.forget(id), this.#attempts.forget(id)]);
    await this.#finished.forget(id);
    const removed = this.#cleanUpJob(id, job);
    this.#postponed.delete(id);
    for (const message of postponed) this.receive(message);
    await removed;
  }

  /** Cleans up after a job whose attempts have all ended. Resolves when its files are removed. */
  async #cleanUpJob(id: JobId, job: WorkerJob | undefined): Promise<void> {
    if (job === undefined) {
      // If the id is that of a whole run, no further step will come.
      this.#slots.release(id, true);
      // There may be outputs of a former process.
      return await this.#folder.removeJob(id);
    }
    const key = job.threadKey;
    const isShared = [...this.#jobs.values()].some(({ threadKey }) => threadKey === key);
    if (!isShared) this.#slots.release(key, job.setup.output === "part");
    job.close();
    await this.#folder.removeJob(id);
    if (this.#jobs.size === 0) this.#warmThreads.idle();
    this.#options.log.info("job-forgotten", `Job ${id} has ended, and its files are removed.`, {
      job: id,
    });
  }

  #reportProgress(): void {
    for (const [id, job] of this.#jobs) {
      job.trimLocations((partition) => this.#attempts.reduces(id, partition));
    }
    const attempts = this.#attempts.progress();
    if (attempts.length > 0) this.#options.send({ type: "progress", attempts });
  }
}

/** The job that a message is about, if it is about one. */
function jobOf(message: LeaderMessage): JobId | undefined {
  switch (message.type) {
    case "job-setup":
      return message.setup.job;
    case "assign":
      return message.assignment.attempt.job;
    case "kill":
      return message.attempt.job;
    case "recorded":
    case "check-packages":
      return undefined;
    default:
      return message.job;
  }
}
