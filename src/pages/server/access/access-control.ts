/**
 * Decides for each request whether it is allowed, from its headers and its address alone.
 */

import type { IncomingHttpHeaders } from "node:http";
import type { Socket } from "node:net";
import { SheafError } from "../../../base/error.ts";
import type { TlsIdentity } from "../../../cluster/rpc/security/tls-identity.ts";
import type { Token } from "../../../cluster/rpc/security/token.ts";
import { OneTimeTokens } from "./one-time-token.ts";
import { HostNames, hostNameOf, isFromOwnPage } from "./origin.ts";
import { isFromSameUser } from "./same-user.ts";
import { SessionCookie } from "./session-cookie.ts";

export interface AccessOptions {
  /** Signs cookies and tokens. */
  readonly key: Buffer;
  /** The name of this instance of the server. It is different after each restart. */
  readonly server: string;
  /** The host that the server listens on; undefined if it listens on all addresses. */
  readonly host: string | undefined;
  readonly tls: TlsIdentity | undefined;
  /** The address that browsers use if the server is behind a proxy. */
  readonly advertised: URL | undefined;
  readonly metricsToken: Token | undefined;
  readonly nowMs: () => number;
}

export class AccessControl {
  readonly #options: AccessOptions;
  readonly #hosts: HostNames;
  readonly #tokens: OneTimeTokens;
  readonly #cookie: SessionCookie;

  constructor(options: AccessOptions) {
    const { key, server, host, tls, advertised } = options;
    this.#options = options;
    this.#hosts = new HostNames([host, advertised?.hostname], tls);
    this.#tokens = new OneTimeTokens(key, server);
    this.#cookie = new SessionCookie(key);
  }

  /**
   * Throws `ACCESS_DENIED` if the request calls the server by a name that is not its own. A
   * malicious site may point its own name to this machine, and browsers would then treat its pages
   * and ours as one site.
   */
  checkHost({ host }: IncomingHttpHeaders): void {
    if (this.#hosts.has(host)) return;
    throw new SheafError(
      "ACCESS_DENIED",
      `These pages are not called "${hostNameOf(host ?? "").slice(0, 255)}". If a proxy passes them ` +
        "on under that name, start them with --advertise URL.",
    );
  }

  isSignedIn({ cookie }: IncomingHttpHeaders): boolean {
    return this.#cookie.isIn(cookie, this.#options.nowMs());
  }

  /** Throws `ACCESS_DENIED` unless the browser is signed in. */
  checkSignedIn(headers: IncomingHttpHeaders): void {
    if (this.isSignedIn(headers)) return;
    throw new SheafError(
      "ACCESS_DENIED",
      'This browser is not signed in. Open the last address that "sheaf ui" has printed, or start it ' +
        "to get one: each address works once.",
    );
  }

  /** Throws `ACCESS_DENIED` unless one of our pages has sent the request. */
  checkOwnPage(headers: IncomingHttpHeaders): void {
    if (isFromOwnPage(headers)) return;
    throw new SheafError("ACCESS_DENIED", "Only the pages themselves may ask for this.");
  }

  /** Whether a program that collects metrics has sent the metrics token. */
  mayReadMetrics({ authorization }: IncomingHttpHeaders): boolean {
    return this.#options.metricsToken?.isIn(authorization) === true;
  }

  /** Uses up a one-time token. Returns whether the browser that sent it may sign in. */
  async takeToken(token: string, socket: Socket): Promise<boolean> {
    const audience = this.#tokens.take(token);
    if (audience === undefined) return false;
    return audience === "anyone" || (await isFromSameUser(socket));
  }

  /** The `set-cookie` header for a browser that is signed in from now on. */
  newCookie({ host }: IncomingHttpHeaders): string {
    const { advertised, tls, nowMs } = this.#options;
    const isProxied = hostNameOf(host ?? "") === advertised?.hostname;
    const isSecure = tls !== undefined || (isProxied && advertised?.protocol === "https:");
    return this.#cookie.header(nowMs(), isSecure);
  }
}
