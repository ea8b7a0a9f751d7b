/**
 * A real leader with the real state machine. The test controls its clock, log, driver and workers,
 * so it can check exact times and very many tasks.
 */

import { packParams } from "../../../src/api/packed-params.ts";
import { type Counters, zeroTaskCounters } from "../../../src/api/results/counters.ts";
import { failureInWords } from "../../../src/api/results/failure.ts";
import { incarnation, term, workerName } from "../../../src/base/ids.ts";
import { buildVersion } from "../../../src/base/package-facts.ts";
import type {
  FromDriver,
  PlannedStep,
  ToDriver,
} from "../../../src/cluster/master/driver/driver-message.ts";
import { Leader } from "../../../src/cluster/master/leader/leader.ts";
import type { WorkerSession } from "../../../src/cluster/master/leader/workers/worker-session.ts";
import type { ClusterCommand } from "../../../src/cluster/master/state/cluster-command.ts";
import { ClusterMachine } from "../../../src/cluster/master/state/cluster-machine.ts";
import { decodeCommand, encodeCommand } from "../../../src/cluster/master/state/command-codec.ts";
import { OutgoingQueue } from "../../../src/cluster/rpc/outgoing-queue.ts";
import type { AnyAttemptRef } from "../../../src/cluster/rpc/wire/attempt.ts";
import type { FromMaster, MasterMessage } from "../../../src/cluster/rpc/wire/from-master.ts";
import type { Register } from "../../../src/cluster/rpc/wire/from-worker.ts";
import type { JobSpec } from "../../../src/cluster/rpc/wire/job.ts";
import {
  metricsFromWire,
  metricsToWire,
  type ReportedMetrics,
} from "../../../src/cluster/rpc/wire/metrics.ts";
import { columnsOf } from "../../../src/cluster/rpc/wire/region.ts";
import type { ReportedOutput } from "../../../src/cluster/rpc/wire/result.ts";
import type { TaskFile } from "../../../src/files/commit/part/written.ts";
import { ChangeSignal } from "../../support/change-signal.ts";

const SPEC: JobSpec = {
  name: "job.ts",
  bundle: "ab".repeat(32),
  inputs: ["/in"],
  output: "/out",
  overwrite: false,
  params: packParams({}),
  environment: {},
  priority: 0,
  partitions: undefined,
  splitBytes: undefined,
  memoryBytes: undefined,
  skipBadRecords: undefined,
  taskTimeoutMs: undefined,
  attemptsMax: undefined,
  slowStart: 1,
};
const SPLIT_BYTES = 1000;
const PING_INTERVAL_MS = 1000;

type Appending = { readonly commands: readonly Uint8Array[]; readonly resolve: () => void };

export class LeaderBench {
  nowMs = 1000;
  wallMs = 1_800_000_000_000;
  readonly machine: ClusterMachine;
  leader: Leader;
  /** The leader's messages to the driver of the job. */
  readonly told: ToDriver[] = [];
  /** All commands that were appended to the log. */
  readonly logged: ClusterCommand[] = [];
  readonly bell = new ChangeSignal();
  /** The appends that wait while the log is blocked. */
  #held: Appending[] | undefined;
  #fromDriver: (message: FromDriver) => void = () => {};

  constructor() {
    this.machine = new ClusterMachine((effects) => this.leader.applied(effects));
    this.leader = this.#lead(1, 5000);
  }

  /** Replaces the leader by another master in the next term, which knows only the log. */
  async elect(pingTimeoutMs: number): Promise<void> {
    await this.leader.close();
    this.leader = this.#lead(2, pingTimeoutMs);
  }

