/**
 * Whether a learner has caught up (dissertation, 4.2.1). Replication to it is divided into rounds.
 * Each round sends the entries that the leader's log had when the round began. If a round takes at
 * most an election timeout, the learner can be promoted: as a voter, it will not delay the group
 * for longer than an election does.
 */

import type { LogIndex } from "../../../../base/ids.ts";

export class CatchUp {
  readonly #roundTicksMax: number;
  #target: LogIndex;
  #startedTick: number;
  #isCaughtUp = false;

  constructor(lastIndex: LogIndex, tick: number, roundTicksMax: number) {
    this.#target = lastIndex;
    this.#startedTick = tick;
    this.#roundTicksMax = roundTicksMax;
  }

  /** The last completed round was short enough. */
  get isCaughtUp(): boolean {
    return this.#isCaughtUp;
  }

  /**
   * Reports that the learner has the leader's log up to `matchIndex`, which may complete a round.
   */
  reached(matchIndex: LogIndex, lastIndex: LogIndex, tick: number): void {
    if (matchIndex < this.#target) return;
    this.#isCaughtUp = tick - this.#startedTick <= this.#roundTicksMax;
    this.#target = lastIndex;
    this.#startedTick = tick;
  }
}
