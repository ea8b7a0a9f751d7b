/**
 * All memberships that any log has held, by the index at which they began.
 */

import type { MemberId, Term } from "../../../src/base/ids.ts";
import { type LogEntry, NO_TERM } from "../../../src/cluster/consensus/raft/log/log-entry.ts";
import { decodeMembership } from "../../../src/cluster/consensus/raft/membership/membership.ts";

export class Memberships {
  /** In the order of their indices. Logs that have disagreed have two at one index. */
  readonly #all: {
    readonly index: number;
    readonly term: Term;
    readonly voters: readonly MemberId[];
  }[];

  constructor(voters: readonly MemberId[]) {
    this.#all = [{ index: 0, term: NO_TERM, voters }];
  }

  take({ kind, index, term, data }: LogEntry): void {
    if (kind !== "membership") return;
    const voters = decodeMembership(data)?.voters ?? [];
    this.#all.push({ index, term, voters });
    this.#all.sort((a, b) => a.index - b.index);
  }

  toString(): string {
    return this.#all.map(({ index, voters }) => `${voters.join("+")} from ${index}`).join("; ");
  }

  /**
   * Whether these members are a majority of the voters, by a membership that a leader may have used
   * when it committed an entry: the last one before the entry in its log, a later one, or its
   * present one. `isInLog` says whether the leader's log has an entry, by index and term.
   */
  haveMajority(
    index: number,
    members: ReadonlySet<MemberId>,
    current: readonly MemberId[],
    isInLog: (index: number, term: Term) => boolean,
  ): boolean {
    // A membership of another leader, which was cut off, may have a higher index than the last one
    // of this log.
    const [first] = this.#all;
    const last =
      this.#all.findLast((each) => each.index <= index && isInLog(each.index, each.term)) ?? first!;
    const possible = this.#all.filter((membership) => membership.index >= last.index);
    return [...possible, { voters: current }].some(({ voters }) => {
      const count = voters.filter((voter) => members.has(voter)).length;
      return count > voters.length / 2;
    });
  }
}
