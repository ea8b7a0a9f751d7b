/**
 * Runs the tasks of a job on Spark. This process plans the job and commits its output, as in a
 * local run. One Spark application serves all steps. docs/internals/spark.md has the design.
 *
 *     this client ─socket─ Spark's driver ─Spark─ Python worker ─socket─ task runner ─ slot
 *          ▲                                                                  │
 *          └──────────────────── progress, for displays ──────────────────────┘
 *
 * The folders: `client/` is this side, `task/` has the parts of the task runner (a Node process
 * that runs tasks in a thread, its *slot*), and `python/` has the code that runs inside Spark.
 */

import { setMaxListeners } from "node:events";
import { packParams } from "../api/packed-params.ts";
import { messageOf } from "../base/error.ts";
import { settingsIn } from "../base/settings.ts";
import type { JobBundle } from "../engine/bundle/job-bundle.ts";
import { packBundle } from "../engine/bundle/packed-bundle.ts";
import { unlessCancelled } from "../engine/plan/cancellation.ts";
import type { StepOutcome, StepPlan } from "../engine/plan/executor.ts";
import { storeEnvironment } from "../files/stores/remote-stores.ts";
import { labelKey } from "../history/step-graph.ts";
import type { RemoteEngine, RemoteRun } from "../local/remote-engine.ts";
import { canSendOwnNode } from "./client/archive.ts";
import { DriverError, type DriverLink, type SparkApplication } from "./client/driver-link.ts";
import { ExecutorSlots } from "./client/executor-slots.ts";
import { fewPartitionsWarning, optionsFor } from "./client/scale.ts";
import type { SparkDriver } from "./client/spark-driver.ts";
import { notStarted } from "./client/spark-errors.ts";
import { type SparkRun, SparkStep } from "./client/spark-step.ts";
import { StatusServer } from "./client/status-server.ts";
import type { StatusAddress } from "./messages.ts";

const MIB = 1024 * 1024;
/** With less input, the start of Spark is a large share of the run. */
const SHORT_RUN_BYTES_MAX = 16 * 1024 * MIB;
/**
 * The memory for Node, the job's objects and the Python worker, in addition to a task's buffers.
 */
const SLOT_OVERHEAD_MIB = 512;
/** The variables that say where S3 is. They are not secret, and executors need the same values. */
const S3_LOCATION_VARIABLE = /^(AWS_(ENDPOINT_URL(_S3)?|(DEFAULT_)?REGION)$|SHEAF_S3_)/;

export interface SparkEngineOptions {
  /** Starts Spark's driver, or connects to it. `isShort` says that the input is small. */
  readonly openDriver: (isShort: boolean) => SparkDriver;
  /** See `RemoteEngine.bundle`. */
  readonly bundle: JobBundle | undefined;
  /** The variables of `--env`. */
  readonly environment: Readonly<Record<string, string>>;
  readonly memoryBytes: number;
  readonly onStarted: (application: SparkApplication) => void;
}

