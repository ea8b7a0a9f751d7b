/**
 * A cluster in virtual time: successive leaders on the same log, workers that come and go, delays
 * everywhere, and all of the scheduler. The seed determines everything.
 */

import { type WorkerId, type WorkerName, workerId, workerName } from "../../../src/base/ids.ts";
import { apply } from "../../../src/engine/scheduler/apply.ts";
import type { Command } from "../../../src/engine/scheduler/command.ts";
import type { Effect } from "../../../src/engine/scheduler/effect.ts";
import { AttemptClock } from "../../../src/engine/scheduler/liveness/attempt-clock.ts";
import { Exclusion, type Incident } from "../../../src/engine/scheduler/liveness/exclusion.ts";
import {
  type FetchFailureReason,
  FetchFailures,
} from "../../../src/engine/scheduler/liveness/fetch-failures.ts";
import { PlanMemory } from "../../../src/engine/scheduler/plan/memory.ts";
import { PLAN_INTERVAL_MS, plan } from "../../../src/engine/scheduler/plan.ts";
import {
  type AttemptRef,
  attemptOf,
  emptyState,
  type SchedulerState,
  winnerOf,
} from "../../../src/engine/scheduler/state.ts";
import { incarnationStatus } from "../../../src/engine/scheduler/workers.ts";
import { seededRandom } from "../../raft/support/seeded-random.ts";
import { fail, failure, lose, loseOutput, register, succeed } from "./commands.ts";
import { checkInvariants } from "./invariants.ts";
import {
  keyOf,
  SimulatedWorker,
  type WorkerBehaviour,
  type WorkerReceiver,
} from "./simulated-worker.ts";
import { decoded, encoded } from "./snapshots.ts";
import { VirtualTime } from "./virtual-time.ts";

const PING_TIMEOUT_MS = 5000;
const GOOD: WorkerBehaviour = { slots: 2, speed: 1, failureShare: 0 };

/** The memory of one leader. */
class Leadership {
  readonly memory = new PlanMemory();
  readonly exclusion = new Exclusion();
  readonly fetchFailures = new FetchFailures();
  readonly clock: AttemptClock;
  /** The attempts that occupy slots, as far as the leader knows. */
  readonly busy = new Map<WorkerId, Set<string>>();
  commandsPlanned = 0;
  isOver = false;

  constructor(state: SchedulerState) {
    this.clock = new AttemptClock(state);
  }
}

/** How often each event has occurred, by its name. */
export type Sightings = Map<string, number>;

export class SimulatedCluster implements WorkerReceiver {
  readonly time = new VirtualTime();
  readonly sightings: Sightings;
  readonly random: () => number;
  state = emptyState();
  readonly #workers = new Map<WorkerId, SimulatedWorker>();
  readonly #behaviours = new Map<string, WorkerBehaviour>();
  readonly #present = new Map<string, SimulatedWorker>();
  readonly #cut = new Set<string>();
  readonly #winners = new Map<string, number>();
  #leader = new Leadership(this.state);
  #lives = 0;
  #committedMs = 0;

  constructor(
    seed: number,
    behaviours: Readonly<Record<string, Partial<WorkerBehaviour>>>,
    sightings: Sightings = new Map(),
  ) {
    this.random = seededRandom(seed);
    this.sightings = sightings;
    for (const [name, behaviour] of Object.entries(behaviours)) {
      this.#behaviours.set(name, { ...GOOD, ...behaviour });
      this.begin(name);
    }
    this.#keepPlanning();
  }

