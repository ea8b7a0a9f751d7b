/**
 * The leader. It turns what workers and clients report into commands, and acts on a command once it
 * is in the log:
 *
 *     worker, client, driver, timer ──▶ commands ──▶ log ──▶ applyCommand ──▶ messages, drivers
 *                    plan(state, free slots) ──▶ assign-task ──▶ log ──▶ "assign" to a worker
 *
 * What always holds: a change is in the log before the leader sends it to anyone. Some data is only
 * in the leader's memory (streams, free slots, progress, plans of steps). The next leader can
 * rebuild it from the log, and from the reports of workers when they register.
 */

import type { Progress } from "../../../api/results/report.ts";
import { type JobId, ownerOf, type Term, type WorkerName } from "../../../base/ids.ts";
import type { AttemptEndEffect } from "../../../engine/scheduler/effect.ts";
import type { AttemptState, TaskState } from "../../../engine/scheduler/state.ts";
import { attemptKey } from "../../rpc/attempt-name.ts";
import type { WorkerMessage } from "../../rpc/wire/from-worker.ts";
import type { Submission } from "../../rpc/wire/job.ts";
import type { ClusterEffect, FinishedRun } from "../state/cluster-effect.ts";
import { type ClusterState, incarnationOf } from "../state/cluster-state.ts";
import { isDataset } from "../state/job-events.ts";
import { Assigner } from "./attempts/assigner.ts";
import { AttemptEnds } from "./attempts/attempt-ends.ts";
import { AttemptLogs } from "./attempts/attempt-logs.ts";
import { type CommandLog, CommandQueue } from "./command-queue.ts";
import { acceptJob } from "./jobs/accept-job.ts";
import { JobDrivers, type JobDriversOptions, labelOf } from "./jobs/job-drivers.ts";
import { logJobEffect } from "./jobs/job-log.ts";
import { proposeEvent } from "./jobs/recorded-events.ts";
import { jobsAtSlowRecords } from "./jobs/running-step.ts";
import { Samples } from "./jobs/samples.ts";
import type { ActiveJob, LeaderClock, LeaderContext } from "./leader-context.ts";
import { Planner } from "./planner.ts";
import { FetchFailureHandler } from "./regions/fetch-failure-handler.ts";
import { RegionAnnouncer } from "./regions/region-announcer.ts";
import { RegionShares } from "./regions/region-shares.ts";
import { WorkerRoster } from "./workers/worker-roster.ts";
import type { TakenSlot, WorkerSession } from "./workers/worker-session.ts";

/** What a leader needs. A simulation replaces the parts that have side effects. */
export interface LeaderOptions extends JobDriversOptions {
  readonly state: ClusterState;
  readonly log: CommandLog;
  readonly term: Term;
  readonly clock: LeaderClock;
  readonly randomHex: (bytes: number) => string;
  readonly pingIntervalMs: number;
  readonly pingTimeoutMs: number;
  readonly onEvent: (what: string, words: string) => void;
  /** An error after which the leader cannot continue. */
  readonly onBug: (thrown: unknown) => void;
}

export class Leader {
  readonly #options: LeaderOptions;
  readonly #active = new Map<JobId, ActiveJob>();
  readonly #watchers = new Set<() => void>();
  readonly logs = new AttemptLogs();
  readonly #context: LeaderContext;
  readonly #drivers: JobDrivers;
  readonly #roster: WorkerRoster;
  readonly #regions: RegionAnnouncer;
  readonly #shares = new RegionShares();
  readonly #ends: AttemptEnds;
  readonly #samples: Samples;
  readonly #fetchFailures: FetchFailureHandler;
  readonly #assigner: Assigner;
  readonly #queue: CommandQueue;
  readonly planner: Planner;
  /** Since when it leads, in milliseconds since 1970. */
  readonly sinceMs: number;
  #isClosed = false;

