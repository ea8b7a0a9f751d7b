/**
 * Knows which master leads the group. While this master leads, the class holds the `Leader`, the
 * object that schedules the jobs. There is a new `Leader` for each term that this master leads.
 */

import type { MemberId, Term } from "../../../base/ids.ts";
import { NO_TERM } from "../../consensus/raft/log/log-entry.ts";
import type { KnownLeader } from "../../consensus/replica/replica-errors.ts";
import { notLeader } from "../../rpc/status.ts";
import type { Leader } from "../leader/leader.ts";
import type { ClusterEffect } from "../state/cluster-effect.ts";
import type { MemberAddresses } from "./member-addresses.ts";

/** What `CurrentLeader` needs from its member. */
export interface CurrentLeaderOptions {
  readonly member: MemberId;
  readonly addresses: MemberAddresses;
  readonly lead: (term: Term) => Leader;
  readonly onEvent: (what: string, words: string) => void;
}

export class CurrentLeader {
  readonly #options: CurrentLeaderOptions;
  #known: KnownLeader = { leader: undefined, term: NO_TERM };
  #leader: Leader | undefined;
  #closing: Promise<void> = Promise.resolve();
  #isClosed = false;

  constructor(options: CurrentLeaderOptions) {
    this.#options = options;
  }

  /** Undefined while this master does not lead. */
  get leader(): Leader | undefined {
    return this.#leader;
  }

  get known(): KnownLeader {
    return this.#known;
  }

  /**
   * Returns the `Leader`. Throws `NOT_LEADER` if this master does not lead, with the address of the
   * master that does, if it is known.
   */
  require(): Leader {
    if (this.#leader === undefined) throw notLeader(this.#options.addresses.hint(this.#known));
    return this.#leader;
  }

  /** This master leads, and has applied all entries of earlier terms. */
  begin(term: Term): void {
    if (this.#isClosed) return;
    const { member, lead, onEvent } = this.#options;
    this.#known = { leader: member, term };
    this.#leader = lead(term);
    onEvent("leading", `This master leads term ${term}.`);
  }

  /** Another master leads, or none does. */
  end(known: KnownLeader): void {
    const { addresses, onEvent } = this.#options;
    const before = this.#known;
    this.#known = known;
    const leader = this.#leader;
    this.#leader = undefined;
    if (leader !== undefined) {
      onEvent("deposed", "This master is no longer the leader.");
      this.#closing = Promise.all([this.#closing, leader.close()]).then(() => {});
    }
    if (known.leader === undefined || known.leader === before.leader) return;
    const address = addresses.textOf(known.leader);
    onEvent("following", `Master ${known.leader} (${address}) leads term ${known.term}.`);
  }

  applied(effects: readonly ClusterEffect[]): void {
    this.#leader?.applied(effects);
  }

  async close(): Promise<void> {
    this.#isClosed = true;
    const leader = this.#leader;
    this.#leader = undefined;
    await this.#closing;
    await leader?.close();
  }
}
