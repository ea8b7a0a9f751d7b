/**
 * Lets a second protocol share the port of a gRPC server, so that a firewall needs no other rule.
 * With TLS, a client chooses it in the handshake (ALPN). Without TLS, which is only for loopback,
 * its first byte decides.
 */

import type { Socket } from "node:net";
import { TLSSocket } from "node:tls";
import type { NodeRole } from "../security/role.ts";

export interface OtherProtocol {
  /** Its name for ALPN. A client begins to send with the same text. */
  readonly name: string;
  /** With TLS, the role that a client's certificate must have. */
  readonly role: NodeRole;
  /** Serves a connection until it is closed. Rejects only for a bug. */
  readonly serve: (socket: Socket) => Promise<void>;
}

/** Calls `then` with whether the client wants this protocol. No byte is taken from the socket. */
export function whenKnown(
  socket: Socket,
  { name }: OtherProtocol,
  then: (isWanted: boolean) => void,
): void {
  if (socket instanceof TLSSocket) return then(socket.alpnProtocol === name);
  socket.once("data", (bytes: Buffer) => {
    socket.pause().unshift(bytes);
    then(bytes[0] === name.charCodeAt(0));
  });
}
