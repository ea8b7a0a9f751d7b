/**
 * Keeps a session with the current leader. When a session ends, it begins the next one. This file
 * decides what happens in between: which master to try next and when, when to begin a new
 * incarnation, and which errors end the worker.
 */

import type { Clock } from "../../base/clock.ts";
import { SheafError } from "../../base/error.ts";
import { type Incarnation, term } from "../../base/ids.ts";
import type { Channel } from "../rpc/client/channel.ts";
import { failureReason, type Masters } from "../rpc/client/masters.ts";
import { notLeader } from "../rpc/status.ts";
import type { Refused } from "../rpc/wire/from-master.ts";
import type { Register, WorkerMessage } from "../rpc/wire/from-worker.ts";
import type { MachineLoad } from "../rpc/wire/metrics.ts";
import { type LeaderMessage, Session, type TermSeen } from "./session.ts";
import type { WorkerLog } from "./worker-log.ts";

/** The methods of the worker that the link calls. */
export interface LinkedWorker {
  /** The current incarnation, and the message that registers it. */
  registration(): { readonly incarnation: Incarnation; readonly register: Register };
  /** A session has begun. The worker reports again what the leader may have missed. */
  registered(): void;
  /** The session has ended. */
  disconnected(): void;
  receive(message: LeaderMessage): void;
  /** See `SessionOptions.machine`. */
  machine(): MachineLoad | undefined;
  /** The leader has declared this incarnation lost. The worker begins a new one. */
  beginIncarnation(): Promise<void>;
}

export interface LeaderLinkOptions {
  readonly masters: Masters;
  readonly clock: Clock;
  readonly log: WorkerLog;
  readonly worker: LinkedWorker;
}

/** The wait before a full cluster is asked again: another worker may have left by then. */
const FULL_WAIT_MS = 5000;
const NEW_INCARNATION_WAIT_MS = 100;

export class LeaderLink {
  readonly #options: LeaderLinkOptions;
  readonly #seen: TermSeen = { term: term(0) };
  #session: Session | undefined;
  #channel: Channel | undefined;
  readonly #waiting = new Set<(channel: Channel) => void>();
  /**
   * The last problem that was logged. The same problem is not logged again, so that an outage takes
   * a few lines and not thousands.
   */
  #loggedTrouble: string | undefined;

  constructor(options: LeaderLinkOptions) {
    this.#options = options;
  }

  get isRegistered(): boolean {
    return this.#session !== undefined;
  }

  /** Sends a message to the leader. The message is lost while there is no session. */
  send(message: WorkerMessage): void {
    this.#session?.send(message);
  }

  /**
   * Tells the leader that the worker is leaving; `run` ends when the leader has confirmed it.
   * Returns false if there is no session.
   */
  leave(): boolean {
    this.#session?.leave();
    return this.#session !== undefined;
  }

  /** Resolves to the leader's channel as soon as there is a leader. Throws the signal's reason. */
  async leader(signal: AbortSignal): Promise<Channel> {
    signal.throwIfAborted();
    if (this.#channel !== undefined) return this.#channel;
    return await new Promise((resolve, reject) => {
      const settle = (channel: Channel) => {
        signal.removeEventListener("abort", abort);
        resolve(channel);
      };
      const abort = () => {
        this.#waiting.delete(settle);
        reject(signal.reason);
      };
      signal.addEventListener("abort", abort, { once: true });
      this.#waiting.add(settle);
    });
  }

  /**
   * Runs sessions until the worker has left the cluster. Throws the signal's reason if the signal
   * aborts.
   *
   * @throws SheafError `ACCESS_DENIED` if the cluster will never take this worker.
   */
  async run(signal: AbortSignal): Promise<void> {
    for (;;) {
      const channel = this.#options.masters.current();
      const end = await this.#runSession(channel, signal);
      if (end.type === "left") return;
      if (end.type === "refused") await this.#handleRefusal(end.refusal, channel, signal);
      else await this.#handleBrokenSession(end.error, channel, signal);
    }
  }

  async #runSession(channel: Channel, signal: AbortSignal) {
    const { masters, clock, log, worker } = this.#options;
    const session = new Session({
      ...worker.registration(),
      channel,
      seen: this.#seen,
      clock,
      machine: () => worker.machine(),
      onRegistered: () => {
        masters.answered(channel);
        this.#session = session;
        this.#channel = channel;
        this.#loggedTrouble = undefined;
        const facts = { leader: channel.peer, term: this.#seen.term };
        log.info("registered", `Registered with the leader ${channel.peer}.`, facts);
        worker.registered();
        for (const settle of this.#waiting) settle(channel);
        this.#waiting.clear();
      },
      onMessage: (message) => worker.receive(message),
    });
    try {
      return await session.run(signal);
    } finally {
      this.#session = undefined;
      this.#channel = undefined;
      worker.disconnected();
    }
  }

  async #handleBrokenSession(
    error: SheafError,
    channel: Channel,
    signal: AbortSignal,
  ): Promise<void> {
    if (error.code === "ACCESS_DENIED" || error.code === "USAGE") throw error;
    this.#logTrouble(`${channel.peer}: ${failureReason(error)}.`, { peer: channel.peer });
    await this.#tryNextMaster(error, channel, signal);
  }

  async #handleRefusal(refusal: Refused, channel: Channel, signal: AbortSignal): Promise<void> {
    const { log, worker, clock } = this.#options;
    const { reason, message } = refusal;
    switch (reason) {
      case "not-leader":
        return await this.#tryNextMaster(notLeader(refusal.leader), channel, signal);
      case "full":
        this.#logTrouble(`The cluster is full: ${message}`, { peer: channel.peer });
        return await clock.wait(FULL_WAIT_MS, signal);
      case "lost":
        log.warn(
          "new-life",
          `The leader declared this worker lost. It registers again as a new worker. ${message}`,
        );
        await worker.beginIncarnation();
        // The wait bounds the loop, even if the leader refuses every new incarnation.
        return await clock.wait(NEW_INCARNATION_WAIT_MS, signal);
      case "version":
      case "superseded":
        throw new SheafError("ACCESS_DENIED", `The cluster refused this worker: ${message}`, {
          data: { reason },
        });
    }
  }

  /** Waits if necessary, and continues with the next master. */
  async #tryNextMaster(error: SheafError, channel: Channel, signal: AbortSignal): Promise<void> {
    const { masters } = this.#options;
    // A new session may succeed whatever the error was. So an error after which `Masters` would not
    // try again is reported as an unreachable master.
    const advice = masters.report(error, channel);
    if (advice === "give-up") {
      masters.report(new SheafError("CLUSTER_UNREACHABLE", error.message), channel);
    }
    await masters.pause(signal);
  }

  #logTrouble(words: string, facts: { readonly peer: string }): void {
    if (this.#loggedTrouble === words) return;
    this.#loggedTrouble = words;
    this.#options.log.warn("disconnected", `No leader: ${words}`, facts);
  }
}
