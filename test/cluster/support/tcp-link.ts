/**
 * The connections from one node to another, with the faults of networks: data is dropped in one
 * direction or in both while the connections stay open, all connections are reset and new ones
 * refused, or only the caller learns that a connection is closed.
 */

import { connect, type Socket } from "node:net";
import type { Address } from "../../../src/cluster/rpc/security/address.ts";

/** `"up"` is from the caller to the callee. */
export type Direction = "up" | "down";

interface Pair {
  readonly caller: Socket;
  readonly called: Socket;
  /** The directions that have lost bytes, so the connection cannot be used again. */
  readonly torn: Set<Direction>;
}

export class TcpLink {
  readonly #swallowed = new Set<Direction>();
  readonly #pairs = new Set<Pair>();
  #refuses = false;

  /** Connects a caller with its target. */
  join(caller: Socket, target: Address | undefined): void {
    if (target === undefined || this.#refuses) return void caller.resetAndDestroy();
    const called = connect({ ...target, allowHalfOpen: true });
    const pair: Pair = { caller, called, torn: new Set() };
    this.#pairs.add(pair);
    this.#pass(pair, caller, called, "up");
    this.#pass(pair, called, caller, "down");
  }

  /** Drops all later data in these directions, on old and new connections. */
  swallow(...directions: readonly Direction[]): void {
    for (const direction of directions) this.#swallowed.add(direction);
  }

  /** Resets all connections, and refuses new ones. */
  refuse(): void {
    this.#refuses = true;
    for (const pair of [...this.#pairs]) this.#reset(pair);
  }

  /** Undoes all faults. Connections that have lost data are reset. */
  heal(): void {
    this.#refuses = false;
    this.#swallowed.clear();
    for (const pair of [...this.#pairs]) if (pair.torn.size > 0) this.#reset(pair);
  }

  /** Closes the callers' ends of all connections. The other ends are not notified. */
  forgetCallers(): void {
    for (const pair of this.#pairs) {
      pair.torn.add("up").add("down");
      pair.caller.resetAndDestroy();
    }
  }

  /** Resets all connections. */
  end(): void {
    for (const pair of [...this.#pairs]) this.#reset(pair);
  }

  #pass(pair: Pair, from: Socket, to: Socket, direction: Direction): void {
    const passes = (): boolean => {
      if (this.#swallowed.has(direction)) pair.torn.add(direction);
      return !pair.torn.has(direction);
    };
    from.on("data", (bytes) => {
      if (passes()) to.write(bytes);
    });
    from.on("end", () => {
      if (passes()) to.end();
    });
    from.on("error", () => {
      if (passes()) to.resetAndDestroy();
    });
    from.on("close", () => {
      if (pair.caller.destroyed && pair.called.destroyed) this.#pairs.delete(pair);
    });
  }

  #reset(pair: Pair): void {
    this.#pairs.delete(pair);
    for (const socket of [pair.caller, pair.called]) socket.resetAndDestroy();
  }
}
