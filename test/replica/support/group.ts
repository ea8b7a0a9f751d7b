/**
 * A group of members in one process, with real folders, connected in memory or over gRPC on
 * loopback. A stopped member tells the others nothing, as if it had died.
 */

import { mkdtemp, rm } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { type MemberId, memberId, type Term } from "../../../src/base/ids.ts";
import { FolderDisk } from "../../../src/cluster/consensus/log/disk/folder-disk.ts";
import type { DurableLog } from "../../../src/cluster/consensus/log/durable-log.ts";
import type { Membership } from "../../../src/cluster/consensus/raft/log/log-entry.ts";
import { membershipOf } from "../../../src/cluster/consensus/raft/membership/membership.ts";
import type { Message } from "../../../src/cluster/consensus/raft/message.ts";
import { openReplicaLog } from "../../../src/cluster/consensus/replica/data-folder.ts";
import {
  GrpcTransport,
  raftServiceOf,
} from "../../../src/cluster/consensus/replica/grpc-transport.ts";
import type { ReplicaOptions } from "../../../src/cluster/consensus/replica/options.ts";
import { Replica } from "../../../src/cluster/consensus/replica/replica.ts";
import type { Address } from "../../../src/cluster/rpc/security/address.ts";
import { RpcServer } from "../../../src/cluster/rpc/server/rpc-server.ts";
import { ChangeSignal } from "../../support/change-signal.ts";
import { MapMachine } from "./map-machine.ts";
import { ObservedDisk } from "./observed-disk.ts";

export type Wiring = "memory" | "gRPC";

/** The settings that a test can choose. */
export type GroupSettings = Partial<
  Pick<ReplicaOptions, "tickMs" | "electionTicks" | "limits" | "raftLimits">
>;

/** One incarnation of a member. */
export class Member {
  readonly id: MemberId;
  readonly machine: MapMachine;
  readonly disk: ObservedDisk;
  /** The calls of its observer: "leading 3", "following 2 4", "removed". */
  readonly told: string[] = [];
  readonly troubles: string[] = [];
  readonly fatal: unknown[] = [];
  readonly log: DurableLog;
  replica!: Replica;
  leadingTerm: Term | undefined;
  end: () => Promise<void> = async () => {};

  constructor(id: MemberId, disk: ObservedDisk, log: DurableLog, bell: ChangeSignal) {
    this.id = id;
    this.disk = disk;
    this.log = log;
    this.machine = new MapMachine(bell);
  }
}

export class Group {
  readonly bell = new ChangeSignal();
  readonly members = new Map<number, Member>();
  readonly #root: string;
  readonly #wiring: Wiring;
  readonly #settings: GroupSettings;
  readonly #addresses = new Map<MemberId, Address>();
  /** Members that no message reaches, and whose messages reach nobody. */
  readonly cut = new Set<number>();
  /** Handles a message that is sent in memory. */
  tamper = (message: Message): Message => message;

  private constructor(root: string, wiring: Wiring, settings: GroupSettings) {
    this.#root = root;
    this.#wiring = wiring;
    this.#settings = { tickMs: 20, ...settings };
  }

  static async make(wiring: Wiring = "memory", settings: GroupSettings = {}): Promise<Group> {
    return new Group(await mkdtemp(join(tmpdir(), "sheaf-replica-")), wiring, settings);
  }

  folderOf(id: number): string {
    return join(this.#root, `member-${id}`);
  }

  async startAll(count: number): Promise<void> {
    const ids = Array.from({ length: count }, (_, i) => i + 1);
    for (const id of ids) await this.start(id, membershipOf(ids));
    // Until then, each member counts as one that has lost its disk.
    await this.bell.until(() => [...this.members.values()].every(({ log }) => !log.isRecovering));
  }

  /** Starts a member, for the first time or again. */
  async start(id: number, membership: Membership = membershipOf([])): Promise<Member> {
    await FolderDisk.make(this.folderOf(id));
    const disk = new ObservedDisk(this.folderOf(id));
    const identity = { cluster: "test", member: memberId(id) };
    const { log } = await openReplicaLog(disk, { identity, membership });
    const member = new Member(memberId(id), disk, log, this.bell);
    const { send, end } = await this.#wire(member);
    member.end = async () => {
      this.members.delete(id);
      await end();
      await member.replica.close();
      await member.log.close().catch((thrown: unknown) => {
        // After its disk has failed, closing the log rejects again.
        if (member.fatal[0] !== thrown) throw thrown;
      });
    };
    this.members.set(id, member);
    member.replica = await Replica.start({
      ...this.#settings,
      member: member.id,
      log,
      machine: member.machine,
      transport: { send },
      observer: this.#observer(member),
    });
    return member;
  }

  /** Resolves to the leader, as soon as one that is not cut off may act. */
  async leader(): Promise<Member> {
    const find = () =>
      [...this.members.values()].find(({ id, leadingTerm }) => leadingTerm && !this.cut.has(id));
    await this.bell.until(() => find() !== undefined);
    return find()!;
  }

  async followers(): Promise<Member[]> {
    const { id } = await this.leader();
    return [...this.members.values()].filter((member) => member.id !== id);
  }

  /** Resolves when all members have applied the same commands, and as many as any of them. */
  async settled(): Promise<void> {
    const all = () => [...this.members.values()];
    await this.bell.until(() => {
      const states = all().map(({ replica }) => replica.status());
      const last = Math.max(...states.map(({ raft }) => raft.lastIndex));
      return states.every(({ appliedIndex }) => appliedIndex === last);
    });
  }

  async close(): Promise<void> {
    await Promise.all([...this.members.values()].map((member) => member.end()));
    await rm(this.#root, { recursive: true });
  }

  #observer(member: Member): ReplicaOptions["observer"] {
    const tell = (what: string): void => {
      member.told.push(what);
      this.bell.notify();
    };
    return {
      onLeading: (term) => {
        member.leadingTerm = term;
        tell(`leading ${term}`);
      },
      onFollowing: (leader, term) => {
        member.leadingTerm = undefined;
        tell(`following ${leader ?? "nobody"} ${term}`);
      },
      onRemoved: () => tell("removed"),
      onTrouble: (trouble) => {
        member.troubles.push(trouble);
        this.bell.notify();
      },
      onFatal: (error) => {
        member.leadingTerm = undefined;
        member.fatal.push(error);
        this.bell.notify();
      },
    };
  }

  async #wire(member: Member): Promise<{
    send: (message: Message) => void;
    end: () => Promise<void>;
  }> {
    const passes = ({ from, to }: Message): boolean => !this.cut.has(from) && !this.cut.has(to);
    if (this.#wiring === "memory") {
      const deliver = (message: Message): void => {
        this.members.get(message.to)?.replica?.receive(message);
        this.bell.notify();
      };
      const send = (message: Message): void => {
        if (passes(message)) setImmediate(deliver, this.tamper(message));
      };
      return { send, end: async () => {} };
    }
    const server = await RpcServer.listen({
      address: this.#addresses.get(member.id) ?? { host: "127.0.0.1", port: 0 },
      tls: undefined,
      token: undefined,
      services: [
        raftServiceOf({
          receive: (message) => {
            if (passes(message)) member.replica.receive(message);
            this.bell.notify();
          },
          disconnected: (from) => member.replica?.disconnected(from),
        }),
      ],
    });
    this.#addresses.set(member.id, server.address);
    const transport = new GrpcTransport({
      addressOf: (id) => this.#addresses.get(id),
      tls: undefined,
    });
    const end = async (): Promise<void> => {
      await transport.close();
      await server.close(0);
    };
    return { send: (message) => transport.send(message), end };
  }
}
