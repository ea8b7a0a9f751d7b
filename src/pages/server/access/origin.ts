/**
 * Checks whether a request comes from the pages themselves. A page of another site can make a
 * browser call this server in two ways: it points its own host name to this machine (DNS
 * rebinding), or it uses a form or a script that sends a request without reading the answer.
 */

import { X509Certificate } from "node:crypto";
import type { IncomingHttpHeaders } from "node:http";
import { isIP } from "node:net";
import { isLoopback } from "../../../cluster/rpc/security/address.ts";
import type { TlsIdentity } from "../../../cluster/rpc/security/tls-identity.ts";

/** The name in a `host` header, without port and without the brackets of IPv6. */
export function hostNameOf(host: string): string {
  const [, ip6, name] = /^(?:\[(.*)\]|([^:]*))(?::\d*)?$/.exec(host) ?? [];
  return (ip6 ?? name ?? host).toLowerCase().replace(/\.$/, "");
}

/**
 * The names by which the server may be called: its configured names, those in its certificate, and
 * loopback, which only this machine or a tunnel to it can use. The port is not compared, because
 * tunnels change it.
 */
export class HostNames {
  readonly #names: ReadonlySet<string | undefined>;
  readonly #certificate: X509Certificate | undefined;

  constructor(names: readonly (string | undefined)[], tls: TlsIdentity | undefined) {
    this.#names = new Set(names.map((name) => name && hostNameOf(name)));
    const { cert } = tls?.options ?? {};
    this.#certificate = cert === undefined ? undefined : new X509Certificate(String(cert));
  }

  has(host: string | undefined): boolean {
    if (host === undefined) return false;
    const name = hostNameOf(host);
    if (isLoopback(name) || this.#names.has(name)) return true;
    const certificate = this.#certificate;
    return (
      (isIP(name) === 0 ? certificate?.checkHost(name) : certificate?.checkIP(name)) !== undefined
    );
  }
}

/**
 * Whether a request that changes something was sent by a page of this server. Cookies cannot prove
 * this, because browsers count all ports of a host as one site.
 */
export function isFromOwnPage({ origin, host, ...headers }: IncomingHttpHeaders): boolean {
  const site = headers["sec-fetch-site"];
  // No script can set this header. Browsers send it only over connections that they trust.
  if (site !== undefined) return site === "same-origin";
  return origin !== undefined && URL.canParse(origin) && new URL(origin).host === host;
}
