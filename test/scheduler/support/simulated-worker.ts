/**
 * A worker of the cluster in virtual time. It runs attempts, keeps map outputs, fetches regions,
 * dies, is suspended and resumes, and returns as another incarnation.
 */

import type { WorkerId } from "../../../src/base/ids.ts";
import type { FetchFailureReason } from "../../../src/engine/scheduler/liveness/fetch-failures.ts";
import type { AttemptRef } from "../../../src/engine/scheduler/state.ts";
import type { VirtualTime } from "./virtual-time.ts";

/** The reports of a worker to the current leader. */
export interface WorkerReceiver {
  succeeded(worker: SimulatedWorker, ref: AttemptRef): void;
  failed(worker: SimulatedWorker, ref: AttemptRef): void;
  killed(worker: SimulatedWorker, ref: AttemptRef): void;
  progressed(worker: SimulatedWorker, ref: AttemptRef, share: number): void;
  fetchFailed(worker: SimulatedWorker, map: AttemptRef, reason: FetchFailureReason): void;
  /** The completed map outputs of a job, and their places. */
  locations(ref: AttemptRef): { readonly maps: number; readonly found: readonly Location[] };
  worker(id: WorkerId): SimulatedWorker | undefined;
  canReach(from: SimulatedWorker, to: SimulatedWorker): boolean;
}

export interface Location {
  readonly map: AttemptRef;
  readonly worker: WorkerId;
}

export interface WorkerBehaviour {
  readonly slots: number;
  /** 1 for the normal speed. */
  readonly speed: number;
  /** The probability that an attempt fails, or that an output is gone. */
  readonly failureShare: number;
}

/** How often a running attempt makes progress and reports it. */
const STEP_MS = 250;
/** The duration of a task at full speed. A reduce starts its work when it has all regions. */
const WORK_MS = 2000;

interface Running {
  readonly ref: AttemptRef;
  readonly fetched: Set<number>;
  doneMs: number;
  readonly workMs: number;
  readonly fails: boolean;
}

export function keyOf({ job, phase, task, attempt }: AttemptRef): string {
  return `${job} ${phase} ${task} ${attempt}`;
}

export class SimulatedWorker {
  readonly id: WorkerId;
  readonly behaviour: WorkerBehaviour;
  readonly running = new Map<string, Running>();
  /** Ended attempts, which are reported again and again until the log has them. */
  readonly ended = new Map<string, { readonly ref: AttemptRef; readonly succeeded: boolean }>();
  readonly outputs = new Set<string>();
  isAlive = true;
  isStopped = false;
  readonly #time: VirtualTime;
  readonly #random: () => number;
  readonly #receiver: WorkerReceiver;

  constructor(
    id: WorkerId,
    behaviour: WorkerBehaviour,
    time: VirtualTime,
    random: () => number,
    receiver: WorkerReceiver,
  ) {
    this.id = id;
    this.behaviour = behaviour;
    this.#time = time;
    this.#random = random;
    this.#receiver = receiver;
    this.#tick();
  }

  get answers(): boolean {
    return this.isAlive && !this.isStopped;
  }

  knows(ref: AttemptRef): boolean {
    return this.running.has(keyOf(ref)) || this.ended.has(keyOf(ref));
  }

  /** A message from the leader. A suspended worker receives it when it resumes. */
  assign(ref: AttemptRef): void {
    if (!this.isAlive || this.knows(ref)) return;
    const workMs = WORK_MS * (0.5 + this.#random());
    const fails = this.#random() < this.behaviour.failureShare;
    this.running.set(keyOf(ref), { ref, fetched: new Set(), doneMs: 0, workMs, fails });
  }

  kill(ref: AttemptRef): void {
    if (!this.answers) return;
    this.running.delete(keyOf(ref));
    this.ended.delete(keyOf(ref));
    this.#receiver.killed(this, ref);
  }

  recorded(ref: AttemptRef): void {
    this.ended.delete(keyOf(ref));
  }

  die(): void {
    this.isAlive = false;
    this.running.clear();
    this.ended.clear();
    this.outputs.clear();
  }

  #tick(): void {
    this.#time.after(STEP_MS, () => {
      if (!this.isAlive) return;
      if (!this.isStopped) this.#work();
      this.#tick();
    });
  }

  #work(): void {
    for (const { ref, succeeded } of [...this.ended.values()]) this.#say(ref, succeeded);
    for (const running of [...this.running.values()]) {
      if (running.ref.phase === "reduce" && !this.#fetchAll(running)) continue;
      running.doneMs += STEP_MS * this.behaviour.speed;
      if (running.doneMs < running.workMs) {
        this.#receiver.progressed(this, running.ref, running.doneMs / running.workMs);
      } else this.#end(running);
    }
  }

  #end({ ref, fails }: Running): void {
    this.running.delete(keyOf(ref));
    this.ended.set(keyOf(ref), { ref, succeeded: !fails });
    if (!fails && ref.phase === "map") this.outputs.add(keyOf(ref));
    this.#say(ref, !fails);
  }

  #say(ref: AttemptRef, succeeded: boolean): void {
    if (succeeded) this.#receiver.succeeded(this, ref);
    else this.#receiver.failed(this, ref);
  }

  /** Fetches the available regions. True when none is missing. */
  #fetchAll({ ref, fetched }: Running): boolean {
    const { maps, found } = this.#receiver.locations(ref);
    for (const { map, worker: id } of found) {
      if (fetched.has(map.task)) continue;
      const source = this.#receiver.worker(id);
      const reason = this.#reasonOf(source, map);
      if (reason === undefined) fetched.add(map.task);
      else if (this.#random() < 0.2) this.#receiver.fetchFailed(this, map, reason);
    }
    return fetched.size === maps;
  }

  #reasonOf(source: SimulatedWorker | undefined, map: AttemptRef): FetchFailureReason | undefined {
    if (source === undefined || !source.isAlive) return "unreachable";
    if (source.isStopped || !this.#receiver.canReach(this, source)) return "timeout";
    return source.outputs.has(keyOf(map)) ? undefined : "gone";
  }
}
