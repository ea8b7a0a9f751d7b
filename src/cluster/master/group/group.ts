/**
 * Runs this master's `GroupMember` with real files, sockets and threads. It owns the data folder,
 * the connections to the other masters, and the bundles of jobs.
 */

import { randomBytes } from "node:crypto";
import { rm } from "node:fs/promises";
import { join, resolve } from "node:path";
import { messageOf } from "../../../base/error.ts";
import type { MemberId } from "../../../base/ids.ts";
import type { S3Location } from "../../../files/stores/s3/s3-url.ts";
import { LOG_FOLDER } from "../../consensus/log/file-names.ts";
import { REAL_REPLICA_CLOCK } from "../../consensus/replica/clock.ts";
import { DataFolder } from "../../consensus/replica/data-folder.ts";
import { GrpcTransport } from "../../consensus/replica/grpc-transport.ts";
import { Replica } from "../../consensus/replica/replica.ts";
import type { Address } from "../../rpc/security/address.ts";
import type { TlsIdentity } from "../../rpc/security/tls-identity.ts";
import type { Token } from "../../rpc/security/token.ts";
import { BUNDLES_FOLDER, BundleFolder } from "../bundle-folder.ts";
import { Driver } from "../driver/driver.ts";
import { DriverMemory } from "../driver/driver-memory.ts";
import { DriverThreads } from "../driver/driver-threads.ts";
import { HISTORY_FOLDER, MasterHistory } from "../history/master-history.ts";
import { GroupBundles } from "./group-bundles.ts";
import { GroupMember } from "./group-member.ts";
import { OtherMasters } from "./other-masters.ts";

/** The master's identity in its group, and its settings. */
export interface GroupOptions {
  /** The folder for all durable data. */
  readonly folder: string;
  /** The master's number in the group. */
  readonly member: MemberId;
  /** The addresses of all masters of the group, this one included. Empty for a group of one. */
  readonly peers: ReadonlyMap<MemberId, Address>;
  /** Whether the master joins an existing group instead of starting a new one. */
  readonly joins: boolean;
  readonly tls: TlsIdentity | undefined;
  readonly token: Token | undefined;
  readonly pingIntervalMs: number;
  readonly pingTimeoutMs: number;
  /** The folder on S3 that gets a copy of the history. */
  readonly historyCopy?: S3Location;
  readonly onEvent: (what: string, words: string) => void;
  readonly onBug: (thrown: unknown) => void;
}

/** All clusters have the same name. The folder is identified by its member number. */
const CLUSTER = "sheaf";
/** The files of the jobs that are being driven. A temporary folder may forbid native addons. */
const FILES_FOLDER = "job-files";

export class Group {
  readonly bundles: BundleFolder;
  readonly groupBundles: GroupBundles;
  readonly history: MasterHistory;
  readonly #options: GroupOptions;
  readonly #data: DataFolder;
  readonly #driverMemory = new DriverMemory();
  readonly #driverThreads: DriverThreads;
  #self: GroupMember | undefined;
  #transport: GrpcTransport | undefined;

  /**
   * Starts this master as a member, for the first time or again.
   *
   * @throws SheafError `DATA_IN_USE`, `DATA_MISMATCH`, `DATA_FAILED` and `NO_SPACE` for its folder.
   */
  static async join(options: GroupOptions): Promise<Group> {
    const { folder, member, peers, joins } = options;
    const voters = peers.size === 0 ? [member] : [...peers.keys()];
    const bundles = await BundleFolder.make(join(folder, BUNDLES_FOLDER));
    const data = await DataFolder.open(join(folder, LOG_FOLDER), {
      identity: { cluster: CLUSTER, member },
      membership: { voters: joins ? [] : voters, learners: [] },
    });
    await rm(join(folder, FILES_FOLDER), { recursive: true, force: true }).catch(() => {});
    const group = new Group(options, data, bundles);
    try {
      await group.#begin();
      return group;
    } catch (thrown) {
      await group.close();
      throw thrown;
    }
  }

  private constructor(options: GroupOptions, data: DataFolder, bundles: BundleFolder) {
    const { folder, member, tls, token } = options;
    this.#options = options;
    this.#data = data;
    this.#driverThreads = new DriverThreads(
      this.#driverMemory,
      undefined,
      resolve(folder, FILES_FOLDER),
    );
    this.bundles = bundles;
    const others = {
      ...{ member, tls, token },
      voters: () => this.self.replica.status().raft.membership.voters,
      addressOf: (id: MemberId) => this.self.addresses.of(id),
    };
    const onTrouble = (words: string): void => this.#trouble(words);
    this.groupBundles = new GroupBundles({ ...others, bundles, onTrouble });
    this.history = new MasterHistory({
      ...{ folder: join(folder, HISTORY_FOLDER), onTrouble },
      others: new OtherMasters(others),
      copy: options.historyCopy,
    });
  }

  async #begin(): Promise<void> {
    const { member, tls, token } = this.#options;
    this.#self = await GroupMember.start({
      ...this.#options,
      clock: { ...REAL_REPLICA_CLOCK, wallMs: () => Date.now() },
      randomHex: (bytes) => randomBytes(bytes).toString("hex"),
      bundleOf: (hash, signal) => this.groupBundles.obtain(hash, signal),
      drive: (data, onMessage) => new Driver(data, this.#driverThreads, onMessage),
      drivenJobsMax: this.#driverMemory.atOnceMax,
      onFinished: (run) => this.history.finished(run),
      startReplica: (options) => Replica.start({ ...options, log: this.#data.log }),
      transport: (addresses) => {
        this.#transport = new GrpcTransport({
          tls,
          token,
          onTrouble: (words) => this.#trouble(words),
          addressOf: (id) => addresses.of(id),
          ownAddress: () => addresses.textOf(member) || undefined,
        });
        return this.#transport;
      },
    });
  }

  get self(): GroupMember {
    return this.#self!;
  }

  /** Removes bundles that no known job needs. */
  removeUnusedBundles(): void {
    const jobs = [...this.self.state.jobs.values()];
    const inUse = new Set(jobs.map(({ spec }) => spec.bundle));
    this.bundles.removeUnused(inUse, performance.now()).catch((thrown) => {
      this.#trouble(messageOf(thrown));
    });
  }

  /** Fetches the missing bundles of jobs that have not ended. */
  fetchMissingBundles(): void {
    const jobs = [...this.self.state.jobs.values()].filter((job) => job.ended === undefined);
    void this.groupBundles.fetchMissing(jobs.map(({ spec }) => spec.bundle));
  }

  async close(): Promise<void> {
    this.groupBundles.close();
    await this.#self?.close();
    await this.history.close();
    await this.#driverThreads.close();
    await this.#transport?.close();
    await this.#data.close();
  }

  #trouble(words: string): void {
    this.#options.onEvent("trouble", words);
  }
}
