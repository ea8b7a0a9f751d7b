/**
 * A master over several processes: its machine with its disk, and what happens when a process
 * starts.
 */

import { SheafError } from "../../../src/base/error.ts";
import type { MemberId } from "../../../src/base/ids.ts";
import type { DurableLog } from "../../../src/cluster/consensus/log/durable-log.ts";
import type {
  Fault,
  FolderCondition,
} from "../../../src/cluster/consensus/log/folder-condition.ts";
import { openReplicaLog } from "../../../src/cluster/consensus/replica/data-folder.ts";
import type { Chance } from "../../storage/support/chance.ts";
import type { SimulatedDisk } from "../../storage/support/simulated-disk.ts";
import { SimulatedMachine } from "../../storage/support/simulated-machine.ts";
import type { Host } from "../world/host.ts";
import { MasterIncarnation, type MasterIncarnationOptions } from "./master-incarnation.ts";
import { type DiskSpeed, TimedDisk } from "./timed-disk.ts";

/** The options that all processes of a master share. */
export interface SimulatedMasterOptions
  extends Omit<MasterIncarnationOptions, "process" | "onFatal"> {
  readonly host: Host;
  /** Whether it joins an existing group. */
  readonly joins: boolean;
}

const RESTART_MS_MIN = 500;
const RESTART_MS_MAX = 5000;
/** A clock with a larger error than this counts as wrong. */
const SKEW = 0.05;

export class SimulatedMaster {
  readonly options: SimulatedMasterOptions;
  readonly host: Host;
  readonly member: MemberId;
  readonly address: string;
  readonly diskSpeed: DiskSpeed;
  machine: SimulatedMachine;
  /** The running process, once it has opened its log. */
  incarnation: MasterIncarnation | undefined;
  disk: SimulatedDisk | undefined;
  /** Whether the disk was in use and its data is lost. */
  hasLostDisk = false;
  /** Whether files were damaged. */
  isDamaged = false;
  /** Whether it was removed from the group, so that it does not start again. */
  isRetired = false;
  readonly #chance: Chance;
  #timedDisk: TimedDisk | undefined;
  #hasRun = false;

  constructor(options: SimulatedMasterOptions) {
    this.options = options;
    this.host = options.host;
    this.member = options.member;
    this.address = options.address;
    this.diskSpeed = { syncMs: options.setup.syncMs, slowness: 1 };
    this.#chance = this.host.world.chance(`disk ${this.host.name}`);
    this.machine = new SimulatedMachine(this.#chance);
  }

  /** Whether it still has all data that it ever acknowledged. */
  get isSound(): boolean {
    if (this.hasLostDisk || this.incarnation === undefined) return false;
    return !this.incarnation.replica.status().raft.isRecovering;
  }

  /** Whether a sync is in progress. */
  get isSyncing(): boolean {
    return this.host.isUp && (this.#timedDisk?.syncing ?? 0) > 0;
  }

  /** Starts a process, unless one runs. */
  start(): void {
    if (this.host.isUp || this.isRetired) return;
    const { world } = this.host;
    const process = this.host.startProcess();
    this.#timedDisk = new TimedDisk(process, this.diskSpeed, this.#chance);
    const disk = this.machine.run(undefined, this.#timedDisk);
    this.disk = disk;
    world.note(this.host.name, "starts");
    if (this.host.rate > 1 + SKEW) world.sometimes.saw("clock fast");
    if (this.host.rate < 1 - SKEW) world.sometimes.saw("clock slow");
    const onFatal = (error: unknown): void => this.#ended(error);
    const begun = async (): Promise<void> => {
      const log = await this.#open(disk);
      this.incarnation = await MasterIncarnation.start({ ...this.options, process, onFatal }, log);
      this.#hasRun = true;
    };
    process.run(() => {
      begun().catch(onFatal);
    });
  }

  /** Ends the process as by kill -9, or by a power failure of the machine. */
  crash(losesPower: boolean): void {
    if (!this.host.isUp) return;
    const { world } = this.host;
    const { sometimes } = world;
    sometimes.saw(losesPower ? "master loses power" : "master killed");
    if (this.isSyncing) sometimes.saw("crash during a sync");
    const status = this.incarnation?.replica.status();
    if (status?.raft.role === "leader" && status.proposals > 0) {
      sometimes.saw("failover during a commit");
    }
    if (status?.raft.incoming !== undefined) sometimes.saw("snapshot interrupted");
    world.note(this.host.name, "crashes");
    // After a power failure, no end of the connections is sent.
    if (!losesPower) this.disconnect();
    this.#end();
    if (losesPower) this.machine.losePower();
  }

  /** Replaces the disk by an empty one. */
  loseDisk(): void {
    this.machine = new SimulatedMachine(this.#chance);
    this.isDamaged = false;
    if (this.#hasRun) this.hasLostDisk = true;
    this.options.check.forgot(this.member);
  }

  retire(): void {
    this.isRetired = true;
    this.disconnect();
    this.#end();
  }

  /** Restarts an ended process, as a service manager does. */
  startLater(): void {
    const { world } = this.host;
    world.after(this.#chance.between(RESTART_MS_MIN, RESTART_MS_MAX), () => this.start());
  }

  /** Breaks its connections. The others notice if they can be reached. */
  disconnect(): void {
    const { process } = this.host;
    const { network, directory } = this.options;
    if (process === undefined) return;
    for (const other of directory.masters.values()) {
      if (other === this) continue;
      network.send(process, other.host, () => other.incarnation?.disconnected(this.member));
    }
  }

  #end(): void {
    this.disk?.stop();
    this.disk = undefined;
    this.incarnation = undefined;
    this.host.killProcess();
  }

  async #open(disk: SimulatedDisk): Promise<DurableLog> {
    const { member, joins, peers, setup, check } = this.options;
    const voters = joins ? [] : [...peers.keys()];
    const { log, condition } = await openReplicaLog(disk, {
      identity: { cluster: "sheaf", member },
      membership: { voters, learners: [] },
      limits: setup.storageLimits,
    });
    this.#sawCondition(condition);
    // A recovery that a crash has interrupted counts as damage too.
    const isExpected = this.isDamaged || this.hasLostDisk;
    const faults = condition.kind === "damaged" && !isExpected ? condition.faults : [];
    this.host.world.expect(
      faults.length === 0,
      () => `Nobody has damaged the files of master ${member}, and ${wordsOfFaults(faults)}.`,
    );
    this.hasLostDisk = false;
    if (condition.kind !== "intact") check.forgot(member);
    return log;
  }

  #sawCondition(condition: FolderCondition): void {
    const { sometimes } = this.host.world;
    if (condition.kind === "damaged") sometimes.saw("damage found");
    if (condition.kind !== "intact") return;
    if (condition.tornTail !== undefined) sometimes.saw("write torn");
    if (condition.covered.length > 0) sometimes.saw("damage covered");
  }

  /** A full or failing disk ends a process in the expected way. Any other error is a bug. */
  #ended(error: unknown): void {
    const code = error instanceof SheafError ? error.code : undefined;
    const { world } = this.host;
    if (code !== "NO_SPACE" && code !== "DATA_FAILED") return world.fail(error);
    world.note(this.host.name, "ends", code);
    const { process } = this.host;
    // Later, because this is called from within the process.
    world.after(0, () => {
      if (process === undefined || process !== this.host.process) return;
      this.disconnect();
      this.#end();
      this.startLater();
    });
  }
}

function wordsOfFaults(faults: readonly Fault[]): string {
  return faults.map(({ file, what }) => `${file} ${what}`).join(", ");
}