  constructor(options: LeaderOptions) {
    this.#options = options;
    const { state, log, clock, randomHex, onEvent, onBug } = options;
    const { term, pingIntervalMs, pingTimeoutMs } = options;
    this.sinceMs = clock.wallMs();
    this.#queue = new CommandQueue({
      log,
      clock,
      onBug,
      settled: () => this.planner.planIfDue(),
    });
    this.#context = {
      state,
      active: this.#active,
      clock,
      randomHex,
      propose: (command, applied) => this.#queue.propose(command, applied),
      commit: (command) => this.#queue.commit(command),
      planSoon: () => this.planner.planSoon(),
      recordEvent: (...event) => proposeEvent(this.#context, ...event),
      logEvent: onEvent,
    };
    this.#ends = new AttemptEnds(this.#context, this.logs);
    this.#drivers = new JobDrivers(this.#context, options, this.#shares, () => this.#roster);
    this.#roster = new WorkerRoster(this.#context, {
      term,
      pingIntervalMs,
      pingTimeoutMs,
      lose: (ref, why) => this.#ends.lose(ref, why),
      sendRegions: (session, ref) => this.#regions.announceAll(session, ref),
    });
    this.#regions = new RegionAnnouncer(state, this.#roster.sessions);
    this.#fetchFailures = new FetchFailureHandler(this.#context, this.#roster, this.#regions);
    this.#samples = new Samples(this.#context, this.#drivers);
    this.#assigner = new Assigner(this.#context, {
      roster: this.#roster,
      regions: this.#regions,
      lose: (ref, why) => this.#ends.lose(ref, why),
    });
    this.planner = new Planner(this.#context, {
      roster: this.#roster,
      samples: this.#samples,
      shares: this.#shares,
      isBusy: () => this.#queue.isBusy,
    });
    for (const job of this.state.jobs.values()) {
      if (job.ended === undefined) this.#drivers.start(job, true);
    }
  }

  get state(): ClusterState {
    return this.#options.state;
  }

  get roster(): WorkerRoster {
    return this.#roster;
  }

  get nowMs(): number {
    return this.#options.clock.nowMs();
  }

  /** Milliseconds since 1970, for people to read. */
  get wallMs(): number {
    return this.#options.clock.wallMs();
  }

  /** This master no longer leads. The leader receives no more effects. */
  get isClosed(): boolean {
    return this.#isClosed;
  }

  /** The leader's in-memory data about a job that has not ended. */
  activeJob(job: JobId): ActiveJob | undefined {
    return this.#active.get(job);
  }

  /**
   * Calls back at every tick, and whenever the state that clients see may have changed. The
   * returned function ends the watch.
   */
  watch(callback: () => void): () => void {
    this.#watchers.add(callback);
    return () => this.#watchers.delete(callback);
  }

  /**
   * Accepts a job, and resolves with its id when the log has it. Rejects with `NOT_LEADER`, and
   * with `LIMIT_REACHED` where the job is too large for the log.
   */
  submit(submission: Submission): Promise<{ job: JobId; repeated: boolean }> {
    return acceptJob(this.#context, submission, this.#roster.slots);
  }

  /** Rejects with `NOT_LEADER`. */
  async cancel(job: JobId): Promise<void> {
    await this.#queue.commit({ type: "request-cancel", job });
  }

  /** The progress of each running step of a job. */
  progressOf(job: JobId): Progress[] {
    const slots = this.slotsOf(job);
    return [...(this.#active.get(job)?.steps ?? [])].map(([id, step]) =>
      step.progress(
        this.nowMs,
        slots.filter(({ progress }) => progress.attempt.job === id),
      ),
    );
  }

  /** The slots that attempts of a job occupy, each with its worker. */
  slotsOf(job: JobId): (TakenSlot & { readonly worker: WorkerName })[] {
    return [...this.#roster.sessions.values()].flatMap(({ name, takenSlots }) =>
      [...takenSlots]
        .filter(({ progress }) => ownerOf(progress.attempt.job) === job)
        .map((slot) => ({ ...slot, worker: name })),
    );
  }

  /** Takes a message of a registered worker. */
  receive(session: WorkerSession, message: WorkerMessage): void {
    if (this.#roster.sessions.get(session.incarnation) !== session) return;
    session.answeredMs = this.nowMs;
    switch (message.type) {
      case "register":
        return;
      case "pong":
        session.machine = message.machine ?? session.machine;
        return;
      case "progress":
        for (const progress of message.attempts) {
          session.progressed(progress, this.nowMs);
          this.planner.progressed(progress);
        }
        return;
      case "attempt-killed":
        session.releaseSlot(message.attempt);
        session.recorded(message.attempt);
        return this.#context.planSoon();
      case "attempt-succeeded":
      case "attempt-failed": {
        const { attempt } = message;
        session.releaseSlot(attempt);
        if (attempt.phase === "sample") this.#samples.ended(session, message);
        else if (this.#ends.accept(session, message)) return;
        // The worker need not report this end again: the log has it already, or no longer needs it.
        session.recorded(attempt);
        return this.#context.planSoon();
      }
      case "fetch-failed":
        return this.#fetchFailures.failed(session, message);
      case "packages-checked":
        return this.#drivers.packages.answered(session, message.bundle, message.problem);
      case "leaving":
        return this.#roster.left(session);
    }
  }

  /** A command has been applied. */
  applied(effects: readonly ClusterEffect[]): void {
    if (this.#isClosed) return;
    this.planner.applied(effects);
    for (const effect of effects) this.#act(effect);
    this.#regions.announceLost(effects);
    this.#notify();
  }

  /** Does the leader's periodic work. To be called every `PLAN_INTERVAL_MS`. */
  tick(): void {
    this.#drivers.packages.tick();
    if (this.#active.size > 0) this.#context.planSoon();
    for (const session of this.#roster.sessions.values()) session.sendRecorded();
    // A step notes its slowest record when its progress is read, also if no client follows the job.
    for (const job of jobsAtSlowRecords(this.#roster.sessions, this.nowMs)) this.progressOf(job);
    this.#notify();
  }

  /**
   * This master no longer leads, or shuts down. Clients that follow jobs here are notified at once.
   */
  async close(): Promise<void> {
    this.#isClosed = true;
    this.planner.close();
    this.#queue.close();
    for (const session of this.#roster.sessions.values()) session.end();
    this.#notify();
    await this.#drivers.close();
  }

  #act(effect: ClusterEffect): void {
    logJobEffect(this.#context, effect);
    switch (effect.type) {
      case "job-accepted":
        return this.#drivers.start(effect.job, false);
      case "cancel-requested":
        return this.#drivers.cancel(effect.job);
      case "step-begun":
        return this.#drivers.begun(effect.job, effect.label);
      case "worker-registered":
        return this.#roster.registered(effect.worker);
      case "worker-lost":
        this.#roster.ended(effect.worker, effect.how);
        return this.#samples.workerLost(effect.worker, effect.how);
      case "attempt-assigned":
        return this.#assigner.assigned(effect.attempt);
      case "attempt-ended":
        return this.#attemptEnded(effect);
      case "task-completed":
        return this.#completed(effect.winner, effect.task);
      case "map-output-lost": {
        const job = this.state.scheduler.jobs.get(effect.attempt.job);
        if (job !== undefined) this.#shares.lost(job, effect.attempt);
        return this.#context.planSoon();
      }
      case "job-ended":
        return this.#drivers.endStepIfDone(effect.job);
      case "job-forgotten":
        this.#shares.forget(effect.job);
        return this.#roster.forget(effect.job);
      case "step-ended":
        return this.#drivers.stepEnded(effect.job, effect.label, effect.outcome);
      case "job-restarted":
        this.#roster.forgetAllOf(effect.job.id, true);
        return this.#drivers.restarted(effect.job);
      case "job-finished":
        return this.#finished(effect.run);
    }
  }

  /** If the log has ended an attempt that its worker still runs, tells the worker to kill it. */
  #attemptEnded({ attempt, why }: AttemptEndEffect): void {
    this.#context.planSoon();
    if (why === "reported" || why === "worker-lost") return;
    const { job, phase, task, attempt: number } = attempt;
    const ref = { job, phase, task, attempt: number };
    const session = this.#roster.sessions.get(incarnationOf(attempt.worker));
    if (session?.runs(ref) === true) session.send({ type: "kill", attempt: ref, reason: why });
  }

  #completed(winner: AttemptState, task: TaskState): void {
    const active = this.#active.get(ownerOf(winner.job));
    const step = active?.steps.get(winner.job);
    if (active === undefined || step === undefined) return;
    const { job, plan } = step;
    const written = step.completed(winner, task);
    // For a map, the driver only has to publish console output and bad records, if there are any.
    if (winner.phase === "reduce" || step.withSideFiles.has(attemptKey(winner))) {
      const attempts = task.nextAttempt;
      active.driver.send({
        type: "won",
        label: plan.label,
        attempt: labelOf(winner),
        attempts,
        written,
      });
    }
    if (winner.phase === "reduce") return;
    this.#shares.completed(job, winner);
    this.#regions.announceOne(job, winner.task);
  }

  #finished({ job }: FinishedRun): void {
    const { id } = job;
    if (!this.#active.has(id)) return;
    this.#drivers.jobEnded(id);
    this.#roster.forgetAllOf(id, isDataset(job));
    this.#context.planSoon();
  }

  #notify(): void {
    for (const callback of this.#watchers) callback();
  }
}
