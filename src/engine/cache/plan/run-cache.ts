/**
 * The cache as the planner of a run sees it. It gives each step its keys before the step runs, and
 * notes what the step has stored, for the keys of later steps.
 *
 * What always holds: the plan of a step has the same partitions and results as without the cache.
 */

import type { Split } from "../../../api/input.ts";
import type { RawParams } from "../../../api/params.ts";
import { messageOf } from "../../../base/error.ts";
import { type Settings, settingOf } from "../../../base/settings.ts";
import { cut } from "../../../base/wording/cut.ts";
import { type StoredByStep, storedPaths } from "../../../files/commit/step-runs.ts";
import type { JobBundle } from "../../bundle/job-bundle.ts";
import type { Work } from "../../query/operators/work.ts";
import type { KeptTask } from "../attempt/kept-task.ts";
import { CodeKeys, NoKey } from "../code/code-keys.ts";
import { BulkDigest, digestOf } from "../digest.ts";
import { isEmpty, type Reads } from "../reads.ts";
import { blocksOf, Entries } from "../store/entries.ts";
import { type Ticket, taskKeysOf } from "../ticket.ts";
import { type LastRun, lastRunOf, whatChanged } from "./changes.ts";
import { FileVersions } from "./file-versions.ts";
import { type Keying, StepKeys } from "./step-keys.ts";
import type { CachedStep } from "./step-parts.ts";
import { UsualBadRecords } from "./usual-bad-records.ts";

/** A run of many steps brings the cache back to its limit this often, and at its end. */
const TRIM_INTERVAL_MS = 10_000;
const HEADS_AT_ONCE = 32;
const REASON_CHARS_MAX = 300;

/** What a run tells its cache. */
export interface CachedRun {
  readonly bundle: JobBundle;
  readonly program: { readonly functions?: readonly unknown[] };
  readonly options: Settings & {
    readonly slots: number;
    readonly memoryBytes: number;
    readonly params: RawParams;
  };
  /** The environment variables that the run has set for the job. */
  readonly environment?: Readonly<Record<string, string>> | undefined;
  /** Set if another process may take over the run, and must then plan the same tasks. */
  readonly mayMove?: boolean;
  /** Set if the run is only explained, and nothing is written. */
  readonly isReadOnly?: boolean;
  readonly signal: AbortSignal | undefined;
}

/** A step with its keys. */
export interface KeyedStep {
  /** What changes in its `StepPlan`. */
  readonly plan: { splits: readonly Split[]; cache: string; mayDivide: boolean };
  /** Why the tasks run that are not in the cache: the words after "because". */
  readonly reason: string;
  /** Set if the splits are not the usual ones. */
  readonly bad: UsualBadRecords | undefined;
  /** Call it when the step has ended. `hasSkipped` says whether it has skipped records. */
  ended(stored: StoredByStep, hasSkipped: boolean): Promise<void>;
}

export class RunCache {
  readonly #run: CachedRun;
  readonly #keying: Keying;
  /** What each stored run holds, by its path. */
  readonly #runs = new Map<string, string>();
  readonly #closed = new AbortController();
  #trimmedMs = performance.now();

