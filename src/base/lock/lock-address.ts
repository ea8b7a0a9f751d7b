/**
 * The address of the socket that represents a lock in a folder. Systems limit the path of a socket
 * to about a hundred bytes, which is less than many projects need, and Windows has no sockets in
 * folders. So there are several ways to address it:
 *
 *     path         the lock's own path, if it is short enough
 *     descriptor   on Linux: a path through an open descriptor of the folder
 *     link         on other systems: a path through a short, temporary link to the folder
 *     pipe         on Windows: a named pipe with the lock's name, and a file in the folder
 */

import { closeSync, mkdtempSync, openSync, rmSync, symlinkSync } from "node:fs";
import { join, resolve } from "node:path";

export type LockWay = "path" | "descriptor" | "link" | "pipe";

/** The path to listen at or to connect to. Call `close` after listening or connecting. */
export interface LockAddress {
  readonly path: string;
  close(): void;
}

/** The limit of macOS and the BSDs, without the zero at the end; Linux allows four bytes more. */
const SOCKET_PATH_BYTES_MAX = 103;
/**
 * A short path that every Unix has. The user's own temporary folder may have a path that takes half
 * of the limit.
 */
const LINKS_PARENT = "/tmp";

/** Chooses how to address a lock on this system. */
export function lockWay(folder: string, name: string): LockWay {
  if (process.platform === "win32") return "pipe";
  if (Buffer.byteLength(join(folder, name)) <= SOCKET_PATH_BYTES_MAX) return "path";
  return process.platform === "linux" ? "descriptor" : "link";
}

/** Throws the errors of the system calls. */
export function lockAddress(folder: string, name: string, way: LockWay): LockAddress {
  switch (way) {
    case "path":
      return { path: join(folder, name), close: () => {} };
    case "descriptor": {
      const fd = openSync(folder, "r");
      return { path: `/proc/self/fd/${fd}/${name}`, close: () => closeSync(fd) };
    }
    case "link": {
      const parent = mkdtempSync(join(LINKS_PARENT, "sheaf-"));
      const close = () => rmSync(parent, { recursive: true, force: true });
      const link = join(parent, "at");
      try {
        symlinkSync(resolve(folder), link);
      } catch (error) {
        close();
        throw error;
      }
      return { path: join(link, name), close };
    }
    case "pipe":
      return { path: `\\\\.\\pipe\\sheaf-${name}`, close: () => {} };
  }
}
