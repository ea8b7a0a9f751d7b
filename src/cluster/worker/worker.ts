/**
 * A worker process: it serves map outputs to other workers, finds the leader, and runs attempts for
 * it until it is shut down. When a leader has declared the worker lost, the same process starts a
 * new incarnation.
 */

import { setMaxListeners } from "node:events";
import { rm } from "node:fs/promises";
import { hostname } from "node:os";
import { join } from "node:path";
import { type Cancel, type Clock, REAL_CLOCK } from "../../base/clock.ts";
import { SheafError } from "../../base/error.ts";
import type { Incarnation, WorkerName } from "../../base/ids.ts";
import { workerName } from "../../base/ids.ts";
import { buildVersion } from "../../base/package-facts.ts";
import {
  clearWorkDirectories,
  makeWorkDirectory,
  removeWorkDirectory,
  type WorkDirectory,
} from "../../engine/plan/work-directory.ts";
import { Slot } from "../../engine/slot/slot.ts";
import { heapMiBFor } from "../../engine/slot/v8-settings.ts";
import { Masters } from "../rpc/client/masters.ts";
import { RegionServer } from "../rpc/regions/region-server.ts";
import { type Address, addressText } from "../rpc/security/address.ts";
import type { TlsIdentity } from "../rpc/security/tls-identity.ts";
import { RpcServer } from "../rpc/server/rpc-server.ts";
import { HealthRegister } from "../rpc/services/health.ts";
import { reflectionServices } from "../rpc/services/reflection.ts";
import { regionService } from "../rpc/services/region-service.ts";
import { workerService } from "../rpc/services/worker-service.ts";
import type { Register } from "../rpc/wire/from-worker.ts";
import { BundleStore } from "./bundle-store.ts";
import { fetchOverNetwork } from "./fetch/fetch-over-network.ts";
import { WorkerConnections } from "./fetch/worker-connections.ts";
import { WorkerIncarnation } from "./incarnation.ts";
import { LeaderLink } from "./leader-link.ts";
import { MachineMeter } from "./machine-meter.ts";
import type { StartThread } from "./reusable-slots.ts";
import type { WorkerLog } from "./worker-log.ts";

/** The settings of a worker. */
export interface WorkerOptions {
  readonly masters: readonly Address[];
  /** The worker makes its own folder in this one. */
  readonly workDirectory: string;
  readonly slots: number;
  /** The size of the buffers of one slot. */
  readonly memoryBytes: number;
  /** How long a fetch of a region may go without progress. */
  readonly fetchTimeoutMs: number;
  /** Whether it fetches its own map outputs over the network too, instead of reading the files. */
  readonly fetchesOwn: boolean;
  readonly listen: Address;
  /**
   * The address at which other workers reach this worker, if it differs from `listen`. Port 0
   * stands for the port that it listens on.
   */
  readonly advertise: Address | undefined;
  /** By default, the machine's name and the port. */
  readonly name: WorkerName | undefined;
  /** The name of the machine, as `located()` names it; empty if unknown. */
  readonly host: string;
  /** The name of the rack, as `located()` names it; empty if unknown. */
  readonly rack: string;
  readonly tls: TlsIdentity | undefined;
  readonly environment: Readonly<Record<string, string | undefined>>;
  readonly log: WorkerLog;
  /** Replaced by tests. */
  readonly clock?: Clock;
  /** Replaced by tests. */
  readonly startThread?: StartThread;
}

/** How long a worker that is being shut down waits for the leader to confirm it. */
const LEAVE_MS = 1000;
/** After this silence on a region socket, gRPC takes over, which can tell slow from dead. */
const SILENCE_MS_MAX = 5000;

export class Worker {
  readonly #options: WorkerOptions;
  readonly #processFolder: WorkDirectory;
  readonly #controller = new AbortController();
  readonly #health = new HealthRegister();
  readonly #masters: Masters;
  readonly #connections: WorkerConnections;
  readonly #bundles: BundleStore;
  readonly #link: LeaderLink;
  readonly #regions: RegionServer;
  #server: RpcServer | undefined;
  #incarnation: WorkerIncarnation;
  #fail: (reason: unknown) => void = () => {};

