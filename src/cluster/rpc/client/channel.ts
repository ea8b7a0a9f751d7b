/**
 * A channel to one node. All outgoing gRPC connections are made here. A channel connects at its
 * first use. After a failure it connects again, with waits that grow up to a bound. Keepalive pings
 * detect a peer that has disappeared. The peer must show a certificate of the cluster's authority
 * with the expected role.
 */

import type { PeerCertificate } from "node:tls";
import { ChannelCredentials, type Client, type ClientOptions, Metadata } from "@grpc/grpc-js";
import { usage } from "../../../base/error.ts";
import { MESSAGE_BYTES_MAX } from "../limits.ts";
import { type Address, addressText, isLoopback } from "../security/address.ts";
import { type NodeRole, rolesOf } from "../security/role.ts";
import type { TlsIdentity } from "../security/tls-identity.ts";
import type { Token } from "../security/token.ts";
import { Connection } from "./connection.ts";

/** Which node to call, and with which credentials. */
export interface ChannelOptions {
  readonly address: Address;
  /** The role that the peer's certificate must have. */
  readonly role: NodeRole;
  /** Undefined for a connection without TLS, which is allowed on loopback only. */
  readonly tls: TlsIdentity | undefined;
  /** The client token, which is sent with every call. */
  readonly token?: Token | undefined;
  readonly limits?: Partial<ChannelLimits>;
}

/** The bounds of a channel. */
export interface ChannelLimits {
  /** The wait before the first reconnect. */
  readonly reconnectMsMin: number;
  /** The longest wait before any reconnect. */
  readonly reconnectMsMax: number;
  /** The time limit to connect, including all tries. After it, the address is resolved again. */
  readonly connectMs: number;
  /** A keepalive ping is sent if no byte has arrived from the peer for this time. */
  readonly keepaliveMs: number;
  /** The time limit for the answer to a keepalive ping. */
  readonly keepaliveTimeoutMs: number;
  /** The size limit of one message. */
  readonly messageBytesMax: number;
  /** The HTTP/2 flow control window, of one stream and of the connection. */
  readonly flowWindowBytes: number;
}

const MIB = 1024 * 1024;

export const CHANNEL_LIMITS: ChannelLimits = {
  reconnectMsMin: 100,
  reconnectMsMax: 2000,
  connectMs: 20_000,
  keepaliveMs: 10_000,
  keepaliveTimeoutMs: 5000,
  messageBytesMax: MESSAGE_BYTES_MAX,
  flowWindowBytes: 4 * MIB,
};

/** The TLS server name that every connection sends. Nothing depends on it. */
export const TLS_SERVER_NAME = "node.sheaf";

export class Channel {
  readonly #connection: Connection;
  readonly #token: Token | undefined;
  /** "host:port", for messages. */
  readonly peer: string;

  /** Throws `USAGE` if TLS is required but missing. It does not connect yet. */
  constructor({ address, role, tls, token, limits }: ChannelOptions) {
    this.peer = addressText(address);
    if (tls === undefined && !isLoopback(address.host)) {
      throw usage(
        `Cannot call ${this.peer} without TLS: give the authority's certificate, as "sheaf certs DIR" ` +
          "makes it. Only this machine's own addresses may be called without.",
      );
    }
    this.#token = token;
    const all = { ...CHANNEL_LIMITS, ...limits };
    this.#connection = new Connection({
      target: targetOf(address),
      credentials: credentials(tls, role),
      grpc: grpcOptions(all),
      connectMs: all.connectMs,
    });
  }

  /** The gRPC client for the next call. Get it again for each call. */
  get client(): Client {
    return this.#connection.client;
  }

  /** The metadata of a call: the client token, if there is one. */
  metadata(): Metadata {
    const metadata = new Metadata();
    if (this.#token !== undefined) metadata.set("authorization", this.#token.header);
    return metadata;
  }

  /** Makes the next call resolve the address again. Call this if the wrong node answers there. */
  reconnect(): void {
    this.#connection.renew();
  }

  /**
   * Closes the connection. Calls that wait for it fail. Running calls may go on until the next
   * keepalive ping.
   */
  close(): void {
    this.#connection.close();
  }
}

/** The scheme is explicit, because a host name may look like a scheme. */
function targetOf({ host, port }: Address): string {
  return host.includes(":") ? `ipv6:[${host}]:${port}` : `dns:${host}:${port}`;
}

function credentials(tls: TlsIdentity | undefined, role: NodeRole): ChannelCredentials {
  if (tls === undefined) return ChannelCredentials.createInsecure();
  return ChannelCredentials.createFromSecureContext(tls.context, {
    // Checks the role instead of the host name: see role.ts.
    checkServerIdentity: (_host, certificate) => checkRole(certificate, role),
  });
}

/** Returns an error unless the certificate has this role. */
export function checkRole(certificate: PeerCertificate, role: NodeRole): Error | undefined {
  if (rolesOf(certificate).includes(role)) return undefined;
  return new Error(`its certificate is not that of a ${role}`);
}

function grpcOptions(limits: ChannelLimits): ClientOptions {
  return {
    "grpc.initial_reconnect_backoff_ms": limits.reconnectMsMin,
    "grpc.max_reconnect_backoff_ms": limits.reconnectMsMax,
    // A restarted container may have another address. The default of 30 s is too long.
    "grpc.dns_min_time_between_resolutions_ms": limits.reconnectMsMax,
    "grpc.keepalive_time_ms": limits.keepaliveMs,
    "grpc.keepalive_timeout_ms": limits.keepaliveTimeoutMs,
    // Pings are also sent while no call runs. An idle master may restart at another address and
    // then become the leader. The ping detects that the old connection is dead.
    "grpc.keepalive_permit_without_calls": 1,
    "grpc.max_receive_message_length": limits.messageBytesMax,
    "grpc.max_send_message_length": limits.messageBytesMax,
    "grpc-node.flow_control_window": limits.flowWindowBytes,
    // gRPC would buffer whole streams for its retries. Our callers decide what to retry.
    "grpc.enable_retries": 0,
    // TLS forbids an IP address as a server name. We check the peer's role, so any name will do.
    "grpc.ssl_target_name_override": TLS_SERVER_NAME,
    // Nodes connect to each other directly, not through the HTTP proxy of the environment.
    "grpc.enable_http_proxy": 0,
    "grpc.service_config_disable_resolution": 1,
    // Each channel has its own connection, which closes with the channel.
    "grpc.use_local_subchannel_pool": 1,
    "grpc.enable_channelz": 0,
  };
}
