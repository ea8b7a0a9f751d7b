/**
 * A worker over several processes and incarnations. It looks for the leader, and registers with
 * everything that it has. The leader's messages go to the current incarnation.
 */

import { incarnation, term, workerName } from "../../../src/base/ids.ts";
import { buildVersion } from "../../../src/base/package-facts.ts";
import type { FromMaster, Refused } from "../../../src/cluster/rpc/wire/from-master.ts";
import type { FromWorker, Register } from "../../../src/cluster/rpc/wire/from-worker.ts";
import type { Chance } from "../../storage/support/chance.ts";
import type { Ledger } from "../checks/ledger.ts";
import { End } from "../world/connection.ts";
import type { Host, Process } from "../world/host.ts";
import type { MountedFolder } from "../world/mounted-folder.ts";
import type { Network } from "../world/network.ts";
import type { Directory } from "./directory.ts";
import { RegionStore } from "./region-store.ts";
import type { Setup } from "./setup.ts";
import { WorkerIncarnation } from "./worker-incarnation.ts";
import { type HighestTerm, WorkerSession } from "./worker-session.ts";

/** The options that all incarnations of a worker share. */
export interface SimulatedWorkerOptions {
  readonly host: Host;
  readonly address: string;
  readonly setup: Setup;
  readonly network: Network;
  readonly directory: Directory;
  readonly folder: MountedFolder;
  readonly ledger: Ledger;
}

const RECONNECT_MS = 300;
const NEW_INCARNATION_MS = 100;

export class SimulatedWorker {
  readonly host: Host;
  readonly #options: SimulatedWorkerOptions;
  readonly #chance: Chance;
  #incarnation: WorkerIncarnation | undefined;
  /** What a process that was killed has left on the disk. */
  #left: RegionStore | undefined;
  #session: WorkerSession | undefined;
  #seen: HighestTerm = { term: term(0) };
  #incarnations = 0;
  #target: string | undefined;

  constructor(options: SimulatedWorkerOptions) {
    this.#options = options;
    this.host = options.host;
    this.#chance = this.host.world.chance(`worker ${this.host.name}`);
  }

  /** The incarnation of the running process. */
  get incarnation(): WorkerIncarnation | undefined {
    return this.#incarnation;
  }

  /** Starts a process, unless one runs. */
  start(): void {
    if (this.host.isUp) return;
    const process = this.host.startProcess();
    this.#seen = { term: term(0) };
    process.run(() => {
      this.#incarnation = this.#newIncarnation(process);
      if (this.#left !== undefined) this.#incarnation.store.takeOver(this.#left);
      this.#left = undefined;
      this.#connect(process);
    });
  }

  /** Kills the worker. Its next process finds the outputs of the finished maps. */
  kill(): void {
    if (!this.host.isUp) return;
    this.#left = this.#incarnation?.store;
    this.host.world.sometimes.saw("worker killed");
    this.#incarnation = undefined;
    this.#session = undefined;
    this.host.killProcess();
  }

  #newIncarnation(process: Process): WorkerIncarnation {
    const { setup, folder, ledger, network, directory } = this.#options;
    const own = incarnation(`w-${this.host.name}-${this.#incarnations++}`);
    return new WorkerIncarnation({
      process,
      incarnation: own,
      slots: setup.slots,
      folder,
      store: new RegionStore(process, own, network, directory),
      ledger,
      send: (message) => {
        if (this.#incarnation?.id === own) this.#session?.sendIfRegistered(message);
      },
    });
  }

  #connect(process: Process): void {
    const { directory, network } = this.#options;
    const addresses = [...directory.masters.keys()];
    const address = this.#target ?? this.#chance.pick(addresses);
    this.#target = undefined;
    const master = directory.masters.get(address);
    const other = master?.host.process;
    const current = this.#incarnation;
    const isThere = master?.incarnation !== undefined && network.isOpen(this.host, master.host);
    if (current === undefined || other === undefined || !isThere)
      return this.#connectLater(process);
    const [end, its] = End.pair<FromWorker, FromMaster>(network, process, other);
    other.run(() => master?.incarnation?.serveWorker(its));
    this.#session = new WorkerSession({
      end,
      incarnation: current.id,
      register: this.#registration(current),
      seen: this.#seen,
      onRegistered: () => this.#registered(current),
      onMessage: (message) => {
        if (this.#incarnation === current) current.receive(message);
      },
      onOver: (refusal) => this.#sessionOver(process, refusal),
    });
  }

  #registration(current: WorkerIncarnation): Register {
    return {
      type: "register",
      worker: workerName(this.host.name),
      regionAddress: this.#options.address,
      slots: this.#options.setup.slots,
      slotMemoryBytes: 64 * 1024 * 1024,
      host: this.host.name,
      rack: "",
      version: buildVersion(),
      ...current.registrationFacts(),
    };
  }

  #registered(current: WorkerIncarnation): void {
    const { world } = this.host;
    world.note(this.host.name, "registered", this.#seen.term);
    if (current.runningCount > 0) world.sometimes.saw("running attempt adopted");
    current.repeatReports();
  }

  #sessionOver(process: Process, refusal: Refused | undefined): void {
    this.#session = undefined;
    if (refusal?.reason === "lost") {
      this.host.world.sometimes.saw("zombie refused");
      const former = this.#incarnation;
      former?.close();
      this.#incarnation = this.#newIncarnation(process);
      if (former !== undefined) this.#incarnation.store.takeOver(former.store);
      process.after(NEW_INCARNATION_MS, () => this.#connect(process));
      return;
    }
    const isWrong = refusal !== undefined && refusal.reason !== "not-leader";
    this.host.world.expect(!isWrong, () => `A worker is refused: ${refusal?.message}`);
    this.#connectLater(process);
  }

  #connectLater(process: Process): void {
    const leader = this.#options.directory.leader?.address;
    // Masters that do not lead name the leader. The worker follows that only half of the time.
    if (leader !== undefined && this.#chance.oneIn(2)) this.#target = leader;
    const ms = this.#chance.between(RECONNECT_MS / 2, RECONNECT_MS * 2);
    process.after(ms, () => this.#connect(process));
  }
}
