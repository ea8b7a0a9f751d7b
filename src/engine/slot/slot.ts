/**
 * A slot runs one attempt at a time in a worker thread, and watches it. If the thread dies or makes
 * no progress for too long, the attempt has failed, and the slot starts a new thread. It also does
 * so where `thread-history.ts` requires it.
 */

import type { Worker } from "node:worker_threads";
import { type Counters, zeroTaskCounters } from "../../api/results/counters.ts";
import { type Failure, failureInWords } from "../../api/results/failure.ts";
import { assert } from "../../base/assert.ts";
import { noteUsedPaths } from "../../base/used-paths.ts";
import { ProgressCells, type ProgressReading } from "../task/progress.ts";
import type { AnyTaskSpec, RecordShare } from "../task/task-spec.ts";
import { closeResourcesIn } from "./close-resources.ts";
import { outOfMemoryWords } from "./heap-limit.ts";
import type {
  AttemptAnswer,
  MeasuredInThread,
  SlotAnswer,
  SlotJob,
  SlotReport,
  SlotRequest,
  ThreadReport,
} from "./slot-message.ts";
import { type SlotOptions, startThread } from "./start-thread.ts";
import { ThreadHistory } from "./thread-history.ts";
import { valueBroker } from "./value-broker.ts";

/** How often progress is checked. A timeout is detected at most this much too late. */
const WATCH_INTERVAL_MS = 200;
/** The details for a thread that ended without a report. Its console output is lost. */
const NO_DETAILS: DeathDetails = { fatal: false, blamesRecord: true, log: "", measured: undefined };

/** Details about an attempt whose thread has died. */
interface DeathDetails {
  readonly fatal: boolean;
  readonly blamesRecord: boolean;
  readonly log: string;
  readonly measured: MeasuredInThread | undefined;
}

export type { SlotJob };

/** The record, or group, that a running attempt is processing. */
export interface CurrentRecord {
  readonly spec: AnyTaskSpec;
  readonly ordinal: number;
  /** How long the attempt has made no progress. */
  readonly elapsedMs: number;
}

export class Slot {
  readonly #options: SlotOptions;
  /**
   * The progress of the current thread. Each thread has its own, because a terminated one may run
   * on for a moment.
   */
  #progress = new ProgressCells();
  #worker: Worker | undefined;
  #job: SlotJob | undefined;
  #finish: ((answer: SlotAnswer) => void) | undefined;
  /** When the attempt was requested. */
  #startMs = 0;
  #watch: NodeJS.Timeout | undefined;
  /** The latest progress of the attempt, as text for comparison. */
  #lastProgress = "";
  /** When the progress last changed. */
  #lastProgressMs = 0;
  #spec: AnyTaskSpec | undefined;
  /** If a split was divided among map tasks: the number of records before this task's range. */
  #recordsBefore = 0;
  #uncaughtFailure: Failure | undefined;
  #lateEmitsBefore = 0;
  /** Whether the job has opened a resource in the current thread. */
  #hasResources = false;
  #history = new ThreadHistory();
  /** The end of a thread that was replaced, and closes its resources. */
  #retiring: Promise<unknown> | undefined;

  constructor(options: SlotOptions) {
    this.#options = options;
    this.#start();
  }

  get busy(): boolean {
    return this.#finish !== undefined;
  }

  /** The attempt that runs. */
  get runningSpec(): AnyTaskSpec | undefined {
    return this.busy ? this.#spec : undefined;
  }

  /**
   * Why the thread died while no attempt ran. An earlier attempt had left something running that
   * failed.
   */
  get uncaughtFailure(): Failure | undefined {
    return this.#uncaughtFailure;
  }

  /** How often `emit` was called after the end of an attempt. */
  get lateEmits(): number {
    return this.#lateEmitsBefore + this.#progress.read().late;
  }

  expect(bundle: SlotJob["bundle"]): void {
    this.#post({ type: "expect", bundle: { ...bundle, map: "" } });
  }

  /** Sets the slot's job. The thread loads it at once. */
  load(job: SlotJob): void {
    this.#job = job;
    this.#postJob(job);
  }

