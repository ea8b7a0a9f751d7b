/** How a replica sends messages to the other members of its group, and receives theirs. */

import type { MemberId } from "../../../base/ids.ts";
import type { Message } from "../raft/message.ts";

export interface Transport {
  /**
   * Sends a message. It may be lost, which the protocol allows. This never throws, never blocks,
   * and buffers only a bounded number of messages.
   */
  send(message: Message): void;
}

/** Receives the messages of the other members. */
export interface MemberListener {
  /**
   * A message arrived. `address` is the address of the sender. Only the first message of a stream
   * has it.
   */
  receive(message: Message, address: string | undefined): void;
  /** The stream from a member ended, because its process died or the connection broke. */
  disconnected(member: MemberId): void;
}
