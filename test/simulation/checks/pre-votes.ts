/**
 * Records pre-votes. A member may start a new term only if a majority has said that it would vote
 * for it (Ongaro's dissertation, 9.6). Otherwise a member that was cut off could depose a leader
 * that all others can reach.
 */

import type { MemberId } from "../../../src/base/ids.ts";
import type { PreVoteResponse } from "../../../src/cluster/consensus/raft/message.ts";
import { kept } from "../../support/kept.ts";

export class PreVotes {
  /**
   * By member and attempt: the members that have agreed. Answers to one attempt may arrive after
   * those to the next.
   */
  readonly #granted = new Map<MemberId, Map<number, Set<MemberId>>>();

  /** A member answers a request for a pre-vote. */
  answers({ from, to, attempt, granted }: PreVoteResponse): void {
    if (!granted) return;
    const attempts = kept(this.#granted, to, () => new Map<number, Set<MemberId>>());
    kept(attempts, attempt, () => new Set<MemberId>()).add(from);
  }

  /**
   * The members that would vote for this one, itself included, for each attempt. The latest attempt
   * is first.
   */
  of(member: MemberId): readonly ReadonlySet<MemberId>[] {
    const attempts = [...(this.#granted.get(member)?.values() ?? [])].reverse();
    return [...attempts, new Set<MemberId>()].map((voters) => new Set([member, ...voters]));
  }
}
