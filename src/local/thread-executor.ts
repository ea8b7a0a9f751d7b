/**
 * Runs the steps of a job on the threads of this machine. Steps that are given at the same time
 * share the slots. Each has a folder for its intermediate files.
 */

import { join } from "node:path";
import { cancelled, unlessCancelled } from "../engine/plan/cancellation.ts";
import type { Executor, StepOutcome, StepPlan } from "../engine/plan/executor.ts";
import { makeFolder, removeSoon } from "../files/commit/folders.ts";
import { shownDifferences } from "./audit/audit-step.ts";
import { LocalScheduler } from "./local-scheduler.ts";
import { LocalStep, type ThreadExecutorOptions } from "./local-step.ts";
import { PromisedRuns } from "./promised-runs.ts";

const STALE =
  "The first result of such a task may come from the cache, and the output has that result. If its " +
  "functions read a file or a server, name that with dependsOn(), or run again with --recompute.";

export class ThreadExecutor implements Executor {
  readonly isLocal = true;
  readonly takesKeyRanges = true;
  readonly #options: ThreadExecutorOptions;
  readonly #scheduler: LocalScheduler;
  readonly #running = new Set<LocalStep>();
  readonly #promised = new PromisedRuns((planIn) => this.#runAgain(planIn));
  #stepsRun = 0;
  #hasStopped = false;
  /** In a run with an audit, the step that was given last. */
  #last: Promise<unknown> = Promise.resolve();

  constructor(options: ThreadExecutorOptions) {
    this.#options = options;
    this.#scheduler = new LocalScheduler(options.pool);
  }

  runStep(stepPlan: StepPlan): Promise<StepOutcome> {
    if (this.#options.audit === undefined) return this.#run(stepPlan);
    // An audit takes all slots, so steps run one after the other.
    const outcome = this.#last.then(() => this.#run(stepPlan));
    this.#last = outcome.catch(() => undefined);
    return outcome;
  }

  afterSteps(): void {
    this.#options.pool.closeAhead();
  }

  async #run(stepPlan: StepPlan): Promise<StepOutcome> {
    const options = this.#options;
    try {
      const directory = this.#newFolder();
      // An audit runs tasks again, and compares their files.
      if (stepPlan.cache !== undefined && options.audit === undefined) {
        const { cachedStep } = await import("./cached-step.ts");
        const outcome = await cachedStep(stepPlan, directory, options, this.#promised);
        this.#throwIfStopped();
        if (outcome !== undefined) return outcome;
        await this.#promised.provideFor(stepPlan);
      }
      const outcome = await this.#runTasks(stepPlan, directory, options);
      // The map outputs are no longer needed. A long pipeline must not accumulate them.
      removeSoon(directory);
      return outcome;
    } catch (error) {
      this.#stop();
      throw error;
    }
  }

  async #runAgain(planIn: (folder: string) => StepPlan): Promise<[StepPlan, StepOutcome]> {
    const plan = planIn(this.#newFolder());
    const step = plan.label.step + 1;
    this.#options.warn(
      `A result of step ${step} is missing or damaged in the cache. It runs again.`,
    );
    const silent = { ...this.#options, onEvent: () => undefined, recorder: undefined };
    return [plan, await this.#runTasks(plan, this.#newFolder(), silent)];
  }

  async #runTasks(plan: StepPlan, directory: string, options: ThreadExecutorOptions) {
    const { signal, failedTasks } = options;
    this.#throwIfStopped();
    const run = new LocalStep(options, this.#scheduler, plan, directory);
    this.#running.add(run);
    // All steps share this listener: the same function is added only once.
    signal?.addEventListener("abort", this.#stop);
    try {
      const outcome = await run.result();
      await this.#audit(run);
      failedTasks?.endStep();
      return outcome;
    } finally {
      this.#running.delete(run);
      if (this.#running.size === 0) signal?.removeEventListener("abort", this.#stop);
    }
  }

  #newFolder(): string {
    this.#throwIfStopped();
    const directory = join(this.#options.workDirectory, `step-${this.#stepsRun++}`);
    makeFolder(directory);
    return directory;
  }

  #throwIfStopped(): void {
    if (this.#hasStopped || this.#options.signal?.aborted === true) throw cancelled();
  }

  readonly #stop = (): void => {
    this.#hasStopped = true;
    this.#scheduler.halt();
    for (const step of this.#running) step.cancel();
  };

  async #audit(run: LocalStep): Promise<void> {
    const { audit, onAudit, signal, warn } = this.#options;
    if (audit === undefined) return;
    const result = await unlessCancelled(run.audit(audit), signal);
    for (const message of shownDifferences(result)) warn(message);
    if (result.differences.length > 0 && this.#options.settings.cache !== undefined) warn(STALE);
    onAudit?.(result);
  }
}
