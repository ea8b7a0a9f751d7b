/**
 * A lock in a folder, which the kernel releases when its process ends, even after a crash. The lock
 * is a socket on which the process listens. To find out whether the process is alive, another
 * process connects to it; the kernel refuses the connection if the process is dead. This also works
 * where a check of the PID does not: between containers that share a folder, after a restart, and
 * if PIDs are reused.
 *
 * A kernel knows only its own processes. So a process can check a lock only if it runs under the
 * same kernel as the holder.
 */

import { rmSync, writeFileSync } from "node:fs";
import { connect, createServer, type Server } from "node:net";
import { resolve } from "node:path";
import { systemCodeOf } from "../error.ts";
import { type LockWay, lockAddress, lockWay } from "./lock-address.ts";

/** Held until it is released, or until its process or thread ends. */
export interface ProcessLock {
  /**
   * Never throws. A file that cannot be removed does no harm, because no process holds its lock.
   */
  release(): void;
}

/** "missing": the folder has no lock file, so the lock may never have been taken. */
export type LockState = "held" | "free" | "missing";

/**
 * Takes a lock with a name that must be unique, even across folders. The lock is visible in the
 * folder from then on. Rejects with the system's error.
 */
export async function takeLock(
  folder: string,
  name: string,
  way: LockWay = lockWay(folder, name),
): Promise<ProcessLock> {
  const server = listen(folder, name, way);
  await new Promise<void>((done, reject) => {
    server.once("listening", done).once("error", reject);
  });
  return lockOf(server, folder, name, way);
}

/** Takes a lock synchronously; undefined if the disk of the folder does not support locks. */
export function tryLock(
  folder: string,
  name: string,
  way: LockWay = lockWay(folder, name),
): ProcessLock | undefined {
  try {
    const server = listen(folder, name, way);
    return server.listening ? lockOf(server, folder, name, way) : undefined;
  } catch {
    return undefined;
  }
}

/** Checks a lock. It counts as held unless the kernel refuses the connection. */
export function lockState(
  folder: string,
  name: string,
  way: LockWay = lockWay(folder, name),
): Promise<LockState> {
  return new Promise((answer) => {
    const { path, close } = lockAddress(folder, name, way);
    const connection = connect(path);
    const end = (state: LockState) => {
      connection.destroy();
      close();
      answer(state);
    };
    connection.once("connect", () => end("held"));
    connection.once("error", (error) => {
      const code = systemCodeOf(error);
      if (code === "ENOENT") end(way === "pipe" ? "free" : "missing");
      else end(code === "ECONNREFUSED" ? "free" : "held");
    });
  });
}

/** Starts to listen. When this returns, the socket is listening, or has failed. */
function listen(folder: string, name: string, way: LockWay): Server {
  const { path, close } = lockAddress(folder, name, way);
  try {
    const server = createServer((connection) => connection.destroy());
    // An error while accepting a connection does not matter, because the kernel has already
    // answered the caller.
    server.on("error", () => {});
    // `unref`, so that the lock does not keep the process running; exclusive, so that it is not
    // shared with other processes of a cluster.
    return server.unref().listen({ path, exclusive: true });
  } finally {
    close();
  }
}

function lockOf(server: Server, folder: string, name: string, way: LockWay): ProcessLock {
  const path = resolve(folder, name);
  const release = () => {
    server.close();
    try {
      // Uses the path in the folder, because the socket's address may no longer be valid.
      rmSync(path, { force: true });
    } catch {}
  };
  try {
    if (way === "pipe") writeFileSync(path, "");
  } catch (error) {
    server.close();
    throw error;
  }
  return { release };
}
