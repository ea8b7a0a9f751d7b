/**
 * The messages in flight between virtual members, in the order of sending, and the links that are
 * cut. It delivers nothing by itself: a script or a simulation decides what arrives when.
 */

import type { MemberId } from "../../../src/base/ids.ts";
import type { Message } from "../../../src/cluster/consensus/raft/message.ts";

export class VirtualNetwork {
  underWay: Message[] = [];
  readonly #cut = new Set<string>();

  /** Sends a message. A cut link loses it. */
  send(message: Message): void {
    if (!this.isCut(message.from, message.to)) this.underWay.push(message);
  }

  isCut(from: MemberId | number, to: MemberId | number): boolean {
    return this.#cut.has(`${from} ${to}`);
  }

  /** Cuts one direction of a link, and loses its messages in flight. */
  cut(from: MemberId | number, to: MemberId | number): void {
    this.#cut.add(`${from} ${to}`);
    this.underWay = this.underWay.filter((message) => !this.isCut(message.from, message.to));
  }

  /** After this, only members of the same side can reach each other. */
  partition(sides: readonly (readonly number[])[]): void {
    this.heal();
    for (const side of sides) {
      for (const other of sides) {
        if (side === other) continue;
        for (const from of side) for (const to of other) this.cut(from, to);
      }
    }
  }

  heal(): void {
    this.#cut.clear();
  }

  /** Removes and returns the messages that match a condition. */
  remove(condition: (message: Message) => boolean): readonly Message[] {
    const removed = this.underWay.filter(condition);
    this.underWay = this.underWay.filter((message) => !removed.includes(message));
    return removed;
  }
}
