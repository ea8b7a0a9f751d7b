/**
 * One process of a master: the product's own member of a group (src/cluster/master/group/group-member.ts)
 * with the simulated world in the place of sockets, threads, timers and disks.
 */

import { SheafError } from "../../../src/base/error.ts";
import type { MemberId } from "../../../src/base/ids.ts";
import type { DurableLog } from "../../../src/cluster/consensus/log/durable-log.ts";
import type { Message } from "../../../src/cluster/consensus/raft/message.ts";
import type { ReplicaOptions } from "../../../src/cluster/consensus/replica/options.ts";
import { Replica } from "../../../src/cluster/consensus/replica/replica.ts";
import {
  GroupMember,
  type MemberReplicaOptions,
} from "../../../src/cluster/master/group/group-member.ts";
import type { MemberAddresses } from "../../../src/cluster/master/group/member-addresses.ts";
import { replaceMember } from "../../../src/cluster/master/group/replace-member.ts";
import { JobCalls } from "../../../src/cluster/master/services/job-calls.ts";
import { serveWorkerStream } from "../../../src/cluster/master/services/worker-stream.ts";
import { OutgoingQueue } from "../../../src/cluster/rpc/outgoing-queue.ts";
import { parseAddress } from "../../../src/cluster/rpc/security/address.ts";
import type { Replacement } from "../../../src/cluster/rpc/wire/cluster.ts";
import type { FromMaster } from "../../../src/cluster/rpc/wire/from-master.ts";
import type { FromWorker } from "../../../src/cluster/rpc/wire/from-worker.ts";
import type { ConsensusCheck } from "../checks/consensus.ts";
import type { Ledger } from "../checks/ledger.ts";
import { watchLog, watchMachine } from "../checks/watch-master.ts";
import type { End } from "../world/connection.ts";
import type { Process } from "../world/host.ts";
import type { MountedFolder } from "../world/mounted-folder.ts";
import type { Network } from "../world/network.ts";
import type { Directory } from "./directory.ts";
import type { Setup } from "./setup.ts";
import { SimulatedDriver } from "./simulated-driver.ts";

/** What a process of a master needs. */
export interface MasterIncarnationOptions {
  readonly process: Process;
  readonly member: MemberId;
  readonly address: string;
  /** The addresses of the group's first members. */
  readonly peers: ReadonlyMap<MemberId, string>;
  readonly setup: Setup;
  readonly network: Network;
  readonly directory: Directory;
  readonly folder: MountedFolder;
  readonly ledger: Ledger;
  readonly check: ConsensusCheck;
  /** The process must end, because its disk is full or fails. */
  readonly onFatal: (error: unknown) => void;
}

const BUNDLE_MS = 5;
/** So few that some jobs have to wait. */
const DRIVEN_MAX = 2;

export class MasterIncarnation {
  readonly process: Process;
  readonly calls: JobCalls;
  readonly #self: GroupMember;

  static async start(
    options: MasterIncarnationOptions,
    log: DurableLog,
  ): Promise<MasterIncarnation> {
    const { process, member, setup, onFatal } = options;
    const { world } = process;
    const chance = world.chance(`master ${process.host.name} at ${world.nowMs}`);
    const random = () => chance.share();
    watchLog(options.check, member, log);
    const self = await GroupMember.start({
      member,
      peers: peersOf(options),
      clock: process,
      pingIntervalMs: setup.pingIntervalMs,
      pingTimeoutMs: setup.pingTimeoutMs,
      randomHex: (bytes) => chance.bytes(bytes).toString("hex"),
      bundleOf: () => process.wait(BUNDLE_MS).then(() => new Uint8Array(0)),
      drive: (data, onMessage) => new SimulatedDriver(options, data, onMessage),
      drivenJobsMax: DRIVEN_MAX,
      transport: (addresses) => ({ send: (message) => send(options, addresses, message) }),
      startReplica: (parts) => startReplica(options, { ...parts, log, random }),
      onFinished: () => {},
      onEvent: (what, words) => world.note(process.host.name, what, words),
      // A leader also learns of a failed disk, by a rejected proposal.
      onBug: onFatal,
    });
    return new MasterIncarnation(options, self);
  }

