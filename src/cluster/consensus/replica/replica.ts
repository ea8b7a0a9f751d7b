/**
 * A member of the masters' group. It runs the pure consensus core (raft/) with the durable log
 * (storage/), a clock and a transport. This file has the calls for the rest of the master.
 * ready-loop.ts processes the output of the core, so that one disk write serves all proposals that
 * arrived during the previous one.
 *
 *     propose, read, receive, tick ──▶ core ──▶ Ready ──▶ persist ──▶ send ──▶ apply ──▶ advance
 *                                        └──▶ messages to send at once, even during a Ready
 *
 * What always holds: commands are applied in the order of the log, each once per incarnation of the
 * member; every waiting call ends with a result or an error; after an internal failure nothing more
 * is done.
 */

import type { LogIndex, MemberId, Term } from "../../../base/ids.ts";
import type { MembershipChange } from "../raft/membership/membership.ts";
import type { Message } from "../raft/message.ts";
import { Raft } from "../raft/raft.ts";
import type { RaftStatus } from "../raft/status.ts";
import { loadSnapshot } from "./applier.ts";
import { REAL_REPLICA_CLOCK } from "./clock.ts";
import { Leadership } from "./leadership.ts";
import { REPLICA_LIMITS } from "./limits.ts";
import { LogGrowth } from "./log-growth.ts";
import {
  ELECTION_TICKS_DEFAULT,
  type ReplicaOptions,
  type ReplicaParts,
  type SnapshotStatus,
  TICK_MS_DEFAULT,
} from "./options.ts";
import { OwnSnapshots } from "./own-snapshots.ts";
import { Proposals } from "./proposals.ts";
import { Reads } from "./reads.ts";
import { ReadyLoop } from "./ready-loop.ts";
import { noQuorum, refused, replicaClosed } from "./replica-errors.ts";
import { SnapshotSource } from "./snapshot-source.ts";

/** The status of a replica, for people and for metrics. */
export interface ReplicaStatus {
  readonly raft: RaftStatus;
  /**
   * The last entry that is applied to the state machine. While a received snapshot is being loaded,
   * it is behind the core's `appliedIndex`.
   */
  readonly appliedIndex: LogIndex;
  /** The term that this member leads and may act in. */
  readonly leadingTerm: Term | undefined;
  /** The number of proposals of this member that are not applied yet. */
  readonly proposals: number;
  readonly snapshot: SnapshotStatus;
}

export class Replica {
  readonly #options: ReplicaOptions;
  readonly #parts: ReplicaParts;
  readonly #raft: Raft;
  readonly #leadership: Leadership;
  readonly #growth: LogGrowth;
  readonly #proposals: Proposals;
  readonly #reads: Reads;
  readonly #source: SnapshotSource;
  readonly #snapshots: OwnSnapshots;
  readonly #loop: ReadyLoop;
  readonly #stopTicking: () => void;
  /** Why the replica has ended. `undefined` while it runs. */
  #end: { readonly error: unknown } | undefined;

  /**
   * Loads the newest snapshot into the machine, and starts the replica. The entries after the
   * snapshot that are known to be committed are applied next. No callback except `onLogged` comes
   * before this has resolved.
   *
   * @throws SheafError `DATA_FAILED`, and the state machine's error if it cannot decode the
   * snapshot.
   */
  static async start(options: ReplicaOptions): Promise<Replica> {
    const { log, machine, onLogged } = options;
    const restored = log.restore();
    if (restored.snapshot.index > 0) await loadSnapshot({ log, machine }, restored.snapshot.index);
    for (const { kind, index, data } of restored.entries) {
      if (kind === "command" && index > restored.hardState.commitIndex) onLogged?.(data);
    }
    const raft = new Raft({
      id: options.member,
      restored,
      random: options.random ?? Math.random,
      electionTicks: options.electionTicks ?? ELECTION_TICKS_DEFAULT,
      ...(options.heartbeatTicks !== undefined && { heartbeatTicks: options.heartbeatTicks }),
      ...(options.raftLimits && { limits: options.raftLimits }),
      recovering: log.isRecovering,
    });
    if (restored.snapshot.index > 0) raft.snapshotSaved(log.snapshot);
    return new Replica(options, raft);
  }

