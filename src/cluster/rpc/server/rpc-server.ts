/**
 * A gRPC server. All nodes listen through this class. It checks that the address is safe to listen
 * on, sets all limits, and combines the connection guard, the call authorizer and the services.
 */

import { Server, ServerCredentials } from "@grpc/grpc-js";
import { MESSAGE_BYTES_MAX } from "../limits.ts";
import { type Address, addressText, checkListen } from "../security/address.ts";
import { ROLES } from "../security/role.ts";
import type { TlsIdentity } from "../security/tls-identity.ts";
import type { Token } from "../security/token.ts";
import { callAuthorizer } from "./call-authorizer.ts";
import { ConnectionGuard } from "./connection-guard.ts";
import { SERVER_LIMITS, type ServerLimits } from "./limits.ts";
import type { OtherProtocol } from "./other-protocol.ts";
import { grpcDefinition, grpcHandlers, type OnBug, type Service } from "./serve.ts";

export interface RpcServerOptions {
  readonly address: Address;
  readonly tls: TlsIdentity | undefined;
  /** The client token. If it is set, clients need it or a certificate. */
  readonly token: Token | undefined;
  readonly services: readonly Service[];
  /** A protocol besides gRPC. It is not for clients, and does not check their token. */
  readonly otherProtocol?: OtherProtocol;
  readonly limits?: Partial<ServerLimits>;
  /**
   * Called with refused calls, failed handshakes and closed connections, for the log. The text
   * contains no secret.
   */
  readonly onTrouble?: (trouble: string) => void;
  /** Called when a handler throws anything but a `SheafError`, which is a bug. */
  readonly onBug?: OnBug;
}

/** How long running calls may take to end when the server is closed. */
const CLOSE_MS = 2000;

/** A server that listens. */
export class RpcServer {
  readonly #server: Server;
  readonly #guard: ConnectionGuard;
  /** The address it listens on, with the real port if port 0 was given. */
  readonly address: Address;

  private constructor(server: Server, guard: ConnectionGuard, address: Address) {
    this.#server = server;
    this.#guard = guard;
    this.address = address;
  }

  /** Throws `USAGE` if the address is unsafe or cannot be listened on. */
  static async listen(options: RpcServerOptions): Promise<RpcServer> {
    const { address, tls, token, services } = options;
    // A method that every role may call, such as reflection, does not make this a server for
    // clients.
    const hasClients = services.some(({ contract }) =>
      Object.values(contract.methods).some(
        ({ callers }) => callers.includes("client") && callers !== ROLES,
      ),
    );
    checkListen(address, {
      hasTls: tls !== undefined,
      hasToken: hasClients ? token !== undefined : undefined,
    });
    const limits = { ...SERVER_LIMITS, messageBytesMax: MESSAGE_BYTES_MAX, ...options.limits };
    const { onTrouble = () => {}, onBug = () => {}, otherProtocol: other } = options;
    const guard = new ConnectionGuard({
      tls,
      limits,
      onTrouble,
      onConnection: (socket) => injector.injectConnection(socket),
      otherProtocol: other && {
        ...other,
        serve: (socket) => other.serve(socket).catch((thrown) => onBug(other.name, thrown)),
      },
    });
    const methods = new Map(
      services.flatMap(({ contract }) =>
        Object.values(contract.methods).map((method) => [method.path, method] as const),
      ),
    );
    const server = new Server({
      "grpc.enable_channelz": 0,
      "grpc.max_concurrent_streams": limits.streamsMax,
      "grpc.max_receive_message_length": limits.messageBytesMax,
      "grpc.max_connection_idle_ms": limits.idleMs,
      "grpc.keepalive_time_ms": limits.keepaliveMs,
      "grpc.keepalive_timeout_ms": limits.keepaliveTimeoutMs,
      interceptors: [
        callAuthorizer({ guard, token, hasTls: tls !== undefined, methods, onTrouble }),
      ],
    });
    // The connection guard has done the TLS handshake already.
    const injector = server.createConnectionInjector(ServerCredentials.createInsecure());
    for (const service of services) {
      server.addService(grpcDefinition(service.contract), grpcHandlers(service, onBug));
    }
    const port = await guard.listen(address);
    return new RpcServer(server, guard, { host: address.host, port });
  }

  /** "host:port". */
  get addressText(): string {
    return addressText(this.address);
  }

  get connections(): number {
    return this.#guard.connections;
  }

  /** Stops listening, waits a moment for calls to end, then ends the rest. */
  async close(graceMs = CLOSE_MS): Promise<void> {
    this.#guard.close();
    let timer: NodeJS.Timeout | undefined;
    const grace = new Promise<void>((resolve) => {
      timer = setTimeout(resolve, graceMs);
    });
    const calls = new Promise<void>((resolve) => this.#server.tryShutdown(() => resolve()));
    await Promise.race([calls, grace]);
    clearTimeout(timer);
    this.#guard.destroy();
    this.#server.forceShutdown();
  }
}