  #lead(itsTerm: number, pingTimeoutMs: number): Leader {
    return new Leader({
      state: this.machine.state,
      log: { append: (commands) => this.#append(commands) },
      term: term(itsTerm),
      bundleOf: async () => new Uint8Array(),
      drive: (_data, onMessage) => {
        this.#fromDriver = onMessage;
        return { send: (said) => this.#tell(said), stop() {}, close: async () => {} };
      },
      drivenJobsMax: 1,
      clock: { nowMs: () => this.nowMs, wallMs: () => this.wallMs },
      randomHex: (bytes) => "ab".repeat(bytes),
      pingIntervalMs: PING_INTERVAL_MS,
      pingTimeoutMs,
      onEvent: () => {},
      onBug: (thrown) => {
        throw thrown;
      },
    });
  }

  /** Submits a job, and resolves when its driver has started. */
  async accept(spec: Partial<JobSpec> = {}): Promise<void> {
    await this.leader.submit({ submission: "submission-of-a-test", spec: { ...SPEC, ...spec } });
    await new Promise((resolve) => setImmediate(resolve));
  }

  /** Submits a job of one step, and plans it. */
  async submit(
    maps: number,
    partitions: number,
    { windows = [], spec = {} }: { windows?: PlannedStep["windows"]; spec?: Partial<JobSpec> } = {},
  ): Promise<void> {
    await this.accept(spec);
    this.plan(maps, partitions, { windows });
  }

  /** Sends a message of the job's driver. */
  driverSays(message: FromDriver): void {
    this.#fromDriver(message);
  }

  /** Plans a step of the job. */
  plan(maps: number, partitions: number, changes: Partial<PlannedStep>): void {
    const splits = Array.from({ length: maps }, (_, index) => {
      return { index, segments: [], sizeBytes: SPLIT_BYTES };
    });
    const plan: PlannedStep = {
      label: { step: 0, iteration: 1 },
      splits,
      windows: [],
      partitions,
      runs: undefined,
      inputBytes: maps * SPLIT_BYTES,
      previous: {},
      skippedMax: 0,
      skipped: 0,
      mapHosts: [],
      hash: "h",
      output: { kind: "part", path: "/out", uploads: undefined },
      ...changes,
    };
    this.#fromDriver({ type: "plan", plan });
  }

  /** Blocks the log. The returned function appends everything that has waited, as one batch. */
  holdLog(): () => void {
    const held: Appending[] = [];
    this.#held = held;
    return () => {
      this.#held = undefined;
      for (const { commands, resolve } of held) {
        this.#apply(commands);
        resolve();
      }
    };
  }

  /** Appends a command that does not come from the leader. */
  inject(command: ClusterCommand): void {
    this.#apply([encodeCommand(command)]);
  }

  /** Lets time pass, with the leader's ticks. */
  pass(ms: number): void {
    for (let leftMs = ms; leftMs > 0; leftMs -= PING_INTERVAL_MS) {
      this.sleep(Math.min(leftMs, PING_INTERVAL_MS));
    }
  }

  /** Lets time pass without ticks, as if the leader's process was suspended. */
  sleep(ms: number): void {
    this.nowMs += ms;
    this.leader.roster.tick();
    this.leader.tick();
  }

  /** Resolves when the driver has received a message of this type. */
  async hears(type: ToDriver["type"]): Promise<ToDriver> {
    let place = 0;
    // There are very many messages, so each is checked once.
    await this.bell.until(() => {
      while (place < this.told.length && this.told[place]!.type !== type) place++;
      return place < this.told.length;
    });
    return this.told[place]!;
  }

  #tell(said: ToDriver): void {
    this.told.push(said);
    this.bell.notify();
  }

  async #append(commands: readonly Uint8Array[]): Promise<void> {
    const held = this.#held;
    if (held !== undefined) {
      return await new Promise((resolve) => held.push({ commands, resolve }));
    }
    this.#apply(commands);
  }

  #apply(commands: readonly Uint8Array[]): void {
    for (const command of commands) {
      this.logged.push(decodeCommand(command));
      this.machine.apply(command);
    }
  }
}

/** The map outputs that a worker reports, and whether it completes all its tasks by itself. */
interface BenchWorkerOptions {
  readonly partitions?: number;
  /** The size of each region. */
  readonly regionBytes?: number;
  readonly works?: boolean;
}

/**
 * A worker that only answers pings, unless `works` is true. The test sends all its other messages.
 */
export class BenchWorker {
  readonly heard: MasterMessage[] = [];
  readonly #bench: LeaderBench;
  readonly #partitions: number;
  readonly #regionBytes: number;
  readonly #works: boolean;
  #session: WorkerSession | undefined;
  answersPings = true;

