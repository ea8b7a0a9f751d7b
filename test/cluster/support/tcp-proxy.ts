/**
 * A proxy between two nodes, with its own address. A test can cut its connections. `await using`
 * ends it.
 */

import { once } from "node:events";
import { type AddressInfo, createServer } from "node:net";
import { type Address, parseAddress } from "../../../src/cluster/rpc/security/address.ts";
import { TcpLink } from "./tcp-link.ts";

export class TcpProxy extends TcpLink {
  /** The target of new connections. */
  target: Address | undefined;
  readonly #server = createServer({ allowHalfOpen: true }, (socket) => {
    this.join(socket, this.target);
  });

  static async start(target?: string): Promise<TcpProxy> {
    const proxy = new TcpProxy();
    if (target !== undefined) proxy.target = parseAddress("the target", target);
    proxy.#server.listen(0, "127.0.0.1");
    await once(proxy.#server, "listening");
    return proxy;
  }

  /** "host:port". */
  get address(): string {
    return `127.0.0.1:${(this.#server.address() as AddressInfo).port}`;
  }

  async [Symbol.asyncDispose](): Promise<void> {
    this.end();
    this.#server.close();
    await once(this.#server, "close");
  }
}
