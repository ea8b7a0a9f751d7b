/**
 * A driver like that of src/cluster/master/driver, without a thread. It plans the steps of a pipeline
 * or a graph, is told the winners, commits their parts in the shared folder, and publishes the
 * output. The driver of the next leader starts again, and finds what this one has left.
 */

import type { Split } from "../../../src/api/input.ts";
import { type Counters, countersOfRuns } from "../../../src/api/results/counters.ts";
import { SUCCESS_FILE } from "../../../src/api/results/manifest.ts";
import type { JobEvent, JobResult, Part, StepLabel } from "../../../src/api/results/report.ts";
import type {
  DriverData,
  FromDriver,
  PlannedStep,
  ToDriver,
} from "../../../src/cluster/master/driver/driver-message.ts";
import type { JobDriver } from "../../../src/cluster/master/leader/leader-context.ts";
import { isSameStep } from "../../../src/cluster/master/state/cluster-state.ts";
import { unpackFiles } from "../../../src/cluster/master/state/packed-files.ts";
import { attemptPartName, partName } from "../../../src/files/commit/part/part-name.ts";
import type { RunRegion } from "../../../src/files/commit/region.ts";
import type { Ledger } from "../checks/ledger.ts";
import { GRAPH, unpackWorkload, type Workload } from "../workload/workload.ts";
import type { Process } from "../world/host.ts";
import type { MountedFolder } from "../world/mounted-folder.ts";
import { inputSplits, planOf, splitOf } from "./step-plans.ts";

/** Ends the job with this message as its error. */
class Ended extends Error {
  readonly code: string;

  constructor(code: string, message: string) {
    super(message);
    this.code = code;
  }
}

/** What a driver needs. */
export interface DriverParts {
  readonly process: Process;
  readonly folder: MountedFolder;
  readonly ledger: Ledger;
}

const START_MS = 50;
const WORK_MS = 5;

export class SimulatedDriver implements JobDriver {
  readonly #parts: DriverParts;
  readonly #data: DriverData;
  readonly #workload: Workload;
  readonly #onMessage: (message: FromDriver) => void;
  readonly #staging: string;
  readonly #committed = new Map<number, Part>();
  readonly #ended: (StepLabel & { counters: Counters })[] = [];
  /** Messages of the leader that the driver has not handled yet. */
  readonly #inbox: ToDriver[] = [];
  #wake: () => void = () => {};
  #isStopped: boolean;
  #isClosed = false;

  constructor(parts: DriverParts, data: DriverData, onMessage: (message: FromDriver) => void) {
    this.#parts = parts;
    this.#data = data;
    this.#workload = unpackWorkload(data.spec.params);
    this.#onMessage = onMessage;
    this.#staging = `${data.spec.output}.staging-${data.outputId}`;
    this.#isStopped = data.isCancelled;
    this.#run().catch((thrown: unknown) => parts.process.world.fail(thrown));
  }

  send(message: ToDriver): void {
    this.#inbox.push(message);
    this.#wake();
  }

  stop(): void {
    this.#isStopped = true;
    this.#wake();
  }

  async close(): Promise<void> {
    this.#isClosed = true;
  }

  async #run(): Promise<void> {
    try {
      const result = await this.#result();
      await this.#send({ type: "event", event: { type: "job-ended", ok: true, result } });
    } catch (thrown) {
      if (!(thrown instanceof Ended)) throw thrown;
      if (!this.#isClosed) this.#parts.folder.removeFolder(this.#staging);
      const { code, message } = thrown;
      const event = { type: "job-ended", ok: false, error: { code, message } } as const;
      await this.#send({ type: "event", event });
    }
  }

