/**
 * Runs one Spark task in the task runner. If the job's code fails, the task is retried here. After
 * the last try, the task's report ends the job at once; throwing instead would make Spark repeat
 * all the tries. Only a failure that this machine may have caused is left to Spark, which tries
 * another executor.
 */

import { mkdirSync, rmSync } from "node:fs";
import { hostname } from "node:os";
import { join } from "node:path";
import { type Failure, failureInWords, mayBeFaultOfMachine } from "../../api/results/failure.ts";
import { assert } from "../../base/assert.ts";
import { SheafError } from "../../base/error.ts";
import { attemptNumber, taskIndex } from "../../base/ids.ts";
import { ATTEMPT_LOG_BYTES_MAX } from "../../base/limits.ts";
import { settingOf } from "../../base/settings.ts";
import { cut } from "../../base/wording/cut.ts";
import { describeUncaught, lateEmitError } from "../../engine/plan/report/failure-message.ts";
import { sampleBoundaries } from "../../engine/plan/sample-boundaries.ts";
import { sharedPathOf, uploadOf } from "../../engine/plan/step-output.ts";
import type { SlotAnswer } from "../../engine/slot/slot-message.ts";
import {
  type AnyTaskSpec,
  type TaskWork,
  taskSpec,
  WRITES_FILES,
} from "../../engine/task/task-spec.ts";
import type { RunRegion } from "../../files/commit/region.ts";
import {
  type AttemptNote,
  decode,
  encode,
  lostText,
  type SparkStepSetup,
  type SparkTask,
  type TaskEnd,
  type TaskInput,
} from "../messages.ts";
import { type Frame, TAG } from "./frames.ts";
import { failurePieces, piecesOf, ReceivedRegions } from "./pieces.ts";
import type { RunnerJob } from "./runner-job.ts";
import { TaskFailures } from "./task-failures.ts";

const PROGRESS_INTERVAL_MS = 500;
/** Each Spark task attempt gets a range of this many file numbers, one for each try. */
const FILES_PER_TASK = 1_000_000;

/** The body of a TASK frame. */
export interface TaskRequest {
  readonly index: number;
  /** An encoded `TaskInput`; null for a reduce task. */
  readonly input: string | null;
  readonly sparkId: number;
  /** How many attempts Spark has made at this task before. */
  readonly sparkAttempt: number;
  readonly executor: string;
}

type Send = (frame: Frame) => Promise<void>;
type Failed = Extract<SlotAnswer, { readonly type: "failed" }>;

export class RunningTask {
  readonly #job: RunnerJob;
  readonly #step: SparkStepSetup;
  readonly #sparkTask: SparkTask;
  readonly #input: TaskInput | undefined;
  readonly #firstAttempt: number;
  readonly #directory: string;
  readonly #received: ReceivedRegions;
  readonly #failures: TaskFailures;
  readonly #notes: AttemptNote[] = [];
  readonly #ticker = setInterval(() => this.#sendProgress(), PROGRESS_INTERVAL_MS);
  readonly #startMs = performance.now();
  #tries = 0;
  /** How much more console output the failed attempts of this task may keep, in total. */
  #logCharsLeft = 4 * ATTEMPT_LOG_BYTES_MAX;
  /** The file that the running attempt writes, until it has succeeded. */
  #unfinished: string | undefined;