export class SparkEngine implements RemoteEngine {
  readonly bundle: JobBundle | undefined;
  readonly #options: SparkEngineOptions;
  readonly #status = new StatusServer({
    received: (message) => this.#steps.get(labelKey(message.sparkTask.label))?.received(message),
    warned: (message) => this.#run?.warn(message),
    runnerEnded: (id) => {
      for (const step of this.#steps.values()) step.runnerEnded(id);
      this.#run?.slots.release(id);
    },
  });
  #driver: SparkDriver | undefined;
  #starting: Promise<[DriverLink, SparkApplication]> | undefined;
  #address: StatusAddress | undefined;
  #run: SparkRun | undefined;
  /** The running steps, by `labelKey`. */
  readonly #steps = new Map<string, SparkStep>();
  /** Cancels the other steps when one has failed. */
  readonly #failed = new AbortController();

  constructor(options: SparkEngineOptions) {
    this.#options = options;
    this.bundle = options.bundle;
  }

  /** Starts Spark now. Without this call, it starts after the checks of input and output. */
  startEarly(): void {
    this.#starting = this.#startSpark(false);
    this.#starting.catch(() => undefined);
  }

  async start(run: RemoteRun): ReturnType<RemoteEngine["start"]> {
    const { bundle, options, inputBytes, signal, warn } = run;
    // A dataset chooses the partitions of each step by its input.
    const warning = run.isDataset ? undefined : fewPartitionsWarning(options, inputBytes);
    if (warning !== undefined) warn(warning);
    const stores = await storeEnvironment(run.locations, process.env);
    const starting = this.#starting ?? this.#startSpark(inputBytes < SHORT_RUN_BYTES_MAX);
    const [link, application] = await unlessCancelled(starting, signal);
    const { executorSlots } = application;
    const slots = new ExecutorSlots(executorSlots);
    const stepsSignal = AbortSignal.any([signal, this.#failed.signal]);
    setMaxListeners(0, stepsSignal);
    this.#run = { ...run, link, slots, signal: stepsSignal };
    this.#options.onStarted(application);
    run.recorder?.runsAs(application.application);
    this.#address = await this.#listen(application, warn);
    const defaults = Object.entries(process.env).filter(([name]) =>
      S3_LOCATION_VARIABLE.test(name),
    );
    link.sendJob({
      run: run.run,
      bundle: packBundle(bundle).bytes,
      params: packParams(options.params),
      environment: { ...stores, ...this.#options.environment },
      defaults: Object.fromEntries(defaults) as Record<string, string>,
      settings: settingsIn(options),
      executorSlots,
      slots: application.slots,
      status: this.#address,
    });
    run.recorder?.setNextWorkers(slots.workers);
    return { executor: this, options: optionsFor(options, inputBytes, application.slots) };
  }

  async runStep(plan: StepPlan): Promise<StepOutcome> {
    const run = this.#run!;
    const key = labelKey(plan.label);
    try {
      const step = new SparkStep(run, plan);
      this.#steps.set(key, step);
      const outcome = await step.result();
      run.failedTasks?.endStep();
      const isUnreached = !this.#status.wasReached && plan.splits.length + plan.partitions > 0;
      if (this.#address !== undefined && isUnreached) run.warn(unreached(this.#address));
      return outcome;
    } catch (error) {
      this.#failed.abort();
      throw error;
    } finally {
      this.#steps.delete(key);
    }
  }

  async close(): Promise<void> {
    const driver = this.#driver;
    this.#driver = undefined;
    if (this.#run?.isDataset === true) {
      // A task that still runs must not start again in a runner that has closed its thread.
      if (this.#failed.signal.aborted) this.#run.link.end();
      await this.#status.endJob();
    }
    this.#status.close();
    await driver?.close(this.#run !== undefined);
  }

  async #startSpark(isShort: boolean): Promise<[DriverLink, SparkApplication]> {
    const { openDriver, memoryBytes } = this.#options;
    const driver = openDriver(isShort);
    this.#driver = driver;
    const link = await driver.link;
    const slotMiB = Math.ceil(memoryBytes / MIB) + SLOT_OVERHEAD_MIB;
    const node = { path: process.execPath, canBeSent: canSendOwnNode() };
    try {
      return [link, await link.start({ slotMiB, node })];
    } catch (error) {
      if (!(error instanceof DriverError)) throw error;
      throw notStarted(`${driver.printed()}\n${error.message}`);
    }
  }

  async #listen(
    { host, bindAddress, port }: SparkApplication,
    warn: (message: string) => void,
  ): Promise<StatusAddress | undefined> {
    if (port === "off") return undefined;
    try {
      return await this.#status.listen(host, bindAddress, Number(port));
    } catch (error) {
      warn(`Cannot listen on port ${port} (spark.sheaf.port): ${messageOf(error)}. ${ONLY_ENDED}`);
      return undefined;
    }
  }
}

const ONLY_ENDED = "So tasks are shown only when they have ended. The output is not affected.";

function unreached({ host, port }: StatusAddress): string {
  return (
    `The executors cannot reach ${host}:${port}. ${ONLY_ENDED} Name a port that they can reach ` +
    'with --conf spark.sheaf.port=N, or "off".'
  );
}
