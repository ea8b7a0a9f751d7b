/**
 * One session: a stream to one master. It begins with `register`, and ends when the stream breaks,
 * the master refuses the worker, or the leader is silent for too long. The session answers pings
 * itself and passes on all other messages.
 *
 * What always holds: the worker never sees a message from an older leader or for another
 * incarnation. A session ends as soon as it can no longer send.
 */

import type { Cancel, Clock } from "../../base/clock.ts";
import { SheafError } from "../../base/error.ts";
import { type Incarnation, type Term, term } from "../../base/ids.ts";
import type { Channel } from "../rpc/client/channel.ts";
import { stub } from "../rpc/client/stub.ts";
import { OutgoingQueue } from "../rpc/outgoing-queue.ts";
import { workerService } from "../rpc/services/worker-service.ts";
import { ifDefined } from "../rpc/wire/checks.ts";
import type { FromMaster, MasterMessage, Refused } from "../rpc/wire/from-master.ts";
import type { FromWorker, Register, WorkerMessage } from "../rpc/wire/from-worker.ts";
import type { MachineLoad } from "../rpc/wire/metrics.ts";

/** The messages of a leader to a registered worker, except pings. */
export type LeaderMessage = Exclude<
  MasterMessage,
  { readonly type: "registered" | "refused" | "ping" }
>;

/** The highest term that any session of this worker has seen. */
export interface TermSeen {
  term: Term;
}

export interface SessionOptions {
  readonly channel: Channel;
  readonly incarnation: Incarnation;
  readonly register: Register;
  readonly seen: TermSeen;
  readonly clock: Clock;
  /** How busy this machine is; undefined if that was sent a moment ago. */
  readonly machine: () => MachineLoad | undefined;
  /** The leader has registered the worker. */
  readonly onRegistered: (session: Session) => void;
  readonly onMessage: (message: LeaderMessage) => void;
}

/** Why a session ended, unless it was aborted. */
export type SessionEnd =
  | { readonly type: "left" }
  | { readonly type: "refused"; readonly refusal: Refused }
  | { readonly type: "broken"; readonly error: SheafError };

/** The time limit for the first message of a master. */
const REGISTER_TIMEOUT_MS = 10_000;
/**
 * The bound of the queue of messages to the leader. Only a leader that has stopped reading lets it
 * fill up.
 */
const MESSAGES_PENDING_MAX = 50_000;

export class Session {
  readonly #options: SessionOptions;
  readonly #outgoing = new OutgoingQueue<FromWorker>(MESSAGES_PENDING_MAX);
  readonly #controller = new AbortController();
  #term: Term = term(0);
  #silenceMs = REGISTER_TIMEOUT_MS;
  #cancelSilenceTimer: Cancel = () => {};
  isRegistered = false;
  #isLeaving = false;

  constructor(options: SessionOptions) {
    this.#options = options;
  }

  /** Sends a message. It is lost if the session ends before the leader has read it. */
  send(message: WorkerMessage): void {
    const { incarnation } = this.#options;
    if (this.#outgoing.push({ term: this.#term, incarnation, message })) return;
    this.#fail("does not read the messages that are sent to it");
  }

  /** Tells the leader that the worker is leaving. The leader then ends the session. */
  leave(): void {
    this.#isLeaving = true;
    this.send({ type: "leaving" });
  }

  /** Runs until the session ends. Throws the signal's reason, and errors that are bugs. */
  async run(signal: AbortSignal): Promise<SessionEnd> {
    const abort = () => this.#controller.abort(signal.reason);
    signal.addEventListener("abort", abort, { once: true });
    try {
      signal.throwIfAborted();
      return await this.#receiveAll();
    } catch (thrown) {
      signal.throwIfAborted();
      if (this.#isLeaving) return { type: "left" };
      if (thrown instanceof SheafError) return { type: "broken", error: thrown };
      throw thrown;
    } finally {
      signal.removeEventListener("abort", abort);
      this.isRegistered = false;
      this.#cancelSilenceTimer();
      this.#outgoing.end();
    }
  }

  async #receiveAll(): Promise<SessionEnd> {
    const { channel, register } = this.#options;
    const { signal } = this.#controller;
    this.send(register);
    this.#restartSilenceTimer();
    for await (const received of stub(workerService, channel).session(this.#outgoing, { signal })) {
      if (!this.#isCurrent(received)) continue;
      const { message } = received;
      if (message.type === "refused") return { type: "refused", refusal: message };
      this.#handle(message);
    }
    throw unreachable(channel, "ended the session");
  }

  /** Whether a message comes from the current leader and is meant for this incarnation. */
  #isCurrent({ term: messageTerm, incarnation, message }: FromMaster): boolean {
    const { seen } = this.#options;
    if (incarnation !== this.#options.incarnation) return false;
    // A follower may be in an older term. It does not lead in any case.
    if (message.type === "refused" && message.reason === "not-leader") return true;
    if (messageTerm < seen.term) return false;
    seen.term = messageTerm;
    this.#term = messageTerm;
    return true;
  }

  #handle(message: Exclude<MasterMessage, Refused>): void {
    switch (message.type) {
      case "ping":
        this.send({
          type: "pong",
          sequence: message.sequence,
          ...ifDefined("machine", this.#options.machine()),
        });
        this.#restartSilenceTimer();
        return;
      case "registered":
        this.isRegistered = true;
        this.#silenceMs = message.pingTimeoutMs;
        this.#restartSilenceTimer();
        this.#options.onRegistered(this);
        return;
      default:
        // Messages that come before `registered` are not valid.
        if (this.isRegistered) this.#options.onMessage(message);
    }
  }

  /** Restarts the time limit for the leader's next ping. */
  #restartSilenceTimer(): void {
    this.#cancelSilenceTimer();
    this.#cancelSilenceTimer = this.#options.clock.after(this.#silenceMs, () =>
      this.#fail(`sent no ping for ${this.#silenceMs / 1000} s`),
    );
  }

  #fail(why: string): void {
    this.#controller.abort(unreachable(this.#options.channel, why));
  }
}

function unreachable({ peer }: Channel, reason: string): SheafError {
  const message = `Lost the master ${peer}: it ${reason}.`;
  return new SheafError("CLUSTER_UNREACHABLE", message, { data: { peer, reason: `it ${reason}` } });
}