  private constructor({ process }: MasterIncarnationOptions, self: GroupMember) {
    const { replica, currentLeader } = self;
    this.process = process;
    this.#self = self;
    this.calls = new JobCalls({
      currentLeader,
      replica,
      replicateBundle: () => process.wait(BUNDLE_MS),
    });
  }

  get replica(): Replica {
    return this.#self.replica;
  }

  /** Takes a message of another master, with that master's address. */
  receive(message: Message, address: string): void {
    this.#self.receive(message, address);
  }

  /** The connection from another master has broken. */
  disconnected(member: MemberId): void {
    this.#self.disconnected(member);
  }

  get leads(): boolean {
    return this.#self.currentLeader.leader !== undefined;
  }

  /** Serves the stream that a worker has opened. */
  serveWorker(end: End<FromMaster, FromWorker>): void {
    const received = new OutgoingQueue<FromWorker>(100_000);
    end.listen({ onMessage: (message) => received.push(message), onEnd: () => received.end() });
    const { world } = this.process;
    const copyAnswers = async (): Promise<void> => {
      for await (const message of serveWorkerStream(this.#self.currentLeader, received))
        end.send(message);
    };
    // The stream ends if this master does not lead, or when its leader ends it.
    copyAnswers().then(
      () => end.close(),
      (thrown: unknown) => {
        if (!isExpected(thrown)) world.fail(thrown);
        end.close();
      },
    );
  }

  /** Replaces a master. */
  async replace(replacement: Replacement): Promise<void> {
    this.#self.currentLeader.require();
    const { process } = this;
    const wait = (ms: number, signal?: AbortSignal) => process.wait(ms, signal);
    await replaceMember(this.#self, replacement, { random: () => 0.5, wait });
  }

  /**
   * Transfers the leadership, if this master leads and another can take over, as a master does that
   * shuts down.
   */
  async transferLeadership(): Promise<void> {
    if (await this.#self.transferLeadership()) this.process.world.sometimes.saw("lead handed over");
  }
}

/** Starts the replica, with a check that sees its inputs and outputs. */
async function startReplica(
  { process, member, setup, check, directory }: MasterIncarnationOptions,
  parts: MemberReplicaOptions & Pick<ReplicaOptions, "log" | "random">,
): Promise<Replica> {
  const { sometimes } = process.world;
  const { observer } = parts;
  let leads = false;
  const replica: Replica = await Replica.start({
    ...parts,
    machine: watchMachine(check, member, parts.machine),
    observer: {
      ...observer,
      onLeading: (term) => {
        check.leads(member, term);
        leads = true;
        observer.onLeading(term);
        if (directory.leaders.length > 1) sometimes.saw("two leaders at once");
      },
      onFollowing: (leader, term) => {
        if (leads && replica.status().proposals > 0) {
          sometimes.saw("stepped down with entries in flight");
        }
        leads = false;
        observer.onFollowing(leader, term);
      },
    },
    electionTicks: setup.electionTicks,
    raftLimits: setup.raftLimits,
    limits: setup.replicaLimits,
  });
  return replica;
}

function peersOf({ peers }: MasterIncarnationOptions) {
  return new Map([...peers].map(([id, text]) => [id, parseAddress("a peer", text)]));
}

function send(
  { process, network, directory, check, address }: MasterIncarnationOptions,
  addresses: MemberAddresses,
  message: Message,
): void {
  check.sends(message);
  const to = directory.masters.get(addresses.textOf(message.to));
  if (to === undefined) return;
  const deliver = (): void => {
    process.world.note(to.host.name, message.type, message.from, message.term);
    to.incarnation?.receive(message, address);
  };
  network.send(process, to.host, () => {
    for (const interceptor of directory.interceptors)
      if (interceptor.takes(message, deliver)) return;
    deliver();
  });
}

function isExpected(thrown: unknown): boolean {
  return thrown instanceof SheafError && thrown.code === "NOT_LEADER";
}
