/**
 * Runs one attempt on this worker: gets its bundle and its input, runs it in a thread, and keeps
 * its output where other workers can fetch it.
 *
 *   bundle ─▶ for a reduce: map regions ─▶ thread ─▶ result; for a map: output in the region store
 *
 * What always holds: an attempt ends in exactly one way, which `run` resolves to. After that, none
 * of its code runs, and its files are removed, except the output of a successful attempt.
 */

import { rm } from "node:fs/promises";
import { join } from "node:path";
import type { Split } from "../../api/input.ts";
import type { Clock } from "../../base/clock.ts";
import { SheafError } from "../../base/error.ts";
import type { Incarnation } from "../../base/ids.ts";
import { buildVersion, installedBuild } from "../../base/package-facts.ts";
import { settingOf } from "../../base/settings.ts";
import { sharedPathOf } from "../../engine/plan/step-output.ts";
import type { SlotAnswer } from "../../engine/slot/slot-message.ts";
import {
  type AnyTaskSpec,
  type KeyCount,
  type TaskWork,
  taskSpec,
  WRITES_FILES,
} from "../../engine/task/task-spec.ts";
import type { RunRegion } from "../../files/commit/region.ts";
import { attemptFileName } from "../rpc/attempt-name.ts";
import type { RegionStore } from "../rpc/regions/region-store.ts";
import type { AnyAttemptRef } from "../rpc/wire/attempt.ts";
import type { LostRegions, RegionLocation } from "../rpc/wire/from-master.ts";
import type { WorkerMessage } from "../rpc/wire/from-worker.ts";
import type { Assignment, JobSetup } from "../rpc/wire/task.ts";
import { AttemptMeter } from "./attempt-meter.ts";
import { failureEnd, fatalEnd, lostEnd, successEnd, tooManyFiles } from "./attempt-result.ts";
import type { AttemptEnd } from "./ended-attempts.ts";
import type { FetchQueue } from "./fetch/fetch-queue.ts";
import { MapRegions } from "./fetch/map-regions.ts";
import { RegionFile } from "./fetch/region-file.ts";
import type { FinishedOutputs } from "./finished/finished-outputs.ts";
import type { IncarnationFolder } from "./incarnation-folder.ts";
import type { ReusableSlot } from "./reusable-slots.ts";
import type { WorkerJob } from "./worker-job.ts";

/** On workers, each step has a job id of its own: JOB.STEP.ITERATION. This matches the suffix. */
const STEP_OF_JOB = /\.\d+\.\d+$/;
const REGIONS_SUFFIX = ".regions";
const OUTPUT_SUFFIX = ".output";

/** What all attempts of one incarnation of the worker share. */
export interface IncarnationContext {
  readonly incarnation: Incarnation;
  /**
   * Whether reduce attempts fetch this worker's own map outputs over the network, as they fetch
   * those of other workers. This exists to measure the transfer.
   */
  readonly fetchesOwn: boolean;
  readonly folder: IncarnationFolder;
  readonly regionStore: RegionStore;
  readonly finished: FinishedOutputs;
  readonly fetches: FetchQueue;
  readonly clock: Clock;
  /** The size of the buffers of one slot. */
  readonly memoryBytes: number;
  /** The environment variables that the job's code sees. */
  readonly environmentOf: (setup: JobSetup) => Readonly<Record<string, string>>;
  /** Sends a message to the leader; the message is lost while there is no leader. */
  readonly send: (message: WorkerMessage) => void;
}

export class Attempt {
  readonly ref: AnyAttemptRef;
  readonly job: WorkerJob;
  slot: ReusableSlot | undefined;
  /**
   * The map regions that a reduce attempt fetches; undefined until it starts to fetch, and for all
   * other attempts.
   */
  #regions: MapRegions | undefined;
  /** The file that holds the fetched regions. */
  #file: RegionFile | undefined;
  readonly #assignment: Assignment;
  readonly #context: IncarnationContext;
  /** Whether the attempt was killed or has ended. It starts nothing more then. */
  #hasEnded = false;
  #resolveKilled: () => void = () => {};
  /** The time at which a reduce knew the locations of all its regions; infinite until then. */
  #locatedMs = Number.POSITIVE_INFINITY;

  constructor(assignment: Assignment, job: WorkerJob, context: IncarnationContext) {
    this.ref = assignment.attempt;
    this.job = job;
    this.#assignment = assignment;
    this.#context = context;
  }

