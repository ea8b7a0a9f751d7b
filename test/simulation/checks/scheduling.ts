/**
 * Checks jobs, tasks and attempts after each command, in the order of the log. It applies the
 * commands to a state of its own, and looks at what each has changed. That all masters have the
 * same state is checked by their snapshots (consensus.ts).
 */

import { applyCommand } from "../../../src/cluster/master/state/apply-command.ts";
import type { ClusterCommand } from "../../../src/cluster/master/state/cluster-command.ts";
import type { ClusterEffect } from "../../../src/cluster/master/state/cluster-effect.ts";
import {
  type ClusterState,
  emptyClusterState,
  stepJobId,
} from "../../../src/cluster/master/state/cluster-state.ts";
import { decodeCommand } from "../../../src/cluster/master/state/command-codec.ts";
import type { FailAttempt } from "../../../src/engine/scheduler/command.ts";
import type {
  AttemptState,
  AttemptStatus,
  JobState,
  Phase,
  TaskState,
} from "../../../src/engine/scheduler/state.ts";
import { winnerOf } from "../../../src/engine/scheduler/state.ts";
import { checkInvariants } from "../../scheduler/support/invariants.ts";
import { kept } from "../../support/kept.ts";
import type { World } from "../world/world.ts";
import type { Ledger } from "./ledger.ts";

/**
 * The states that a task may have had before. Completed maps become idle again when their worker is
 * lost.
 */
const TASK_BEFORE: Readonly<Record<TaskState["state"], readonly TaskState["state"][]>> = {
  idle: ["idle", "in-progress", "completed"],
  "in-progress": ["idle", "in-progress"],
  completed: ["in-progress", "completed"],
};
/**
 * The whole state is checked once in this many commands. What a command touches is always checked.
 */
const FULL_CHECK_EVERY = 16;

/** A task as it was after the command before. */
interface KnownTask {
  state: TaskState["state"];
  /** By their numbers. */
  readonly attempts: AttemptStatus[];
}

export class SchedulingCheck {
  readonly state: ClusterState = emptyClusterState();
  readonly #world: World;
  readonly #ledger: Ledger;
  readonly #known = new Map<JobState["id"], Record<Phase, Map<number, KnownTask>>>();
  readonly #ended = new Map<string, string>();
  readonly #begun = new Set<string>();
  #commands = 0;

  constructor(world: World, ledger: Ledger) {
    this.#world = world;
    this.#ledger = ledger;
  }

  /** The next command of the log. */
  committed(bytes: Uint8Array): void {
    const command = decodeCommand(bytes);
    if (command.type === "fail-attempt") this.#fails(command);
    const effects = applyCommand(this.state, command);
    this.#commands++;
    this.#sawCommand(command, effects);
    for (const effect of effects) this.#looksAt(effect);
    for (const job of this.state.scheduler.active.values()) this.#steps(job);
    this.#jobsStayEnded();
    if (this.#commands % FULL_CHECK_EVERY === 0) checkInvariants(this.state.scheduler);
  }

  #looksAt(effect: ClusterEffect): void {
    const { sometimes } = this.#world;
    switch (effect.type) {
      case "task-completed":
        return this.#wins(effect.winner);
      case "worker-lost":
        if (effect.how === "lost") sometimes.saw("worker given up");
        this.#sawFilesKept(effect.worker.id);
        return this.#ledger.givesUp(effect.worker.id);
      case "step-begun": {
        const id = stepJobId(this.state.jobs.get(effect.job)!, effect.label);
        this.#world.expect(!this.#begun.has(id), () => `The step ${id} runs again.`);
        this.#begun.add(id);
        const { running } = this.state.jobs.get(effect.job)!;
        if (running.length > 1) sometimes.saw("steps at the same time");
        return;
      }
      case "attempt-assigned":
        if (effect.attempt.backup) sometimes.saw("backup made");
        this.#sawWaiting(effect.attempt);
        return this.#sawPlace(effect.attempt);
      case "attempt-ended":
        if (effect.why === "lost-race") sometimes.saw("attempt lost a race");
        if (effect.why === "preempted") sometimes.saw("attempt preempted");
        if (effect.attempt.state === "failed") sometimes.saw("attempt failed by its code");
        return;
      case "map-output-lost":
        return sometimes.saw("map output lost");
    }
  }

