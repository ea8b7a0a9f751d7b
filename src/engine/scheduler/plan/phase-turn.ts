/**
 * Tracks a job's maps or reduces during one round of planning (a call of `plan`): how many tasks
 * wait, which task is next, and which attempts have got a backup.
 */

import { idleCount, type Phase, type PhaseState } from "../state.ts";
import type { Straggler } from "./stragglers.ts";

export class PhaseTurn {
  readonly name: Phase;
  readonly phase: PhaseState;
  /** How many tasks still wait after this round. */
  waiting: number;
  /** The number of running and queued attempts, including this round's assignments. */
  held: number;
  /** Whether a task waits because it has failed too often on every worker that has room. */
  awaitsBetterWorker = false;
  readonly #stragglers: () => readonly Straggler[];
  /**
   * The next four fields say where each search continues. Earlier tasks and stragglers were already
   * considered in this round.
   */
  #nextRetry = 0;
  #nextFresh = 0;
  #nextFarBehind = 0;
  #nextSlow = 0;
  #backedUp: Set<number> | undefined;

  constructor(name: Phase, phase: PhaseState, stragglers: () => readonly Straggler[]) {
    this.name = name;
    this.phase = phase;
    this.waiting = idleCount(phase);
    this.held = phase.running.size;
    this.#stragglers = stragglers;
  }

  /** The next task that was attempted before. -1 if there is none. */
  nextRetry(): number {
    const { retry } = this.phase;
    return retry.size === 0 ? -1 : retry.next(this.#nextRetry);
  }

  /** The next task that was never attempted, in the order of the tasks. -1 if there is none. */
  nextFresh(): number {
    return this.phase.fresh.next(this.#nextFresh);
  }

  /** Skips a task that was attempted before. It waits until the next round. */
  skip(task: number): void {
    this.#nextRetry = task + 1;
  }

  /** Skips a task that has failed too often on every worker that has room. */
  awaitBetterWorker(task: number): void {
    this.skip(task);
    this.awaitsBetterWorker = true;
  }

  /** A waiting task was assigned. */
  assigned(task: number): void {
    if (this.phase.retry.has(task)) this.#nextRetry = task + 1;
    else this.#nextFresh = task + 1;
    this.waiting--;
    this.held++;
  }

  /** The next slow attempt without a backup. Each is returned once in a round. */
  nextStraggler(mustBeFarBehind: boolean): Straggler | undefined {
    const stragglers = this.#stragglers();
    let next = mustBeFarBehind ? this.#nextFarBehind : this.#nextSlow;
    let found: Straggler | undefined;
    while (found === undefined && next < stragglers.length) {
      const straggler = stragglers[next++]!;
      if ((straggler.isFarBehind || !mustBeFarBehind) && this.#runsAlone(straggler)) {
        found = straggler;
      }
    }
    if (mustBeFarBehind) this.#nextFarBehind = next;
    else this.#nextSlow = next;
    return found;
  }

  /** The slow attempts that still have no backup. */
  get stragglersWithoutBackup(): readonly Straggler[] {
    return this.#stragglers().filter((straggler) => this.#runsAlone(straggler));
  }

  backupAssigned(task: number): void {
    this.#backedUp ??= new Set();
    this.#backedUp.add(task);
    this.held++;
  }

  #runsAlone({ attempt }: Straggler): boolean {
    if (this.#backedUp?.has(attempt.task) === true) return false;
    const attempts = this.phase.tasks[attempt.task]!.attempts;
    const running = attempts.filter(({ state }) => state === "running");
    return running.length === 1 && running[0] === attempt;
  }
}
