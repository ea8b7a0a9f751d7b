/**
 * The network of a cluster on loopback, whose links a test may cut. Each node has one address for
 * all others, as in a real network. Whether a connection works depends on the process that has
 * opened it. Separate addresses for each caller would not work, because followers tell workers and
 * clients the leader's address. `await using` ends the network.
 */

import { once } from "node:events";
import { type AddressInfo, createServer, type Server, type Socket } from "node:net";
import { type Address, parseAddress } from "../../../src/cluster/rpc/security/address.ts";
import { ownerOf } from "./connection-owner.ts";
import { TcpLink } from "./tcp-link.ts";

/** The name of all processes that are not nodes, such as clients. */
export const OUTSIDE = "outside";

/**
 * `"reset"` closes connections, so that both sides notice. `"silent"` drops all data, and `"one
 * way"` only data from the first side to the second.
 */
export type Cut = "reset" | "silent" | "one way";

/** The address of a node. */
export interface NodeAddress {
  /** "host:port", as others know it. */
  readonly address: string;
  /** Where the node really listens, as soon as that is known. */
  target: Address | undefined;
}

export class ClusterNetwork {
  readonly #nodes: () => ReadonlyMap<number, string>;
  readonly #servers: Server[] = [];
  /** By the names of caller and callee. */
  readonly #links = new Map<string, TcpLink>();

  /** `nodes` returns the names of the running nodes by their process ids. */
  constructor(nodes: () => ReadonlyMap<number, string>) {
    this.#nodes = nodes;
  }

  /** Gives a node an address. */
  async place(name: string, target?: string): Promise<NodeAddress> {
    const server = createServer({ allowHalfOpen: true }, (caller) => {
      this.#link(this.#whoIs(caller), name).join(caller, place.target);
    });
    this.#servers.push(server);
    server.listen(0, "127.0.0.1");
    await once(server, "listening");
    const { port } = server.address() as AddressInfo;
    const place: NodeAddress = { address: `127.0.0.1:${port}`, target: undefined };
    if (target !== undefined) place.target = parseAddress("the target", target);
    return place;
  }

  /** Cuts the link between two nodes, whichever has opened the connection. */
  cut(one: string, other: string, how: Cut): void {
    const [to, from] = [this.#link(one, other), this.#link(other, one)];
    switch (how) {
      case "reset":
        to.refuse();
        return from.refuse();
      case "silent":
        to.swallow("up", "down");
        return from.swallow("up", "down");
      case "one way":
        to.swallow("up");
        return from.swallow("down");
    }
  }

  heal(one: string, other: string): void {
    this.#link(one, other).heal();
    this.#link(other, one).heal();
  }

  async [Symbol.asyncDispose](): Promise<void> {
    for (const link of this.#links.values()) link.end();
    await Promise.all(this.#servers.map((server) => once(server.close(), "close")));
  }

  #whoIs(caller: Socket): string {
    const nodes = this.#nodes();
    const pid = ownerOf(caller, nodes.keys());
    return pid === undefined ? OUTSIDE : nodes.get(pid)!;
  }

  #link(caller: string, called: string): TcpLink {
    const key = `${caller} > ${called}`;
    const link = this.#links.get(key) ?? new TcpLink();
    this.#links.set(key, link);
    return link;
  }
}
