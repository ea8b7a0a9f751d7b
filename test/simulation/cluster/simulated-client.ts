/**
 * A client of the cluster. It submits jobs, asks for their states, cancels some, and tries another
 * master if one does not answer. It records its requests and the answers.
 */

import { SheafError } from "../../../src/base/error.ts";
import type { JobId } from "../../../src/base/ids.ts";
import type { JobSpec, Submission } from "../../../src/cluster/rpc/wire/job.ts";
import type { Chance } from "../../storage/support/chance.ts";
import type { History, Operation } from "../checks/history.ts";
import type { Ledger } from "../checks/ledger.ts";
import { drawWorkload, packWorkload } from "../workload/workload.ts";
import { call, isUnanswered } from "../world/call.ts";
import type { Host, Process } from "../world/host.ts";
import type { Network } from "../world/network.ts";
import type { Directory } from "./directory.ts";
import type { MasterIncarnation } from "./master-incarnation.ts";

/** The options of a client. */
export interface SimulatedClientOptions {
  readonly host: Host;
  readonly network: Network;
  readonly directory: Directory;
  readonly history: History;
  readonly ledger: Ledger;
  /** How many jobs it submits. */
  readonly jobs: number;
}

/** The result of one request. */
type Answer<T> =
  | { readonly value: T; readonly fromOrder: number; readonly toOrder: number }
  /** Whether the request may have taken effect without an answer. */
  | { readonly value: undefined; readonly fromOrder: number; readonly mayBeDone: boolean };

/** How a request is sent. */
interface Asking {
  readonly triesMax: number;
  /** Whether the request changes something. */
  readonly changes: boolean;
  /** The only master to ask. By default the one that seems to lead, or any. */
  readonly address?: string;
}

/** Errors that are not the client's fault: a retry, later or at another master, may succeed. */
const PASSING: ReadonlySet<string> = new Set([
  ...["CLUSTER_UNREACHABLE", "NOT_LEADER", "LIMIT_REACHED"],
  // Errors of a process that is about to end.
  ...["NO_SPACE", "DATA_FAILED", "CANCELLED"],
]);
const CALL_MS = 5000;
const PAUSE_MS = 300;
const TRIES_MAX = 12;
const READING: Asking = { triesMax: TRIES_MAX, changes: false };
const CHANGING: Asking = { triesMax: TRIES_MAX, changes: true };
const THINK_MS = 2500;
const BUNDLE = "0".repeat(64);

export class SimulatedClient {
  readonly #options: SimulatedClientOptions;
  readonly #chance: Chance;
  readonly #process: Process;
  #target: string | undefined;
  #jobsLeft: number;
  #extra = 0;
  /** The submissions that were answered. */
  readonly #submitted: Submission[] = [];
  #isEnding = false;
  isDone = false;

  constructor(options: SimulatedClientOptions) {
    this.#options = options;
    this.#chance = options.host.world.chance(`client ${options.host.name}`);
    this.#process = options.host.startProcess();
    this.#jobsLeft = options.jobs;
  }

  start(): void {
    this.#beside(() => this.#live());
  }

  get hasSubmittedAll(): boolean {
    return this.#jobsLeft === 0;
  }

