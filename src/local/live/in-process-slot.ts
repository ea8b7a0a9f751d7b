/**
 * A slot without a thread: it runs the attempts of a live job in the caller's thread, with the code
 * that threads use. They yield to the event loop, and those of different runs take turns.
 */

import { type Counters, zeroTaskCounters } from "../../api/results/counters.ts";
import { messageOf, SheafError } from "../../base/error.ts";
import { Pacer } from "../../base/pacer.ts";
import type { LiveJob } from "../../engine/live/live-job.ts";
import { cancelled } from "../../engine/plan/cancellation.ts";
import { CLOSE_MS_MAX } from "../../engine/slot/close-resources.ts";
import { failureOf } from "../../engine/slot/failure-of.ts";
import { loadedStep } from "../../engine/slot/loaded-step.ts";
import type { Sampler } from "../../engine/slot/sampler.ts";
import type { AttemptAnswer, SlotAnswer } from "../../engine/slot/slot-message.ts";
import { OpenResources } from "../../engine/task/open-resources.ts";
import { ProgressCells, type ProgressReading } from "../../engine/task/progress.ts";
import { isFatal } from "../../engine/task/record-failure.ts";
import type { AttemptHost } from "../../engine/task/step-code.ts";
import type { AnyTaskResult, AnyTaskSpec } from "../../engine/task/task-spec.ts";
import { fetchRun } from "../../files/commit/run-transfer.ts";
import { withOwnMemory } from "../../kernels/slot-memory.ts";
import type { PooledSlot } from "../slot-pool.ts";

/** How long a cancelled attempt may take to stop. It may await a promise of the job's for ever. */
const STOP_MS_MAX = 1000;
const WATCH_INTERVAL_MS = 200;

export interface InProcessJob {
  readonly live: LiveJob;
  readonly taskTimeoutMs: number;
  readonly sampler: Sampler;
  /** The reason against a retry: changes to the caller's values cannot be undone. */
  readonly refuseRetry: () => Promise<string | undefined>;
}

export class InProcessSlot implements PooledSlot {
  runningSpec: AnyTaskSpec | undefined;
  /** Uncaught errors belong to the caller's program. */
  readonly uncaughtFailure = undefined;
  readonly currentRecord = undefined;
  readonly #job: InProcessJob;
  readonly #resources = new OpenResources();
  readonly #progress = new ProgressCells();
  readonly #pacer = new Pacer(() => {
    if (this.#isStopped) throw cancelled();
    this.#progress.ask();
  });
  #running: Promise<unknown> | undefined;
  #watch: NodeJS.Timeout | undefined;
  #isStopped = false;

  constructor(job: InProcessJob) {
    this.#job = job;
    this.#progress.pacer = this.#pacer;
  }

  get busy(): boolean {
    return this.runningSpec !== undefined;
  }

  get lateEmits(): number {
    return this.progress().late;
  }

  get hasResources(): boolean {
    return !this.#resources.isEmpty;
  }

  progress(): ProgressReading {
    return this.#progress.read();
  }

  endAt(ordinal: number): void {
    this.#progress.endAt(ordinal);
  }

  async run(spec: AnyTaskSpec): Promise<SlotAnswer> {
    const startMs = performance.now();
    this.runningSpec = spec;
    this.#progress.reset();
    const measured: { operators?: SlotAnswer["metrics"]["operators"] } = {};
    const answering = this.#answer(spec, (operators) => Object.assign(measured, { operators }));
    this.#running = answering;
    const answer = await answering;
    // A timer may cancel the run after a long call. Two turns of the event loop include the timers.
    if (this.#pacer.isDue(Number.POSITIVE_INFINITY))
      for (let turn = 0; turn < 2; turn++) await new Pacer().pause();
    this.runningSpec = undefined;
    const unmeasured = { fetchMs: 0, gcMs: 0, writeMs: 0, memoryBytes: 0 };
    const { spills } = this.progress();
    return {
      ...answer,
      metrics: { ...unmeasured, ...measured, elapsedMs: performance.now() - startMs, spills },
    };
  }

  async close(): Promise<string | undefined> {
    this.#isStopped = true;
    this.endAt(1);
    if (this.busy) await within(STOP_MS_MAX, this.#running).catch(() => undefined);
    clearInterval(this.#watch);
    return await within(CLOSE_MS_MAX, this.#resources.close()).then(
      () => undefined,
      (error: unknown) => `Cannot close a resource() of the job: ${messageOf(error)}`,
    );
  }

  async #answer(
    spec: AnyTaskSpec,
    onOperators: Required<AttemptHost>["onOperators"],
  ): Promise<AttemptAnswer> {
    const progress = this.#progress;
    let counters: Counters["task"] = zeroTaskCounters();
    const host: AttemptHost = {
      progress,
      fetchRun: (run) => fetchRun(run, spec, () => progress.showAlive()),
      onResource: this.#resources.add,
      onOperators,
      onFailure({ task }) {
        counters = task;
      },
    };
    try {
      await this.#pacer.pause();
      const attempt = withOwnMemory(() => this.#attempt(spec, host));
      return {
        type: "succeeded",
        result: await Promise.race([attempt, this.#timeout()]),
        leftRunning: [],
      };
    } catch (thrown) {
      let failure = failureOf(thrown, this.#job.live.bundle);
      const isFinal = this.#isStopped || isFatal(thrown);
      const refusal = isFinal ? undefined : await this.#job.refuseRetry();
      const fatal = isFinal || refusal !== undefined;
      if (refusal !== undefined)
        failure = { ...failure, message: `${failure.message}\n${refusal}` };
      return { type: "failed", failure, fatal, counters, path: undefined, log: "" };
    } finally {
      clearInterval(this.#watch);
    }
  }

  async #attempt(spec: AnyTaskSpec, host: AttemptHost): Promise<AnyTaskResult> {
    const { live, sampler } = this.#job;
    const code = await loadedStep(live, live.params, spec);
    if (spec.kind === "sample")
      return { kind: "sample", boundaries: await sampler.boundaries(code, spec, host) };
    const { lastFailure, ...result } =
      spec.kind === "map" ? await code.map(spec, host) : await code.reduce(spec, host);
    return { ...result, log: "", lastSkipped: lastFailure && failureOf(lastFailure, live.bundle) };
  }

  /** Rejects if the attempt waits for too long. Nothing can interrupt a loop in this thread. */
  #timeout(): Promise<never> {
    const { taskTimeoutMs } = this.#job;
    let [last, idleMs] = ["", 0];
    return new Promise((_, reject) => {
      this.#watch = setInterval(() => {
        const now = JSON.stringify(this.progress());
        [last, idleMs] = [now, now === last ? idleMs + WATCH_INTERVAL_MS : 0];
        if (idleMs < taskTimeoutMs) return;
        this.#isStopped = true;
        const advice = "If one record may take that long, raise taskTimeoutMs.";
        reject(
          new SheafError("TASK_TIMEOUT", `No progress for ${taskTimeoutMs / 1000} s. ${advice}`),
        );
      }, WATCH_INTERVAL_MS);
    });
  }
}

async function within(limitMs: number, work: Promise<unknown> | undefined): Promise<void> {
  let timer: NodeJS.Timeout | undefined;
  const late = new Promise((_, reject) => {
    timer = setTimeout(() => reject(new Error(`it took more than ${limitMs / 1000} s.`)), limitMs);
  });
  await Promise.race([work, late]).finally(() => clearTimeout(timer));
}