  private constructor(run: CachedRun, entries: Entries) {
    const { bundle, options, environment = {}, mayMove = false, isReadOnly = false, signal } = run;
    this.#run = run;
    this.#keying = {
      code: new CodeKeys(bundle, options.params, environment, run.program.functions),
      versions: new FileVersions(
        AbortSignal.any([this.#closed.signal, ...(signal ? [signal] : [])]),
      ),
      entries,
      keyOfRun: (path) => this.#keyOfRun(path),
      slots: options.slots,
      memoryBytes: options.memoryBytes,
      hasGivenSplits: (options.splitBytes ?? options.mapTasks) !== undefined,
      maySkip: settingOf(options, "skipBadRecords") > 0,
      remembersCuts: !mayMove,
      isReadOnly,
    };
  }

  /** Undefined, with a warning, if the cache cannot be used. */
  static async open(
    run: CachedRun,
    warn: (message: string) => void,
  ): Promise<RunCache | undefined> {
    const location = run.options.cache!;
    try {
      const entries = await Entries.at(location);
      if (run.isReadOnly !== true) await entries.place.open();
      return new RunCache(run, entries);
    } catch (error) {
      const why = messageOf(error).replace(/\.$/, "");
      warn(`Cannot use the cache ${location}: ${why}. The run continues without it.`);
      return undefined;
    }
  }

  async keyed(step: CachedStep): Promise<KeyedStep> {
    const { options } = this.#run;
    const keys = await StepKeys.of(step, this.#keying);
    const ticket: Ticket = {
      location: options.cache!,
      limitBytes: settingOf(options, "cacheBytes"),
      recompute: options.recompute === true,
      mapTasks: keys.splits.length,
      reduceTasks: step.partitions,
      inputBytes: step.inputBytes,
      reduces: keys.reduces,
      maySkip: this.#keying.maySkip,
      waivers: keys.waivers,
      loadsOutside: this.#keying.code.loadsOutside,
      named: this.#keying.code.namedFiles,
      calls: keys.calls,
      keyFields: keys.keyFields,
    };
    const { changed, remember } = await this.#compare(step, keys);
    return {
      // The parts of a divided task would have no keys.
      plan: {
        splits: keys.splits,
        cache: JSON.stringify(ticket),
        mayDivide: step.mayDivide && keys.whole === undefined,
      },
      reason: cut(
        ticket.recompute ? "--recompute was given" : (keys.refusal ?? changed),
        REASON_CHARS_MAX,
      ),
      bad: keys.hasOtherSplits ? new UsualBadRecords(step.splits, keys.splits) : undefined,
      ended: async (stored, hasSkipped) => {
        await Promise.allSettled(keys.afterStep.map((finish) => finish()));
        const reads = await this.#readsOf(taskKeysOf(ticket, keys.splits));
        if (reads !== undefined) await remember(reads);
        if (performance.now() - this.#trimmedMs > TRIM_INTERVAL_MS) await this.#trim();
        if (keys.whole === undefined || hasSkipped || reads === undefined || !isEmpty(reads))
          return;
        const { outputs } = JSON.parse(step.work ?? "{}") as Partial<Work>;
        for (const [index, path] of storedPaths(stored, outputs).entries())
          this.#runs.set(path, digestOf(keys.whole, index));
      },
    };
  }

  /** It never rejects. */
  async close(): Promise<void> {
    this.#closed.abort();
    this.#keying.code.close();
    if (!this.#keying.isReadOnly) await this.#trim();
  }

  async #trim(): Promise<void> {
    const limitBytes = settingOf(this.#run.options, "cacheBytes");
    await this.#keying.entries.trim(limitBytes).catch(() => undefined);
    this.#trimmedMs = performance.now();
  }

  async #compare({ label, partitions }: CachedStep, keys: StepKeys) {
    const { entries, isReadOnly } = this.#keying;
    const { entry, entryName } = this.#run.bundle;
    const key = digestOf("last run", entry, entryName, label.step, label.iteration);
    const last = (await entries.read<LastRun>(key))?.value;
    const isDamaged = last === undefined && (await entries.hasHead(key));
    const now = lastRunOf(keys, partitions);
    const write = async (value: LastRun): Promise<void> => {
      if (!isReadOnly) await entries.write(key, value).catch(() => undefined);
    };
    if (last?.whole !== now.whole) await write(now);
    return {
      changed: isDamaged
        ? "its cache entry is damaged"
        : whatChanged(keys, now, last, this.#run.bundle.cwd),
      remember: async (reads: Reads): Promise<void> => {
        if (last?.reads !== undefined || !isEmpty(reads)) await write({ ...now, reads });
      },
    };
  }

  /** What the tasks with these keys have read. Undefined if the cache does not know of all. */
  async #readsOf(keys: readonly (string | undefined)[]): Promise<Reads | undefined> {
    if (keys.includes(undefined)) return undefined;
    const files = new Map<string, Reads["files"][number]>();
    for (let at = 0; at < keys.length; at += HEADS_AT_ONCE) {
      const heads = keys
        .slice(at, at + HEADS_AT_ONCE)
        .map((key) => this.#keying.entries.read<KeptTask>(key!));
      for (const entry of await Promise.all(heads)) {
        const reads = entry?.value.reads;
        if (reads === undefined || reads.volatile !== undefined) return reads;
        for (const file of reads.files) files.set(file.join(), file);
      }
    }
    return { files: [...files.values()], volatile: undefined };
  }

  /** If the step that wrote a run has no key or has read more, the content of the run decides. */
  #keyOfRun(path: string): string {
    if (this.#runs.has(path)) return this.#runs.get(path)!;
    const hash = new BulkDigest();
    try {
      for (const block of blocksOf(path)) hash.add(block);
    } catch {
      throw new NoKey("a step before it is not cached");
    }
    this.#runs.set(path, hash.finish());
    return this.#runs.get(path)!;
  }
}
