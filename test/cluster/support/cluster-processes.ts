/**
 * A cluster of real masters and workers on loopback, in the folder of a test. Its ping timeout is
 * short, so dead workers are noticed soon. `await using` ends it.
 */

import { randomInt } from "node:crypto";
import { once } from "node:events";
import { existsSync, readdirSync, readFileSync } from "node:fs";
import { createServer } from "node:net";
import { join } from "node:path";
import { parseAddress } from "../../../src/cluster/rpc/security/address.ts";
import { Command, type Ended, SHEAF_PROGRAM } from "../../integration/support/command.ts";
import type { RunFolder } from "../../integration/support/run-folder.ts";
import { WAIT_MS_MAX } from "../../support/timeouts.ts";
import { ClusterNetwork } from "./cluster-network.ts";
import { HAS_OWN_MOUNTS, withOwnCopies } from "./own-mounts.ts";

const PING_TIMEOUT = "1s";
const LOOK_MS = 20;
/** What a master logs when it becomes the leader. */
const LEADS = "This master leads";
/** Linux assigns ports from 32768 on to connections. */
const [PORT_MIN, PORT_END] = [10_000, 32_768];

/** The result of a job that succeeded on a cluster. */
export interface ClusterOutput {
  readonly ended: Ended;
  /** The bytes of each part, in latin1 so that a difference is readable. */
  readonly parts: readonly string[];
}

/** The fields of `sheaf jobs --json` that tests use. */
export interface ListedJob {
  readonly job: string;
  readonly state: string;
  readonly submittedMs: number;
  readonly endedMs: number;
  readonly map: ListedPhase;
  readonly reduce: ListedPhase;
}

interface ListedPhase {
  readonly tasks: number;
  readonly completed: number;
  readonly running: number;
  readonly records: number;
}

/** The client of a started job, and the job's output folder. */
export interface BegunJob {
  readonly command: Command;
  readonly output: string;
}

/** Options that differ from the defaults. */
export interface ClusterOptions {
  /** 1 by default. */
  readonly masters?: number;
  /** For masters and workers. */
  readonly flags?: readonly string[];
  /** For masters only. */
  readonly masterFlags?: readonly string[];
  /**
   * Files and folders that each process of a master sees as copies with other inodes, if the system
   * allows that.
   */
  readonly ownCopies?: readonly string[];
  /** Whether nodes are connected by a `ClusterNetwork`, whose links a test can cut. */
  readonly hasNetwork?: boolean;
  /** After this time, a silent worker is declared lost. */
  readonly pingTimeout?: string;
  /** For masters, workers and clients. By default that of this process. */
  readonly environment?: NodeJS.ProcessEnv;
}

/** Options of a worker that differ from the defaults. */
export interface WorkerChanges {
  readonly flags?: readonly string[];
  /** The addresses of the masters, if not the real ones. */
  readonly masters?: string;
  readonly environment?: NodeJS.ProcessEnv;
}

/** A master, whose process may end and be restarted. */
export interface MasterProcess {
  readonly id: number;
  /** The address for other nodes and clients. */
  readonly address: string;
  /** The address at which it listens, which is another one if there is a `ClusterNetwork`. */
  readonly listen: string;
  /** The flags that name its group. */
  readonly group: readonly string[];
  command: Command;
}

export class ClusterProcesses {
  readonly folder: Pick<RunFolder, "path" | "at">;
  readonly masters: MasterProcess[] = [];
  readonly workers: Command[] = [];
  /** Undefined if tests cannot cut links. */
  readonly network: ClusterNetwork | undefined;
  /** The Sheaf of the masters and workers that start from now on. */
  program: readonly string[] = SHEAF_PROGRAM;
  readonly #options: ClusterOptions;
  readonly #workerNames = new Map<Command, string>();
  #workersStarted = 0;
  #outputs = 0;
  #copies = 0;