  /**
   * Lets a reduce fetch its regions while it waits for a slot. This needs the job's folder, which
   * exists only after an attempt of the job has run here.
   */
  fetchAhead(): void {
    if (this.#context.folder.hasJob(this.ref.job)) this.#beginFetching();
  }

  /** Ends the attempt, whatever it is doing. */
  kill(): void {
    this.#hasEnded = true;
    this.#resolveKilled();
    if (this.slot === undefined) void this.#dropRegions();
  }

  /** Tells a reduce where to fetch its regions. */
  locate(locations: Iterable<RegionLocation>): void {
    for (const location of locations) this.#regions?.take(location);
    if (this.#regions?.isLocated === true && this.#locatedMs === Number.POSITIVE_INFINITY)
      this.#locatedMs = this.#context.clock.nowMs();
  }

  /** Tells a reduce that these map outputs are lost. */
  lose({ regions }: LostRegions): void {
    for (const { mapTask, mapAttempt } of regions) this.#regions?.lose(mapTask, mapAttempt);
  }

  /** Reports failed fetches again, because the leader of a new session may not know them. */
  reportAgain(): void {
    this.#regions?.reportAgain();
  }

  /** Runs the attempt in this slot, which the caller has reserved. */
  async run(slot: ReusableSlot): Promise<AttemptEnd> {
    this.slot = slot;
    const killed = new Promise<"killed">((resolve) => {
      this.#resolveKilled = () => resolve("killed");
    });
    const execution = this.#execute(slot).catch((thrown: unknown) => {
      return this.#hasEnded ? "killed" : lostEnd(this.ref, thrown);
    });
    const end = await Promise.race([execution, killed]);
    if (end === "killed" && slot.isRunning) await slot.end();
    await this.#cleanUp(end);
    return end === "killed" ? { type: "attempt-killed", attempt: this.ref } : end;
  }

