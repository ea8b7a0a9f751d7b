/**
 * Checks whether a connection comes from a process of the same user as this process. Other users
 * can read a token in the arguments of a browser, and must not sign in with it. Only Linux says who
 * owns a socket. On other systems, every connection passes.
 */

import { readFile } from "node:fs/promises";
import { isIPv4, type Socket, SocketAddress } from "node:net";
import { endianness, release } from "node:os";
import { systemCodeOf } from "../../../base/error.ts";

/** The root user may act as any other user. */
const ROOT = 0;
/** A socket for IPv6 is in the second file, even if it is connected to an address of IPv4. */
const FILES = ["/proc/net/tcp", "/proc/net/tcp6"];
/** The errors of a system that has no such file, or hides it. */
const NO_TABLE_CODES = new Set(["ENOENT", "EACCES", "EPERM"]);
/** Linux may leave out a row if other sockets close while the table is read. */
const READS_MAX = 3;

/** One end of a connection. */
export interface Endpoint {
  readonly address: string;
  readonly port: number;
}

/** `kernel` is the release of the operating system, as `uname -r` prints it. */
export async function isFromSameUser(socket: Socket, kernel = release()): Promise<boolean> {
  const own = process.getuid?.();
  if (own === undefined) return true;
  const from = endpointOf(socket.remoteAddress, socket.remotePort);
  const to = endpointOf(socket.localAddress, socket.localPort);
  if (from === undefined || to === undefined) return false;
  for (let reads = 0; reads < READS_MAX; reads++) {
    const texts = await Promise.all(FILES.map(readTable));
    if (texts.every((text) => text === undefined)) return true;
    const user = userOf(texts.join("\n"), from, to);
    if (user !== undefined) return user === own || user === ROOT;
  }
  // The socket is on another machine, or outside this container, and may be anyone's. Its user can
  // still sign in with the address that `sheaf ui` prints. Under WSL it must pass: the browser that
  // Sheaf starts runs on Windows, whose sockets are not in the table.
  return /microsoft/i.test(kernel);
}

/** Returns undefined for a socket that is closed. */
function endpointOf(address: string | undefined, port: number | undefined): Endpoint | undefined {
  return address === undefined || port === undefined ? undefined : { address, port };
}

/** Returns undefined if the system offers no table. After any other error, the table is empty. */
async function readTable(file: string): Promise<string | undefined> {
  try {
    return await readFile(file, "utf8");
  } catch (error) {
    return NO_TABLE_CODES.has(systemCodeOf(error) ?? "") ? undefined : "";
  }
}

/**
 * Returns the id of the user who owns the socket from `from` to `to`. `table` is the text of
 * /proc/net/tcp: see proc(5). Returns undefined if the table has no such socket that is open.
 */
export function userOf(table: string, from: Endpoint, to: Endpoint): number | undefined {
  const end = ({ port }: Endpoint): string =>
    `([0-9A-F]+):${port.toString(16).toUpperCase().padStart(4, "0")}`;
  // The columns: row number, both addresses, state, queues, timer, retransmissions, user id,
  // timeouts, inode. A closed socket has the inode 0, and may be listed as one of root.
  const row = `^ *\\d+: ${end(from)} ${end(to)} \\S+ \\S+ \\S+ \\S+ +(\\d+) +\\d+ [1-9]`;
  for (const [, local, remote, user] of table.matchAll(new RegExp(row, "gm"))) {
    if (isAddress(local!, from) && isAddress(remote!, to)) return Number(user);
  }
  return undefined;
}

/** `hex` is an address of the table: words of 32 bits, each in the byte order of the machine. */
function isAddress(hex: string, { address }: Endpoint): boolean {
  const bytes = Buffer.from(hex, "hex");
  if (endianness() === "LE") bytes.swap32();
  const listed =
    bytes.length === 4 ? bytes.join(".") : bytes.toString("hex").replace(/.{4}(?!$)/g, "$&:");
  return asIpv6(listed) === asIpv6(address);
}

/** Gives each address one spelling. An address of IPv4 equals its mapped form in IPv6. */
function asIpv6(address: string): string {
  const withoutZone = isIPv4(address) ? `::ffff:${address}` : address.replace(/%.*/, "");
  return new SocketAddress({ address: withoutZone, family: "ipv6" }).address;
}