  private constructor(folder: ClusterProcesses["folder"], options: ClusterOptions) {
    this.#options = options;
    this.folder = folder;
    if (options.hasNetwork === true) this.network = new ClusterNetwork(() => this.#nodes());
  }

  static async start(
    folder: ClusterProcesses["folder"],
    workers: number,
    options: ClusterOptions = {},
  ): Promise<ClusterProcesses> {
    const cluster = new ClusterProcesses(folder, options);
    const ports = await freePorts(options.masters ?? 1);
    const masters = await Promise.all(ports.map((port, i) => cluster.#place(i + 1, port)));
    const peers = masters.map(({ id, address }) => `${id}=${address}`).join(",");
    for (const master of masters) {
      const group = ports.length === 1 ? [] : ["--id", String(master.id), "--peers", peers];
      cluster.#addMaster({ ...master, group });
    }
    // Members of a new group without a vote cannot replace one that is killed.
    const shown = ports.length === 1 ? "listens on" : "has its vote";
    await Promise.all(cluster.masters.map(({ command }) => command.shows(shown)));
    await Promise.all(Array.from({ length: workers }, () => cluster.addWorker()));
    return cluster;
  }

  /** The first master. */
  get master(): Command {
    return this.masters[0]!.command;
  }

  /** The addresses of all masters, for `--masters`. */
  get address(): string {
    return this.masters.map(({ address }) => address).join(",");
  }

  /** Resolves to the leader, as soon as there is one. */
  async leader(): Promise<MasterProcess> {
    for (let waitedMs = 0; waitedMs < WAIT_MS_MAX; waitedMs += LOOK_MS) {
      const leader = this.masters.find(({ command }) => leads(command));
      if (leader !== undefined) return leader;
      await new Promise((resolve) => setTimeout(resolve, LOOK_MS));
    }
    throw new Error(this.masters.map(({ command }) => command.stderr).join("\n\n"));
  }

  /**
   * Prepares the cluster for another test: restarts ended masters, and starts workers until at
   * least this many run. Forgets the earlier output of all nodes, except who leads.
   */
  async prepare(workers: number): Promise<void> {
    for (const master of this.masters) {
      const { command } = master;
      command.process.kill("SIGCONT");
      if (command.hasEnded) await this.restart(master);
      else command.stderr = leads(command) ? LEADS : "";
    }
    const living = this.workers.filter((worker) => !worker.hasEnded);
    for (const worker of living) {
      worker.process.kill("SIGCONT");
      worker.stderr = "";
    }
    this.workers.splice(0, Number.POSITIVE_INFINITY, ...living);
    while (this.workers.length < workers) await this.addWorker();
  }

  /** Restarts a master with its disk. */
  async restart(master: MasterProcess): Promise<void> {
    master.command = this.#startMaster(master);
    await master.command.shows("listens on");
  }

  /** Starts a master that is to join the group, and is not a member yet. */
  async join(id: number): Promise<MasterProcess> {
    const [port] = await freePorts(1);
    const fresh = await this.#place(id, port!);
    const peers = [...this.masters, fresh].map((it) => `${it.id}=${it.address}`).join();
    const group = ["--id", String(id), "--peers", peers, "--join"];
    const master = this.#addMaster({ ...fresh, group });
    await master.command.shows("listens on");
    return master;
  }

  async addWorker(changes: WorkerChanges = {}): Promise<Command> {
    return await this.#startWorker(`w${++this.#workersStarted}`, changes);
  }

  /** Restarts an ended worker with its name and its folder. */
  async restartWorker(ended: Command): Promise<Command> {
    return await this.#startWorker(this.nameOf(ended), {});
  }

  async #startWorker(name: string, changes: WorkerChanges): Promise<Command> {
    const place = await this.network?.place(name);
    const words = [
      ...["worker", "--masters", changes.masters ?? this.address, "--name", name, "--slots", "1"],
      ...["--memory", "16MB", "--work-dir", this.folder.at(`disk-${name}`)],
      ...(place === undefined ? [] : ["--advertise", place.address]),
      ...(this.#options.flags ?? []),
      ...(changes.flags ?? []),
    ];
    const environment = { ...(this.#options.environment ?? process.env), ...changes.environment };
    const worker = new Command(this.folder.path, words, false, environment, this.program);
    this.workers.push(worker);
    this.#workerNames.set(worker, name);
    if (place !== undefined) {
      await worker.shows("listens on");
      const [, address] = /listens on (\S+:\d+)/.exec(worker.stderr)!;
      place.target = parseAddress("the worker's address", address!);
    }
    await worker.shows("Registered with the leader");
    return worker;
  }

  /** The name of a worker. */
  nameOf(worker: Command): string {
    return this.#workerNames.get(worker)!;
  }

  /** Starts a job on the input `in`. */
  begin(job: string, ...flags: readonly string[]): BegunJob {
    return this.beginOn(this.folder.at("in"), job, ...flags);
  }

  /** Starts a job on another input. */
  beginOn(input: string, job: string, ...flags: readonly string[]): BegunJob {
    const output = this.folder.at(`cluster-out-${this.#outputs++}`);
    const command = this.run(job, input, output, ...flags);
    return { command, output };
  }

  /** Starts a job with any input and output. */
  run(job: string, input: string, output: string, ...flags: readonly string[]): Command {
    const words = [
      ...["run", job, input, "-o", output, "--masters", this.address],
      ...["-R", "2", "--split-size", "4KB", ...flags],
    ];
    return new Command(this.folder.path, words, false, this.#options.environment);
  }

  /** Waits for the end of a job, which must succeed. */
  async output({ command, output }: BegunJob): Promise<ClusterOutput> {
    const ended = await command.ended();
    if (ended.code !== 0) throw new Error(`It ended with ${ended.code}: ${ended.stderr}`);
    const names = readdirSync(output).filter((name) => name.startsWith("part-"));
    const parts = names.sort().map((name) => readFileSync(join(output, name), "latin1"));
    return { ended, parts };
  }

  /** The jobs of the cluster as `sheaf jobs` lists them, the latest first. */
  async jobs(): Promise<readonly ListedJob[]> {
    const words = ["jobs", "--json", "--masters", this.address];
    const environment = this.#options.environment;
    const { stdout } = await new Command(this.folder.path, words, false, environment).ended();
    const lines = stdout.split("\n").filter((line) => line !== "");
    return lines.map((line) => JSON.parse(line));
  }

  /** The logs of all nodes, for the message of a failed test. */
  said(): string {
    const masters = this.masters.map(({ id, command }) => [masterNameOf(id), command] as const);
    const workers = this.workers.map((worker) => [this.nameOf(worker), worker] as const);
    const all = [...masters, ...workers];
    return all.map(([name, { stderr }]) => `\n${name}:\n${stderr}`).join("");
  }

  /** The files that a job without success must not leave. */
  left(output: string): string[] {
    const beside = readdirSync(this.folder.path).filter((name) => name.startsWith("."));
    return [...(existsSync(output) ? [output] : []), ...beside];
  }

  async [Symbol.asyncDispose](): Promise<void> {
    const all = [...this.workers, ...this.masters.map(({ command }) => command)];
    for (const command of all) command.process.kill("SIGKILL");
    await Promise.all(all.map((command) => command.ended()));
    await this.network?.[Symbol.asyncDispose]();
  }

  /** Chooses the two addresses of a master. */
  async #place(
    id: number,
    port: number,
  ): Promise<Pick<MasterProcess, "id" | "address" | "listen">> {
    const listen = `127.0.0.1:${port}`;
    const place = await this.network?.place(masterNameOf(id), listen);
    return { id, listen, address: place?.address ?? listen };
  }

  /** The network's names of the running nodes, by process id. */
  #nodes(): ReadonlyMap<number, string> {
    const all = [
      ...this.masters.map(({ id, command }) => [command, masterNameOf(id)] as const),
      ...this.#workerNames,
    ];
    const living = all.filter(([command]) => !command.hasEnded);
    return new Map(living.map(([{ process }, name]) => [process.pid!, name]));
  }

  #addMaster(facts: Omit<MasterProcess, "command">): MasterProcess {
    const master = { ...facts, command: this.#startMaster(facts) };
    this.masters.push(master);
    return master;
  }

  #startMaster({ id, listen, group }: Omit<MasterProcess, "command">): Command {
    const { flags = [], masterFlags = [], pingTimeout = PING_TIMEOUT, environment } = this.#options;
    // A ping takes 3 ms of CPU time, so only a short timeout gets many.
    const pings = ["--ping-interval", pingTimeout === PING_TIMEOUT ? "100ms" : "500ms"];
    const words = [
      ...["master", "--data", this.folder.at(`master-${id}`), "--listen", listen],
      ...[...pings, "--ping-timeout", pingTimeout, ...group, ...flags, ...masterFlags],
    ];
    return new Command(this.folder.path, words, false, environment, this.#masterProgram());
  }

  #masterProgram(): readonly string[] {
    const { ownCopies = [] } = this.#options;
    if (ownCopies.length === 0 || !HAS_OWN_MOUNTS) return this.program;
    const parent = this.folder.at(`seen-by-a-master-${this.#copies++}`);
    return [...withOwnCopies(ownCopies, parent), ...this.program];
  }
}

/** The name of a master in the cluster's network. */
export function masterNameOf(id: number): string {
  return `master ${id}`;
}

/** Kills a process, and waits for its end. */
export async function kill(command: Command): Promise<void> {
  command.process.kill("SIGKILL");
  await command.ended();
}

function leads({ hasEnded, stderr }: Command): boolean {
  if (hasEnded) return false;
  return stderr.lastIndexOf(LEADS) > stderr.lastIndexOf("is no longer the leader");
}

/**
 * Free ports of loopback. They are not in the range from which the system assigns ports to
 * connections, so no connection takes one before its master listens, or while that is down.
 */
export async function freePorts(count: number): Promise<number[]> {
  const ports = new Set<number>();
  while (ports.size < count) {
    const port = randomInt(PORT_MIN, PORT_END);
    if (await isFree(port)) ports.add(port);
  }
  return [...ports];
}

async function isFree(port: number): Promise<boolean> {
  const server = createServer();
  const isListening = once(server, "listening").then(
    () => true,
    () => false,
  );
  server.listen(port, "127.0.0.1");
  if (!(await isListening)) return false;
  await once(server.close(), "close");
  return true;
}
