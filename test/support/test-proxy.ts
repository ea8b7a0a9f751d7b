/**
 * A TCP proxy to a server, on a port of this machine. A test can cut it, so that no data passes and
 * no side is notified. It can also redirect it, like a host name whose machine was replaced.
 */

import { once } from "node:events";
import { connect, createServer, type Server, type Socket } from "node:net";
import type { Address } from "../../src/cluster/rpc/security/address.ts";

const HOST = "127.0.0.1";

export class TestProxy {
  /** The target of new connections; undefined for none. */
  to: Address | undefined;
  readonly #server: Server;
  readonly #sockets = new Set<Socket>();
  /** The first connection. */
  readonly taken: Promise<Socket>;

  private constructor(server: Server, to: Address | undefined) {
    this.#server = server;
    this.to = to;
    this.taken = once(server, "connection").then(([socket]) => socket as Socket);
    server.on("connection", (socket: Socket) => this.#take(socket));
  }

  static async start(to?: Address): Promise<TestProxy> {
    const server = createServer();
    server.listen(0, HOST);
    await once(server, "listening");
    return new TestProxy(server, to);
  }

  get address(): Address {
    return { host: HOST, port: (this.#server.address() as { port: number }).port };
  }

  /** Existing connections still accept data, but pass nothing on. */
  cut(): void {
    for (const socket of this.#sockets) socket.unpipe().resume();
  }

  /** Another server may listen there now. Existing connections are not notified. */
  stopListening(): void {
    this.#server.close();
  }

  #take(socket: Socket): void {
    // Either side may end a connection at any time.
    socket.on("error", () => {}).on("close", () => this.#sockets.delete(socket));
    this.#sockets.add(socket);
    if (this.to === undefined) return void socket.resume();
    const { host, port } = this.to;
    const onward = connect(port, host).on("error", () => {});
    socket.pipe(onward).pipe(socket);
  }
}
