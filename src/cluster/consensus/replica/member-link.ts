/**
 * The link to one other member: a stream of messages. It is opened when there is a message to send.
 * After it breaks it is opened again, with growing waits in between. Messages are not acknowledged
 * here. Without a stream they are lost, which the protocol allows.
 */

import { pause, type RetryPolicy, waitMs } from "../../../base/backoff.ts";
import type { Clock } from "../../../base/clock.ts";
import { messageOf, SheafError } from "../../../base/error.ts";
import { Channel, type ChannelLimits } from "../../rpc/client/channel.ts";
import { stub } from "../../rpc/client/stub.ts";
import type { Address } from "../../rpc/security/address.ts";
import type { TlsIdentity } from "../../rpc/security/tls-identity.ts";
import type { Token } from "../../rpc/security/token.ts";
import { raftService } from "../../rpc/services/raft-service.ts";
import type { SentMessage } from "../../rpc/wire/raft.ts";
import type { Message } from "../raft/message.ts";
import { MessageQueue, type QueueLimits } from "./message-queue.ts";

/** How to reach another member. */
export interface MemberLinkOptions {
  /** Its current address; `undefined` as long as that is not known. */
  readonly address: () => Address | undefined;
  /** Its name in messages to people. */
  readonly name: string;
  /** The address of this member, "host:port", as soon as that is known. */
  readonly ownAddress: () => string | undefined;
  readonly tls: TlsIdentity | undefined;
  readonly token?: Token | undefined;
  readonly clock: Pick<Clock, "nowMs" | "random" | "wait">;
  readonly queueLimits: QueueLimits;
  readonly onTrouble: (trouble: string) => void;
}

/**
 * The waits are short, because an election does not wait for a link. The number of tries has no
 * limit.
 */
const RECONNECT: RetryPolicy = {
  triesMax: Number.POSITIVE_INFINITY,
  firstWaitMs: 50,
  waitMsMax: 1000,
};
/**
 * If one of three members is dead, the other two need each other, so a broken link must be detected
 * soon.
 */
const LIMITS: Partial<ChannelLimits> = {
  connectMs: 3000,
  keepaliveMs: 1000,
  keepaliveTimeoutMs: 2000,
};
/** After a stream has worked for this long, the next failure counts as the first. */
const STEADY_MS = 5000;

export class MemberLink {
  readonly #options: MemberLinkOptions;
  readonly #controller = new AbortController();
  /** The messages for the current stream. */
  #queue: MessageQueue | undefined;
  #running: Promise<void> | undefined;
  #failures = 0;
  #lastTrouble: string | undefined;
  /** When a message was last sent. */
  lastUsedMs: number;

  constructor(options: MemberLinkOptions) {
    this.#options = options;
    this.lastUsedMs = options.clock.nowMs();
  }

  send(message: Message): void {
    this.lastUsedMs = this.#options.clock.nowMs();
    if (this.#controller.signal.aborted) return;
    if (this.#running === undefined) {
      this.#queue = new MessageQueue(this.#options.queueLimits);
      this.#running = this.#run(this.#queue).finally(() => {
        this.#running = undefined;
      });
    }
    this.#queue?.push(message);
  }

  /** Ends the stream, and resolves when it has ended. */
  async close(): Promise<void> {
    this.#controller.abort(new SheafError("CANCELLED", "This master is shutting down."));
    await this.#running;
  }

  /** Runs one stream to its end, and then waits out the backoff before the next stream. */
  async #run(queue: MessageQueue): Promise<void> {
    const { clock } = this.#options;
    const { signal } = this.#controller;
    const startMs = clock.nowMs();
    const reason = await this.#stream(queue, signal).then(() => "it ended the stream", reasonOf);
    this.#queue = undefined;
    queue.end();
    if (signal.aborted) return;
    if (clock.nowMs() - startMs >= STEADY_MS) {
      this.#failures = 0;
      this.#lastTrouble = undefined;
    }
    this.#failures++;
    this.#reportTrouble(reason);
    const ms = waitMs(this.#failures, RECONNECT, clock.random());
    await pause(clock, ms, signal).catch(() => {});
  }

  async #stream(queue: MessageQueue, signal: AbortSignal): Promise<void> {
    const { tls, token } = this.#options;
    const address = this.#options.address();
    if (address === undefined) throw new SheafError("NOT_FOUND", "its address is not known");
    const channel = new Channel({ address, role: "master", tls, token, limits: LIMITS });
    try {
      await stub(raftService, channel).step(this.#outgoing(queue), { signal });
    } finally {
      channel.close();
    }
  }

  /** The messages of a stream. The first one carries the address to answer to. */
  async *#outgoing(queue: MessageQueue): AsyncGenerator<SentMessage> {
    let address = this.#options.ownAddress();
    for await (const message of queue) {
      yield { message, address };
      address = undefined;
    }
  }

  /** Reports a failure, unless it is the same as the last one. */
  #reportTrouble(reason: string): void {
    const trouble = `The link to ${this.#options.name} is broken: ${reason}.`;
    if (trouble === this.#lastTrouble) return;
    this.#lastTrouble = trouble;
    this.#options.onTrouble(trouble);
  }
}

function reasonOf(thrown: unknown): string {
  const reason = thrown instanceof SheafError ? thrown.data.reason : undefined;
  return typeof reason === "string" ? reason : messageOf(thrown).replace(/\.$/, "");
}
