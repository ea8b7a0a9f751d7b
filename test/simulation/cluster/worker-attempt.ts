/**
 * One attempt on a simulated worker. It takes time, reports its progress, and writes its output. A
 * reduce gets its regions by the product's own code (src/cluster/worker/fetch/map-regions.ts).
 */

import { crc32 } from "node:zlib";
import { zeroTaskCounters } from "../../../src/api/results/counters.ts";
import { failureInWords } from "../../../src/api/results/failure.ts";
import { SheafError } from "../../../src/base/error.ts";
import type { Incarnation } from "../../../src/base/ids.ts";
import type { AnyAttemptRef } from "../../../src/cluster/rpc/wire/attempt.ts";
import type { RegionLocation } from "../../../src/cluster/rpc/wire/from-master.ts";
import type { AttemptProgress, FetchFailed } from "../../../src/cluster/rpc/wire/from-worker.ts";
import { columnsOf } from "../../../src/cluster/rpc/wire/region.ts";
import type { ReportedOutput, ReportedResult } from "../../../src/cluster/rpc/wire/result.ts";
import type { Assignment, JobSetup } from "../../../src/cluster/rpc/wire/task.ts";
import { AttemptMeter } from "../../../src/cluster/worker/attempt-meter.ts";
import type { AttemptEnd } from "../../../src/cluster/worker/ended-attempts.ts";
import { MapRegions } from "../../../src/cluster/worker/fetch/map-regions.ts";
import { attemptPartName, stepRunName } from "../../../src/files/commit/part/part-name.ts";
import type { TaskFile } from "../../../src/files/commit/part/written.ts";
import type { Ledger } from "../checks/ledger.ts";
import {
  inputOf,
  MAP_FILE_STEPS,
  mapCounters,
  mapOutputOf,
  mustFail,
  reduceCounters,
  reduceOutputOf,
  sizeOf,
  unpackWorkload,
  type Workload,
} from "../workload/workload.ts";
import type { Process } from "../world/host.ts";
import type { MountedFolder, Numbers } from "../world/mounted-folder.ts";
import type { RegionStore } from "./region-store.ts";

/** What an attempt needs from its worker. */
export interface AttemptParts {
  readonly process: Process;
  readonly incarnation: Incarnation;
  readonly folder: MountedFolder;
  readonly store: RegionStore;
  readonly ledger: Ledger;
  readonly report: (failed: FetchFailed) => void;
}

const STEPS = 4;
const MAP_READ_ERROR = "The input of the map is not there.";

export class WorkerAttempt {
  readonly ref: AnyAttemptRef;
  readonly job: JobSetup;
  isRunning = false;
  /** Whether half of its output is in the shared folder. */
  isWriting = false;
  readonly #assignment: Assignment;
  readonly #parts: AttemptParts;
  readonly #workload: Workload;
  readonly #controller = new AbortController();
  #regions: MapRegions | undefined;
  #bytes = 0;
  #bytesTotal = 0;

  constructor(assignment: Assignment, job: JobSetup, parts: AttemptParts) {
    this.ref = assignment.attempt;
    this.job = job;
    this.#assignment = assignment;
    this.#parts = parts;
    this.#workload = unpackWorkload(job.params);
  }

