/**
 * One session of a simulated worker with one master, as src/cluster/worker/session.ts implements it.
 * Messages of an older leader, or for another incarnation, are ignored. The worker leaves a leader
 * that is silent for too long.
 */

import { type Incarnation, type Term, term } from "../../../src/base/ids.ts";
import type {
  FromMaster,
  MasterMessage,
  Refused,
} from "../../../src/cluster/rpc/wire/from-master.ts";
import type {
  FromWorker,
  Register,
  WorkerMessage,
} from "../../../src/cluster/rpc/wire/from-worker.ts";
import type { End } from "../world/connection.ts";
import type { Cancel } from "../world/world.ts";

/** The highest term that any session of this process has seen. */
export interface HighestTerm {
  term: Term;
}

/** What a session needs. */
export interface WorkerSessionOptions {
  readonly end: End<FromWorker, FromMaster>;
  readonly incarnation: Incarnation;
  readonly register: Register;
  readonly seen: HighestTerm;
  readonly onRegistered: () => void;
  readonly onMessage: (message: MasterMessage) => void;
  /** Called once at the end, with the leader's refusal if there was one. */
  readonly onOver: (refusal: Refused | undefined) => void;
}

const REGISTER_TIMEOUT_MS = 10_000;

export class WorkerSession {
  readonly #options: WorkerSessionOptions;
  #term = term(0);
  #silenceMs = REGISTER_TIMEOUT_MS;
  #stopWatch: Cancel = () => {};
  #isRegistered = false;
  #isOver = false;

  constructor(options: WorkerSessionOptions) {
    this.#options = options;
    options.end.listen({
      onMessage: (said) => this.#receive(said),
      onEnd: () => this.#end(undefined),
    });
    this.#send(options.register);
    this.#watch();
  }

  /** Sends a message. Before the leader has registered the worker, it is dropped. */
  sendIfRegistered(message: WorkerMessage): void {
    if (this.#isRegistered) this.#send(message);
  }

  #send(message: WorkerMessage): void {
    const { end, incarnation } = this.#options;
    end.send({ term: this.#term, incarnation, message });
  }

  #receive({ term: its, incarnation, message }: FromMaster): void {
    const { seen } = this.#options;
    if (this.#isOver || incarnation !== this.#options.incarnation || its < seen.term) return;
    seen.term = its;
    this.#term = its;
    switch (message.type) {
      case "refused":
        return this.#end(message);
      case "ping":
        this.#send({ type: "pong", sequence: message.sequence });
        return this.#watch();
      case "registered":
        this.#isRegistered = true;
        this.#silenceMs = message.pingTimeoutMs;
        this.#watch();
        return this.#options.onRegistered();
      default:
        if (this.#isRegistered) this.#options.onMessage(message);
    }
  }

  #watch(): void {
    this.#stopWatch();
    const { process } = this.#options.end;
    this.#stopWatch = process.after(this.#silenceMs, () => this.#end(undefined));
  }

  #end(refusal: Refused | undefined): void {
    if (this.#isOver) return;
    this.#isOver = true;
    this.#isRegistered = false;
    this.#stopWatch();
    this.#options.end.close();
    this.#options.onOver(refusal);
  }
}
