/**
 * The registered workers: accepts their streams, pings them, and declares silent ones lost.
 */

import {
  type Incarnation,
  type JobId,
  ownerOf,
  type Term,
  type WorkerName,
  workerId,
} from "../../../../base/ids.ts";
import type { WorkerLossKind } from "../../../../engine/scheduler/effect.ts";
import type { AttemptRef, AttemptState, WorkerState } from "../../../../engine/scheduler/state.ts";
import { attemptKey } from "../../../rpc/attempt-name.ts";
import type { OutgoingQueue } from "../../../rpc/outgoing-queue.ts";
import type { AnyAttemptRef } from "../../../rpc/wire/attempt.ts";
import type { FromMaster } from "../../../rpc/wire/from-master.ts";
import type { Register } from "../../../rpc/wire/from-worker.ts";
import { incarnationOf, workerOf } from "../../state/cluster-state.ts";
import { ReusableMaps } from "../attempts/reusable-maps.ts";
import type { LeaderContext } from "../leader-context.ts";
import { CLUSTER_FULL, refusalOf } from "./registration.ts";
import type { WorkerQueueLimit } from "./worker-queue-limit.ts";
import { WorkerSession } from "./worker-session.ts";

/**
 * The minimum time that workers get to reconnect after a change of leader, or after the leader was
 * suspended.
 */
const RETURN_MS_MIN = 10_000;
/**
 * A worker waits for its old leader during the ping timeout, and then looks for the new one. After
 * that timeout, it has at least this time to register. Its interval between connection attempts is
 * shorter than this.
 */
const RETURN_MS_BEYOND_TIMEOUT = 5000;
/** How many lost workers are remembered. */
const LOST_MAX = 1000;
const NO_ATTEMPTS: ReadonlySet<AttemptState> = new Set();

/** What a roster needs from its leader. */
export interface WorkerRosterOptions {
  readonly term: Term;
  readonly pingIntervalMs: number;
  readonly pingTimeoutMs: number;
  /** Declares an attempt lost. */
  readonly lose: (attempt: AttemptRef, why: string) => void;
  /** Sends a reduce attempt its region locations again, because it may have missed some. */
  readonly sendRegions: (session: WorkerSession, attempt: AnyAttemptRef) => void;
}

/** A worker that was declared lost. */
export interface LostWorker {
  readonly worker: WorkerState;
  readonly answeredMs: number;
}

/**
 * A registered worker without a stream: when it last answered, and when it will be declared lost.
 */
interface SilentWorker {
  readonly answeredMs: number;
  readonly dueMs: number;
}

export class WorkerRoster {
  readonly sessions = new Map<Incarnation, WorkerSession>();
  /** Workers that were declared lost and have not returned, the latest last. */
  readonly lost = new Map<WorkerName, LostWorker>();
  readonly reusable: ReusableMaps;
  readonly #silent = new Map<Incarnation, SilentWorker>();
  readonly #context: LeaderContext;
  readonly #options: WorkerRosterOptions;
  readonly #returnMs: number;
  #tickedMs: number;
  /** When the leader last resumed after a suspension. Silence before that means nothing. */
  #resumedMs = Number.NEGATIVE_INFINITY;

  constructor(context: LeaderContext, options: WorkerRosterOptions) {
    this.#context = context;
    this.reusable = new ReusableMaps(context);
    this.#options = options;
    this.#returnMs = Math.max(RETURN_MS_MIN, options.pingTimeoutMs + RETURN_MS_BEYOND_TIMEOUT);
    const answeredMs = context.clock.nowMs();
    this.#tickedMs = answeredMs;
    for (const id of context.state.scheduler.workers.live.keys()) {
      this.#silent.set(incarnationOf(id), { answeredMs, dueMs: answeredMs + this.#returnMs });
    }
  }

  /** The slots of all connected workers. */
  get slots(): number {
    let slots = 0;
    for (const { register } of this.sessions.values()) slots += register.slots;
    return slots;
  }