  private constructor(options: WorkerOptions, processFolder: WorkDirectory) {
    this.#options = options;
    this.#processFolder = processFolder;
    const { clock = REAL_CLOCK, log, tls } = options;
    this.#masters = new Masters({ addresses: options.masters, tls });
    this.#connections = new WorkerConnections(
      tls,
      Math.min(SILENCE_MS_MAX, options.fetchTimeoutMs / 4),
    );
    const machine = new MachineMeter(processFolder.path, clock);
    this.#link = new LeaderLink({
      masters: this.#masters,
      clock,
      log,
      worker: {
        registration: () => this.#registration(),
        registered: () => this.#registered(),
        disconnected: () => this.#health.set(workerService.service, "not-serving"),
        receive: (message) => this.#incarnation.receive(message),
        machine: () => machine.take(),
        beginIncarnation: () => this.#beginIncarnation(),
      },
    });
    const { signal } = this.#controller;
    // Each bundle download adds a listener.
    setMaxListeners(0, signal);
    this.#bundles = new BundleStore({
      leader: (until) => this.#link.leader(until),
      folder: join(processFolder.path, "bundles"),
      clock,
      signal,
    });
    this.#incarnation = this.#newIncarnation();
    this.#regions = new RegionServer(this.#incarnation.regionStore, this.#incarnation.id);
  }

  /**
   * Starts to listen. Throws `USAGE` for invalid addresses, `OUTPUT_FAILED` or `NO_SPACE` if the
   * folder cannot be made.
   */
  static async start(options: WorkerOptions): Promise<Worker> {
    const folder = await makeProcessFolder(options.workDirectory);
    let worker: Worker;
    try {
      worker = new Worker(options, folder);
    } catch (error) {
      removeWorkDirectory(folder);
      throw error;
    }
    try {
      await clearWorkDirectories(options.workDirectory, (former) =>
        worker.#incarnation.takeOver(former),
      );
      await worker.#listen();
    } catch (error) {
      await worker.#close();
      throw error;
    }
    return worker;
  }

  /**
   * Runs until the signal aborts, then ends within about a second.
   *
   * @throws SheafError `ACCESS_DENIED` if the cluster will never take this worker.
   */
  async run(stop: AbortSignal): Promise<void> {
    const { signal } = this.#controller;
    const { clock = REAL_CLOCK } = this.#options;
    let cancelWait: Cancel = () => {};
    const leave = () => {
      const abort = () => this.#controller.abort(stop.reason);
      if (this.#link.leave()) cancelWait = clock.after(LEAVE_MS, abort);
      else abort();
    };
    stop.addEventListener("abort", leave, { once: true });
    if (stop.aborted) leave();
    const failed = new Promise<never>((_, reject) => {
      this.#fail = reject;
    });
    try {
      await Promise.race([this.#link.run(signal), failed]);
    } catch (thrown) {
      if (!stop.aborted) throw thrown;
    } finally {
      stop.removeEventListener("abort", leave);
      cancelWait();
      this.#controller.abort();
      await this.#close();
    }
  }

  /** The address it listens on. */
  get address(): Address {
    return this.#server!.address;
  }

  get name(): WorkerName {
    const { name } = this.#options;
    return name ?? workerName(`${machineName()}-${this.address.port}`);
  }

  async #listen(): Promise<void> {
    const { listen, tls, log } = this.#options;
    this.#health.set(regionService.service, "serving");
    this.#health.set(workerService.service, "not-serving");
    const services = [this.#regions.service(), this.#health.service()];
    this.#server = await RpcServer.listen({
      address: listen,
      tls,
      // No client calls a worker, so it needs no client token.
      token: undefined,
      services: [...services, ...reflectionServices(services)],
      otherProtocol: this.#regions.sockets(),
      onTrouble: (trouble) => log.warn("trouble", trouble),
      onBug: (_method, thrown) => this.#fail(thrown),
    });
    const facts = { address: this.#server.addressText, slots: this.#options.slots };
    log.info("listening", `Worker ${this.name} listens on ${facts.address}.`, {
      ...facts,
      name: this.name,
    });
  }

  #registration(): { readonly incarnation: Incarnation; readonly register: Register } {
    const { slots, memoryBytes, host, rack } = this.#options;
    const register: Register = {
      type: "register",
      worker: this.name,
      regionAddress: addressText(this.#advertised()),
      slots,
      slotMemoryBytes: memoryBytes,
      host,
      rack,
      version: buildVersion(),
      ...this.#incarnation.facts(),
    };
    return { incarnation: this.#incarnation.id, register };
  }

  #advertised(): Address {
    const { host, port } = this.#options.advertise ?? this.address;
    return { host, port: port === 0 ? this.address.port : port };
  }

  #registered(): void {
    this.#health.set(workerService.service, "serving");
    this.#incarnation.registered();
  }

  async #beginIncarnation(): Promise<void> {
    const former = this.#incarnation;
    await former.close();
    this.#incarnation = this.#newIncarnation();
    await this.#incarnation.takeOver(this.#processFolder.path);
    // Removing files may take long. The next incarnation starts meanwhile.
    void former.remove();
    this.#regions.beginIncarnation(this.#incarnation.regionStore, this.#incarnation.id);
  }

  #newIncarnation(): WorkerIncarnation {
    const { slots, memoryBytes, environment, log, fetchTimeoutMs, fetchesOwn } = this.#options;
    const { clock = REAL_CLOCK } = this.#options;
    const heapMiB = heapMiBFor(slots, memoryBytes);
    return new WorkerIncarnation({
      processFolder: this.#processFolder.path,
      slots,
      memoryBytes,
      environment,
      bundles: this.#bundles,
      fetch: fetchOverNetwork(this.#connections, fetchTimeoutMs),
      fetchesOwn,
      startThread: this.#options.startThread ?? (() => new Slot({ heapMiB })),
      send: (message) => this.#link.send(message),
      clock,
      log,
      onBug: (thrown) => this.#fail(thrown),
    });
  }

  async #close(): Promise<void> {
    this.#controller.abort();
    this.#masters.close();
    await Promise.all([this.#server?.close(0), this.#incarnation.close()]);
    this.#connections.close();
    // If files remain, the next worker in this directory removes them.
    const { path, owner } = this.#processFolder;
    await rm(path, { recursive: true, force: true }).catch(() => {});
    owner.close();
  }
}

async function makeProcessFolder(parent: string): Promise<WorkDirectory> {
  try {
    return makeWorkDirectory(parent);
  } catch (error) {
    if (!(error instanceof SheafError) || error.code !== "NO_SPACE") throw error;
    // Former processes may have filled the disk.
    await clearWorkDirectories(parent);
    return makeWorkDirectory(parent);
  }
}

/** The machine's name, without characters that are not allowed in a worker's name. */
function machineName(): string {
  const name = hostname()
    .replace(/[^A-Za-z0-9._-]/g, "-")
    .replace(/^[^A-Za-z0-9]+/, "");
  return name.slice(0, 100) || "worker";
}
