/**
 * A cluster of real processes on loopback, for one probe of the benchmark. Pings and memory have
 * their default settings, as in a cluster that a user starts.
 */

import { mkdirSync, rmSync } from "node:fs";
import { join } from "node:path";
import {
  ClusterProcesses,
  type WorkerChanges,
} from "../../test/cluster/support/cluster-processes.ts";
import { Command } from "../../test/integration/support/command.ts";

/** The size of a cluster. */
export interface ClusterSize {
  /** 1 by default. */
  readonly masters?: number;
  /** Each has one slot. */
  readonly workers: number;
  /** Additional flags for each worker. */
  readonly workerFlags?: readonly string[];
}

/** The measurements of a successful run. */
export interface ClusterRun {
  readonly wallS: number;
  readonly output: string;
  /** How many attempts the client saw besides the first attempt of each task. */
  readonly retries: number;
}

const USUAL_PINGS = ["--ping-interval", "1s"];
const USUAL_TIMEOUT = "5s";
const USUAL_MEMORY = ["--memory", "256MB"];

/** The clusters that are running, so that they can be stopped if the benchmark is interrupted. */
const running = new Set<ClusterProcesses>();
process.on("exit", () => {
  for (const { masters, workers } of running) {
    for (const { command } of masters) command.process.kill("SIGKILL");
    for (const worker of workers) worker.process.kill("SIGKILL");
  }
});

/** `await using` ends it. */
export class BenchCluster {
  readonly processes: ClusterProcesses;
  readonly #folder: string;
  #outputs = 0;

  private constructor(processes: ClusterProcesses, folder: string) {
    this.processes = processes;
    this.#folder = folder;
  }

  /** @param scratch an existing folder for all files of the cluster. */
  static async start(scratch: string, size: ClusterSize) {
    const { masters = 1, workers, workerFlags = [] } = size;
    const path = join(scratch, `cluster-${masters}-${workers}`);
    mkdirSync(path, { recursive: true });
    const folder = { path, at: (name: string) => join(path, name) };
    const processes = await ClusterProcesses.start(folder, 0, {
      masters,
      environment: process.env,
      masterFlags: USUAL_PINGS,
      pingTimeout: USUAL_TIMEOUT,
    });
    running.add(processes);
    const cluster = new BenchCluster(processes, path);
    for (let worker = 0; worker < workers; worker++)
      await cluster.addWorker({ flags: workerFlags });
    return cluster;
  }

  async addWorker({ flags = [], ...changes }: WorkerChanges = {}): Promise<void> {
    await this.processes.addWorker({ ...changes, flags: [...USUAL_MEMORY, ...flags] });
  }

  /**
   * Runs a job to its end, with a client process of its own. Removes the output, unless it is
   * needed.
   */
  async run(job: string, input: string, flags: readonly string[] = []): Promise<ClusterRun> {
    const begun = this.begin(job, input, flags);
    return await begun.ended;
  }

  /** Begins one. */
  begin(job: string, input: string, flags: readonly string[] = []) {
    const output = join(this.#folder, `output-${this.#outputs++}`);
    const words = ["run", job, input, "-o", output, "--masters", this.processes.address];
    const { command, ended } = beginRun(this.#folder, [...words, ...flags], output);
    return { command, output, ended };
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.processes[Symbol.asyncDispose]();
    running.delete(this.processes);
    rmSync(this.#folder, { recursive: true, force: true });
  }
}

/** Starts `sheaf run` with these arguments and `--json`, and measures the time of the process. */
export function beginRun(cwd: string, words: readonly string[], output: string) {
  const startMs = performance.now();
  const command = new Command(cwd, [...words, "--json"]);
  const finish = async (): Promise<ClusterRun> => {
    const { code, stdout, stderr } = await command.ended();
    const wallS = (performance.now() - startMs) / 1000;
    if (code !== 0) throw new Error(`sheaf ${words.join(" ")} ended with ${code}: ${stderr}`);
    return { wallS, output, retries: retriesOf(stdout) };
  };
  return { command, ended: finish() };
}

interface Event {
  readonly type: string;
  readonly map?: { readonly retries: number };
  readonly reduce?: { readonly retries: number };
}

function retriesOf(stdout: string): number {
  const events = stdout
    .trim()
    .split("\n")
    .map((line) => JSON.parse(line) as Event);
  const last = events.findLast(({ type }) => type === "progress");
  return (last?.map?.retries ?? 0) + (last?.reduce?.retries ?? 0);
}
