/**
 * The server of the pages. What always holds: it listens on loopback, or with TLS; only signed-in
 * browsers get data of runs; it changes nothing, except that it can cancel runs if that is allowed.
 * The documents and scripts of the pages hold no data, so anyone who reaches the server may load
 * them. This is needed because a browser sends no cookie when it follows a link from another site.
 */

import { randomBytes } from "node:crypto";
import { createServer, type IncomingMessage, type Server, type ServerResponse } from "node:http";
import { createServer as createTlsServer } from "node:https";
import { type ErrorCode, SheafError } from "../../base/error.ts";
import { type Address, addressText, checkListen } from "../../cluster/rpc/security/address.ts";
import type { TlsIdentity } from "../../cluster/rpc/security/tls-identity.ts";
import type { Token } from "../../cluster/rpc/security/token.ts";
import { listenOn } from "../../cluster/rpc/server/listen-on.ts";
import type { RunSource } from "../../history/run-source.ts";
import { AccessControl } from "./access/access-control.ts";
import { type Audience, signInAddress } from "./access/one-time-token.ts";
import { refusal, send } from "./answer.ts";
import { ApiAnswers } from "./api-answers.ts";
import { ChangeStreams } from "./change-streams.ts";
import { CONNECTIONS_MAX, IDLE_CONNECTION_MS, REQUEST_MS_MAX, STALLED_MS_MAX } from "./limits.ts";
import { metricsAnswer } from "./metrics/metrics-answer.ts";
import { Router } from "./router.ts";
import { RunCache } from "./run-cache.ts";

export interface PagesServerOptions {
  readonly source: RunSource;
  /** Where the runs are, as text for the pages: `this machine`, or the addresses of the masters. */
  readonly place: string;
  readonly address: Address;
  /**
   * Needed to listen on an address other than loopback. Browsers call the server by the names in
   * the certificate.
   */
  readonly tls?: TlsIdentity | undefined;
  /** Signs cookies and tokens: 32 random bytes. With the same key, browsers stay signed in. */
  readonly key: Buffer;
  /** The address that browsers use if the server is behind a proxy. */
  readonly advertised?: URL | undefined;
  /** Whether signed-in browsers may cancel runs. The source must support it, too. */
  readonly allowCancel?: boolean;
  /** With this token, a program may read `/metrics` without being signed in. */
  readonly metricsToken?: Token | undefined;
  /** Called with each one-time token that a browser has used. */
  readonly onSignIn?: (token: string) => void;
  /** Called with unexpected errors, which are bugs. */
  readonly onBug?: (thrown: unknown) => void;
  readonly nowMs?: () => number;
}

export class PagesServer {
  /** Where it listens, with the real port if port 0 was given. */
  readonly address: Address;
  /** The name of this instance of the server. A token is valid only for one instance. */
  readonly name: string;
  readonly #server: Server;
  readonly #options: PagesServerOptions;
  readonly #cache: RunCache;
  readonly #changes: ChangeStreams;
  readonly #router: Router;
  #usedMs = performance.now();

  /** Throws `USAGE` if the address is unsafe or cannot be listened on. */
  static async listen(options: PagesServerOptions): Promise<PagesServer> {
    const { address, tls } = options;
    checkListen(address, { hasTls: tls !== undefined, hasToken: undefined });
    const server = tls === undefined ? createServer() : createTlsServer(tls.options);
    server.maxConnections = CONNECTIONS_MAX;
    server.headersTimeout = REQUEST_MS_MAX;
    server.requestTimeout = REQUEST_MS_MAX;
    server.keepAliveTimeout = IDLE_CONNECTION_MS;
    server.timeout = STALLED_MS_MAX;
    const port = await listenOn(server, address, () => {});
    return new PagesServer(server, { host: address.host, port }, options);
  }

  private constructor(server: Server, address: Address, options: PagesServerOptions) {
    const { source, place, key, advertised, tls, metricsToken } = options;
    const { allowCancel = false, onSignIn = () => {}, nowMs = Date.now } = options;
    this.address = address;
    this.name = randomBytes(8).toString("hex");
    this.#server = server;
    this.#options = options;
    this.#cache = new RunCache(source, nowMs);
    this.#changes = new ChangeStreams(this.#cache);
    const access = new AccessControl({
      key,
      server: this.name,
      tls,
      advertised,
      metricsToken,
      nowMs,
      host: isEveryAddress(address.host) ? undefined : address.host,
    });
    this.#router = new Router({
      access,
      api: new ApiAnswers({ source, cache: this.#cache, place, allowCancel, nowMs }),
      changes: this.#changes,
      metrics: (signal) => metricsAnswer({ source, cache: this.#cache, nowMs }, signal),
      prefix: advertised?.pathname.replace(/\/+$/, "") ?? "",
      onSignIn,
    });
    server.on("request", (request, response) => void this.#answer(request, response));
  }

  /** The address of the pages for browsers. It ends with a slash. */
  get base(): string {
    const { advertised, tls } = this.#options;
    const { host, port } = this.address;
    const own = addressText({ host: isEveryAddress(host) ? "localhost" : host, port });
    const base = advertised?.href ?? `${tls === undefined ? "http" : "https"}://${own}`;
    return `${base.replace(/\/+$/, "")}/`;
  }

  /** An address that signs in the first browser that opens it. `path` is the path of a page. */
  newAddress(path = "", audience: Audience = "anyone"): string {
    return signInAddress({ base: this.base, name: this.name }, this.#options.key, path, audience);
  }

  /** The time since a browser last showed a page. */
  get idleMs(): number {
    return this.#changes.streams > 0 ? 0 : performance.now() - this.#usedMs;
  }

  /** Ends all streams and connections. */
  async close(): Promise<void> {
    this.#changes.close();
    this.#cache.close();
    await new Promise<void>((resolve) => {
      this.#server.close(() => resolve());
      this.#server.closeAllConnections();
    });
  }

  async #answer(request: IncomingMessage, response: ServerResponse): Promise<void> {
    this.#usedMs = performance.now();
    // The server ignores the bodies of requests.
    request.resume();
    try {
      const answer = await this.#router.answer(request, response);
      if (answer !== undefined) await send(request, response, answer);
    } catch (thrown) {
      if (response.headersSent) response.destroy();
      else await send(request, response, this.#refusalOf(thrown));
    }
  }

  #refusalOf(thrown: unknown) {
    if (thrown instanceof SheafError) {
      return refusal(STATUSES[thrown.code] ?? 500, thrown.code, thrown.message);
    }
    this.#options.onBug?.(thrown);
    const words = "This is a bug in Sheaf. The command that serves these pages has printed it.";
    return refusal(500, "BUG", words);
  }
}

const STATUSES: Partial<Record<ErrorCode, number>> = {
  USAGE: 400,
  ACCESS_DENIED: 403,
  NOT_FOUND: 404,
  LIMIT_REACHED: 503,
  CLUSTER_UNREACHABLE: 503,
  NOT_LEADER: 503,
};

function isEveryAddress(host: string): boolean {
  return host === "0.0.0.0" || host === "::";
}
