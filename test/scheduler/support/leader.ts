/**
 * A leader without a network. Its workers are always alive, and its plans are applied at once.
 */

import type { WorkerId, WorkerName } from "../../../src/base/ids.ts";
import { apply } from "../../../src/engine/scheduler/apply.ts";
import type {
  AssignTask,
  AttemptRef,
  Command,
  KillAttempt,
} from "../../../src/engine/scheduler/command.ts";
import type { Effect } from "../../../src/engine/scheduler/effect.ts";
import { AttemptClock } from "../../../src/engine/scheduler/liveness/attempt-clock.ts";
import type { Liveness } from "../../../src/engine/scheduler/liveness/liveness.ts";
import { PlanMemory } from "../../../src/engine/scheduler/plan/memory.ts";
import { plan } from "../../../src/engine/scheduler/plan.ts";
import {
  type AttemptState,
  attemptOf,
  emptyState,
  type SchedulerState,
} from "../../../src/engine/scheduler/state.ts";

export class Leader {
  readonly state: SchedulerState;
  readonly clock: AttemptClock;
  readonly memory = new PlanMemory();
  readonly excluded = new Set<WorkerName>();
  regionShares: Liveness["regionShares"];
  /** The bytes of an attempt's input. Unknown unless a test sets this. */
  sizeOf: (attempt: AttemptState) => number = () => 0;
  /** How many attempts may wait for each slot of a full worker. */
  waitingPerSlot = 0;
  nowMs = 0;

  constructor(...commands: Command[]) {
    this.state = emptyState();
    this.clock = new AttemptClock(this.state, (attempt) => this.sizeOf(attempt));
    this.do(...commands);
  }

  do(...commands: Command[]): Effect[] {
    return commands.flatMap((command) => {
      const effects = apply(this.state, command);
      for (const effect of effects) {
        this.clock.applied(effect, this.nowMs);
        if (effect.type === "attempt-ended") this.memory.ended(effect, this.state, this.nowMs);
      }
      return [...effects];
    });
  }

  /**
   * The commands of the next plan. Each worker has the slots that its attempts leave free, and
   * places to wait.
   */
  plan(): (AssignTask | KillAttempt)[] {
    const free = new Map<WorkerId, number>();
    for (const { id, slots, running } of this.state.workers.live.values()) {
      const places = running.size < slots ? slots : slots * (1 + this.waitingPerSlot);
      if (running.size < places) free.set(id, places - running.size);
    }
    const { excluded, clock: speeds, regionShares, memory } = this;
    const liveness = { free, excluded, isReady: undefined, speeds, regionShares, memory };
    return plan(this.state, liveness, this.nowMs);
  }

  /** Applies the next plan, and returns it in short form: `map 3 on b`, `kill reduce 0`. */
  step(): string[] {
    const commands = this.plan();
    this.do(...commands);
    return commands.map((command) => {
      const { phase, task } = command;
      if (command.type === "kill-attempt") return `kill ${phase} ${task}`;
      return `${command.backup ? "backup of " : ""}${phase} ${task} on ${command.worker}`;
    });
  }

  pass(ms: number): void {
    this.nowMs += ms;
  }

  progress(ref: AttemptRef, share: number): void {
    this.clock.progressed(attemptOf(this.state, ref)!, share, this.nowMs);
  }
}