  async #execute(slot: ReusableSlot): Promise<AttemptEnd | "killed"> {
    const { job } = this;
    const meter = new AttemptMeter(this.#context.clock, slot.index);
    const bundle = await job.bundle();
    if (this.#hasEnded) return "killed";
    if (installedBuild() !== buildVersion()) {
      throw new SheafError(
        "DATA_MISMATCH",
        "Sheaf was upgraded while this worker ran. Restart the worker.",
      );
    }
    const { folder, environmentOf } = this.#context;
    folder.makeJob(job.setup.job);
    slot.prepare(job, () => {
      const taskTimeoutMs = settingOf(job.setup.settings, "taskTimeoutMs");
      const environment = environmentOf(job.setup);
      const hasCache = job.setup.cache !== undefined;
      return { bundle, hasCache, params: job.params(), taskTimeoutMs, environment };
    });
    if (job.uncaughtError !== undefined) return fatalEnd(this.ref, job.uncaughtError);
    this.#beginFetching();
    for (;;) {
      const spec = await this.#taskSpec(meter);
      if (this.#hasEnded) return "killed";
      const answer = await slot.run(spec);
      if (this.#hasEnded) return "killed";
      if (this.#awaitsAnotherCopy(answer)) continue;
      slot.reportUncaught();
      const counters = answer.type === "failed" ? answer.counters : undefined;
      const metrics = meter.metrics(answer.metrics, keysOf(answer), counters);
      return job.uncaughtError === undefined
        ? { ...this.#end(answer), metrics }
        : { ...fatalEnd(this.ref, job.uncaughtError), metrics };
    }
  }

  /**
   * Whether the failure comes from a damaged map output of this worker. The leader then provides
   * another copy, and the reduce starts again.
   */
  #awaitsAnotherCopy(answer: SlotAnswer): boolean {
    if (answer.type !== "failed" || answer.path === undefined) return false;
    const { code, message } = answer.failure;
    return code === "REGION_CORRUPT" && this.#regions?.reject(answer.path, message) === true;
  }

  #end(answer: SlotAnswer): Exclude<AttemptEnd, { type: "attempt-killed" }> {
    if (answer.type === "failed") return failureEnd(this.ref, answer, this.#context.folder.path);
    const { result } = answer;
    const tooMany = tooManyFiles(result);
    if (tooMany !== undefined) return fatalEnd(this.ref, tooMany);
    const { regionStore, finished } = this.#context;
    const end = successEnd(this.ref, answer);
    if (result.kind === "map" && this.job.setup.partitions > 0) {
      const { path, regions } = result.output;
      const lengthBytes = regions.map((region) => region.lengthBytes);
      regionStore.add(this.ref, { path, lengthBytes });
      finished.add(end);
    }
    return end;
  }

  async #taskSpec(meter: AttemptMeter): Promise<AnyTaskSpec> {
    const { setup, boundaries } = this.job;
    const { skip, skipsLeft, processes } = this.#assignment;
    const { folder, memoryBytes: slotBytes } = this.#context;
    const { step, work, cache, previous, partitions } = setup;
    const { task, attempt } = this.ref;
    const memoryBytes = Math.min(slotBytes, setup.settings.memoryBytes ?? slotBytes);
    const settings = { ...setup.settings, memoryBytes };
    const run = setup.job.replace(STEP_OF_JOB, "");
    const [directory, fileName] = [folder.job(setup.job), attemptFileName(this.ref)];
    return taskSpec(
      { step, work, cache, settings, previous, partitions, boundaries, run },
      { task, attempt, directory, fileName, skip, skipsLeft, processes },
      await this.#work(meter),
    );
  }

  async #work(meter: AttemptMeter): Promise<TaskWork> {
    const { task } = this.#assignment;
    if (task.kind !== "reduce") return task;
    const { passThrough, upload, input } = task;
    const fetched = () => meter.whileFetching(this.#regions!.all(), () => this.#locatedMs);
    const regions = input === undefined ? await fetched() : runsOf(input);
    const { output } = this.job.setup;
    if (output === "files") return { kind: "reduce", regions, passThrough, ...WRITES_FILES };
    return { kind: "reduce", regions, passThrough, output, outputPath: this.#outputPath(), upload };
  }

  /**
   * Output that other machines read goes to the shared folder. Output that this worker uploads
   * stays on its own disk until then.
   */
  #outputPath(): string {
    const { setup } = this.job;
    const { task } = this.#assignment;
    if (task.kind === "reduce" && task.upload !== undefined) return this.#localPath(OUTPUT_SUFFIX);
    return sharedPathOf({ kind: setup.output, path: setup.outputPath }, this.ref);
  }

  /** The path of one of the attempt's own files on this machine. */
  #localPath(suffix: string): string {
    return join(this.#context.folder.job(this.ref.job), `${attemptFileName(this.ref)}${suffix}`);
  }

  /** Begins to fetch the map regions of a reduce. Later calls do nothing. */
  #beginFetching(): void {
    const { task } = this.#assignment;
    if (task.kind !== "reduce" || task.input !== undefined || this.#regions !== undefined) return;
    this.#regions = this.#mapRegions();
    this.locate(this.job.locationsOf(this.ref.task));
  }

  #mapRegions(): MapRegions {
    const { incarnation, fetchesOwn, regionStore, fetches, clock, send } = this.#context;
    this.#file = new RegionFile(this.#localPath(REGIONS_SUFFIX));
    return new MapRegions({
      attempt: this.ref,
      mapTasks: this.job.setup.mapTasks,
      incarnation: fetchesOwn ? undefined : incarnation,
      regionStore,
      requester: fetches.requester(this.#file),
      clock,
      report: send,
    });
  }

  async #dropRegions(): Promise<void> {
    this.#regions?.close(new SheafError("CANCELLED", "The attempt is over."));
    await this.#file?.remove();
  }

  async #cleanUp(end: AttemptEnd | "killed"): Promise<void> {
    this.#hasEnded = true;
    await this.#dropRegions();
    if (end !== "killed" && end.type === "attempt-succeeded") return;
    await this.#context.folder.removeAttempt(this.ref);
    // Files that a step's `work` names go with their folder.
    if (this.job.setup.output === "files") return;
    // A killed thread cannot remove its unfinished output. No other attempt uses this name.
    if (this.ref.phase === "reduce") await rm(this.#outputPath(), { force: true }).catch(() => {});
  }
}

function keysOf(answer: SlotAnswer): readonly KeyCount[] | undefined {
  return answer.type === "succeeded" && answer.result.kind === "reduce"
    ? answer.result.keys
    : undefined;
}

/** Returns the segments of a split as sorted runs. The previous step has written them. */
function runsOf({ segments }: Split): RunRegion[] {
  return segments.map(({ file, start, end, run }) => {
    const { records = 0, blockBytesMax = 0 } = run ?? {};
    return { path: file.path, offset: start, lengthBytes: end - start, records, blockBytesMax };
  });
}
