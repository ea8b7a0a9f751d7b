/**
 * Checks whether a connection over loopback comes from a process of the same user as this process.
 * Only Linux provides this information. On other systems, every connection passes.
 */

import { readFile } from "node:fs/promises";
import type { Socket } from "node:net";

/** The root user may act as any other user. */
const ROOT = 0;
const FILES = ["/proc/net/tcp", "/proc/net/tcp6"];

export async function isFromSameUser({ remotePort, localPort }: Socket): Promise<boolean> {
  const own = process.getuid?.();
  if (own === undefined || remotePort === undefined || localPort === undefined) return true;
  const texts = await Promise.all(FILES.map((file) => readFile(file, "utf8").catch(() => "")));
  const user = userOf(texts.join("\n"), remotePort, localPort);
  return user === undefined || user === own || user === ROOT;
}

/**
 * Returns the id of the user who owns the socket from port `from` to port `to`. `table` is the text
 * of /proc/net/tcp: see proc(5). Returns undefined if the socket is not in the table.
 */
export function userOf(table: string, from: number, to: number): number | undefined {
  const end = (port: number): string =>
    `[0-9A-F]+:${port.toString(16).toUpperCase().padStart(4, "0")}`;
  // The columns: row number, both addresses, state, queues, timer, retransmissions, user id.
  const row = new RegExp(`^ *\\d+: ${end(from)} ${end(to)} \\S+ \\S+ \\S+ \\S+ +(\\d+) `, "m");
  const user = row.exec(table)?.[1];
  return user === undefined ? undefined : Number(user);
}
