/**
 * Runs the steps of a job on the threads of this machine, one after the other. Each has a folder
 * for its intermediate files.
 */

import { rmSync } from "node:fs";
import { join } from "node:path";
import { unlessCancelled } from "../engine/plan/cancellation.ts";
import type { Executor, StepOutcome, StepPlan } from "../engine/plan/executor.ts";
import { makeFolder } from "../files/commit/folders.ts";
import { shownDifferences } from "./audit/audit-step.ts";
import { LocalStep, type ThreadExecutorOptions } from "./local-step.ts";

export class ThreadExecutor implements Executor {
  readonly isLocal = true;
  readonly #options: ThreadExecutorOptions;
  #stepsRun = 0;

  constructor(options: ThreadExecutorOptions) {
    this.#options = options;
  }

  async runStep(stepPlan: StepPlan): Promise<StepOutcome> {
    const directory = join(this.#options.workDirectory, `step-${this.#stepsRun++}`);
    makeFolder(directory);
    const run = new LocalStep(this.#options, stepPlan, directory);
    const outcome = await run.result();
    await this.#audit(run);
    this.#options.failedTasks?.endStep();
    // The map outputs are no longer needed. A long pipeline must not accumulate them.
    rmSync(directory, { recursive: true, force: true });
    return outcome;
  }

  async #audit(run: LocalStep): Promise<void> {
    const { audit, onAudit, signal, warn } = this.#options;
    if (audit === undefined) return;
    const result = await unlessCancelled(run.audit(audit), signal);
    for (const message of shownDifferences(result)) warn(message);
    onAudit?.(result);
  }
}
