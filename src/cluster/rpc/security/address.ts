/**
 * Addresses as "host:port", and the rule for where a node may listen: on loopback without any
 * protection, and elsewhere only with TLS and, if clients call the node, a client token.
 */

import { isIP } from "node:net";
import { SheafError, usage } from "../../../base/error.ts";

/** A place to listen on or to call. */
export interface Address {
  /** Without the brackets of IPv6. */
  readonly host: string;
  readonly port: number;
}

const ADDRESS = /^(?:\[([0-9A-Fa-f:.]+)\]|([^\s:[\]]+)):(\d{1,5})$/;

/**
 * Parses "host:port", with an IPv6 host in brackets. Throws `USAGE`, with `what` as the name of the
 * flag.
 */
export function parseAddress(what: string, text: string): Address {
  const [, ip6, name, digits] = ADDRESS.exec(text) ?? [];
  const host = ip6 ?? name;
  const port = Number(digits);
  if (host !== undefined && port <= 65_535 && (ip6 === undefined || isIP(ip6) === 6)) {
    return { host, port };
  }
  throw usage(`${what} takes HOST:PORT, such as 127.0.0.1:7077, not "${text}".`);
}

/** An address as text, with an IPv6 host in brackets. */
export function addressText({ host, port }: Address): string {
  return host.includes(":") ? `[${host}]:${port}` : `${host}:${port}`;
}

/**
 * Whether only this machine can reach the host. A name other than "localhost" may belong to any
 * machine.
 */
export function isLoopback(host: string): boolean {
  const name = host.toLowerCase();
  if (name === "localhost" || name === "::1") return true;
  return isIP(host) === 4 && host.startsWith("127.");
}

/** The protection that a server has. */
export interface Protection {
  readonly hasTls: boolean;
  /** Undefined if no client calls the server, so that it needs no token. */
  readonly hasToken: boolean | undefined;
}

/** Throws `USAGE` unless it is safe to listen there. */
export function checkListen(address: Address, { hasTls, hasToken }: Protection): void {
  if (isLoopback(address.host) || (hasTls && hasToken !== false)) return;
  const missing = [hasTls ? [] : ["TLS"], hasToken === false ? ["a client token"] : []].flat();
  throw new SheafError(
    "USAGE",
    `Cannot listen on ${addressText(address)} without ${missing.join(" and ")}: anyone who reaches ` +
      'this address could run code here. "sheaf certs DIR" makes what is needed, and says how to use ' +
      "it. On 127.0.0.1, none of it is needed.",
    { data: { address: addressText(address) } },
  );
}

/**
 * Throws `USAGE` if other workers would refuse to call this address: without TLS, they call
 * loopback only.
 */
export function checkAdvertise(address: Address, hasTls: boolean): void {
  if (hasTls || isLoopback(address.host)) return;
  throw new SheafError(
    "USAGE",
    `Cannot advertise ${addressText(address)} without TLS: other workers would not connect to it. ` +
      '"sheaf certs DIR" makes what is needed, and says how to use it. On 127.0.0.1, TLS is not ' +
      "needed.",
    { data: { address: addressText(address) } },
  );
}
