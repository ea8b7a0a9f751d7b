/**
 * Checks every call before its request is decoded: whether the caller may use the method, and
 * whether the request arrives in time.
 *
 *     who calls                            may call
 *     master, worker, client by their      methods for that role
 *       certificate
 *     anyone with the client token         methods for clients
 *     anyone on loopback without TLS       everything, but if the server has a token, the caller
 *                                            must send it
 *     anyone                               the health service
 *
 * A connection that does not use gRPC is checked in `connection-guard.ts`.
 */

import {
  type Metadata,
  ResponderBuilder,
  ServerInterceptingCall,
  type ServerInterceptor,
  ServerListenerBuilder,
  type StatusObject,
  status,
} from "@grpc/grpc-js";
import type { AnyMethod } from "../contract.ts";
import type { NodeRole } from "../security/role.ts";
import type { Token } from "../security/token.ts";
import { refusal } from "../status.ts";
import type { ConnectionGuard, Peer } from "./connection-guard.ts";

/** The options of `callAuthorizer`. */
export interface CallAuthorizerOptions {
  readonly guard: Pick<ConnectionGuard, "peerOf" | "markAuthenticated" | "holdOpen">;
  /** Undefined where no token is set. */
  readonly token: Token | undefined;
  readonly hasTls: boolean;
  /** All methods of the server, by path. */
  readonly methods: ReadonlyMap<string, AnyMethod>;
  readonly onTrouble: (trouble: string) => void;
}

const peers = new WeakMap<Metadata, Peer>();

/** The peer that made the call with this metadata. */
export function peerOfCall(metadata: Metadata): Peer | undefined {
  return peers.get(metadata);
}

/** Makes the gRPC interceptor that checks the calls of all methods of a server. */
export function callAuthorizer(options: CallAuthorizerOptions): ServerInterceptor {
  const { guard, methods, onTrouble } = options;
  return (definition, call) => {
    const method = methods.get(definition.path);
    const { remoteAddress, remotePort } = call.getConnectionInfo();
    const key = `${remoteAddress}:${remotePort}`;
    let timer: NodeJS.Timeout | undefined;
    let endHold = () => {};
    // Starts the time limit for the next message of the request; undefined ends it.
    const setRequestTimeout = (ms: number | undefined): void => {
      clearTimeout(timer);
      if (ms === undefined || !Number.isFinite(ms)) return;
      timer = setTimeout(() => {
        call.sendStatus(
          refusal(status.DEADLINE_EXCEEDED, `The request did not arrive within ${ms} ms.`),
        );
      }, ms);
      timer.unref();
    };
    const listener = new ServerListenerBuilder()
      .withOnReceiveMetadata((metadata, next) => {
        const peer = guard.peerOf(key);
        const refused = refusalOf(method, peer, metadata, options);
        if (refused !== undefined) {
          onTrouble(`${key} was refused ${definition.path}: ${refused.details}`);
          call.sendStatus(refused);
          return;
        }
        if (method?.callers !== "anyone") guard.markAuthenticated(key);
        if (peer !== undefined) peers.set(metadata, peer);
        // Handlers must not see the token.
        metadata.remove("authorization");
        setRequestTimeout(method?.requestTimeoutMs);
        next(metadata);
      })
      .withOnReceiveMessage((message, next) => {
        setRequestTimeout(method?.requestTimeoutMs);
        next(message);
      })
      .withOnReceiveHalfClose((next) => {
        setRequestTimeout(undefined);
        if (method?.callers === "anyone") endHold = guard.holdOpen(key);
        next();
      })
      // gRPC calls this exactly once for every call, when its stream is closed.
      .withOnCancel(() => {
        setRequestTimeout(undefined);
        endHold();
      })
      .build();
    const responder = new ResponderBuilder()
      .withStart((next) => next(listener))
      .withSendStatus((sent, next) => {
        setRequestTimeout(undefined);
        next(sent);
      })
      .build();
    return new ServerInterceptingCall(call, responder);
  };
}

/** Why a call is refused; undefined if it is allowed. */
function refusalOf(
  method: AnyMethod | undefined,
  peer: Peer | undefined,
  metadata: Metadata,
  { token, hasTls }: CallAuthorizerOptions,
): StatusObject | undefined {
  if (method === undefined) return refusal(status.UNIMPLEMENTED, "There is no such method.");
  if (peer === undefined) return refusal(status.UNAVAILABLE, "The connection is closed.");
  const { callers } = method;
  if (headerBytes(metadata) > HEADER_BYTES_MAX) {
    const words = `The headers of the call have more than ${HEADER_BYTES_MAX} bytes.`;
    return refusal(status.RESOURCE_EXHAUSTED, words);
  }
  if (callers === "anyone") return undefined;
  const [header] = metadata.get("authorization");
  const hasToken = token?.isIn(typeof header === "string" ? header : undefined) === true;
  if (!hasTls) {
    if (token === undefined || hasToken) return undefined;
    return refusal(status.UNAUTHENTICATED, TOKEN_NEEDED);
  }
  if (peer.refusedBecause !== undefined) {
    const words = `Your certificate was refused: ${peer.refusedBecause}. To make one: sheaf certs.`;
    return refusal(status.UNAUTHENTICATED, words);
  }
  if (peer.roles.some((role) => callers.includes(role))) return undefined;
  if (hasToken && callers.includes("client")) return undefined;
  if (peer.roles.length > 0) {
    const words = `${method.path} can be called by ${inWords(callers)}, not by a ${peer.roles.join(" and ")}.`;
    return refusal(status.PERMISSION_DENIED, words);
  }
  if (!callers.includes("client")) {
    return refusal(
      status.UNAUTHENTICATED,
      `${method.path} needs a certificate of ${inWords(callers)}.`,
    );
  }
  const words = token === undefined ? `${method.path} needs a client's certificate.` : TOKEN_NEEDED;
  return refusal(status.UNAUTHENTICATED, words);
}

/**
 * The maximum size of the headers of a call. Sheaf's own headers take about 200 bytes. HTTP/2
 * itself allows 128 headers of 64 KiB, and @grpc/grpc-js has no option to lower that.
 */
const HEADER_BYTES_MAX = 16 * 1024;

function headerBytes(metadata: Metadata): number {
  let bytes = 0;
  for (const [name, value] of Object.entries(metadata.toHttp2Headers())) {
    for (const one of [value].flat()) bytes += name.length + String(one).length;
  }
  return bytes;
}

const TOKEN_NEEDED =
  "The call needs the client token (--token-file or $SHEAF_TOKEN), or a client's certificate.";

function inWords(roles: readonly NodeRole[]): string {
  return roles.map((role) => `${role}s`).join(" and ");
}
