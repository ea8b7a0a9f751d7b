/**
 * A bounded queue of messages to send. If the shell (the code that does the I/O) does not take
 * them, because the disk stalls, the oldest are dropped. To the protocol, they are like messages
 * that the network lost. Where a newer message of a type makes the older ones redundant, only the
 * newest is kept.
 */

import type { Message, OutgoingMessage } from "./message.ts";

export class Outbox<M extends Message | OutgoingMessage> {
  readonly #messagesMax: number;
  /** In the order of sending. Messages that supersede each other have the same key. */
  #waiting = new Map<string | number, M>();
  #nextKey = 0;

  constructor(messagesMax: number) {
    this.#messagesMax = messagesMax;
  }

  get isEmpty(): boolean {
    return this.#waiting.size === 0;
  }

  put(message: M): void {
    const key = supersedes(message) ? `${message.type} ${message.to}` : this.#nextKey++;
    this.#waiting.delete(key);
    this.#waiting.set(key, message);
    if (this.#waiting.size > this.#messagesMax) {
      const [oldest] = this.#waiting.keys();
      this.#waiting.delete(oldest!);
    }
  }

  /** Removes and returns all messages. */
  take(): readonly M[] {
    if (this.isEmpty) return [];
    const messages = [...this.#waiting.values()];
    this.#waiting = new Map();
    return messages;
  }
}

function supersedes({ type }: Message | OutgoingMessage): boolean {
  switch (type) {
    case "append":
    case "snapshot-chunk":
    case "read-request":
    case "read-response":
      return false;
    default:
      return true;
  }
}
