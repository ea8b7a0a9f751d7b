/**
 * The map outputs of one worker incarnation, and the regions that it has fetched from others. If its
 * process dies, the next one takes over the outputs, as src/cluster/worker/finished does.
 */

import { SheafError } from "../../../src/base/error.ts";
import type { Incarnation, JobId, TaskIndex } from "../../../src/base/ids.ts";
import { attemptKey } from "../../../src/cluster/rpc/attempt-name.ts";
import type { FoundRegion, RegionName } from "../../../src/cluster/rpc/regions/region-store.ts";
import type { AnyAttemptRef } from "../../../src/cluster/rpc/wire/attempt.ts";
import type { FetchFault, FinishedMaps } from "../../../src/cluster/rpc/wire/from-worker.ts";
import { regionFault, type WantedRegion } from "../../../src/cluster/worker/fetch/wanted-region.ts";
import type { SuccessReport } from "../../../src/cluster/worker/finished/finished-record.ts";
import type { RunRegion } from "../../../src/files/commit/region.ts";
import type { Chance } from "../../storage/support/chance.ts";
import { kept } from "../../support/kept.ts";
import { sizeOf } from "../workload/workload.ts";
import { call } from "../world/call.ts";
import type { Process } from "../world/host.ts";
import type { Numbers } from "../world/mounted-folder.ts";
import type { Network } from "../world/network.ts";
import type { Directory } from "./directory.ts";

/** A worker's answer to a request for a region. */
export type RegionAnswer = { readonly numbers: Numbers } | { readonly fault: FetchFault };

/** A finished map, and its output by partition. */
interface FinishedMap {
  readonly report: SuccessReport;
  readonly output: readonly Numbers[];
  readonly isCorrupt: boolean;
}

const FETCH_TIMEOUT_MS = 3000;

export class RegionStore {
  readonly #process: Process;
  readonly #incarnation: Incarnation;
  readonly #network: Network;
  readonly #directory: Directory;
  readonly #outputs = new Map<string, readonly Numbers[]>();
  readonly #jobs = new Map<string, JobId>();
  readonly #corrupt = new Set<string>();
  readonly #reports = new Map<string, SuccessReport>();
  /** What was taken over, and is not used yet: by job and task. */
  readonly #found = new Map<JobId, Map<TaskIndex, FinishedMap>>();
  readonly #fetched = new Map<string, Numbers>();
  #fetches = 0;

  constructor(process: Process, incarnation: Incarnation, network: Network, directory: Directory) {
    this.#process = process;
    this.#incarnation = incarnation;
    this.#network = network;
    this.#directory = directory;
  }

  /** Keeps the output of a map, by partition. */
  keep(ref: AnyAttemptRef, output: readonly Numbers[]): void {
    this.#outputs.set(attemptKey(ref), output);
    this.#jobs.set(attemptKey(ref), ref.job);
  }

  /** A map has finished, and is recorded on the disk. */
  finished(report: SuccessReport): void {
    this.#reports.set(attemptKey(report.attempt), report);
  }

  /** Takes over the finished maps of a process that has died. */
  takeOver(former: RegionStore): void {
    for (const [job, maps] of former.#found) this.#found.set(job, new Map(maps));
    for (const [key, report] of former.#reports) {
      const output = former.#outputs.get(key);
      if (output === undefined) continue;
      const { job, task } = report.attempt;
      const maps = kept(this.#found, job, () => new Map<TaskIndex, FinishedMap>());
      maps.set(task, { report, output, isCorrupt: former.#corrupt.has(key) });
    }
  }

  finishedMaps(): FinishedMaps[] {
    return [...this.#found].map(([job, maps]) => ({ job, tasks: [...maps.keys()] }));
  }

  /** Whether the map of an attempt was taken over. */
  has({ job, phase, task }: AnyAttemptRef): boolean {
    return phase === "map" && this.#found.get(job)?.has(task) === true;
  }

  /** Makes an output that was taken over that of a new attempt, unless it is damaged. */
  reuse(attempt: AnyAttemptRef): SuccessReport | undefined {
    const found = this.#found.get(attempt.job)?.get(attempt.task);
    this.#found.get(attempt.job)?.delete(attempt.task);
    if (found === undefined || found.isCorrupt) return undefined;
    this.#process.world.sometimes.saw("map output taken over");
    this.keep(attempt, found.output);
    const report = { ...found.report, attempt };
    this.finished(report);
    return report;
  }

  forget(job: JobId): void {
    this.#found.delete(job);
    for (const [key, of] of this.#jobs) if (of === job) this.#lose(key);
  }

  /** Loses or damages some of the files. */
  damage(chance: Chance): void {
    for (const key of [...this.#outputs.keys()]) {
      const what = chance.below(4);
      if (what === 0) this.#lose(key);
      else if (what === 1) this.#corrupt.add(key);
    }
  }

  /** Finds a region of this worker for the product's own code. Throws if it is not here. */
  find({ producer, partition }: RegionName): FoundRegion {
    const numbers = this.#outputs.get(attemptKey(producer))?.[partition];
    if (numbers === undefined || this.#corrupt.has(attemptKey(producer))) {
      throw new SheafError("REGION_UNAVAILABLE", "This worker has no such output.");
    }
    const path = `own ${attemptKey(producer)} ${partition}`;
    this.#fetched.set(path, numbers);
    return { path, offset: 0, lengthBytes: sizeOf(numbers) };
  }

  /** Answers another worker's request for a region. */
  serve(incarnation: Incarnation, producer: AnyAttemptRef, partition: number): RegionAnswer {
    const { sometimes } = this.#process.world;
    const key = attemptKey(producer);
    const numbers = this.#outputs.get(key)?.[partition];
    if (incarnation !== this.#incarnation || numbers === undefined) {
      sometimes.saw("output gone");
      return { fault: "gone" };
    }
    if (!this.#corrupt.has(key)) return { numbers };
    sometimes.saw("region corrupt");
    return { fault: "corrupt" };
  }

  /** Fetches a region from another worker. */
  async fetch(wanted: WantedRegion, signal: AbortSignal): Promise<RunRegion> {
    const { source, producer, partition, size } = wanted;
    const answer = await this.#ask(wanted);
    signal.throwIfAborted();
    if ("fault" in answer) throw regionFault(wanted, answer.fault, "Simulated");
    if (sizeOf(answer.numbers) !== size.lengthBytes) throw regionFault(wanted, "length", "Short");
    const path = `fetched ${this.#fetches++} from ${source.worker} of ${producer.task} ${partition}`;
    this.#fetched.set(path, answer.numbers);
    return { path, offset: 0, ...size };
  }

  /** The contents of a fetched region. Empty regions are never fetched, and have no contents. */
  read(path: string): Numbers {
    return this.#fetched.get(path) ?? [];
  }

  async #ask({ source, producer, partition }: WantedRegion): Promise<RegionAnswer> {
    const worker = this.#directory.workers.get(source.address);
    try {
      return await call(this.#network, {
        from: this.#process,
        to: worker?.host,
        timeoutMs: FETCH_TIMEOUT_MS,
        serve: async () => {
          const answer = worker?.incarnation?.store.serve(source.incarnation, producer, partition);
          return answer ?? { fault: "gone" };
        },
      });
    } catch (thrown) {
      if (!(thrown instanceof SheafError)) throw thrown;
      this.#process.world.sometimes.saw("region out of reach");
      return { fault: "unreachable" };
    }
  }

  #lose(key: string): void {
    this.#reports.delete(key);
    this.#outputs.delete(key);
    this.#jobs.delete(key);
  }
}