  get progress(): AttemptProgress {
    return { attempt: this.ref, records: 0, bytes: this.#bytes, spills: 0 };
  }

  kill(): void {
    const reason = new SheafError("CANCELLED", "The attempt was ended.");
    this.#controller.abort(reason);
    this.#regions?.close(reason);
  }

  locate(locations: Iterable<RegionLocation>): void {
    for (const location of locations) this.#regions?.take(location);
  }

  lose(mapTask: number, mapAttempt: number): void {
    this.#regions?.lose(mapTask, mapAttempt);
  }

  reportAgain(): void {
    this.#regions?.reportAgain();
  }

  /** Runs the attempt, and resolves with its end. */
  async run(known: Iterable<RegionLocation>): Promise<AttemptEnd> {
    this.isRunning = true;
    const { signal } = this.#controller;
    const meter = new AttemptMeter(this.#parts.process, 0);
    try {
      const result = await this.#work(known);
      signal.throwIfAborted();
      const metrics = meter.metrics(NO_METRICS);
      return { type: "attempt-succeeded", attempt: this.ref, result, metrics };
    } catch (thrown) {
      if (signal.aborted) return { type: "attempt-killed", attempt: this.ref };
      if (!(thrown instanceof SheafError)) throw thrown;
      const kind = thrown.code === "USER_CODE" ? "failed" : "lost";
      const failure = failureInWords(kind, thrown.code, thrown.message);
      const metrics = meter.metrics(NO_METRICS);
      return { type: "attempt-failed", attempt: this.ref, failure, fatal: false, log: "", metrics };
    } finally {
      this.#regions?.close(new SheafError("CANCELLED", "The attempt is over."));
    }
  }

  #work(known: Iterable<RegionLocation>): Promise<ReportedResult> {
    switch (this.#assignment.task.kind) {
      case "map":
        return this.#map();
      case "reduce":
        return this.#reduce(known);
      case "sample":
        return this.#sample();
    }
  }

  async #sample(): Promise<ReportedResult> {
    await this.#takeTime(8);
    this.#parts.process.world.sometimes.saw("sample read");
    const boundaries = Array.from({ length: this.#workload.partitions - 1 }, (_, i) =>
      Uint8Array.of(i + 1),
    );
    const counters = { task: zeroTaskCounters(), user: {} };
    return resultOf(counters, { kind: "sample", boundaries });
  }

  async #map(): Promise<ReportedResult> {
    const { step } = this.job;
    const input = this.#input();
    await this.#takeTime(sizeOf(input));
    this.#failIfItMust();
    const output = mapOutputOf(this.#workload, step, input);
    const hasFile = this.job.output === "files" && MAP_FILE_STEPS.includes(step);
    const files = hasFile ? [await this.#writeFile(output.flat())] : [];
    const kept = output.slice(0, this.job.partitions);
    if (kept.length > 0) this.#parts.store.keep(this.ref, kept);
    const regions = kept.map((numbers) => {
      return { lengthBytes: sizeOf(numbers), records: numbers.length, blockBytesMax: 8 };
    });
    const columns = columnsOf(regions);
    const result = resultOf(mapCounters(input, output), { kind: "map", regions: columns });
    return hasFile ? { ...result, files } : result;
  }

  /** The input: a split of the job's input, or runs of earlier steps. */
  #input(): Numbers {
    const { task } = this.#assignment;
    const segments = task.kind === "map" ? task.split.segments : [];
    return segments.flatMap(({ file: { path } }) => {
      if (path.startsWith("/in/")) return inputOf(this.#workload, Number(path.slice(4)));
      const numbers = this.#parts.folder.numbersAt(path);
      if (numbers === undefined) throw new SheafError("INPUT_MISSING", MAP_READ_ERROR);
      return numbers;
    });
  }

  async #reduce(known: Iterable<RegionLocation>): Promise<ReportedResult> {
    const { process, incarnation, store, report } = this.#parts;
    this.#regions = new MapRegions({
      attempt: this.ref,
      mapTasks: this.job.mapTasks,
      incarnation,
      regionStore: store,
      requester: {
        fetch: (wanted, onEnd) => {
          const controller = new AbortController();
          const { signal } = controller;
          store.fetch(wanted, signal).then(
            (region) => signal.aborted || onEnd(region),
            (error) => signal.aborted || onEnd(undefined, error),
          );
          return () => controller.abort(CANCELLED);
        },
      },
      clock: process,
      report,
    });
    this.locate(known);
    const found = await this.#regions.all();
    const regions = found.map(({ path }) => store.read(path));
    await this.#takeTime(regions.reduce((sum, region) => sum + sizeOf(region), 0));
    this.#failIfItMust();
    const output = reduceOutputOf(regions);
    const counters = reduceCounters(regions, output);
    if (this.job.output !== "files") return resultOf(counters, await this.#writeOutput(output));
    return { ...resultOf(counters, { kind: "files" }), files: [await this.#writeFile(output)] };
  }

  async #writeOutput(output: Numbers): Promise<ReportedOutput> {
    const { task, attempt } = this.ref;
    const isPart = this.job.output === "part";
    const name = isPart ? attemptPartName(task, attempt) : stepRunName(task, attempt);
    await this.#write(`${this.job.outputPath}/${name}`, output);
    const [bytes, records] = [sizeOf(output), output.length];
    if (!isPart) return { kind: "step", run: { lengthBytes: bytes, records, blockBytesMax: 8 } };
    const checksum = crc32(output.join()).toString(16).padStart(8, "0");
    return { kind: "part", part: { bytes, records, crc32: checksum } };
  }

  /** The `work` of a graph's step is the folder for its files. */
  async #writeFile(output: Numbers): Promise<TaskFile> {
    const { phase, task, attempt } = this.ref;
    const name = `${phase}-${task}-${attempt}-0`;
    await this.#write(`${this.job.work}/${name}`, output);
    const sizes = { records: output.length, bytes: sizeOf(output), blockBytesMax: 8 };
    return { output: 0, name, ...sizes, crc32: "", folder: "" };
  }

  /**
   * Writes to the shared folder, under a private name of the attempt. A process that dies leaves a
   * part of the file.
   */
  async #write(path: string, output: Numbers): Promise<void> {
    const { folder, process, ledger, incarnation } = this.#parts;
    const half = output.slice(0, output.length >> 1);
    if (!folder.write(path, half)) throw new SheafError("OUTPUT_FAILED", "Its folder is gone.");
    this.isWriting = true;
    await process.wait(2, this.#controller.signal).finally(() => {
      this.isWriting = false;
    });
    if (ledger.isGivenUp(incarnation)) process.world.sometimes.saw("zombie wrote a part");
    if (!folder.write(path, output)) throw new SheafError("OUTPUT_FAILED", "Its folder is gone.");
  }

  async #takeTime(bytes: number): Promise<void> {
    const { process } = this.#parts;
    this.#bytesTotal = bytes;
    for (let step = 1; step <= STEPS; step++) {
      const ms = (this.#workload.attemptMs / STEPS) * process.host.slowness;
      await process.wait(ms, this.#controller.signal);
      this.#bytes = (this.#bytesTotal * step) / STEPS;
    }
  }

  #failIfItMust(): void {
    const { phase, task, attempt } = this.ref;
    if (phase === "sample") return;
    if (!mustFail(this.#workload, this.job.step, phase, task, attempt)) return;
    throw new SheafError("USER_CODE", "The job's own function threw.");
  }
}

const CANCELLED = new SheafError("CANCELLED", "The region is no longer needed.");
const NO_TIME = { elapsedMs: 0, fetchMs: 0, gcMs: 0, writeMs: 0 };
const NO_METRICS = { ...NO_TIME, memoryBytes: 0, spills: 0 };

function resultOf(counters: ReportedResult["counters"], output: ReportedOutput): ReportedResult {
  return {
    counters,
    spills: 0,
    bad: [],
    skipped: 0,
    lastSkipped: undefined,
    log: "",
    leftRunning: [],
    output,
  };
}