  async #result(): Promise<JobResult> {
    try {
      return await this.#drive();
    } catch (thrown) {
      // The driver of a deposed leader may have published the output just before it ended.
      const published = this.#data.isResumed ? this.#published() : undefined;
      if (published === undefined || !(thrown instanceof Ended)) throw thrown;
      this.#parts.process.world.sometimes.saw("job published and not recorded");
      return published;
    }
  }

  async #drive(): Promise<JobResult> {
    const { folder, process } = this.#parts;
    const { spec, isResumed } = this.#data;
    const { sometimes } = process.world;
    await this.#work(START_MS);
    if (isResumed) sometimes.saw("job resumed by another leader");
    if (!isResumed || !folder.hasFolder(this.#staging)) {
      const published = isResumed ? this.#published() : undefined;
      if (published !== undefined) {
        sometimes.saw("job published and not recorded");
        return published;
      }
      this.#throwIfStopped();
      if (folder.hasFolder(spec.output)) throw new Ended("OUTPUT_EXISTS", "There is data.");
      folder.makeFolder(this.#staging);
      folder.makeFolder(this.#fresh);
    }
    await this.#event({
      type: "job-started",
      job: spec.name,
      files: this.#workload.maps,
      inputBytes: 0,
      partitions: this.#workload.partitions,
      slots: this.#data.slots,
      steps: this.#workload.steps,
    });
    await (this.#workload.isGraph ? this.#runGraph() : this.#runPipeline());
    await this.#work(WORK_MS);
    this.#throwIfStopped();
    return this.#publish(this.#ended);
  }

  async #runPipeline(): Promise<void> {
    const { steps } = this.#workload;
    let splits = inputSplits(this.#workload);
    for (let step = 0; step < steps; step++) {
      const label = { step, iteration: 1 };
      const [runs] = await this.#runWave([label], splits, step === steps - 1 ? "part" : "step");
      if (step > 0) this.#parts.folder.removeFolder(this.#stepFolder({ ...label, step: step - 1 }));
      splits = runs!.map((run, index) => splitOf([run], index));
    }
  }

  /** Its parts are the files of its last step, which an earlier driver may have moved already. */
  async #runGraph(): Promise<void> {
    const { folder, process } = this.#parts;
    if (this.#data.isResumed) process.world.sometimes.saw("graph resumed by another leader");
    let splits = inputSplits(this.#workload);
    for (let iteration = 1; iteration <= this.#workload.steps; iteration++) {
      const [branches, last] = GRAPH.map((wave) => wave.map((step) => ({ step, iteration })));
      const written = await this.#runWave(branches!, splits, "files");
      const [runs] = await this.#runWave(last!, written.map(splitOf), "files");
      for (const label of branches!) folder.removeFolder(this.#stepFolder(label));
      splits = runs!.map((run, index) => splitOf([run], index));
    }
    for (const { index, segments, sizeBytes: bytes } of splits) {
      await this.#work(WORK_MS);
      const name = partName(index, "none");
      const [from, to] = [segments[0]!.file.path, `${this.#fresh}/${name}`];
      if (!folder.rename(from, to) && !folder.has(to)) throw new Ended("OUTPUT_FAILED", "No part.");
      this.#committed.set(index, { name, bytes, records: bytes / 8, crc32: "00000000" });
    }
  }

  /** The result that an earlier driver has published without being able to report it. */
  #published(): JobResult | undefined {
    const text = this.#parts.folder.textAt(`${this.#data.spec.output}/${SUCCESS_FILE}`);
    if (text === undefined) return undefined;
    const { run, result } = JSON.parse(text) as { run: string; result: JobResult };
    return run === this.#data.outputId ? result : undefined;
  }

  /** Runs steps at the same time, each on these splits. Returns the runs that each has written. */
  async #runWave(
    labels: readonly StepLabel[],
    splits: readonly Split[],
    kind: PlannedStep["output"]["kind"],
  ): Promise<(readonly RunRegion[])[]> {
    this.#throwIfStopped();
    for (const label of labels) {
      const path = kind === "part" ? this.#staging : this.#stepFolder(label);
      this.#parts.folder.makeFolder(path);
      const plan = planOf(this.#workload, label, splits, { kind, path });
      const sizes = { mapTasks: splits.length, reduceTasks: plan.partitions, inputBytes: 0 };
      await this.#event({ type: "step-started", ...label, ...sizes });
      await this.#send({ type: "plan", plan });
    }
    const written: (readonly RunRegion[])[] = [];
    for (const _ of labels) {
      const { label, outcome } = await this.#nextDone();
      const { counters, runs, files } = outcome;
      await this.#event({ type: "step-ended", ...label, counters, elapsedMs: 0 });
      this.#ended.push({ ...label, counters });
      const ofFiles = (files && unpackFiles(files))?.map(({ name, bytes, ...sizes }) => {
        const path = `${this.#stepFolder(label)}/${name}`;
        return { ...sizes, path, offset: 0, lengthBytes: bytes };
      });
      written[labels.findIndex((each) => isSameStep(each, label))] = ofFiles ?? runs;
    }
    return written;
  }

  /** Handles the leader's messages about the running steps, until one of them has ended. */
  async #nextDone(): Promise<Extract<ToDriver, { type: "step-done" }>> {
    for (;;) {
      const message = await this.#next();
      switch (message.type) {
        case "won":
          if (message.written?.kind === "part") this.#commit(message);
          break;
        case "keep":
          await this.#send({ type: "kept", id: message.id });
          break;
        case "step-done":
          return message;
        case "step-failed":
          throw new Ended(message.jobFailure.failure.code, message.jobFailure.failure.message);
        case "step-impossible":
          throw new Ended(message.code, message.message);
        case "stop":
          break;
      }
    }
  }

  /** Commits the part of an attempt by renaming it, unless that is done already. */
  #commit({ attempt: { task, attempt }, written }: Extract<ToDriver, { type: "won" }>): void {
    const { folder, ledger, process } = this.#parts;
    if (written?.kind !== "part") return;
    const name = partName(task, "none");
    const path = `${this.#fresh}/${name}`;
    const isRenamed = folder.rename(`${this.#staging}/${attemptPartName(task, attempt)}`, path);
    // Another leader's driver may have published all of the output. Then nobody receives the
    // messages of this one.
    if (!isRenamed && !folder.has(path)) {
      throw new Ended("OUTPUT_FAILED", `Attempt ${attempt} of reduce ${task} left no part.`);
    }
    if (!isRenamed) process.world.sometimes.saw("part published again");
    else ledger.publishes(this.#staging, task, attempt);
    this.#committed.set(task, { name, ...written.part });
  }

  #publish(steps: readonly (StepLabel & { counters: Counters })[]): JobResult {
    const { folder } = this.#parts;
    const { spec, outputId } = this.#data;
    const parts = [...this.#committed].sort(([a], [b]) => a - b).map(([, part]) => part);
    const result: JobResult = {
      output: spec.output,
      parts,
      counters: countersOfRuns(steps),
      steps,
      skippedRecords: 0,
      elapsedMs: 0,
    };
    const manifest = JSON.stringify({ run: outputId, result });
    folder.write(`${this.#fresh}/${SUCCESS_FILE}`, manifest);
    if (!folder.renameFolder(this.#fresh, spec.output)) {
      throw new Ended(
        "OUTPUT_EXISTS",
        "The output is there already, or what was to become it is not.",
      );
    }
    folder.removeFolder(this.#staging);
    return result;
  }

  /** The folder that becomes the output. */
  get #fresh(): string {
    return `${this.#staging}/new`;
  }

  #stepFolder({ step, iteration }: StepLabel): string {
    return `${this.#staging}/runs-${step}-${iteration}`;
  }

  #event(event: JobEvent): Promise<void> {
    return this.#send({ type: "event", event });
  }

  async #send(message: FromDriver): Promise<void> {
    await this.#work(WORK_MS);
    this.#onMessage(message);
  }

  /** Waits this long, or for ever if the driver is closed meanwhile. */
  async #work(ms: number): Promise<void> {
    await this.#parts.process.wait(ms);
    if (this.#isClosed) await new Promise<never>(() => {});
  }

  #throwIfStopped(): void {
    if (this.#isStopped) throw new Ended("CANCELLED", "The run was cancelled.");
  }

  async #next(): Promise<ToDriver> {
    while (this.#inbox.length === 0 && !this.#isStopped) {
      await new Promise<void>((resolve) => {
        this.#wake = resolve;
      });
    }
    this.#throwIfStopped();
    await this.#work(WORK_MS / 5);
    this.#throwIfStopped();
    return this.#inbox.shift()!;
  }
}