  private constructor(options: ReplicaOptions, raft: Raft) {
    this.#options = options;
    this.#raft = raft;
    const parts = this.#partsOf(options);
    this.#parts = parts;
    const { clock, limits, log } = parts;
    const { meta, sizeBytes } = log.snapshot;
    this.#leadership = new Leadership(options.observer);
    this.#growth = new LogGrowth(limits, parts.random, meta.index, sizeBytes);
    this.#proposals = new Proposals(raft, limits);
    this.#reads = new Reads(raft, clock, limits);
    this.#source = new SnapshotSource(parts, options.transport);
    this.#snapshots = new OwnSnapshots(parts, {
      raft,
      growth: this.#growth,
      source: this.#source,
      wake: () => this.#loop.wake(),
    });
    this.#loop = new ReadyLoop(parts, {
      raft,
      transport: options.transport,
      leadership: this.#leadership,
      growth: this.#growth,
      proposals: this.#proposals,
      reads: this.#reads,
      source: this.#source,
      snapshots: this.#snapshots,
    });
    this.#stopTicking = clock.every(options.tickMs ?? TICK_MS_DEFAULT, () => this.#tick());
    this.#loop.wake();
  }

  #partsOf(options: ReplicaOptions): ReplicaParts {
    return {
      log: options.log,
      machine: options.machine,
      clock: options.clock ?? REAL_REPLICA_CLOCK,
      random: options.random ?? Math.random,
      limits: { ...REPLICA_LIMITS, ...options.limits },
      onLogged: options.onLogged,
      fail: (error) => this.#fail(error),
      trouble: (trouble) => options.observer.onTrouble?.(trouble),
      recovered: () => options.observer.onRecovered?.(),
    };
  }

  /**
   * Proposes a command. Resolves when it is applied here, in the term in which it was proposed. The
   * bytes must not change after the call.
   *
   * @throws SheafError `NOT_LEADER`, `LIMIT_REACHED` (the command is too large, or too many wait),
   * `CANCELLED` (the replica is closed); `data.mayBeInLog` says whether it can still be applied.
   */
  propose(command: Uint8Array): Promise<void> {
    return this.proposeAll([command]);
  }

  /** Proposes several commands. They are applied in this order, and written with one fsync. */
  async proposeAll(commands: readonly Uint8Array[]): Promise<void> {
    this.#check();
    const all = this.#guarded(() => this.#proposals.proposeAll(commands));
    this.#loop.wake();
    await Promise.all(all);
  }

  /**
   * Resolves when everything that was committed anywhere before the call is applied here. Then the
   * state of the machine is at least as new as any earlier answer of any member. This works at
   * every member.
   *
   * @throws SheafError `CLUSTER_UNREACHABLE` after `timeoutMs`, `LIMIT_REACHED`, `CANCELLED`.
   */
  async read(timeoutMs: number): Promise<void> {
    this.#check();
    const read = this.#reads.read(timeoutMs);
    this.#loop.wake();
    await read;
  }

  /** Handles a message from another member. */
  receive(message: Message): void {
    if (this.#end !== undefined) return;
    const { member } = this.#options;
    if (message.to !== member || message.from === member) return;
    this.#attempt(() => this.#raft.step(message));
    this.#loop.wake();
  }

  /** Called when the connection from another member broke. */
  disconnected(member: MemberId): void {
    if (this.#end !== undefined) return;
    this.#attempt(() => this.#raft.disconnected(member));
    this.#loop.wake();
  }

  /**
   * Adds, promotes or removes a member. Resolves when the change is committed, and applied here.
   *
   * @throws SheafError as `propose` does; `data.reason` says whether the change is impossible, or
   * not possible yet.
   */
  async changeMembership(change: MembershipChange): Promise<void> {
    this.#check();
    const proposal = this.#guarded(() => this.#raft.changeMembership(change));
    const done = this.#proposals.follow(proposal);
    this.#loop.wake();
    await done;
  }

  /**
   * Hands leadership over. Resolves when the other member leads. Proposals that arrive meanwhile
   * wait.
   *
   * @throws SheafError `NOT_LEADER`, `USAGE`, and `CLUSTER_UNREACHABLE` if the other member did not
   * become leader in time.
   */
  async transferLeadership(to: MemberId, timeoutMs = this.#transferMs()): Promise<void> {
    this.#check();
    const ticket = this.#guarded(() => this.#raft.transferLeadership(to));
    if (!ticket.accepted) throw refused(ticket, this.#raft.status().term);
    this.#loop.wake();
    if (to === this.#options.member) return;
    await new Promise<void>((resolve, reject) => {
      const cancel = this.#parts.clock.after(timeoutMs, () => {
        unwatch();
        reject(noQuorum(`make master ${to} the leader`, timeoutMs));
      });
      const unwatch = this.#leadership.watch(({ leader }) => {
        if (leader !== to) return false;
        cancel();
        resolve();
        return true;
      });
    });
  }

  /**
   * Writes a snapshot now, if anything has been applied since the last one. Resolves when it is
   * durable.
   */
  async snapshot(): Promise<void> {
    this.#check();
    const made = this.#snapshots.request();
    this.#loop.wake();
    await made;
  }

  status(): ReplicaStatus {
    return {
      raft: this.#raft.status(),
      appliedIndex: this.#growth.index,
      leadingTerm: this.#leadership.leadingTerm,
      proposals: this.#proposals.count,
      snapshot: this.#snapshots.status,
    };
  }

  /**
   * Ends the replica after its current work, without a message to the group. The caller must then
   * close the log.
   */
  async close(): Promise<void> {
    this.#stop(replicaClosed());
    await this.#loop.idle();
    await this.#snapshots.close(replicaClosed());
    await this.#source.close();
  }

  /** Two election timeouts, because the core ends a failed transfer within one. */
  #transferMs(): number {
    const { electionTicks = ELECTION_TICKS_DEFAULT, tickMs = TICK_MS_DEFAULT } = this.#options;
    return 2 * electionTicks * tickMs;
  }

  #tick(): void {
    this.#attempt(() => {
      this.#raft.tick();
      this.#source.closeUnused(this.#raft.snapshotsInUse());
      this.#reads.tick();
    });
    this.#loop.wake();
  }

  /** Runs a call that must not fail. If it does, that is a bug, and it ends the replica. */
  #attempt(call: () => void): void {
    try {
      call();
    } catch (thrown) {
      this.#fail(thrown);
    }
  }

  /** Like `#attempt`, but also throws the error to the caller. */
  #guarded<T>(call: () => T): T {
    try {
      return call();
    } catch (thrown) {
      this.#fail(thrown);
      throw thrown;
    }
  }

  #check(): void {
    if (this.#end !== undefined) throw this.#end.error;
  }

  #fail(error: unknown): void {
    if (this.#end !== undefined) return;
    this.#stop(error);
    this.#options.observer.onFatal(error);
  }

  #stop(error: unknown): void {
    if (this.#end !== undefined) return;
    this.#end = { error };
    this.#stopTicking();
    this.#loop.stop();
    this.#proposals.end(error);
    this.#reads.end(error);
  }
}