  #sawFilesKept(lost: string): void {
    for (const { map, reduce } of this.state.scheduler.active.values()) {
      const hasFiles = map.tasks.some((task) => winnerOf(task)?.worker === lost);
      if (reduce.count === 0 && hasFiles) this.#world.sometimes.saw("files of a lost worker kept");
    }
  }

  #sawWaiting({ worker }: AttemptState): void {
    const { slots, running } = this.state.scheduler.workers.live.get(worker)!;
    if (running.size > slots) this.#world.sometimes.saw("map assigned beyond the slots");
  }

  #sawPlace({ job, phase, task, worker }: AttemptState): void {
    const { jobs, workers } = this.state.scheduler;
    const near = jobs.get(job)!.mapHosts.filter(({ tasks }) => tasks.includes(task));
    if (phase !== "map" || near.length === 0) return;
    const host = workers.live.get(worker)?.host;
    const isNear = near.some(({ label }) => label === host);
    this.#world.sometimes.saw(isNear ? "map near its input" : "map far from its input");
  }

  /**
   * An attempt that has succeeded on its worker may not be declared lost only because nobody has
   * received its report.
   */
  #fails({ job, phase, task, attempt, failure }: FailAttempt): void {
    if (failure.code !== "CLUSTER_UNREACHABLE") return;
    const tasks = this.state.scheduler.jobs.get(job)?.[phase].tasks;
    const known = tasks?.[task]?.attempts.find((one) => one.attempt === attempt);
    if (known?.state !== "running" || this.#ledger.isGivenUp(known.worker)) return;
    this.#world.expect(
      !this.#ledger.hasFinished(known.worker, known),
      () => `Attempt ${attempt} of ${phase} ${task} of ${job} is lost, and has succeeded.`,
    );
  }

  /**
   * A winner must have succeeded on its worker, and its incarnation must not have been given up.
   */
  #wins(winner: AttemptState): void {
    const { worker, job, phase, task, attempt } = winner;
    const words = `attempt ${attempt} of ${phase} ${task} of ${job} on ${worker}`;
    if (winner.backup) this.#world.sometimes.saw("backup won");
    this.#world.expect(
      !this.#ledger.isGivenUp(worker),
      () => `The ${words} has won, whose worker was given up.`,
    );
    this.#world.expect(
      this.#ledger.hasFinished(worker, winner),
      () => `The ${words} has won, and was never finished.`,
    );
  }

  /** Tasks and attempts may only make legal transitions. */
  #steps(job: JobState): void {
    const known = kept(this.#known, job.id, () => ({ map: new Map(), reduce: new Map() }));
    for (const phase of ["map", "reduce"] as const) {
      for (const task of job[phase].tasks) {
        if (task === undefined) continue;
        const before = kept(known[phase], task.index, () => ({ state: "idle", attempts: [] }));
        this.#step(job, phase, task, before);
      }
    }
  }

  #step(job: JobState, phase: Phase, task: TaskState, known: KnownTask): void {
    const before = known.state;
    if (before !== task.state) {
      known.state = task.state;
      // Only an output on a worker's disk can be lost.
      const isFinal = before === "completed" && (phase === "reduce" || job.reduce.count === 0);
      const isLegal = TASK_BEFORE[task.state].includes(before) && !isFinal;
      this.#world.expect(
        isLegal,
        () => `The ${phase} ${task.index} of ${job.id} goes from ${before} to ${task.state}.`,
      );
    }
    for (const { attempt, state } of task.attempts) {
      const was = known.attempts[attempt] ?? "running";
      if (was === state) continue;
      known.attempts[attempt] = state;
      // The output of a successful map may be lost.
      const isLegal = was === "running" || (was === "succeeded" && state === "lost");
      this.#world.expect(
        isLegal,
        () =>
          `The attempt ${attempt} of ${phase} ${task.index} of ${job.id} goes from ${was} to ${state}.`,
      );
    }
  }

  #jobsStayEnded(): void {
    for (const { id, standing: status, ended } of this.state.jobs.values()) {
      const before = this.#ended.get(id);
      if (before === undefined && ended === undefined) continue;
      this.#world.expect(
        before === undefined || before === status,
        () => `The job ${id} has ended as ${before}, and is ${status}.`,
      );
      this.#ended.set(id, status);
    }
  }

  #sawCommand(command: ClusterCommand, effects: readonly ClusterEffect[]): void {
    const { sometimes } = this.#world;
    if (effects.length > 0) return;
    switch (command.type) {
      case "succeed-attempt":
      case "fail-attempt":
      case "assign-task":
      case "kill-attempt":
        return sometimes.saw("late command had no effect");
    }
  }
}
