/**
 * Finds the leader among the masters, for clients and workers: it decides which master to ask next,
 * and when. If a follower names the leader, the leader is asked next, even if its address was not
 * configured. If a master does not answer, the next master in the list is asked. When all have
 * failed, a round has ended. The wait before the next round doubles up to a bound, with jitter.
 *
 * What always holds: at most `MASTERS_MAX` channels are open, channels are reused, and no caller
 * retries in a loop without a wait.
 */

import {
  pause,
  REAL_RETRY_CLOCK,
  type RetryClock,
  type RetryPolicy,
  waitMs,
} from "../../../base/backoff.ts";
import { messageOf, SheafError, usage } from "../../../base/error.ts";
import { MEMBERS_MAX } from "../limits.ts";
import { type Address, addressText, parseAddress } from "../security/address.ts";
import type { TlsIdentity } from "../security/tls-identity.ts";
import type { Token } from "../security/token.ts";
import { leaderOf } from "../status.ts";
import { Channel, type ChannelLimits } from "./channel.ts";
import { type RpcOptions, UNARY_DEADLINE_MS } from "./stub.ts";

/**
 * The maximum number of open channels: one to each configured master, and at least one to a master
 * that a follower has named as the leader.
 */
const MASTERS_MAX = MEMBERS_MAX + 1;

/**
 * The waits between rounds. The number of rounds is unbounded, because each caller has its own
 * deadline, or none on purpose.
 */
const ROUNDS: RetryPolicy = {
  triesMax: Number.POSITIVE_INFINITY,
  firstWaitMs: 200,
  waitMsMax: 3000,
};

/**
 * The shorter waits while masters answer that there is no leader. An election takes a second or
 * two, and workers should find the new leader soon. After this many rounds the usual waits apply.
 */
const ELECTION_ROUNDS: RetryPolicy = { triesMax: 20, firstWaitMs: 100, waitMsMax: 250 };

/** If a call fails within this time before the caller's deadline, the deadline may be the cause. */
const DEADLINE_MARGIN_MS = 20;

/** The addresses of the masters, and the caller's credentials. */
export interface MastersOptions {
  /** The configured addresses. The first one is asked first. */
  readonly addresses: readonly Address[];
  readonly tls: TlsIdentity | undefined;
  readonly token?: Token | undefined;
  readonly channelLimits?: Partial<ChannelLimits>;
  /** The source of random numbers and waits. Tests replace it. */
  readonly retryClock?: RetryClock;
  /** The current time. Tests replace it. */
  readonly nowMs?: () => number;
}

/**
 * What the caller should do after a failed call: call `pause()` and retry with `current()`, or
 * throw the error.
 */
export type Advice = "retry" | "give-up";

/** The limits of `ask`. */
export interface AskOptions {
  /** The time limit for an answer from any master. */
  readonly deadlineMs: number;
  /** The time limit for one master, so that a silent master leaves time for the others. */
  readonly tryMs?: number;
  readonly signal?: AbortSignal | undefined;
  /** Called for each master that failed to answer, with the reason. */
  readonly onFailure?: (peer: string, reason: string) => void;
}

/** A call on the given channel. It must pass on the options, which contain its deadline. */
export type MasterCall<T> = (channel: Channel, options: RpcOptions) => Promise<T>;

/** Call `close` at the end. */
export class Masters {
  readonly #options: MastersOptions;
  readonly #clock: RetryClock;
  readonly #nowMs: () => number;
  /**
   * The channels by address, in the order in which the masters are asked: first the configured
   * addresses, then the leader addresses that followers have named.
   */
  readonly #channels = new Map<string, Channel>();
  readonly #configured: ReadonlySet<string>;
  #current: string;
  /** The masters that have failed in this round. */
  readonly #failed = new Set<string>();
  /** Failed rounds since the last answer. */
  #rounds = 0;
  /** Whether a master answered in this round that it does not lead. */
  #isElection = false;
  /** The time when the next round may begin. */
  #resumeMs = Number.NEGATIVE_INFINITY;

