/**
 * Sends the messages of a group over RaftService streams. Each member has one stream to each other
 * member. Members join, leave and move, so links that are no longer used are closed.
 */

import { type Clock, REAL_CLOCK } from "../../../base/clock.ts";
import type { MemberId } from "../../../base/ids.ts";
import type { Address } from "../../rpc/security/address.ts";
import type { TlsIdentity } from "../../rpc/security/tls-identity.ts";
import type { Token } from "../../rpc/security/token.ts";
import { type Service, service } from "../../rpc/server/serve.ts";
import { raftService } from "../../rpc/services/raft-service.ts";
import type { Message } from "../raft/message.ts";
import { MemberLink } from "./member-link.ts";
import type { QueueLimits } from "./message-queue.ts";
import type { MemberListener, Transport } from "./transport.ts";

/** The options of all links to other members. */
export interface GrpcTransportOptions {
  /** The current address of a member. It is looked up again for each new stream. */
  readonly addressOf: (member: MemberId) => Address | undefined;
  /** The address of this member, "host:port". It is sent to members that may not know it. */
  readonly ownAddress?: () => string | undefined;
  readonly tls: TlsIdentity | undefined;
  readonly token?: Token | undefined;
  readonly clock?: Clock;
  readonly queueLimits?: Partial<QueueLimits>;
  readonly onTrouble?: (trouble: string) => void;
}

const MIB = 1024 * 1024;
/**
 * The limits of the queue of one link. Raft has at most 8 MiB of entries and 2 MiB of a snapshot in
 * flight to one member.
 */
const QUEUE_LIMITS: QueueLimits = { messagesMax: 4096, bytesMax: 32 * MIB };
/** Enough for the members of a group, and for some that have just left it. */
const LINKS_MAX = 32;
/**
 * A link without messages for this time is closed. A leader sends heartbeats to all members, so its
 * link is idle only if the other member has left the group.
 */
const IDLE_MS = 10 * 60_000;
const IDLE_CHECK_MS = 60_000;

export class GrpcTransport implements Transport {
  readonly #options: GrpcTransportOptions;
  readonly #clock: Clock;
  readonly #links = new Map<MemberId, MemberLink>();
  readonly #stopIdleChecks: () => void;
  #isClosed = false;

  constructor(options: GrpcTransportOptions) {
    this.#options = options;
    this.#clock = options.clock ?? REAL_CLOCK;
    this.#stopIdleChecks = this.#clock.every(IDLE_CHECK_MS, () => this.#closeIdleLinks());
  }

  send(message: Message): void {
    if (this.#isClosed) return;
    const link = this.#links.get(message.to) ?? this.#open(message.to);
    link?.send(message);
  }

  async close(): Promise<void> {
    this.#isClosed = true;
    this.#stopIdleChecks();
    await Promise.all([...this.#links.values()].map((link) => link.close()));
  }

  #open(member: MemberId): MemberLink | undefined {
    if (this.#links.size >= LINKS_MAX) return undefined;
    const { addressOf, ownAddress, tls, token, queueLimits, onTrouble } = this.#options;
    const link = new MemberLink({
      address: () => addressOf(member),
      ownAddress: ownAddress ?? (() => undefined),
      name: `master ${member}`,
      tls,
      token,
      clock: this.#clock,
      queueLimits: { ...QUEUE_LIMITS, ...queueLimits },
      onTrouble: onTrouble ?? (() => {}),
    });
    this.#links.set(member, link);
    return link;
  }

  #closeIdleLinks(): void {
    const since = this.#clock.nowMs() - IDLE_MS;
    for (const [member, link] of this.#links) {
      if (link.lastUsedMs >= since) continue;
      this.#links.delete(member);
      void link.close();
    }
  }
}

/** The service that receives the messages of the other members. */
export function raftServiceOf(listener: MemberListener): Service {
  /**
   * The newest stream of each member. The end of an older stream says nothing about the member,
   * because it may come long after the stream was replaced.
   */
  const streams = new Map<MemberId, unknown>();
  return service(raftService, {
    step: async (messages) => {
      let sender: MemberId | undefined;
      try {
        for await (const { message, address } of messages) {
          if (sender === undefined) streams.set(message.from, messages);
          sender ??= message.from;
          listener.receive(message, address);
        }
      } finally {
        if (sender !== undefined && streams.get(sender) === messages) {
          streams.delete(sender);
          listener.disconnected(sender);
        }
      }
      return undefined;
    },
  });
}