  constructor(request: TaskRequest, job: RunnerJob, step: SparkStepSetup, folder: string) {
    const { index: task, input, sparkId, executor } = request;
    this.#job = job;
    this.#step = step;
    this.#input = input === null ? undefined : decode<TaskInput>(input);
    const runner = { id: job.id, host: hostname(), executor };
    const phase = input === null ? "reduce" : "map";
    this.#sparkTask = { label: step.label, phase, task, sparkId, runner };
    this.#firstAttempt = request.sparkAttempt;
    this.#directory = join(folder, `task-${sparkId}`);
    mkdirSync(this.#directory, { recursive: true });
    this.#received = new ReceivedRegions(join(this.#directory, "regions"));
    this.#failures = new TaskFailures(step, settingOf(job.setup.settings, "maxAttempts"));
    this.#note({ type: "started", atMs: this.#startMs });
  }

  receive(piece: Buffer): void {
    this.#received.add(piece);
  }

  /** Runs the task after all its input has arrived, and sends its pieces and its report. */
  async run(send: Send): Promise<void> {
    const end = await this.#execute(send).catch((thrown: unknown) => {
      if (!(thrown instanceof SheafError)) throw thrown;
      return this.#lost(failureInWords("lost", thrown.code, thrown.message));
    });
    const isLost = end.type === "failed" && end.jobFailure.reason === "losses";
    if (this.#input?.kind === "map" && end.type !== "succeeded" && !isLost) {
      for (const piece of failurePieces(this.#step.partitions)) await send(piece);
    }
    clearInterval(this.#ticker);
    rmSync(this.#directory, { recursive: true, force: true });
    const { skip } = this.#failures;
    const report = {
      sparkTask: this.#sparkTask,
      notes: this.#notes,
      atMs: performance.now(),
      skip,
      end,
    };
    if (!isLost) return await send({ tag: TAG.report, body: Buffer.from(encode(report)) });
    // Spark keeps the text of each error, so it must be short.
    const text = lostText(end.jobFailure.failure.message, { ...report, notes: [], skip: [] });
    await send({ tag: TAG.lost, body: Buffer.from(text) });
  }

  /** Removes the unfinished output file of a failed or interrupted reduce attempt. */
  discard(): void {
    try {
      if (this.#unfinished !== undefined) rmSync(this.#unfinished, { force: true });
    } catch {
      // The client removes the folder of this file when the job ends.
    }
    this.#unfinished = undefined;
  }

  async #execute(send: Send): Promise<TaskEnd> {
    const input = this.#input;
    if (input?.kind === "sample") return await this.#sample(input);
    const regions = input === undefined ? this.#reduceInput() : [];
    if (this.#received.hasFailedMap) return { type: "abandoned" };
    let fetchMs = input === undefined ? performance.now() - this.#startMs : 0;
    for (; ; this.#tries++, fetchMs = 0) {
      if (this.#tries > 0) this.#note({ type: "started", atMs: performance.now() });
      const spec = this.#spec(input ?? this.#reduceWork(regions));
      if (spec.kind === "reduce" && spec.output !== "files") this.#unfinished = spec.outputPath;
      const ran = await this.#job.slot.run(spec);
      const metrics = { ...ran.metrics, fetchMs: ran.metrics.fetchMs + fetchMs };
      const answer = { ...ran, metrics };
      const end =
        answer.type === "failed"
          ? this.#failed(answer)
          : await this.#succeeded(answer, regions, send);
      if (end !== undefined) return end;
    }
  }

  async #sample(input: TaskInput & { readonly kind: "sample" }): Promise<TaskEnd> {
    try {
      const boundaries = await sampleBoundaries((skip) =>
        this.#job.slot.run(this.#spec(input, skip)),
      );
      return { type: "sampled", boundaries };
    } catch (thrown) {
      if (!(thrown instanceof SheafError) || mayBeFaultOfMachine(thrown.code)) throw thrown;
      return jobError(thrown);
    }
  }

  async #succeeded(
    { result, leftRunning, metrics }: SlotAnswer & { readonly type: "succeeded" },
    received: readonly RunRegion[],
    send: Send,
  ): Promise<TaskEnd> {
    assert(result.kind !== "sample", "a slot answers for the attempt that it runs");
    const { uncaughtFailure, lateEmits } = this.#job.slot;
    if (uncaughtFailure !== undefined) return jobError(describeUncaught(uncaughtFailure));
    if (lateEmits > 0) return jobError(lateEmitError(lateEmits));
    this.#unfinished = undefined;
    const sendingMs = performance.now();
    if (result.kind === "map" && this.#step.partitions > 0) {
      for (const piece of piecesOf(this.#sparkTask.task, result.output)) await send(piece);
    }
    const atMs = performance.now();
    this.#note({
      type: "succeeded",
      atMs,
      metrics: { ...metrics, writeMs: metrics.writeMs + atMs - sendingMs },
      counters: result.counters.task,
      keys: result.kind === "reduce" ? result.keys : undefined,
    });
    const regions = { records: 0, bytes: 0 };
    for (const { records, lengthBytes } of result.kind === "map"
      ? result.output.regions
      : received) {
      regions.records += records;
      regions.bytes += lengthBytes;
    }
    // A map's list of regions is left out, because the client would hold M times R entries.
    const reported = result.kind === "map" ? { ...result, output: undefined } : result;
    return { type: "succeeded", result: reported, file: this.#fileNumber, regions, leftRunning };
  }

  /** Returns undefined if the task is tried again here. */
  #failed(answer: Failed): TaskEnd | undefined {
    const { failure, fatal, metrics, counters, path } = answer;
    this.discard();
    const isOwnFile = path?.startsWith(this.#directory) === true;
    if (failure.kind === "lost" || isOwnFile || mayBeFaultOfMachine(failure.code)) {
      return this.#lost({ ...failure, kind: "lost" });
    }
    const jobFailure = this.#failures.add(failure, fatal);
    const log = cut(answer.log, this.#logCharsLeft);
    this.#logCharsLeft = Math.max(1, this.#logCharsLeft - log.length);
    const retry = jobFailure === undefined;
    this.#note({ type: "failed", atMs: performance.now(), metrics, counters, failure, retry, log });
    return jobFailure && { type: "failed", jobFailure: { ...jobFailure, ...this.#ref } };
  }

  #lost(failure: Failure): TaskEnd {
    const unmeasured = { metrics: undefined, counters: undefined, log: "" };
    this.#note({ type: "failed", atMs: performance.now(), failure, retry: true, ...unmeasured });
    const failures = this.#firstAttempt + 1;
    const jobFailure = { ...this.#ref, failure, failures, occurrences: failures };
    return { type: "failed", jobFailure: { ...jobFailure, reason: "losses" } };
  }

  #reduceInput(): RunRegion[] {
    const regions = this.#received.finish();
    const run = this.#step.runs?.[this.#sparkTask.task];
    return run === undefined ? regions : [run];
  }

  #reduceWork(regions: readonly RunRegion[]): TaskWork {
    const { output, runs } = this.#step;
    if (output.kind === "files")
      return { kind: "reduce", regions, passThrough: false, ...WRITES_FILES };
    const file = { task: this.#sparkTask.task, attempt: this.#fileNumber };
    const upload = uploadOf(output, file);
    const ownPath = join(this.#directory, `attempt-${this.#ref.attempt}.output`);
    const outputPath = upload === undefined ? sharedPathOf(output, file) : ownPath;
    const passThrough = runs !== undefined;
    return { kind: "reduce", regions, passThrough, output: output.kind, outputPath, upload };
  }

  #spec(work: TaskWork, skip = this.#failures.skip): AnyTaskSpec {
    const { label, cache, previous, partitions, boundaries } = this.#step;
    const { settings, run, slots } = this.#job.setup;
    const { task, attempt } = this.#ref;
    const { skipsLeft } = this.#failures;
    return taskSpec(
      {
        step: label.step,
        work: this.#step.work,
        cache,
        settings,
        previous,
        partitions,
        boundaries,
        run,
      },
      {
        task,
        attempt,
        fileNumber: this.#fileNumber,
        directory: this.#directory,
        fileName: `attempt-${attempt}`,
        skip,
        skipsLeft,
        processes: Math.max(
          1,
          Math.min(slots, work.kind === "map" ? this.#step.mapTasks : partitions),
        ),
      },
      work,
    );
  }

  get #ref() {
    const { phase, task } = this.#sparkTask;
    return {
      phase,
      task: taskIndex(task),
      attempt: attemptNumber(this.#firstAttempt + this.#tries),
    };
  }

  /**
   * The number in the names of the attempt's output files. It is based on Spark's task attempt id,
   * which is unique; Spark's attempt numbers restart after a fetch failure.
   */
  get #fileNumber(): number {
    return this.#sparkTask.sparkId * FILES_PER_TASK + this.#tries;
  }

  #note(note: AttemptNote): void {
    if (this.#input?.kind === "sample") return;
    this.#notes.push(note);
    this.#job.sendStatus({ type: "note", sparkTask: this.#sparkTask, note });
  }

  #sendProgress(): void {
    if (this.#input?.kind === "sample") return;
    const { slot } = this.#job;
    if (!slot.busy) return;
    const { records, bytes, spills } = slot.progress();
    const current = slot.currentRecord;
    const record = current && { ordinal: current.ordinal, elapsedMs: current.elapsedMs };
    this.#job.sendStatus({
      type: "progress",
      sparkTask: this.#sparkTask,
      progress: { records, bytes, spills, record },
    });
  }
}

function jobError({ code, message }: SheafError): TaskEnd {
  return { type: "job-error", failure: { code, message } };
}