  /** Throws `USAGE` for addresses that cannot be called. It does not connect yet. */
  constructor(options: MastersOptions) {
    this.#options = options;
    this.#clock = options.retryClock ?? REAL_RETRY_CLOCK;
    this.#nowMs = options.nowMs ?? (() => performance.now());
    const { addresses } = options;
    if (addresses.length === 0 || addresses.length > MEMBERS_MAX) {
      const message = `A cluster has 1 to ${MEMBERS_MAX} masters, not ${addresses.length}.`;
      throw usage(message);
    }
    for (const address of addresses) {
      if (!this.#channels.has(addressText(address))) this.#open(address);
    }
    this.#configured = new Set(this.#channels.keys());
    this.#current = addressText(addresses[0]!);
  }

  /** The channel to use next. Callers must not close it. */
  current(): Channel {
    return this.#channels.get(this.#current)!;
  }

  /** The channels to all known masters, in the order in which they are asked. */
  all(): readonly Channel[] {
    return [...this.#channels.values()];
  }

  /** Records that a call on a channel has failed, and returns what the caller should do. */
  report(error: unknown, channel: Channel): Advice {
    if (!isRetryable(error)) return "give-up";
    // The failure of another call has already changed the current master.
    if (channel.peer !== this.#current) return "retry";
    const hint = leaderOf(error)?.address;
    // A follower says that the leader has the very address that was called. Restarted masters may
    // have swapped their addresses, so that the old connection leads to the wrong master.
    if (hint === channel.peer) channel.reconnect();
    this.#failed.add(this.#current);
    this.#isElection ||= (error as SheafError).code === "NOT_LEADER";
    const leader = this.#addLeader(hint);
    const isUntried = leader !== undefined && !this.#failed.has(leader);
    const next = isUntried ? leader : this.#next((peer) => !this.#failed.has(peer));
    if (next === undefined) this.#endRound();
    this.#current = next ?? this.#next(() => true) ?? this.#current;
    return "retry";
  }

  /**
   * Records that a master has answered as the leader. The next failure starts a new first round.
   */
  answered(channel: Channel): void {
    this.#failed.clear();
    this.#rounds = 0;
    this.#resumeMs = Number.NEGATIVE_INFINITY;
    if (this.#channels.has(channel.peer)) this.#current = channel.peer;
  }

  /** Waits after a failure until the next round may begin. Within a round, it does not wait. */
  async pause(signal?: AbortSignal): Promise<void> {
    const ms = this.#resumeMs - this.#nowMs();
    if (ms > 0) await pause(this.#clock, ms, signal);
  }

  /**
   * Repeats a call until the leader answers; the call must be safe to repeat. Throws the leader's
   * refusal, the signal's reason, or `CLUSTER_UNREACHABLE` at the deadline, with the reason for
   * each master.
   */
  async ask<T>(call: MasterCall<T>, options: AskOptions): Promise<T> {
    const { deadlineMs, tryMs = UNARY_DEADLINE_MS, signal, onFailure } = options;
    const endMs = this.#nowMs() + deadlineMs;
    const reasons = new Map<string, string>();
    for (;;) {
      signal?.throwIfAborted();
      const leftMs = endMs - this.#nowMs();
      if (leftMs <= 0) throw unreachable(deadlineMs, reasons);
      const channel = this.current();
      const callOptions = { deadlineMs: Math.min(tryMs, leftMs), ...(signal && { signal }) };
      try {
        const answer = await call(channel, callOptions);
        this.answered(channel);
        return answer;
      } catch (thrown) {
        signal?.throwIfAborted();
        if (this.report(thrown, channel) === "give-up") throw thrown;
        const reason = failureReason(thrown);
        // If our own deadline has ended this try, the reason of the earlier try says more.
        const isCutByDeadline = this.#nowMs() > endMs - DEADLINE_MARGIN_MS;
        if (!isCutByDeadline || !reasons.has(channel.peer)) reasons.set(channel.peer, reason);
        onFailure?.(channel.peer, reason);
      }
      const pauseMs = Math.min(this.#resumeMs, endMs) - this.#nowMs();
      if (pauseMs > 0) await pause(this.#clock, pauseMs, signal);
    }
  }

  /** Closes all connections and cancels running calls. */
  close(): void {
    for (const channel of this.#channels.values()) channel.close();
  }

  #endRound(): void {
    this.#failed.clear();
    this.#rounds++;
    const mayBeElection = this.#isElection && this.#rounds <= ELECTION_ROUNDS.triesMax;
    const policy = mayBeElection ? ELECTION_ROUNDS : ROUNDS;
    this.#isElection = false;
    this.#resumeMs = this.#nowMs() + waitMs(this.#rounds, policy, this.#clock.random());
  }

  /** The first candidate after the current master, wrapping around at the end of the list. */
  #next(isCandidate: (peer: string) => boolean): string | undefined {
    const peers = [...this.#channels.keys()];
    const position = peers.indexOf(this.#current);
    const inTurn = [...peers.slice(position + 1), ...peers.slice(0, position)];
    return inTurn.find(isCandidate);
  }

  /** Opens a channel to the leader if there is none. Returns undefined for an unusable address. */
  #addLeader(address: string | undefined): string | undefined {
    if (address === undefined || this.#channels.has(address)) return address;
    const oldest = [...this.#channels.keys()].find(
      (peer) => !this.#configured.has(peer) && peer !== this.#current,
    );
    if (this.#channels.size >= MASTERS_MAX) {
      // Masters get replaced, so an address that a follower once named may be outdated. The oldest
      // such address is dropped.
      if (oldest === undefined) return undefined;
      this.#channels.get(oldest)!.close();
      this.#channels.delete(oldest);
    }
    try {
      return this.#open(parseAddress("a leader's address", address));
    } catch {
      // An address that may not be called, such as one on another machine without TLS, is ignored.
      return undefined;
    }
  }

  #open(address: Address): string {
    const { tls, token, channelLimits } = this.#options;
    const limits = channelLimits && { limits: channelLimits };
    const channel = new Channel({ address, role: "master", tls, token, ...limits });
    this.#channels.set(channel.peer, channel);
    return channel.peer;
  }
}

/** Whether the call may succeed at another master, or later at the same one. */
export function isRetryable(error: unknown): boolean {
  if (!(error instanceof SheafError)) return false;
  switch (error.code) {
    case "NOT_LEADER":
    case "CLUSTER_UNREACHABLE":
      return true;
    case "CANCELLED":
      // The server cancelled the call because it is shutting down. Calls that we cancel never get
      // here.
      return error.data.status === "CANCELLED";
    default:
      return false;
  }
}

/** Why a master did not answer, as text that follows its name. */
export function failureReason(error: unknown): string {
  const leader = leaderOf(error)?.address;
  if (leader !== undefined) return `it is not the leader, and says that ${leader} is`;
  if (error instanceof SheafError) {
    if (error.code === "NOT_LEADER") return "it is not the leader, and there is none at the moment";
    if (typeof error.data.reason === "string") return error.data.reason;
  }
  return messageOf(error);
}

function unreachable(deadlineMs: number, reasons: ReadonlyMap<string, string>): SheafError {
  const lines = [...reasons].map(([peer, reason]) => `\n  ${peer}: ${reason}`);
  return new SheafError(
    "CLUSTER_UNREACHABLE",
    `Cannot reach the cluster: no leader answered within ${deadlineMs / 1000} s.` +
      `${lines.join("")}\nCheck that these are the addresses of the masters, and that the masters run.`,
    { data: { masters: [...reasons.keys()].join(",") } },
  );
}
