/**
 * Decides where a job runs that `run()` got as a value: in threads if they pay off and a copy is
 * proven to behave as the caller's own functions, and otherwise in the caller's thread.
 */

import { isAbsolute } from "node:path";
import { isMainThread } from "node:worker_threads";
import { stackOf } from "../../api/defined-in.ts";
import { jobInvalid, messageOf } from "../../base/error.ts";
import { MIB } from "../../base/limits.ts";
import { settingOf } from "../../base/settings.ts";
import { type LoadedJob, loadBundle } from "../../engine/bundle/load-bundle.ts";
import type { Guarantee } from "../../engine/live/copy-context.ts";
import type { Obstacle } from "../../engine/live/copy-job.ts";
import { type LiveJob, PASS_A_PATH } from "../../engine/live/live-job.ts";
import type { JobFiles } from "../../engine/plan/job-files.ts";
import type { RunOptions } from "../../engine/plan/options.ts";
import { Sampler } from "../../engine/slot/sampler.ts";
import { InProcessSlot } from "./in-process-slot.ts";

/** With less input, or for a shorter run, starting threads costs more than they save. */
const LARGE_BYTES = 8 * MIB;
/** Each slot evaluates the queries at the top of a job file, so the other cores are busy too. */
const THREADS_BYTES = isMainThread ? LARGE_BYTES : 8 * LARGE_BYTES;
const LONG_MS = 2000;
/** A run that has taken less CPU time has spent most of it on starting its threads. */
const QUICK_CPU_MS = 1000;
const SITES_MAX = 1000;

/** What this process knows about the jobs that one line of the program defines. */
interface SiteFacts {
  /** Undefined before the first run. */
  lastMs?: number;
  /** Set if the last run was quick: the size of its input. A query may read little of that. */
  quickBytes?: number | undefined;
  isAdvised?: boolean;
}

const sites = new Map<string, SiteFacts>();

export class LiveRun {
  readonly live: LiveJob;
  readonly sampler: Sampler;
  readonly #options: RunOptions;
  readonly #files: JobFiles;
  readonly #warn: (message: string) => void;
  readonly #site: SiteFacts;
  readonly #said = new Set<string>();
  readonly #cpuBefore = process.cpuUsage();
  #inputBytes = 0;

  /** Without `hasParts`, nobody sees which partition a key goes to. */
  constructor(
    live: LiveJob,
    options: RunOptions,
    run: { files: JobFiles; warn: (message: string) => void; hasParts: boolean },
  ) {
    this.live = live;
    this.#options = options;
    this.#files = run.files;
    this.#warn = run.warn;
    const [, line = ""] = stackOf(live.value).split("\n", 2);
    if (sites.size === SITES_MAX) sites.clear();
    this.#site = sites.get(line) ?? {};
    sites.set(line, this.#site);
    this.sampler = new Sampler(async () => {
      const copy = run.hasParts ? await this.#copy("equal") : undefined;
      return copy && "bundle" in copy ? copy : undefined;
    }, live.params);
  }

  /**
   * The copy for threads, unless the job runs in this one. A small input may stand for much work,
   * as a list of paths does, so the first run counts as long unless `expectsQuick` is set.
   */
  async copyForThreads(
    inputBytes: number,
    expectsQuick: boolean,
    startThreads: () => void,
  ): Promise<LoadedJob | undefined> {
    const { slots = 0, inline, cache, audit, files = [], taskTimeoutMs } = this.#options;
    const isLong = (this.#site.lastMs ?? (expectsQuick ? 0 : LONG_MS)) >= LONG_MS;
    this.#site.lastMs ??= 0;
    const isAsked = slots > 1 || (cache ?? audit ?? taskTimeoutMs) !== undefined;
    const isLarge = inputBytes >= Math.max(THREADS_BYTES, 2 * (this.#site.quickBytes ?? 0));
    this.#inputBytes = inputBytes;
    if (files.length === 0 && (inline || !(isAsked || isLong || isLarge))) return undefined;
    startThreads();
    const copy = await this.#copy("equivalent");
    if ("bundle" in copy) return copy;
    const needsThreads = (cache ?? audit ?? files[0]) !== undefined;
    const equal = needsThreads ? await this.#copy("equal") : copy;
    if ("bundle" in equal) {
      this.#say(
        `With cache, audit or files, this job runs as a copy in each thread, although ${copy.reason}. Your program does not see what a copy changes.`,
      );
      return equal;
    }
    const advice = (purpose: string): string =>
      `This job runs in the calling thread, because ${copy.reason}. To ${purpose}, ${PASS_A_PATH}`;
    if (files.some((path) => path.includes("#") || isAbsolute(path) || path.startsWith("..")))
      throw jobInvalid(advice("give its files other names"));
    if (cache !== undefined) this.#say(advice("use the cache"));
    else if (audit !== undefined) this.#say(advice("audit it"));
    else if (inputBytes >= LARGE_BYTES && slots !== 1 && !this.#site.isAdvised) {
      this.#site.isAdvised = true;
      this.#say(advice("use all cores"));
    }
    return undefined;
  }

  slot(): InProcessSlot {
    const { live, sampler } = this;
    const { maxAttempts = 1, skipBadRecords = 0 } = this.#options;
    let state: string | Obstacle | undefined;
    const refuseRetry = async (): Promise<string | undefined> => {
      state ??= await (await import("../../engine/live/copy-job.ts")).moduleOf(live, "stateless");
      if (typeof state === "string") return undefined;
      if (maxAttempts === 1 && skipBadRecords === 0)
        return `The task is not retried, because ${state.reason}. To retry it anyway, set maxAttempts.`;
      this.#say(
        `A failed task runs again with what its first attempt has left behind: ${state.reason}.`,
      );
      return undefined;
    };
    const taskTimeoutMs = settingOf(this.#options, "taskTimeoutMs");
    return new InProcessSlot({ live, sampler, refuseRetry, taskTimeoutMs });
  }

  ended(elapsedMs: number): void {
    const { user, system } = process.cpuUsage(this.#cpuBefore);
    this.#site.lastMs = elapsedMs;
    this.#site.quickBytes = (user + system) / 1000 < QUICK_CPU_MS ? this.#inputBytes : undefined;
  }

  async #copy(guarantee: Guarantee): Promise<LoadedJob | Obstacle> {
    const { copyJob } = await import("../../engine/live/copy-job.ts");
    const copy = await copyJob(this.live, guarantee, { files: this.#files.given });
    if ("reason" in copy) return copy;
    return await loadBundle(await this.#files.place(copy)).catch((error: unknown) => ({
      reason: `its copy does not load (${messageOf(error).split("\n").slice(0, 3).join(" ")})`,
    }));
  }

  /** A program that takes no events would never learn of it. */
  #say(message: string): void {
    if (this.#said.has(message)) return;
    this.#said.add(message);
    if (this.#options.onEvent === undefined) process.emitWarning(message, "SheafWarning");
    else this.#warn(message);
  }
}