  /**
   * Submits one more job to this master, without a retry. `onAcknowledged` is called if it answers.
   */
  submitAt(address: string, onAcknowledged: () => void): void {
    const submission = this.#drawSubmission(`${this.#name}-extra-${++this.#extra}`);
    const asking: Asking = { triesMax: 1, changes: true, address };
    this.#beside(async () => {
      if (await this.#submit(submission, asking)) onAcknowledged();
    });
  }

  /** Asks this master for the list of jobs, without a retry. */
  listAt(address: string): void {
    this.#beside(() => this.#list({ triesMax: 1, changes: false, address }));
  }

  /** Asks for the state of all jobs once more, and ends. */
  finish(): void {
    this.#isEnding = true;
  }

  #beside(act: () => Promise<void>): void {
    this.#process.run(() => {
      act().catch((thrown: unknown) => this.#process.world.fail(thrown));
    });
  }

  async #live(): Promise<void> {
    while (!this.#isEnding) {
      await this.#process.wait(this.#chance.between(0, THINK_MS));
      if (this.#jobsLeft > 0 && this.#chance.oneIn(2)) {
        await this.#submit(this.#drawSubmission(`${this.#name}-${this.#jobsLeft}`));
        this.#jobsLeft--;
      } else await this.#ask();
    }
    await this.#list({ triesMax: Number.POSITIVE_INFINITY, changes: false });
    this.isDone = true;
  }

  get #name(): string {
    return this.#options.host.name;
  }

  async #ask(): Promise<void> {
    const { ledger } = this.#options;
    const known = [...ledger.jobs];
    if (known.length === 0 || this.#chance.oneIn(3)) return await this.#list(READING);
    if (this.#submitted.length > 0 && this.#chance.oneIn(8)) {
      await this.#submit(this.#chance.pick(this.#submitted));
      return;
    }
    const [name, job] = this.#chance.pick(known);
    // A graph runs long, so there are more chances to cancel it.
    const { isGraph } = this.#options.ledger.workloadOf(name);
    if (this.#chance.oneIn(isGraph ? 40 : 12)) return await this.#cancel(name, job);
    const answer = await this.#until((master) => master.calls.get(job), READING);
    if (answer.value === undefined) return;
    const status = answer.value.summary.state;
    this.#note({ kind: "status", job: name, status }, answer);
  }

  #drawSubmission(name: string): Submission {
    const workload = drawWorkload(this.#chance);
    this.#options.ledger.wants(name, workload);
    const spec: JobSpec = {
      name,
      bundle: BUNDLE,
      inputs: ["/in"],
      output: `/out/${name}`,
      overwrite: false,
      params: packWorkload(workload),
      environment: {},
      partitions: workload.partitions,
      splitBytes: undefined,
      memoryBytes: undefined,
      skipBadRecords: undefined,
      taskTimeoutMs: undefined,
      attemptsMax: undefined,
      priority: this.#chance.below(3),
      slowStart: this.#chance.pick([undefined, 0, 0.5, 1]),
    };
    return { submission: `submission-of-${name}`, spec };
  }

  /**
   * Submits a job. It may be one that was answered before, as by a client that has forgotten the
   * answer.
   */
  async #submit(submission: Submission, asking = this.#drawAsking()): Promise<boolean> {
    const { ledger } = this.#options;
    const { name } = submission.spec;
    const answer = await this.#until((master) => master.calls.submit(submission), asking);
    if (answer.value !== undefined) {
      ledger.submits(name, answer.value.job);
      if (!this.#submitted.includes(submission)) this.#submitted.push(submission);
      if (answer.value.repeated) this.#process.world.sometimes.saw("submission repeated");
    }
    this.#note({ kind: "submit", job: name }, answer);
    return answer.value !== undefined;
  }

  #drawAsking(): Asking {
    return { triesMax: 1 + this.#chance.below(TRIES_MAX), changes: true };
  }

  async #cancel(name: string, job: JobId): Promise<void> {
    this.#options.ledger.cancels(job);
    const answer = await this.#until((master) => master.calls.cancel(job), CHANGING);
    this.#note({ kind: "cancel", job: name, status: answer.value }, answer);
  }

  async #list(asking: Asking): Promise<void> {
    const { ledger } = this.#options;
    const page = { pageSize: 1000, pageToken: "" };
    const answer = await this.#until((master) => master.calls.list(page), asking);
    if (answer.value === undefined) return;
    const jobs = answer.value.jobs.toReversed();
    for (const { name, job } of jobs) ledger.submits(name, job);
    const told = jobs.map(({ name, state }) => [name, state] as const);
    this.#note({ kind: "list", jobs: told }, answer);
  }

  /**
   * Asks one master after the other. A change is one operation from its first request on, however
   * often it is repeated. A read counts from the request that was answered.
   */
  async #until<T>(
    ask: (incarnation: MasterIncarnation) => Promise<T>,
    { triesMax, changes, address }: Asking,
  ): Promise<Answer<T>> {
    const { history } = this.#options;
    const firstOrder = history.now();
    let mayBeDone = false;
    for (let tries = 1; ; tries++) {
      const fromOrder = changes ? firstOrder : history.now();
      try {
        const value = await this.#call(ask, address ?? this.#nextTarget());
        return { value, fromOrder, toOrder: history.now() };
      } catch (thrown) {
        if (!(thrown instanceof SheafError)) throw thrown;
        mayBeDone ||= isUnanswered(thrown) || thrown.data.mayBeInLog !== false;
        const leader = this.#followHint(thrown);
        if (address === undefined) this.#target = leader;
        if (tries >= triesMax) {
          if (changes) this.#process.world.sometimes.saw("submission of an unknown end");
          return { value: undefined, fromOrder: firstOrder, mayBeDone };
        }
      }
      await this.#process.wait(this.#chance.between(PAUSE_MS / 2, PAUSE_MS * 2));
    }
  }

  #nextTarget(): string {
    this.#target ??= this.#chance.pick([...this.#options.directory.masters.keys()]);
    return this.#target;
  }

  #call<T>(ask: (incarnation: MasterIncarnation) => Promise<T>, address: string): Promise<T> {
    const { network, directory } = this.#options;
    const master = directory.masters.get(address);
    const timeoutMs = this.#chance.pick([CALL_MS, CALL_MS, 500]);
    const serve = async (): Promise<T> => {
      if (master?.incarnation === undefined)
        throw new SheafError("NOT_LEADER", "It is only starting.");
      return await ask(master.incarnation);
    };
    return call(network, { from: this.#process, to: master?.host, timeoutMs, serve });
  }

  /** The address to ask next, if the error contains one. */
  #followHint({ code, data }: SheafError): string | undefined {
    const { world } = this.#process;
    if (code === "CLUSTER_UNREACHABLE" && data.isUnanswered === undefined) {
      world.sometimes.saw("read refused without a quorum");
    }
    world.expect(PASSING.has(code), () => `A client is refused with ${code}.`);
    return typeof data.leader === "string" ? data.leader : undefined;
  }

  #note(operation: Operation, answer: Answer<unknown>): void {
    const { history } = this.#options;
    if ("toOrder" in answer) {
      history.add(this.#name, operation, answer.fromOrder, answer.toOrder);
    } else if (answer.mayBeDone) {
      history.add(this.#name, operation, answer.fromOrder, Number.POSITIVE_INFINITY);
    }
  }
}