  /** The names of all workers, running or not. */
  get names(): string[] {
    return [...this.#behaviours.keys()];
  }

  /** Lets time pass until the condition holds, or the time limit is over. */
  runUntil(holds: () => boolean, withinMs: number): boolean {
    const endMs = this.time.nowMs + withinMs;
    while (!holds()) if (this.time.nowMs > endMs || !this.time.step()) return false;
    return true;
  }

  get allJobsEnded(): boolean {
    return this.state.active.size === 0;
  }

  /** How many workers are excluded now. */
  get excluded(): WorkerName[] {
    const names = [...this.state.workers.byName.keys()];
    return this.#leader.exclusion.excluded(names, this.time.nowMs).map(({ worker }) => worker);
  }

  // What may happen to a worker

  /** Starts a new incarnation, if the worker is down. */
  begin(name: string): void {
    if (this.#present.get(name)?.isAlive === true) return;
    const id = workerId(`${name}#${this.#lives++}`);
    const worker = new SimulatedWorker(
      id,
      this.#behaviours.get(name)!,
      this.time,
      this.random,
      this,
    );
    this.#workers.set(id, worker);
    this.#present.set(name, worker);
    this.propose(register(id, worker.behaviour.slots, { host: name }));
  }

  /** The worker dies. The leader notices after a while. */
  die(name: string): void {
    const worker = this.#present.get(name)!;
    worker.die();
    this.time.after(PING_TIMEOUT_MS, () => this.#giveUp(worker));
  }

  stop(name: string): void {
    const worker = this.#present.get(name)!;
    if (!worker.answers) return;
    worker.isStopped = true;
    this.time.after(PING_TIMEOUT_MS, () => {
      if (worker.isStopped) this.#giveUp(worker);
    });
  }

  /**
   * The worker resumes. If it was given up meanwhile, it is a zombie until it learns that, and then
   * starts again.
   */
  goOn(name: string): void {
    const worker = this.#present.get(name)!;
    if (!worker.isAlive) return this.begin(name);
    worker.isStopped = false;
    this.time.after(this.random() * 3000, () => {
      if (incarnationStatus(this.state, worker.id, workerName(name)) !== "lost") return;
      worker.die();
      this.begin(name);
    });
  }

  loseOutputs(name: string): void {
    const { outputs } = this.#present.get(name)!;
    for (const output of outputs) if (this.random() < 0.3) outputs.delete(output);
  }

  /** A worker cannot fetch from another one for a while. */
  cutLink(from: string, to: string): void {
    const link = `${from} ${to}`;
    this.#cut.add(link);
    this.time.after(this.random() * 20_000, () => this.#cut.delete(link));
  }

  canReach(from: SimulatedWorker, to: SimulatedWorker): boolean {
    return !this.#cut.has(`${nameOf(from.id)} ${nameOf(to.id)}`);
  }

  /** Another leader takes over, with its state from a snapshot. */
  changeLeader(): void {
    this.#saw("leader changed");
    this.#leader.isOver = true;
    const state = decoded(encoded(this.state), 4096);
    this.state = state;
    this.#leader = new Leadership(state);
    for (const { id, running } of [...state.workers.live.values()]) {
      const worker = this.#workers.get(id)!;
      for (const attempt of running) {
        if (worker.knows(attempt)) this.#busy(id).add(keyOf(attempt));
        else this.propose(fail(attempt, failure("unknown", undefined, "lost")));
      }
      for (const [key, { ref }] of worker.running) {
        if (attemptOf(state, ref)?.state === "running") continue;
        this.#busy(id).add(key);
        this.#soon(() => worker.kill(ref));
      }
    }
  }

  // What workers say

  succeeded(worker: SimulatedWorker, ref: AttemptRef): void {
    this.#heard(worker, ref, () => succeed(ref));
  }

  failed(worker: SimulatedWorker, ref: AttemptRef): void {
    this.#heard(worker, ref, () => fail(ref, failure("failed by behaviour")));
  }

  killed(worker: SimulatedWorker, ref: AttemptRef): void {
    this.#soon(() => this.#busy(worker.id).delete(keyOf(ref)));
  }

  progressed(_worker: SimulatedWorker, ref: AttemptRef, share: number): void {
    const attempt = attemptOf(this.state, ref);
    if (attempt !== undefined) this.#leader.clock.progressed(attempt, share, this.time.nowMs);
  }

  fetchFailed(reducer: SimulatedWorker, map: AttemptRef, reason: FetchFailureReason): void {
    const { job, task, attempt } = map;
    const report = { job, task, attempt, reducer: reducer.id, reason };
    const isLive = (id: WorkerId): boolean => this.#workers.get(id)?.answers === true;
    const winner = winnerOf(this.state.jobs.get(job)?.map.tasks[task]);
    const verdict = this.#leader.fetchFailures.decide(this.state, report, isLive);
    this.#saw(`fetch ${verdict}`);
    if (verdict !== "lost" || winner === undefined) return;
    this.#happened(winner.worker, { kind: "unfetchable", tasks: [`${job} ${task}`] });
    this.propose(loseOutput(map));
  }

  locations(ref: AttemptRef) {
    const map = this.state.jobs.get(ref.job)?.map;
    if (map === undefined) return { maps: Number.POSITIVE_INFINITY, found: [] };
    const found = map.tasks.flatMap((task) => {
      const winner = winnerOf(task);
      return winner === undefined ? [] : [{ map: winner, worker: winner.worker }];
    });
    return { maps: map.count, found };
  }

  worker(id: WorkerId): SimulatedWorker | undefined {
    return this.#workers.get(id);
  }

  // The log

  /** Appends a command, which is applied a little later, in order. */
  propose(command: Command, then: () => void = () => {}): void {
    // Some disk writes are slow.
    const delayMs = this.random() * (this.random() < 0.1 ? 1000 : 20);
    this.#committedMs = Math.max(this.time.nowMs + delayMs, this.#committedMs);
    this.time.after(this.#committedMs - this.time.nowMs, () => {
      const effects = apply(this.state, command);
      checkInvariants(this.state);
      if (effects.length === 0) this.#saw(`${command.type} too late`);
      for (const effect of effects) this.#act(effect);
      then();
    });
  }

  #act(effect: Effect): void {
    this.#leader.clock.applied(effect, this.time.nowMs);
    this.#saw(effect.type);
    switch (effect.type) {
      case "attempt-assigned": {
        const { worker: id, backup } = effect.attempt;
        if (backup) this.#saw("backup");
        this.#busy(id).add(keyOf(effect.attempt));
        this.#soon(() => this.#workers.get(id)!.assign(effect.attempt));
        return;
      }
      case "attempt-ended": {
        const { attempt, why } = effect;
        const worker = this.#workers.get(attempt.worker)!;
        this.#saw(`attempt ${attempt.state} ${why}`);
        this.#leader.memory.ended(effect, this.state, this.time.nowMs);
        this.#soon(() => {
          if (attempt.state === "killed") worker.kill(attempt);
          else worker.recorded(attempt);
        });
        if (attempt.state === "succeeded")
          this.#leader.exclusion.succeeded(nameOf(attempt.worker), this.time.nowMs);
        return;
      }
      case "task-completed": {
        return this.#countWinner(effect.winner, 1);
      }
      case "map-output-lost":
        return this.#countWinner(effect.attempt, -1);
      case "worker-lost": {
        this.#saw(`worker ${effect.how}`);
        this.#leader.busy.delete(effect.worker.id);
        const tasks = [...effect.worker.running].map(
          ({ job, phase, task }) => `${job} ${phase} ${task}`,
        );
        this.#happened(effect.worker.id, { kind: "died", tasks });
        return;
      }
    }
  }

