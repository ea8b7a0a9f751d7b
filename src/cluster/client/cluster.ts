/**
 * A client's connection to a cluster. It sends calls to the leader, and waits for a new leader if
 * there is none. All calls of a client go through this class.
 */

import type { Channel } from "../rpc/client/channel.ts";
import { type MasterCall, Masters, type MastersOptions } from "../rpc/client/masters.ts";
import { type RpcOptions, type Stub, stub } from "../rpc/client/stub.ts";
import { historyService } from "../rpc/services/history-service.ts";
import { jobService } from "../rpc/services/job-service.ts";
import { DEFAULT_TIMEOUTS, type LeaderTimeouts } from "./leader-timeouts.ts";

/** The addresses of the masters, the client's credentials, and how long to wait for a leader. */
export interface ClusterOptions extends MastersOptions {
  readonly timeouts?: LeaderTimeouts | undefined;
}

/** A call of the job service. It must pass on the options, which contain its deadline. */
export type JobCall<T> = (jobs: Stub<typeof jobService>, options: RpcOptions) => Promise<T>;

/** A call of the history service. It must pass on the options, which contain its deadline. */
export type HistoryCall<T> = (
  history: Stub<typeof historyService>,
  options: RpcOptions,
) => Promise<T>;

/** The limits of a call. */
export interface CallBounds {
  readonly signal?: AbortSignal | undefined;
  /** The time limit for an answer; by default the cluster's `timeouts.answerMs`. */
  readonly answerMs?: number;
  /** The time limit for one master to answer. */
  readonly tryMs?: number;
}

/** The default time limit for one master, so that a silent one leaves time for the others. */
const TRY_MS = 5000;

/** The caller must close it. */
export class Cluster {
  readonly masters: Masters;
  readonly timeouts: LeaderTimeouts;

  /** Throws `USAGE` for addresses that cannot be called. It does not connect yet. */
  constructor(options: ClusterOptions) {
    this.masters = new Masters(options);
    this.timeouts = options.timeouts ?? DEFAULT_TIMEOUTS;
  }

  /**
   * Makes a call to the leader. The call may be repeated. Throws the leader's refusal, the signal's
   * reason, or `CLUSTER_UNREACHABLE`.
   */
  async jobs<T>(call: JobCall<T>, bounds: CallBounds = {}): Promise<T> {
    return await this.#ask((channel, options) => call(stub(jobService, channel), options), bounds);
  }

  /** Makes a call about runs to the leader, as `jobs` does. */
  async history<T>(call: HistoryCall<T>, bounds: CallBounds = {}): Promise<T> {
    const ask: MasterCall<T> = (channel, options) => call(stub(historyService, channel), options);
    return await this.#ask(ask, bounds);
  }

  /**
   * The channel to the leader, for streams and for calls that must not be repeated. A stream cannot
   * be used to find the leader, because a dead master looks like a leader that has nothing to send.
   * `proof` is a call that only the leader answers.
   */
  async leader(proof: JobCall<unknown>, bounds: CallBounds = {}): Promise<Channel> {
    return await this.#ask(async (channel, options) => {
      await proof(stub(jobService, channel), options);
      return channel;
    }, bounds);
  }

  async #ask<T>(call: MasterCall<T>, bounds: CallBounds): Promise<T> {
    const { signal, answerMs = this.timeouts.answerMs, tryMs = TRY_MS } = bounds;
    return await this.masters.ask(call, { deadlineMs: answerMs, tryMs, signal });
  }

  /** Closes all connections. */
  close(): void {
    this.masters.close();
  }
}
