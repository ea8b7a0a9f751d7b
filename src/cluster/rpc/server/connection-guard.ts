/**
 * Accepts the connections of a server: it does the TLS handshake, reads the role from the peer's
 * certificate, and passes the connection on to HTTP/2, or to the server's other protocol.
 * @grpc/grpc-js could listen itself, but it does not limit the number of connections, the time of a
 * handshake, or idle connections without a call.
 *
 * What always holds: there are at most `connectionsMax` connections. A connection is
 * unauthenticated until its peer has shown a valid certificate or made a call that was allowed. At
 * most `unauthenticatedMax` connections are unauthenticated, each for at most `unauthenticatedMs`
 * without a call. So slow handshakes, unfinished requests and thousands of silent sockets cannot
 * lock other peers out.
 */

import { createServer, type Server, type Socket } from "node:net";
import { createServer as createTlsServer, type TLSSocket } from "node:tls";
import { messageOf } from "../../../base/error.ts";
import type { Address } from "../security/address.ts";
import { type NodeRole, rolesOf } from "../security/role.ts";
import type { TlsIdentity } from "../security/tls-identity.ts";
import type { ServerLimits } from "./limits.ts";
import { listenOn } from "./listen-on.ts";
import { type OtherProtocol, whenKnown } from "./other-protocol.ts";

/** The peer of a connection. */
export interface Peer {
  /** "host:port", for logs. */
  readonly address: string;
  /** The roles of its certificate; empty if it has none. */
  readonly roles: readonly NodeRole[];
  /** Why its certificate was refused; undefined if it was not. */
  readonly refusedBecause: string | undefined;
  /** Closes the connection and ends all its calls. */
  readonly disconnect: (why: string) => void;
}

interface Connection {
  readonly socket: Socket;
  peer: Peer;
  /**
   * Closes the connection if its peer makes no allowed call in time; undefined once the peer is
   * authenticated.
   */
  authenticationTimer: NodeJS.Timeout | undefined;
  /** Running calls of methods that anyone may call. */
  openCalls: number;
}

export interface ConnectionGuardOptions {
  readonly tls: TlsIdentity | undefined;
  readonly limits: ServerLimits;
  /** Called with each connection that is ready for HTTP/2. */
  readonly onConnection: (socket: Socket) => void;
  readonly otherProtocol?: OtherProtocol | undefined;
  /** Called with the reason when a connection or a handshake fails, for the log. */
  readonly onTrouble: (trouble: string) => void;
}

export class ConnectionGuard {
  readonly #options: ConnectionGuardOptions;
  readonly #server: Server;
  /** By the peer's address, which is unique among the connections to one port. */
  readonly #connections = new Map<string, Connection>();
  /** The keys of unauthenticated connections, the oldest first. */
  readonly #unauthenticated = new Set<string>();

  constructor(options: ConnectionGuardOptions) {
    this.#options = options;
    const { tls, limits, otherProtocol } = options;
    if (tls === undefined) {
      this.#server = createServer((socket) => {
        if (this.#accept(socket)) this.#passOn(socket, keyOf(socket)!);
      });
      return;
    }
    const server = createTlsServer({
      ...tls.options,
      // A client may use a token instead of a certificate. `call-authorizer.ts` decides which calls
      // need one.
      requestCert: true,
      rejectUnauthorized: false,
      ALPNProtocols: otherProtocol === undefined ? ["h2"] : [otherProtocol.name, "h2"],
      handshakeTimeout: limits.unauthenticatedMs,
    });
    server.prependListener("connection", (socket: Socket) => this.#accept(socket));
    server.on("secureConnection", (socket) => this.#identify(socket));
    server.on("tlsClientError", (error, socket) => {
      options.onTrouble(`TLS with ${keyOf(socket) ?? "a peer"} failed: ${messageOf(error)}`);
      socket.destroy();
    });
    this.#server = server;
  }

  /** The peer with this address ("host:port"); undefined if its connection is closed. */
  peerOf(key: string): Peer | undefined {
    return this.#connections.get(key)?.peer;
  }

  /** Records that the peer has shown a valid certificate or made an allowed call. */
  markAuthenticated(key: string): void {
    const connection = this.#connections.get(key);
    if (connection === undefined) return;
    clearTimeout(connection.authenticationTimer);
    connection.authenticationTimer = undefined;
    this.#unauthenticated.delete(key);
  }

  /**
   * Keeps an unauthenticated connection open during a call that anyone may make, such as a health
   * watch, which never ends by itself. Returns a function to call at the end of the call.
   */
  holdOpen(key: string): () => void {
    const connection = this.#connections.get(key);
    if (connection === undefined) return () => {};
    connection.openCalls++;
    clearTimeout(connection.authenticationTimer);
    return () => {
      connection.openCalls--;
      const isUnauthenticated =
        this.#connections.get(key) === connection && this.#unauthenticated.has(key);
      if (isUnauthenticated && connection.openCalls === 0)
        this.#startAuthenticationTimer(key, connection);
    };
  }

  get connections(): number {
    return this.#connections.size;
  }

  /** Listens, and resolves to the port. Throws `USAGE` if it cannot listen there. */
  async listen(address: Address): Promise<number> {
    return await listenOn(this.#server, address, this.#options.onTrouble);
  }

  /** Accepts no more connections. Existing ones stay open. */
  close(): void {
    this.#server.close();
  }

  /** Closes all connections at once. */
  destroy(): void {
    for (const { socket } of this.#connections.values()) socket.destroy();
  }

  /** Accepts a connection, or closes it. Returns whether it was accepted. */
  #accept(socket: Socket): boolean {
    const { limits, onTrouble } = this.#options;
    const key = keyOf(socket);
    socket.on("error", () => socket.destroy());
    if (key === undefined) {
      socket.destroy();
      return false;
    }
    if (this.#unauthenticated.size >= limits.unauthenticatedMax) {
      const [oldest] = this.#unauthenticated;
      this.#disconnect(
        oldest!,
        "was closed to make room for a newer connection, because it had not authenticated",
      );
    }
    if (this.#connections.size >= limits.connectionsMax) {
      onTrouble(`${key} was refused: there are already ${limits.connectionsMax} connections`);
      socket.destroy();
      return false;
    }
    socket.setNoDelay(true);
    const disconnect = (why: string) => {
      onTrouble(`${key} ${why}`);
      socket.destroy();
    };
    const peer = { address: key, roles: [], refusedBecause: undefined, disconnect };
    const connection: Connection = { socket, peer, authenticationTimer: undefined, openCalls: 0 };
    this.#connections.set(key, connection);
    this.#unauthenticated.add(key);
    this.#startAuthenticationTimer(key, connection);
    socket.once("close", () => {
      clearTimeout(connection.authenticationTimer);
      // The peer may have connected again from the same port.
      if (this.#connections.get(key) !== connection) return;
      this.#connections.delete(key);
      this.#unauthenticated.delete(key);
    });
    return true;
  }

  /** Starts the time limit for an unauthenticated peer to make a call. */
  #startAuthenticationTimer(key: string, connection: Connection): void {
    const { unauthenticatedMs } = this.#options.limits;
    const why = `made no authorized call within ${unauthenticatedMs} ms`;
    connection.authenticationTimer = setTimeout(
      () => this.#disconnect(key, why),
      unauthenticatedMs,
    );
    connection.authenticationTimer.unref();
  }

  #disconnect(key: string, why: string): void {
    this.#unauthenticated.delete(key);
    this.#connections.get(key)?.peer.disconnect(why);
  }