  /**
   * The most winners of any task: how often it was completed, minus how often its output was lost.
   */
  get mostWinners(): number {
    return Math.max(...this.#winners.values());
  }

  #countWinner({ job, phase, task }: AttemptRef, by: number): void {
    const name = `${job} ${phase} ${task}`;
    this.#winners.set(name, (this.#winners.get(name) ?? 0) + by);
  }

  #heard(worker: SimulatedWorker, ref: AttemptRef, command: () => Command): void {
    const leader = this.#leader;
    this.#soon(() => {
      if (leader.isOver) return;
      this.#busy(worker.id).delete(keyOf(ref));
      const attempt = attemptOf(this.state, ref);
      const isLive = this.state.workers.live.has(worker.id);
      // A zombie's message should not reach the scheduler, and does no harm if it does.
      if (!isLive && this.random() < 0.5) return;
      if (attempt?.state !== "running") worker.recorded(ref);
      else if (command().type === "fail-attempt") {
        const { job, phase, task } = ref;
        this.#happened(worker.id, { kind: "failed", tasks: [`${job} ${phase} ${task}`] });
      }
      this.propose(command());
    });
  }

  #keepPlanning(): void {
    this.time.after(PLAN_INTERVAL_MS / 4, () => {
      this.#plan();
      this.#keepPlanning();
    });
  }

  #plan(): void {
    const leader = this.#leader;
    if (leader.commandsPlanned > 0) return;
    const free = new Map<WorkerId, number>();
    for (const { id, slots } of this.state.workers.live.values()) {
      const room = slots - this.#busy(id).size;
      if (room > 0 && this.#workers.get(id)!.answers) free.set(id, room);
    }
    const excluded = new Set(this.excluded);
    if (excluded.size > 0) this.#saw("exclusion");
    const { clock: speeds, memory } = leader;
    const unknown = { isReady: undefined, regionShares: undefined };
    const liveness = { free, excluded, speeds, memory, ...unknown };
    for (const command of plan(this.state, liveness, this.time.nowMs)) {
      leader.commandsPlanned++;
      this.propose(command, () => leader.commandsPlanned--);
    }
  }

  #giveUp(worker: SimulatedWorker): void {
    if (this.state.workers.live.has(worker.id)) this.propose(lose(worker.id));
  }

  #happened(id: WorkerId, incident: Incident): void {
    this.#leader.exclusion.addIncident(nameOf(id), incident, this.time.nowMs);
  }

  #busy(id: WorkerId): Set<string> {
    let busy = this.#leader.busy.get(id);
    if (busy === undefined) {
      busy = new Set();
      this.#leader.busy.set(id, busy);
    }
    return busy;
  }

  /** Delivers a message after a delay. */
  #soon(act: () => void): void {
    this.time.after(this.random() * 50, act);
  }

  #saw(what: string): void {
    this.sightings.set(what, (this.sightings.get(what) ?? 0) + 1);
  }
}

function nameOf(id: WorkerId): WorkerName {
  return workerName(id.split("#")[0]!);
}
