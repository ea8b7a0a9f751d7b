/**
 * Tracks whether this member may act as the leader. Winning the election is not enough: the member
 * must first apply an entry of its own term. Only then has it applied everything that earlier
 * leaders committed (Raft, 8).
 *
 * What always holds: `onLeading` is called at most once in a term; `onFollowing` is called before
 * an entry of another leader is applied.
 */

import type { Term } from "../../../base/ids.ts";
import type { LogEntry } from "../raft/log/log-entry.ts";
import { NO_TERM } from "../raft/log/log-entry.ts";
import type { SoftState } from "../raft/ready.ts";
import type { ReplicaObserver } from "./options.ts";
import type { KnownLeader } from "./replica-errors.ts";

export class Leadership {
  readonly #observer: ReplicaObserver;
  #softState: SoftState | undefined;
  /** The term that this member leads and may act in. */
  #leadingTerm: Term | undefined;
  /** Called at each change, until they return true. */
  readonly #watchers = new Set<(softState: SoftState) => boolean>();

  constructor(observer: ReplicaObserver) {
    this.#observer = observer;
  }

  get known(): KnownLeader {
    return this.#softState ?? { leader: undefined, term: NO_TERM };
  }

  /** The term that this member leads and may act in. */
  get leadingTerm(): Term | undefined {
    return this.#leadingTerm;
  }

  /**
   * Handles a new soft state of the Raft core. Returns true if this member has just lost
   * leadership.
   */
  update(softState: SoftState): boolean {
    const before = this.#softState;
    this.#softState = softState;
    const { leader, term } = softState;
    const leads = softState.role === "leader";
    // Between two calls, a member may lose leadership and win it again in another term.
    const isLost = before?.role === "leader" && (!leads || term !== before.term);
    if (isLost) this.#leadingTerm = undefined;
    const hasChanged = before === undefined || before.leader !== leader || before.term !== term;
    if (!leads && (hasChanged || isLost)) this.#observer.onFollowing(leader, term);
    else if (isLost) this.#observer.onFollowing(undefined, term);
    if (softState.isRemoved && before?.isRemoved !== true) this.#observer.onRemoved?.();
    for (const watch of this.#watchers) if (watch(softState)) this.#watchers.delete(watch);
    return isLost;
  }

  /** Called when an entry was applied. */
  applied({ term }: LogEntry): void {
    if (this.#leadingTerm === term) return;
    if (this.#softState?.role !== "leader" || this.#softState.term !== term) return;
    this.#leadingTerm = term;
    this.#observer.onLeading(term);
  }

  /**
   * Calls back at each change, until the callback returns true. The returned function cancels it.
   */
  watch(callback: (softState: SoftState) => boolean): () => void {
    this.#watchers.add(callback);
    return () => this.#watchers.delete(callback);
  }
}
