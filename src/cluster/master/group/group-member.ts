/**
 * A member of the masters' group: the replicated log and state, and the leader while this member is
 * elected. All folders, sockets, threads and timers are passed in, so the simulator runs this code
 * unchanged.
 *
 *     Replica ─▶ ClusterMachine ─▶ effects ─▶ Leader, while this member leads
 *        ▲                                      │
 *        └─────────────── commands ─────────────┘
 */

import type { Cancel } from "../../../base/clock.ts";
import type { MemberId, Term } from "../../../base/ids.ts";
import { PLAN_INTERVAL_MS } from "../../../engine/scheduler/plan.ts";
import type { WorkerTable } from "../../../engine/scheduler/state.ts";
import type { Message } from "../../consensus/raft/message.ts";
import type { ReplicaClock } from "../../consensus/replica/clock.ts";
import type { ReplicaObserver, ReplicaOptions } from "../../consensus/replica/options.ts";
import type { Replica } from "../../consensus/replica/replica.ts";
import type { MemberListener, Transport } from "../../consensus/replica/transport.ts";
import { BUSY_MINUTES_MAX } from "../../rpc/limits.ts";
import type { Address } from "../../rpc/security/address.ts";
import type { BusySlots } from "../../rpc/wire/cluster.ts";
import { Leader, type LeaderOptions } from "../leader/leader.ts";
import type { LeaderClock } from "../leader/leader-context.ts";
import type { ClusterEffect, FinishedRun } from "../state/cluster-effect.ts";
import { ClusterMachine } from "../state/cluster-machine.ts";
import type { ClusterState } from "../state/cluster-state.ts";
import { CurrentLeader } from "./current-leader.ts";
import { MemberAddresses } from "./member-addresses.ts";
import { replicatedLog } from "./replicated-log.ts";
import { successorOf } from "./successor.ts";

/** The replica options that `GroupMember` fills in. */
export type MemberReplicaOptions = Pick<
  ReplicaOptions,
  "member" | "transport" | "observer" | "onLogged"
> & { readonly machine: ClusterMachine; readonly clock: ReplicaClock };

/** The member's identity and its environment. */
export interface GroupMemberOptions extends Omit<LeaderOptions, "state" | "log" | "term"> {
  readonly member: MemberId;
  /** The addresses of the group's first members. Empty for a group of one. */
  readonly peers: ReadonlyMap<MemberId, Address>;
  readonly clock: ReplicaClock & LeaderClock;
  readonly transport: (addresses: MemberAddresses) => Transport;
  readonly startReplica: (options: MemberReplicaOptions) => Promise<Replica>;
  /**
   * Called on every master when it applies the end of a job. After a restart, it may be called
   * again for the same job.
   */
  readonly onFinished: (run: FinishedRun) => void;
}

/** How long a member that shuts down waits for another one to take over the leadership. */
const TRANSFER_MS = 1500;
const SAMPLE_SLOTS_MS = 1000;

export class GroupMember implements MemberListener {
  readonly id: MemberId;
  readonly addresses: MemberAddresses;
  readonly currentLeader: CurrentLeader;
  readonly slotMinutes = new SlotMinutes();
  readonly #options: GroupMemberOptions;
  readonly #machine: ClusterMachine;
  #replica: Replica | undefined;
  #stopTicking: readonly Cancel[] = [];

  /** Throws what `startReplica` throws. */
  static async start(options: GroupMemberOptions): Promise<GroupMember> {
    const self = new GroupMember(options);
    await self.#begin();
    return self;
  }

  private constructor(options: GroupMemberOptions) {
    const { member, peers, onEvent } = options;
    this.#options = options;
    this.id = member;
    this.#machine = new ClusterMachine((effects) => this.#applied(effects));
    this.addresses = new MemberAddresses(peers, () => this.state);
    const lead = (term: Term): Leader => this.#lead(term);
    this.currentLeader = new CurrentLeader({ member, addresses: this.addresses, lead, onEvent });
  }

