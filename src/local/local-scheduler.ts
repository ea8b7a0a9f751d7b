/**
 * Shares the slots of this machine among the steps that run at the same time. All of them are jobs
 * in one state of the scheduler.
 *
 * What always holds: its timer runs only while a step does.
 */

import { assert } from "../base/assert.ts";
import type { JobId } from "../base/ids.ts";
import type { StepPlan } from "../engine/plan/executor.ts";
import { apply } from "../engine/scheduler/apply.ts";
import type { AssignTask, Command } from "../engine/scheduler/command.ts";
import type { Liveness } from "../engine/scheduler/liveness/liveness.ts";
import { PlanMemory } from "../engine/scheduler/plan/memory.ts";
import { plan } from "../engine/scheduler/plan.ts";
import { emptyState, type JobState } from "../engine/scheduler/state.ts";
import type { SlotAnswer } from "../engine/slot/slot-message.ts";
import type { AnyTaskSpec } from "../engine/task/task-spec.ts";
import type { SlotPool } from "./slot-pool.ts";
import { HERE, submitStep } from "./submit-step.ts";

/** How often progress is reported while tasks run. */
const TICK_INTERVAL_MS = 100;

/** What the scheduler needs of a running step. */
export interface ScheduledStep {
  /** False while it waits for its sample. */
  readonly isReady: boolean;
  /** Starts an attempt on a free slot. */
  launch(command: AssignTask): void;
  /** Called regularly. */
  tick(): void;
}

export class LocalScheduler {
  readonly #pool: SlotPool;
  readonly #state = emptyState();
  readonly #memory = new PlanMemory();
  readonly #steps = new Map<JobId, ScheduledStep>();
  /** Each starts a sample. They come before tasks, because a whole step waits for each. */
  readonly #samples: (() => void)[] = [];
  #ticker: NodeJS.Timeout | undefined;
  #isHalted = false;

  constructor(pool: SlotPool) {
    this.#pool = pool;
  }

  /** Adds a step, which stays until `remove`. */
  submit(stepPlan: StepPlan, attemptsMax: number, step: ScheduledStep): JobState {
    const job = submitStep(this.#state, stepPlan, { slots: this.#pool.size, attemptsMax });
    assert(!this.#steps.has(job.id), "steps that run at the same time have different labels");
    this.#steps.set(job.id, step);
    this.#ticker ??= setInterval(() => {
      for (const each of this.#steps.values()) each.tick();
    }, TICK_INTERVAL_MS);
    return job;
  }

  /** Removes a step. If it has not ended, it is cancelled. */
  remove({ id }: JobState): void {
    this.apply({ type: "forget-job", job: id });
    this.#steps.delete(id);
    if (this.#steps.size > 0) return;
    clearInterval(this.#ticker);
    this.#ticker = undefined;
  }

  apply(command: Command): void {
    apply(this.#state, command);
  }

  /** A step has failed, so nothing starts any more. */
  halt(): void {
    this.#isHalted = true;
  }

  /** Runs an attempt of a sample as soon as a slot is free. */
  async sample(spec: AnyTaskSpec): Promise<SlotAnswer> {
    return await new Promise<SlotAnswer>((resolve) => {
      this.#samples.push(() => resolve(this.#pool.run(spec).answer));
      this.assign();
    });
  }

  /** Gives work to the free slots. */
  assign(): void {
    if (this.#isHalted) return;
    while (this.#samples.length > 0 && this.#pool.free > 0) this.#samples.shift()!();
    for (const command of plan(this.#state, this.#liveness(), performance.now())) {
      assert(command.type === "assign-task", "a local run never kills an attempt for another one");
      this.apply(command);
      this.#steps.get(command.job)!.launch(command);
    }
  }

  #liveness(): Liveness {
    return {
      free: new Map([[HERE, this.#pool.free]]),
      excluded: new Set(),
      isReady: (job) => this.#steps.get(job)!.isReady,
      speeds: undefined,
      regionShares: undefined,
      memory: this.#memory,
    };
  }
}
