/**
 * The proposals of this member that are not applied yet: their place in the log, and the calls that
 * wait for them. If the Raft core has no room for a command yet, the command waits here in a
 * bounded queue.
 *
 * What always holds: a proposal resolves only when the entry with its index *and its term* is
 * applied here. If another entry is applied at its index, or this member loses leadership, the
 * proposal is rejected.
 */

import type { LogIndex, Term } from "../../../base/ids.ts";
import type { LogEntry } from "../raft/log/log-entry.ts";
import type { Raft } from "../raft/raft.ts";
import type { Proposal, RefusalReason } from "../raft/refusal.ts";
import type { ReplicaLimits } from "./limits.ts";
import type { Settle } from "./options.ts";
import { type KnownLeader, leadershipLost, refused, tooManyProposals } from "./replica-errors.ts";

interface InLog extends Settle {
  readonly term: Term;
}

interface Waiting extends Settle {
  readonly command: Uint8Array;
}

/** Temporary reasons for a refusal. The command waits, and is proposed again. */
const TEMPORARY: ReadonlySet<RefusalReason> = new Set(["overloaded", "transferring"]);

export class Proposals {
  readonly #raft: Raft;
  readonly #limits: ReplicaLimits;
  readonly #inLog = new Map<LogIndex, InLog>();
  #waiting: Waiting[] = [];
  #waitingBytes = 0;

  constructor(raft: Raft, limits: ReplicaLimits) {
    this.#raft = raft;
    this.#limits = limits;
  }

  get count(): number {
    return this.#inLog.size + this.#waiting.length;
  }

  /** Proposes commands in order. If there are too many, all of them are refused. */
  proposeAll(commands: readonly Uint8Array[]): Promise<void>[] {
    if (this.count + commands.length > this.#limits.proposalsMax) {
      return [Promise.reject(tooManyProposals(this.count))];
    }
    return commands.map((command) =>
      promiseSettledBy((settle) => this.#proposeOrWait({ command, ...settle })),
    );
  }

  /** Waits for a proposal that was made to the core directly. */
  follow(proposal: Proposal): Promise<void> {
    return promiseSettledBy((settle) => this.#settleWhenApplied(proposal, settle));
  }

  /** Proposes the waiting commands that the core has room for now. */
  proposeWaiting(): void {
    let taken = 0;
    for (; taken < this.#waiting.length; taken++) {
      const next = this.#waiting[taken]!;
      const proposal = this.#raft.propose(next.command);
      if (!proposal.accepted && TEMPORARY.has(proposal.reason)) break;
      this.#waitingBytes -= next.command.length;
      this.#settleWhenApplied(proposal, next);
    }
    if (taken > 0) this.#waiting.splice(0, taken);
  }

  /** Called when an entry was applied here. */
  applied({ index, term }: LogEntry, leader: KnownLeader): void {
    const proposal = this.#inLog.get(index);
    if (proposal === undefined) return;
    this.#inLog.delete(index);
    if (proposal.term === term) proposal.resolve();
    else proposal.reject(leadershipLost(leader));
  }

  /** Called when this member no longer leads the term of its proposals. */
  leadershipLost(leader: KnownLeader): void {
    // Commands that were still waiting have never been in the log.
    const waiting = { accepted: false, reason: "not-leader", leader: leader.leader } as const;
    this.#rejectAll(leadershipLost(leader), refused(waiting, leader.term));
  }

  /** Rejects everything, because the replica has ended. */
  end(error: unknown): void {
    this.#rejectAll(error, error);
  }

  #proposeOrWait(waiting: Waiting): void {
    if (this.#waiting.length > 0) {
      this.#wait(waiting);
      return;
    }
    const proposal = this.#raft.propose(waiting.command);
    if (!proposal.accepted && TEMPORARY.has(proposal.reason)) this.#wait(waiting);
    else this.#settleWhenApplied(proposal, waiting);
  }

  #wait(waiting: Waiting): void {
    const bytes = this.#waitingBytes + waiting.command.length;
    if (bytes > this.#limits.waitingBytesMax) {
      waiting.reject(tooManyProposals(this.count));
      return;
    }
    this.#waitingBytes = bytes;
    this.#waiting.push(waiting);
  }

  #settleWhenApplied(proposal: Proposal, { resolve, reject }: Settle): void {
    if (proposal.accepted)
      this.#inLog.set(proposal.index, { term: proposal.term, resolve, reject });
    else reject(refused(proposal, this.#raft.status().term));
  }

  #rejectAll(inLog: unknown, waiting: unknown): void {
    for (const { reject } of this.#inLog.values()) reject(inLog);
    for (const { reject } of this.#waiting) reject(waiting);
    this.#inLog.clear();
    this.#waiting = [];
    this.#waitingBytes = 0;
  }
}

/**
 * A promise that `begin` settles, now or later. If `begin` throws, that is a bug, so the error is
 * thrown to the caller and does not reject the promise.
 */
function promiseSettledBy(begin: (settle: Settle) => void): Promise<void> {
  let settle: Settle | undefined;
  const promise = new Promise<void>((resolve, reject) => {
    settle = { resolve, reject };
  });
  begin(settle!);
  return promise;
}
