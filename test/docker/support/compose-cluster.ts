/**
 * Runs the cluster of deploy/compose.yaml for a test, with its own name, and a folder of this
 * machine as its data. The Docker engine causes the faults of its containers. `await using` removes
 * it with all its volumes.
 */

import { chmodSync, mkdtempSync, realpathSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { packageFacts } from "../../../src/base/package-facts.ts";
import type { Engine } from "./engine.ts";
import { tolerantCompose } from "./left-network.ts";
import { type LoggedLeader, type MasterLine, MasterLogs } from "./master-logs.ts";
import { Program } from "./program.ts";

/** Resolved from the package name, because the benchmark runs this file from a bundle elsewhere. */
const FILE = join(packageFacts().root, "deploy", "compose.yaml");
/** The services of the masters, whose names are also their host names. */
const MASTERS = ["master-1", "master-2", "master-3"];
const ADDRESSES = MASTERS.map((name) => `${name}:7077`).join(",");

const FREEZES_MAX = 10;
const STARTS_MAX = 2;

/** Undoes a fault of a machine. */
export type UndoFault = () => Promise<void>;

export class ComposeCluster {
  /** The folder that all nodes see as /data. */
  readonly data: string;
  /** The ids of the workers' containers, which are also their host names. */
  workers: readonly string[] = [];
  /** The ids of the masters' containers. */
  masters: readonly string[] = [];
  readonly #project = `sheaf-test-${process.pid}`;
  readonly #compose: readonly string[];
  readonly #env: NodeJS.ProcessEnv;
  readonly #paused = new Set<string>();
  readonly #logs = new MasterLogs();

  private constructor(compose: readonly string[]) {
    this.#compose = compose;
    this.data = realpathSync(mkdtempSync(join(tmpdir(), "sheaf-docker-")));
    // The image's user, who is not the user of this process, writes there.
    chmodSync(this.data, 0o777);
    const [user, group] = [process.getuid!(), process.getgid!()];
    this.#env = {
      ...process.env,
      COMPOSE_PROJECT_NAME: this.#project,
      SHEAF_DATA: this.data,
      // The system chooses a port, because this machine may already run a cluster.
      SHEAF_UI_PORT: "0",
      // Root can remove the files of the image's user. Any other user runs the containers as
      // themselves.
      ...(user === 0 ? {} : { SHEAF_USER: `${user}:${group}` }),
    };
  }

  /**
   * Builds the image of this checkout, starts the cluster, and resolves when all workers have
   * registered. Tries twice, because a registry, or an engine that has just started, may fail.
   */
  static async start(engine: Engine & { runs: true }, workers: number): Promise<ComposeCluster> {
    for (let tries = 1; ; tries++) {
      const cluster = new ComposeCluster(engine.compose);
      try {
        await cluster.#start(workers);
        return cluster;
      } catch (error) {
        await cluster[Symbol.asyncDispose]();
        if (tries === STARTS_MAX) throw error;
      }
    }
  }

  async #start(workers: number): Promise<void> {
    await this.compose("build", "setup");
    const from = new Date();
    await this.compose("up", "--detach");
    this.workers = await this.#containers("worker");
    if (this.workers.length !== workers) throw new Error(`${this.workers.length} workers came up.`);
    await this.#listen(from);
    await Promise.all(this.workers.map((worker) => this.isBack(worker, 0)));
  }

  async #listen(from: Date): Promise<void> {
    this.masters = (await Promise.all(MASTERS.map((name) => this.#containers(name)))).flat();
    for (const master of this.masters) this.#logs.follow(master, from);
  }

  /** Runs a command of compose, which must succeed, and returns its lines. */
  async compose(...words: readonly string[]): Promise<readonly string[]> {
    return await this.#run([...this.#compose, "-f", FILE, ...words]);
  }

  /** Starts a job on an input below /data. Its client runs in another container. */
  begin(...words: readonly string[]): Program {
    const run = [...this.#compose, "-f", FILE, "run", "--rm", "-T", "client", "sheaf", "run"];
    return new Program([...run, ...words, "--masters", ADDRESSES, "--json"], this.#env);
  }

  /** Runs a `sheaf` command with `--json`, and returns its lines without those of compose. */
  async ask(command: string): Promise<readonly string[]> {
    const lines = await this.compose("run", "--rm", "-T", "client", "sheaf", command, "--json");
    return lines.filter((line) => line.startsWith("{"));
  }

  /**
   * Removes the containers of all masters, but not their volumes, and creates new ones. Resolves
   * when one of them leads.
   */
  async renewMasters(): Promise<void> {
    const { term } = this.leading;
    const from = new Date();
    await this.compose("rm", "--stop", "--force", ...MASTERS);
    await this.compose("up", "--detach", ...MASTERS);
    await this.#listen(from);
    await this.#logs.elects(term);
  }

  /** Kills a container, until the returned function restarts it. */
  async kill(machine: string): Promise<UndoFault> {
    await this.#docker("kill", machine);
    const from = new Date();
    return async () => {
      await this.#docker("start", machine);
      if (this.masters.includes(machine)) this.#logs.follow(machine, from);
    };
  }

  /** Pauses a container, until the returned function resumes it. */
  async pause(machine: string): Promise<UndoFault> {
    await this.#freeze(machine);
    this.#paused.add(machine);
    return async () => await this.#unpause(machine);
  }

  /**
   * Disconnects a container from the network, until the returned function connects it again. Its
   * processes keep running.
   */
  async disconnect(machine: string): Promise<UndoFault> {
    const network = `${this.#project}_default`;
    await this.#docker("network", "disconnect", network, machine);
    // Disconnecting removes the host name of the service, but not that of the container.
    const name = MASTERS[this.masters.indexOf(machine)];
    const alias = name === undefined ? [] : ["--alias", name];
    return async () => void (await this.#docker("network", "connect", ...alias, network, machine));
  }

  /**
   * On a busy machine, the engine may fail to pause processes that start others. It reports that
   * and resumes them.
   */
  async #freeze(machine: string): Promise<void> {
    for (let tries = 1; ; tries++) {
      try {
        await this.#docker("pause", machine);
        return;
      } catch (error) {
        if (tries === FREEZES_MAX || !String(error).includes("unable to freeze")) throw error;
      }
    }
  }

  async #unpause(machine: string): Promise<void> {
    await this.#docker("unpause", machine);
    this.#paused.delete(machine);
  }

  /** Waits until a leader declares a worker lost, in a line of the masters' logs from `from` on. */
  async isGivenUp(worker: string, from: number): Promise<void> {
    await this.#workerIs(worker, "does not answer", from);
  }

  /** Waits until a worker has registered, in a line of the masters' logs from `from` on. */
  async isBack(worker: string, from: number): Promise<void> {
    await this.#workerIs(worker, "has registered", from);
  }

  /** A worker's name begins with the id of its container. */
  async #workerIs(worker: string, what: string, from: number): Promise<void> {
    const isIt = (text: string) => text.includes(worker) && text.includes(what);
    await this.#logs.says(({ text }) => isIt(text), from);
  }

  /**
   * Waits until a master logs that it follows or leads, in a line of the masters' logs from `from`
   * on.
   */
  async isMember(master: string, from: number): Promise<void> {
    const isIt = (line: MasterLine) => line.master === master && / leads term \d/.test(line.text);
    await this.#logs.says(isIt, from);
  }

  /** Waits until a master leads a later term. */
  async elects(after: number): Promise<LoggedLeader> {
    return await this.#logs.elects(after);
  }

  /** The latest leader and its term. */
  get leading(): LoggedLeader {
    return this.#logs.leading!;
  }

  /** The number of lines that the masters have logged so far. */
  get said(): readonly MasterLine[] {
    return this.#logs.lines;
  }

  async #containers(service: string): Promise<readonly string[]> {
    const labels = { project: this.#project, service, oneoff: "False" };
    const filters = Object.entries(labels).flatMap(([name, value]) => [
      "--filter",
      `label=com.docker.compose.${name}=${value}`,
    ]);
    return await this.#docker("ps", "--quiet", ...filters);
  }

  async #docker(...words: readonly string[]): Promise<readonly string[]> {
    return await this.#run(["docker", ...words]);
  }

  async #run(words: readonly string[]): Promise<readonly string[]> {
    await using program = new Program(words, this.#env);
    await program.succeeds();
    return program.lines;
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.#logs[Symbol.asyncDispose]();
    // Failures do not matter here, because everything is removed.
    await Promise.allSettled([...this.#paused].map((worker) => this.#unpause(worker)));
    const down = 'compose -f "$0" down --volumes --remove-orphans --timeout 1';
    await this.#run(["bash", "-c", `${tolerantCompose(this.#compose)}\n${down}`, FILE]);
    rmSync(this.data, { recursive: true, force: true });
  }
}