  /** After the TLS handshake: reads the peer's certificate. */
  #identify(socket: TLSSocket): void {
    const key = keyOf(socket);
    const connection = key === undefined ? undefined : this.#connections.get(key);
    socket.on("error", () => socket.destroy());
    if (key === undefined || connection === undefined) {
      socket.destroy();
      return;
    }
    if (!socket.alpnProtocol) {
      this.#disconnect(key, "does not use HTTP/2");
      return;
    }
    const certificate = socket.getPeerCertificate();
    const hasCertificate = Object.keys(certificate).length > 0;
    if (hasCertificate && socket.authorized) {
      const roles = rolesOf(certificate);
      const refusedBecause =
        roles.length > 0 ? undefined : "it is not for a master, worker or client";
      connection.peer = { ...connection.peer, roles, refusedBecause };
      if (roles.length > 0) this.markAuthenticated(key);
    } else if (hasCertificate) {
      // The connection stays open, so that its calls are refused with a clear message. The peer may
      // make the same calls as a peer without a certificate.
      const reason = String(socket.authorizationError);
      const refusedBecause = CERTIFICATE_REASONS[reason] ?? reason;
      connection.peer = { ...connection.peer, refusedBecause };
      this.#options.onTrouble(`The certificate of ${key} was refused: ${refusedBecause}`);
    }
    this.#passOn(socket, key);
  }

  /** Passes a connection on to HTTP/2, or to the other protocol if its peer may use that. */
  #passOn(socket: Socket, key: string): void {
    const { tls, onConnection, otherProtocol } = this.#options;
    if (otherProtocol === undefined) return onConnection(socket);
    whenKnown(socket, otherProtocol, (isWanted) => {
      const { name, role, serve } = otherProtocol;
      if (!isWanted) return onConnection(socket);
      if (tls !== undefined && this.peerOf(key)?.roles.includes(role) !== true) {
        return this.#disconnect(key, `was refused ${name}: it needs the certificate of a ${role}`);
      }
      // Like an allowed call. Without TLS, which is only for loopback, anyone may make it.
      this.markAuthenticated(key);
      void serve(socket);
    });
  }
}

const CERTIFICATE_REASONS: Readonly<Record<string, string>> = {
  CERT_HAS_EXPIRED: "it has expired",
  CERT_NOT_YET_VALID: "it is not valid yet",
  UNABLE_TO_GET_ISSUER_CERT_LOCALLY: "another authority signed it",
  UNABLE_TO_VERIFY_LEAF_SIGNATURE: "another authority signed it",
  SELF_SIGNED_CERT_IN_CHAIN: "another authority signed it",
  DEPTH_ZERO_SELF_SIGNED_CERT: "it is signed by itself",
  CERT_SIGNATURE_FAILURE: "its signature is wrong",
  INVALID_PURPOSE: "it is for other purposes",
};

/** The peer's "host:port", as gRPC reports it, too; undefined if the connection is closed. */
function keyOf(socket: Socket): string | undefined {
  const { remoteAddress, remotePort } = socket;
  if (remoteAddress === undefined || remotePort === undefined) return undefined;
  return `${remoteAddress}:${remotePort}`;
}