  async #begin(): Promise<void> {
    const { member, clock, transport, startReplica, pingIntervalMs } = this.#options;
    const { onEvent, onBug } = this.#options;
    const observer: ReplicaObserver = {
      onLeading: (term) => this.currentLeader.begin(term),
      onFollowing: (leader, term) => this.currentLeader.end({ leader, term }),
      onRecovered: () => onEvent("recovered", "This master has its vote."),
      onRemoved: () => onEvent("removed", "This master has been removed from the group: stop it."),
      onTrouble: (words) => onEvent("trouble", words),
      onFatal: onBug,
    };
    this.#replica = await startReplica({
      member,
      clock,
      observer,
      machine: this.#machine,
      transport: transport(this.addresses),
      onLogged: (command) => this.addresses.logged(command),
    });
    if (this.replica.status().raft.isRecovering) {
      const words =
        "It has no vote until all masters of a new group run, or until the others have sent it all data.";
      onEvent("recovering", `This master is new or has lost data. ${words}`);
    }
    this.#stopTicking = [
      clock.every(pingIntervalMs, () => this.currentLeader.leader?.roster.tick()),
      clock.every(PLAN_INTERVAL_MS, () => this.currentLeader.leader?.tick()),
      clock.every(SAMPLE_SLOTS_MS, () =>
        this.slotMinutes.sample(this.state.scheduler.workers, clock.nowMs()),
      ),
    ];
  }

  #applied(effects: readonly ClusterEffect[]): void {
    this.currentLeader.applied(effects);
    for (const effect of effects)
      if (effect.type === "job-finished") this.#options.onFinished(effect.run);
  }

  get replica(): Replica {
    return this.#replica!;
  }

  /** The cluster's state. A snapshot replaces it by a new object. */
  get state(): ClusterState {
    return this.#machine.state;
  }

  /** Handles a message from another member. The sender may have attached its own address. */
  receive(message: Message, address: string | undefined): void {
    this.addresses.learn(message.from, address);
    this.#replica?.receive(message);
  }

  /** The connection from another master has broken. */
  disconnected(member: MemberId): void {
    this.#replica?.disconnected(member);
  }

  /**
   * If this member leads, transfers the leadership so that the group needs no election. Resolves
   * with true if another member has taken it.
   */
  async transferLeadership(): Promise<boolean> {
    const successor = successorOf(this.replica.status().raft);
    if (successor === undefined) return false;
    return await this.replica.transferLeadership(successor, TRANSFER_MS).then(
      () => true,
      () => false,
    );
  }

  /** Stops without telling the group. The caller has opened the log, and must close it. */
  async close(): Promise<void> {
    for (const stop of this.#stopTicking) stop();
    await this.currentLeader.close();
    await this.#replica?.close();
  }

  #lead(term: Term): Leader {
    const log = replicatedLog(this.replica);
    return new Leader({ ...this.#options, state: this.state, log, term });
  }
}

const MINUTE_MS = 60_000;

/**
 * Counts the busy slots of the cluster for each minute of the last hour. Every master counts them
 * in its own copy of the replicated state, so a new leader also has the minutes before its
 * election.
 */
class SlotMinutes {
  readonly #minutes: BusySlots[] = [];
  #sinceMs: number | undefined;
  #samples = 0;
  #running = 0;
  #slots = 0;

  /** Takes one sample of the slots. Call it at a steady interval. */
  sample({ live, slots }: WorkerTable, nowMs: number): void {
    this.#sinceMs ??= nowMs;
    // If the process was suspended, this minute is longer.
    if (nowMs - this.#sinceMs >= MINUTE_MS) {
      this.#minutes.push(this.#average());
      if (this.#minutes.length >= BUSY_MINUTES_MAX) this.#minutes.shift();
      this.#sinceMs = nowMs;
      this.#samples = 0;
      this.#running = 0;
      this.#slots = 0;
    }
    this.#samples++;
    this.#slots += slots;
    // A worker may have more attempts than slots, because short attempts queue there.
    for (const worker of live.values())
      this.#running += Math.min(worker.slots, worker.running.size);
  }

  /** The oldest minute is first. The last one has not ended yet. */
  get minutes(): readonly BusySlots[] {
    return this.#samples === 0 ? this.#minutes : [...this.#minutes, this.#average()];
  }

  #average(): BusySlots {
    return { running: this.#running / this.#samples, slots: this.#slots / this.#samples };
  }
}
