/**
 * The connection of a channel, with a time limit for connecting. Without it, `@grpc/grpc-js` waits
 * forever for a machine that disappeared during a handshake, and never resolves its name again
 * (https://github.com/grpc/grpc-node/issues/2785).
 */

import type { Socket } from "node:net";
import { ChannelCredentials, Client, type ClientOptions, connectivityState } from "@grpc/grpc-js";

/** Where to connect, and how. */
export interface ConnectionOptions {
  /** The address in gRPC's notation, such as "dns:master-1:7077". */
  readonly target: string;
  readonly credentials: ChannelCredentials;
  readonly grpc: ClientOptions;
  /**
   * The time limit to connect, including all tries. After it, the connection starts again, and
   * resolves the name again.
   */
  readonly connectMs: number;
}

/** A connection is established at its first use. */
export class Connection {
  readonly #options: ConnectionOptions;
  #credentials!: EndableCredentials;
  #client!: Client;
  /** The client that is still connecting, if there is one. */
  #connecting: Client | undefined;
  #isClosed = false;

  constructor(options: ConnectionOptions) {
    this.#options = options;
    this.#open();
  }

  /** The gRPC client for one call. Get it again for each call, because it may be replaced. */
  get client(): Client {
    this.#watchConnecting();
    return this.#client;
  }

  /**
   * Makes the next call resolve the address and connect again. Calls that wait for the old
   * connection fail. Running calls may go on until the next keepalive ping.
   */
  renew(): void {
    if (this.#isClosed) return;
    const previous = this.#client;
    this.#open();
    previous.close();
  }

  /** Closes the connection for good. */
  close(): void {
    this.#isClosed = true;
    this.#client.close();
  }

  #open(): void {
    const { target, credentials, grpc } = this.#options;
    this.#credentials = new EndableCredentials(credentials);
    this.#client = new Client(target, this.#credentials, grpc);
  }

  /**
   * Watches the current client until it is connected. After the time limit, the client is replaced,
   * and its sockets are closed.
   */
  #watchConnecting(): void {
    const [client, credentials] = [this.#client, this.#credentials];
    if (this.#connecting === client || this.#isClosed) return;
    this.#connecting = client;
    const channel = client.getChannel();
    const endMs = Date.now() + this.#options.connectMs;
    // `waitForReady` is not used, because it would make a closed client connect again.
    const check = (timeout?: Error): void => {
      const state = channel.getConnectivityState(false);
      const hasFailed = timeout !== undefined || state === connectivityState.SHUTDOWN;
      if (!hasFailed && state !== connectivityState.READY) {
        return channel.watchConnectivityState(state, endMs, check);
      }
      if (this.#connecting === client) this.#connecting = undefined;
      if (!hasFailed) return;
      if (this.#client === client) this.renew();
      credentials.end();
    };
    check();
  }
}

/** Credentials that track the sockets of their TLS connections, and can close them. */
class EndableCredentials extends ChannelCredentials {
  readonly #inner: ChannelCredentials;
  readonly #sockets = new Set<Socket>();
  #hasEnded = false;

  constructor(inner: ChannelCredentials) {
    super();
    this.#inner = inner;
  }

  end(): void {
    this.#hasEnded = true;
    for (const socket of this.#sockets) socket.destroy();
  }

  override _isSecure(): boolean {
    return this.#inner._isSecure();
  }

  override _equals(other: ChannelCredentials): boolean {
    return this === other;
  }

  override _createSecureConnector(
    ...args: Parameters<ChannelCredentials["_createSecureConnector"]>
  ): ReturnType<ChannelCredentials["_createSecureConnector"]> {
    const connector = this.#inner._createSecureConnector(...args);
    return {
      connect: async (socket) => {
        // The caller closes the socket.
        if (this.#hasEnded) throw new Error("The connection has been closed.");
        this.#sockets.add(socket);
        socket.once("close", () => this.#sockets.delete(socket));
        return await connector.connect(socket);
      },
      waitForReady: () => connector.waitForReady(),
      getCallCredentials: () => connector.getCallCredentials(),
      destroy: () => connector.destroy(),
    };
  }
}
