/**
 * Connections to other workers: region sockets, and a gRPC channel for the fetches that fail there.
 * They are reused, so that ten thousand small regions can be fetched over one connection. Their
 * number is bounded, so that a large cluster does not leave thousands open.
 */

import { Channel } from "../../rpc/client/channel.ts";
import { RegionSocket, type TakeBytes } from "../../rpc/regions/region-socket.ts";
import { type Address, parseAddress } from "../../rpc/security/address.ts";
import type { TlsIdentity } from "../../rpc/security/tls-identity.ts";
import type { RegionSource } from "../../rpc/wire/region.ts";
import type { RegionRequest } from "../../rpc/wire/region-calls.ts";

/** The maximum number of connected workers. Beyond it, the least recently used one is dropped. */
const CONNECTIONS_MAX = 128;
/** If a worker does not answer on a region socket, only gRPC is used for this time. */
const SOCKET_PAUSE_MS = 10_000;

/** The connections to one worker. */
export class WorkerConnection {
  readonly channel: Channel;
  readonly #newSocket: () => RegionSocket;
  readonly #idle: RegionSocket[] = [];
  #pausedUntilMs = 0;
  #isClosed = false;

  constructor(address: Address, tls: TlsIdentity | undefined, silenceMs: number) {
    // This refuses an address that must not be called without TLS.
    this.channel = new Channel({ address, role: "worker", tls });
    this.#newSocket = () => new RegionSocket(address, tls, silenceMs);
  }

  /** Tries to fetch on a region socket. Resolves when no more bytes will arrive. */
  async fetchOnSocket(request: RegionRequest, take: TakeBytes, signal: AbortSignal): Promise<void> {
    if (signal.aborted || performance.now() < this.#pausedUntilMs) return;
    while (this.#idle.at(-1)?.isOpen === false) this.#idle.pop();
    const socket = this.#idle.pop() ?? this.#newSocket();
    const close = () => socket.close();
    signal.addEventListener("abort", close);
    const isComplete = await socket.fetch(request, take);
    signal.removeEventListener("abort", close);
    if (!socket.isAnswering && !signal.aborted) {
      this.#pausedUntilMs = performance.now() + SOCKET_PAUSE_MS;
    }
    if (isComplete && !this.#isClosed) this.#idle.push(socket);
    else socket.close();
  }

  close(): void {
    this.#isClosed = true;
    this.channel.close();
    for (const socket of this.#idle.splice(0)) socket.close();
  }
}

/** The owner must close it. */
export class WorkerConnections {
  readonly #tls: TlsIdentity | undefined;
  readonly #silenceMs: number;
  /** By address; the most recently used one is the last. */
  readonly #connections = new Map<string, WorkerConnection>();

  /** A region socket is closed if it has been silent for `silenceMs`. */
  constructor(tls: TlsIdentity | undefined, silenceMs: number) {
    this.#tls = tls;
    this.#silenceMs = silenceMs;
  }

  /** Throws `USAGE` if the worker's address is not valid. */
  to({ address }: RegionSource): WorkerConnection {
    const connection =
      this.#connections.get(address) ??
      new WorkerConnection(parseAddress("a worker's address", address), this.#tls, this.#silenceMs);
    this.#connections.delete(address);
    this.#connections.set(address, connection);
    if (this.#connections.size > CONNECTIONS_MAX) {
      const [oldest] = this.#connections.keys();
      // No fetch uses it: there are far fewer fetches at once than connections.
      this.#connections.get(oldest!)!.close();
      this.#connections.delete(oldest!);
    }
    return connection;
  }

  close(): void {
    for (const connection of this.#connections.values()) connection.close();
    this.#connections.clear();
  }
}