  /**
   * How many more attempts a worker may get, to run or to wait. An attempt that has ended keeps its
   * slot until the log has its end, because the scheduler still counts it as running.
   */
  roomOf(session: WorkerSession, queueLimit: WorkerQueueLimit): number {
    const { slots } = session.register;
    const running = workerOf(this.#context.state, session.incarnation)?.running ?? NO_ATTEMPTS;
    let room = slots + queueLimit.of(slots, running) - session.attemptCount;
    for (const attempt of running) if (!session.runs(attempt)) room--;
    return Math.max(0, room);
  }

  /**
   * The time at which a registered worker last answered. If it has not answered this leader yet,
   * returns the time at which the leader began.
   */
  answeredMs(incarnation: Incarnation): number {
    const session = this.sessions.get(incarnation);
    return session?.answeredMs ?? this.#silent.get(incarnation)?.answeredMs ?? this.#nowMs;
  }

  /** Pings the connected workers, and declares the silent ones lost. */
  tick(): void {
    const nowMs = this.#nowMs;
    if (this.#wasSuspended(nowMs - this.#tickedMs)) this.#resumedMs = nowMs;
    this.#tickedMs = nowMs;
    for (const session of [...this.sessions.values()]) {
      // Answers that arrived during a suspension are not read yet, and the worker may have been
      // suspended too.
      const sinceMs = Math.max(session.answeredMs, this.#resumedMs);
      if (nowMs - sinceMs <= this.#options.pingTimeoutMs) session.ping();
      else this.#declareLost(session.incarnation);
    }
    for (const [incarnation, { dueMs }] of [...this.#silent]) {
      if (nowMs > Math.max(dueMs, this.#resumedMs + this.#returnMs)) this.#declareLost(incarnation);
    }
  }

  /**
   * Whether this process or its machine was suspended between two ticks. After a long suspension,
   * healthy workers seem silent to the leader, and the leader seems silent to them.
   */
  #wasSuspended(betweenTicksMs: number): boolean {
    const { pingIntervalMs, pingTimeoutMs } = this.#options;
    return betweenTicksMs >= Math.max(pingTimeoutMs - pingIntervalMs, 2 * pingIntervalMs);
  }

  /** Registers a worker by its new stream, or refuses it with the reason. */
  async register(
    incarnation: Incarnation,
    register: Register,
    queue: OutgoingQueue<FromMaster>,
  ): Promise<WorkerSession | undefined> {
    const { term, pingIntervalMs, pingTimeoutMs } = this.#options;
    const { state } = this.#context;
    const isLive = () => workerOf(state, incarnation) !== undefined;
    let refusal = refusalOf(state, incarnation, register);
    // The reusable maps must be known before the registration is applied. That ends the worker's
    // former incarnation, and the lost maps are assigned again at once.
    if (refusal === undefined) this.reusable.found(incarnation, register.finishedMaps ?? []);
    if (refusal === undefined && !isLive()) {
      const { worker: name, regionAddress: address, slots, host, rack } = register;
      const facts = { worker: workerId(incarnation), name, address, slots, host, rack };
      await this.#context.commit({ type: "register-worker", ...facts });
      // Another incarnation may have registered first.
      refusal = refusalOf(state, incarnation, register) ?? (isLive() ? undefined : CLUSTER_FULL);
    }
    const session = new WorkerSession(incarnation, register, queue, term, this.#nowMs);
    if (refusal !== undefined) {
      this.reusable.workerEnded(incarnation);
      session.send({ type: "refused", leader: undefined, ...refusal });
      session.end();
      return undefined;
    }
    // The new stream replaces an earlier one of the same incarnation.
    this.sessions.get(incarnation)?.end();
    this.sessions.set(incarnation, session);
    this.#silent.delete(incarnation);
    session.send({ type: "registered", pingIntervalMs, pingTimeoutMs });
    session.ping();
    this.#reconcile(session);
    this.#context.logEvent("worker-registered", `Worker ${session.name} has registered.`);
    this.#context.planSoon();
    return session;
  }

  /** The stream of a worker has broken. The worker may reconnect until it is declared lost. */
  disconnected(session: WorkerSession): void {
    if (this.sessions.get(session.incarnation) !== session) return;
    this.sessions.delete(session.incarnation);
    if (workerOf(this.#context.state, session.incarnation) === undefined) return;
    const { incarnation, answeredMs } = session;
    const dueMs = answeredMs + this.#options.pingTimeoutMs;
    this.#silent.set(incarnation, { answeredMs, dueMs });
    this.#context.planSoon();
  }

  /** Compares the log's view of a worker with the worker's own report. */
  #reconcile(session: WorkerSession): void {
    const { running, ended, jobs } = session.register;
    const known = new Set([...running, ...ended].map(attemptKey));
    const expected = new Set<string>();
    const worker = workerOf(this.#context.state, session.incarnation);
    for (const ref of worker?.running ?? []) {
      expected.add(attemptKey(ref));
      if (!known.has(attemptKey(ref))) this.#options.lose(ref, "The worker is not running it.");
    }
    for (const ref of running) {
      if (!expected.has(attemptKey(ref)))
        session.send({ type: "kill", attempt: ref, reason: "unknown-attempt" });
    }
    for (const job of jobs) {
      if (this.#context.state.scheduler.jobs.has(job)) session.setups.add(job);
      else session.send({ type: "forget-job", job });
    }
    for (const job of this.reusable.jobsOf(session.incarnation)) {
      if (!this.#context.state.scheduler.jobs.has(job)) session.send({ type: "forget-job", job });
    }
    // Region locations may have been lost with the old stream.
    for (const ref of running)
      if (expected.has(attemptKey(ref))) this.#options.sendRegions(session, ref);
  }

  #declareLost(incarnation: Incarnation): void {
    const answeredMs = this.answeredMs(incarnation);
    this.#dropSession(incarnation);
    this.#silent.delete(incarnation);
    const worker = workerOf(this.#context.state, incarnation);
    if (worker === undefined) return;
    // Proposed only once. The incarnation ends when the command is applied.
    this.#silent.set(incarnation, { answeredMs, dueMs: Number.POSITIVE_INFINITY });
    this.#context.logEvent("worker-lost", `Worker ${worker.name} does not answer: it is lost.`);
    this.#context.propose({ type: "lose-worker", worker: workerId(incarnation) });
  }

  /** A worker was shut down and leaves. Its map outputs are lost at once, without a timeout. */
  left({ incarnation, name }: WorkerSession): void {
    this.#context.logEvent("worker-left", `Worker ${name} has left.`);
    this.#context.propose({
      type: "lose-worker",
      worker: workerId(incarnation),
      hasLeft: true,
    });
  }

  /** The log has a new incarnation of a worker. */
  registered({ name }: WorkerState): void {
    this.lost.delete(name);
  }

  /** The log has the end of a worker incarnation. */
  ended(worker: WorkerState, how: WorkerLossKind): void {
    const incarnation = incarnationOf(worker.id);
    const answeredMs = this.answeredMs(incarnation);
    this.#dropSession(incarnation);
    this.#silent.delete(incarnation);
    this.reusable.workerEnded(incarnation);
    if (how !== "lost") return;
    this.lost.delete(worker.name);
    this.lost.set(worker.name, { worker, answeredMs });
    const [oldest] = this.lost.keys();
    if (this.lost.size > LOST_MAX && oldest !== undefined) this.lost.delete(oldest);
  }

  get #nowMs(): number {
    return this.#context.clock.nowMs();
  }

  #dropSession(incarnation: Incarnation): void {
    const session = this.sessions.get(incarnation);
    this.sessions.delete(incarnation);
    session?.end();
  }

  /** A client's job has ended. Workers forget all of its steps. */
  forgetAllOf(job: JobId, isDataset: boolean): void {
    const steps = [...this.sessions.values()].flatMap(({ setups }) => [...setups]);
    for (const step of new Set(steps)) if (ownerOf(step) === job) this.forget(step);
    if (!isDataset) return;
    // No step of a dataset is known to be its last, so workers still keep threads for it.
    for (const session of this.sessions.values()) session.send({ type: "forget-job", job });
  }

  /** A step has ended. Workers kill its remaining attempts, and remove its files. */
  forget(job: JobId): void {
    for (const session of this.sessions.values()) {
      const hasOutputs = this.reusable.forget(session.incarnation, job);
      if (!session.setups.delete(job) && !hasOutputs) continue;
      session.boundaries.delete(job);
      // Sent first, because the names of the attempts may be used again afterwards.
      session.sendRecorded();
      session.send({ type: "forget-job", job });
      for (const attempt of session.attempts) if (attempt.job === job) session.releaseSlot(attempt);
    }
  }
}
