/**
 * Sends an assigned attempt to its worker once the log has the assignment. Before the first attempt
 * of a step, the worker gets the setup of the step.
 */

import {
  type AttemptRef,
  type AttemptState,
  phaseOf,
  skipListOf,
  skipsLeftOf,
} from "../../../../engine/scheduler/state.ts";
import { currentStep, incarnationOf, specOf } from "../../state/cluster-state.ts";
import type { RunningStep } from "../jobs/running-step.ts";
import { type LeaderContext, plannedStep } from "../leader-context.ts";
import type { RegionAnnouncer } from "../regions/region-announcer.ts";
import type { WorkerRoster } from "../workers/worker-roster.ts";
import type { WorkerSession } from "../workers/worker-session.ts";
import { assignmentOf, setupOf } from "./assignment.ts";

/** The parts of the leader that an assigner needs. */
export interface AssignerOptions {
  readonly roster: WorkerRoster;
  readonly regions: RegionAnnouncer;
  /** Declares the attempt lost, because its worker is gone. */
  readonly lose: (attempt: AttemptRef, why: string) => void;
}

export class Assigner {
  readonly #context: LeaderContext;
  readonly #options: AssignerOptions;

  constructor(context: LeaderContext, options: AssignerOptions) {
    this.#context = context;
    this.#options = options;
  }

  /** The log has the assignment: sends it to the worker. */
  assigned({ job, phase, task, attempt, worker }: AttemptState): void {
    const { roster, regions, lose } = this.#options;
    const ref = { job, phase, task, attempt };
    const session = roster.sessions.get(incarnationOf(worker));
    const step = plannedStep(this.#context, job);
    if (session === undefined || step === undefined) {
      return lose(ref, "Its worker was lost before it received the attempt.");
    }
    this.#sendSetup(session, step);
    const skip = skipListOf(phaseOf(step.job, phase), task);
    const skipsLeft = skipsLeftOf(step.job, phaseOf(step.job, phase).tasks[task]);
    const processes = Math.min(roster.sessions.size, phaseOf(step.job, phase).tasks.length);
    session.takeSlot(ref, this.#context.clock.nowMs());
    session.send({
      type: "assign",
      assignment: { ...assignmentOf(ref, skip, skipsLeft, step.plan), processes },
    });
    if (phase === "reduce") regions.announceAll(session, ref);
  }

  #sendSetup(session: WorkerSession, { plan, job }: RunningStep): void {
    session.sendSetup(setupOf(job.id, specOf(this.#context.state, job.id), plan));
    const keys = currentStep(this.#context.state, job.id)?.boundaries;
    // A worker that has read the sample has the setup, but not the boundaries yet.
    if (keys === undefined || session.boundaries.has(job.id)) return;
    session.boundaries.add(job.id);
    session.send({ type: "boundaries", job: job.id, keys });
  }
}