  private constructor(
    bench: LeaderBench,
    { partitions = 1, regionBytes = 40, works = false }: BenchWorkerOptions,
  ) {
    this.#bench = bench;
    this.#partitions = partitions;
    this.#regionBytes = regionBytes;
    this.#works = works;
  }

  static async register(
    bench: LeaderBench,
    name: string,
    { slots = 1, ...options }: BenchWorkerOptions & Partial<Pick<Register, "slots">> = {},
  ): Promise<BenchWorker> {
    const worker = new BenchWorker(bench, options);
    const queue = new OutgoingQueue<FromMaster>(1_000_000);
    void worker.#listen(queue);
    const register: Register = {
      type: "register",
      worker: workerName(name),
      regionAddress: "127.0.0.1:1",
      slots,
      slotMemoryBytes: 2 ** 24,
      host: "",
      rack: "",
      version: buildVersion(),
      running: [],
      ended: [],
      jobs: [],
    };
    const life = incarnation(`life-of-${name}`);
    worker.#session = await bench.leader.roster.register(life, register, queue);
    return worker;
  }

  get life() {
    return this.#session!.incarnation;
  }

  /** Resolves when the leader has assigned an attempt of a task to it. */
  async assigned(phase: AnyAttemptRef["phase"], task: number, attempt = 0): Promise<AnyAttemptRef> {
    const find = () =>
      this.heard.find(
        (message) =>
          message.type === "assign" &&
          message.assignment.attempt.phase === phase &&
          message.assignment.attempt.task === task &&
          message.assignment.attempt.attempt === attempt,
      );
    await this.#bench.bell.until(() => find() !== undefined);
    const found = find();
    return (found as Extract<MasterMessage, { type: "assign" }>).assignment.attempt;
  }

  /** Reports the success of an attempt that has read this many records. */
  succeeds(
    attempt: AnyAttemptRef,
    records = 1,
    files?: readonly TaskFile[],
    skipped = 0,
    metrics?: ReportedMetrics,
  ): void {
    const name = attempt.phase === "map" ? "MAP_INPUT_RECORDS" : "REDUCE_INPUT_RECORDS";
    const task = { ...zeroTaskCounters(), [name]: records };
    const counters: Counters = { task, user: { seen: records } };
    const lengthBytes = this.#regionBytes;
    const region = { lengthBytes, records: 1, blockBytesMax: lengthBytes };
    const output: ReportedOutput =
      attempt.phase === "map"
        ? { kind: "map", regions: columnsOf(new Array(this.#partitions).fill(region)) }
        : { kind: "part", part: { records, bytes: records, crc32: "00000000" } };
    const nothing = { bad: [], skipped, lastSkipped: undefined, log: "", leftRunning: [] };
    const result = { counters, spills: 0, output, files, ...nothing };
    this.#bench.leader.receive(this.#session!, {
      type: "attempt-succeeded",
      attempt,
      result,
      ...metricsFromWire(metricsToWire(metrics)),
    });
  }

  /** Reports that it cannot load the job. */
  rejects(attempt: AnyAttemptRef): void {
    const failure = failureInWords("failed", "JOB_INVALID", "Cannot load the job.");
    const message = { type: "attempt-failed", attempt, failure, fatal: true, log: "" } as const;
    this.#bench.leader.receive(this.#session!, message);
  }

  /** Reports an attempt as lost, because the disk is full. */
  loses(attempt: AnyAttemptRef): void {
    const failure = failureInWords("lost", "NO_SPACE", "Cannot write it: no space is left.");
    const message = { type: "attempt-failed", attempt, failure, fatal: false, log: "" } as const;
    this.#bench.leader.receive(this.#session!, message);
  }

  /** The connection breaks. */
  disconnects(): void {
    this.#bench.leader.roster.disconnected(this.#session!);
  }

  async #listen(queue: OutgoingQueue<FromMaster>): Promise<void> {
    for await (const { message } of queue) {
      if (message.type === "ping") {
        const { sequence } = message;
        if (this.answersPings)
          this.#bench.leader.receive(this.#session!, { type: "pong", sequence });
        continue;
      }
      if (!this.#works) {
        this.heard.push(message);
        this.#bench.bell.notify();
      } else if (message.type === "assign") this.succeeds(message.assignment.attempt);
    }
  }
}