  /** Runs one attempt. It never rejects, because a failure is an answer, too. */
  async run(spec: AnyTaskSpec): Promise<SlotAnswer> {
    assert(!this.busy, "a slot runs one attempt at a time");
    assert(this.#job !== undefined, "a slot loads its job before it runs tasks");
    if (!this.#history.allows(spec)) this.#retiring = this.close();
    const retiring = this.#hasResources ? this.#retiring : undefined;
    if (this.#worker === undefined) this.#start();
    if (spec.work !== this.#spec?.work) valueBroker.release(this);
    this.#history.add(spec);
    this.#progress.reset();
    const { start, end } = shareOf(spec);
    this.endAt(end);
    this.#recordsBefore = start;
    const answered = new Promise<SlotAnswer>((resolve) => {
      this.#finish = resolve;
    });
    const begin = () => this.#post({ type: "run", spec, sharesValues: valueBroker.isWorthwhile });
    // A resource may allow only one user at a time.
    if (retiring === undefined) begin();
    else void retiring.then(begin);
    this.#spec = spec;
    this.#lastProgress = "";
    this.#startMs = performance.now();
    this.#lastProgressMs = this.#startMs;
    // The timer keeps running between attempts, because many attempts take less time than starting
    // and stopping a timer.
    this.#watch ??= setInterval(() => this.#checkProgress(), WATCH_INTERVAL_MS);
    const answer = await answered;
    this.#finish = undefined;
    if (answer.type === "failed") valueBroker.release(this);
    this.#history.isTainted ||= answer.type === "failed";
    return answer;
  }

  progress(): ProgressReading {
    const reading = this.#progress.read();
    return { ...reading, records: Math.max(0, reading.records - this.#recordsBefore) };
  }

  /**
   * Makes the running map attempt end before this record. Other attempts process the rest of the
   * split.
   */
  endAt(ordinal: number): void {
    this.#progress.endAt(ordinal);
  }

  /** Undefined if no attempt runs, or if it has not started its first record. */
  get currentRecord(): CurrentRecord | undefined {
    const { ordinal } = this.#progress.read();
    if (!this.busy || ordinal < 0) return undefined;
    return { spec: this.#spec!, ordinal, elapsedMs: performance.now() - this.#lastProgressMs };
  }

  get hasResources(): boolean {
    return this.#hasResources;
  }

  /**
   * Ends the thread, at once unless it has resources to close. A running attempt gets no answer.
   * Resolves with a warning if closing has failed.
   */
  async close(): Promise<string | undefined> {
    const [worker, retiring] = [this.#worker, this.#retiring];
    const closed = this.closeResources();
    this.#leaveThread();
    const warning = this.#hasResources ? await closed : undefined;
    await Promise.all([worker?.terminate(), retiring]);
    return warning;
  }

  /** As `close`, but does not wait for the end of the thread, which may be blocked in a call. */
  async closeResources(): Promise<string | undefined> {
    const worker = this.#worker;
    if (worker === undefined || !this.#hasResources) return undefined;
    this.#leaveThread();
    // A busy thread reads no messages, so its attempt must stop at the next record.
    this.endAt(1);
    const warning = await closeResourcesIn(worker);
    void worker.terminate();
    return warning;
  }

  #leaveThread(): void {
    this.#endWatch();
    this.#worker = undefined;
    valueBroker.release(this);
  }

  #post(request: SlotRequest): void {
    this.#worker?.postMessage(request);
  }

  #postJob(job: SlotJob): void {
    this.#post({ ...job, type: "load" });
  }

  #start(): void {
    this.#lateEmitsBefore = this.lateEmits;
    const { worker, progress } = startThread(this.#options);
    valueBroker.count(worker);
    this.#progress = progress;
    this.#history = new ThreadHistory();
    this.#hasResources = false;
    worker.on("message", (report: SlotReport | ThreadReport) => {
      // A terminated thread may still send a message. It must not be mistaken for a message from
      // the new thread.
      if (this.#worker !== worker || report.type === "started") return;
      if (report.type === "resource-opened" || report.type === "resources-closed") {
        this.#hasResources = report.type === "resource-opened";
        return;
      }
      if ("key" in report) return valueBroker.handle(this, report, worker);
      if (report.type === "tainted") {
        this.#history.isTainted = true;
        return;
      }
      if (report.type === "uses") return noteUsedPaths(report.use, () => report.paths);
      if (report.type === "died") return this.#died(worker, report.failure, report);
      const { measured, ...answer } = report;
      this.#answer(answer, measured);
    });
    worker.on("error", (error: NodeJS.ErrnoException) => {
      const outOfMemory = error.code === "ERR_WORKER_OUT_OF_MEMORY";
      const reason = outOfMemory
        ? outOfMemoryWords(this.#options.heapMiB)
        : `The thread died: ${error.message}`;
      this.#died(worker, failureInWords("failed", "THREAD_DIED", reason));
    });
    worker.on("exit", (code) =>
      this.#died(
        worker,
        failureInWords("failed", "THREAD_DIED", `The thread ended with code ${code}.`),
      ),
    );
    this.#worker = worker;
    if (this.#job !== undefined) this.#postJob(this.#job);
  }

  #died(worker: Worker, failure: Failure, details = NO_DETAILS): void {
    if (this.#worker !== worker) return;
    this.#worker = undefined;
    // The thread may still be shutting down.
    void worker.terminate();
    this.#fail(failure, details);
  }

  #answer(answer: AttemptAnswer, measured: MeasuredInThread): void {
    const elapsedMs = performance.now() - this.#startMs;
    this.#finish?.({ metrics: { elapsedMs, ...measured }, ...answer });
  }

  /** Fails the attempt if it has made no progress for too long. */
  #checkProgress(): void {
    if (!this.busy) return this.#endWatch();
    const { taskTimeoutMs } = this.#job!;
    this.#progress.ask();
    const { ordinal, steps, bytes } = this.#progress.read();
    const now = `${ordinal} ${steps} ${bytes}`;
    if (now !== this.#lastProgress) {
      this.#lastProgress = now;
      this.#lastProgressMs = performance.now();
      return;
    }
    if (performance.now() - this.#lastProgressMs < taskTimeoutMs) return;
    const seconds = taskTimeoutMs / 1000;
    const worker = this.#worker;
    this.#worker = undefined;
    void worker?.terminate();
    this.#fail(
      failureInWords(
        "failed",
        "TASK_TIMEOUT",
        `No progress for ${seconds} s: the job's code loops or waits forever. If one record may ` +
          "take that long, raise --task-timeout.",
      ),
    );
  }

  #endWatch(): void {
    clearInterval(this.#watch);
    this.#watch = undefined;
  }

  /** The running attempt has failed together with its thread. */
  #fail(failure: Failure, { fatal, blamesRecord, log, measured } = NO_DETAILS): void {
    if (this.#finish === undefined) {
      // No attempt runs, so an exit is harmless. An error means that something the job started has
      // failed.
      if (failure.code !== "THREAD_DIED") this.#uncaughtFailure ??= failure;
      return;
    }
    const { ordinal, spills } = this.#progress.read();
    // Only the ordinal is known here. The record itself is looked up when the failure is shown.
    const hasNoRecord = !blamesRecord || ordinal < 0;
    const record = hasNoRecord ? undefined : { ordinal, file: "", offset: 0, excerpt: "" };
    this.#answer(
      {
        type: "failed",
        failure: { ...failure, record },
        fatal,
        path: undefined,
        log,
        counters: this.#countersSoFar(),
      },
      measured ?? { fetchMs: 0, gcMs: 0, writeMs: 0, memoryBytes: 0, spills },
    );
  }

  /** The counters that can be derived from the thread's last reported progress. */
  #countersSoFar(): Counters["task"] {
    const { records, bytes } = this.progress();
    const isMap = this.#spec?.kind === "map";
    return {
      ...zeroTaskCounters(),
      ...(isMap
        ? { MAP_INPUT_RECORDS: records, MAP_INPUT_BYTES: bytes }
        : { REDUCE_INPUT_GROUPS: records, REDUCE_SHUFFLE_BYTES: bytes }),
    };
  }
}

function shareOf(spec: AnyTaskSpec): RecordShare {
  const all = { start: 0, end: Number.POSITIVE_INFINITY };
  return spec.kind === "map" ? (spec.share ?? all) : all;
}
