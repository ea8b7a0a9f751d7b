/**
 * Records which process owns a folder, so that a later process can distinguish the remains of a
 * dead process from the work of a live one. A file in the folder names the process, and the lock
 * that it holds there.
 *
 * What always holds: a folder counts as abandoned only if its process is certainly dead.
 *
 *     the lock was taken under this kernel    the kernel says whether the process is alive
 *     the disk supports no locks              the PID decides, in the same boot and PID namespace
 *     any other case                          the process is dead after an hour without a heartbeat
 */

import { randomBytes } from "node:crypto";
import { readdirSync, readFileSync, rmSync, statfsSync, statSync, writeFileSync } from "node:fs";
import { utimes } from "node:fs/promises";
import { hostname, uptime } from "node:os";
import { join } from "node:path";
import { mayHaveLiveOwner } from "./former-owner.ts";
import { bootId, isDead, processSpace, startTimeOf } from "./process-life.ts";
import { lockState, type ProcessLock, tryLock } from "./process-lock.ts";

/** The name of the file that describes the owner. */
export const OWNER_FILE = "owner.json";
const LOCK_NAME = /^owner-[0-9a-f]{16}$/;

/** The type of an overlay file system in statfs(2) of Linux. */
const OVERLAY = 0x794c7630;

/** The heartbeat interval. At each heartbeat, the owner updates the mtime of the owner file. */
const HEARTBEAT_MS = 60_000;
/**
 * An owner without a heartbeat for this time counts as dead. The time is longer than any pause of a
 * process, and than the difference between the clocks of two machines.
 */
const SILENCE_MS_MAX = 60 * 60_000;
/**
 * A folder without a readable owner file may have just been created, or its disk was full. After
 * this time it is abandoned.
 */
const OWNERLESS_MS_MAX = 60_000;
/** Removing a folder is retried if another process has just written into it. */
const REMOVE_TRIES_MAX = 5;

/** The content of the owner file. */
interface Owner {
  readonly pid: number;
  /**
   * The boot and PID namespace in which `pid` is valid. The first version of Sheaf expects the name
   * of the host here, and does not touch a folder with any other value.
   */
  readonly host: string;
  /** The start time of the process (`startTimeOf`), which detects a reused PID. */
  readonly birth: string;
  readonly startedMs: number;
  /** The output for which the folder is used, if any. */
  readonly output?: string;
  /**
   * The host name, and the id of the kernel that holds the lock. Owner files from the first version
   * of Sheaf have neither.
   */
  readonly machine?: string;
  readonly kernel?: string;
  /** The name of the lock; absent if the disk does not support locks. */
  readonly lock?: string;
  /** The device number of the folder's file system, under that kernel. */
  readonly device?: number;
}

/** The ownership of a folder by this process, until `close`. */
export class FolderOwner {
  readonly #lock: ProcessLock | undefined;
  readonly #heartbeat: NodeJS.Timeout;

  constructor(folder: string, output?: string) {
    const { pid } = process;
    const name = `owner-${randomBytes(8).toString("hex")}`;
    this.#lock = tryLock(folder, name);
    const file = join(folder, OWNER_FILE);
    const owner: Owner = {
      pid,
      host: processSpace() || hostname(),
      birth: startTimeOf(pid),
      startedMs: Date.now(),
      ...(output !== undefined && { output }),
      machine: hostname(),
      kernel: thisKernel(),
      ...(this.#lock !== undefined && { lock: name, device: statSync(folder).dev }),
    };
    try {
      // The lock is already held, so no other process can take the folder for abandoned.
      writeFileSync(file, `${JSON.stringify(owner)}\n`);
    } catch (error) {
      this.#lock?.release();
      throw error;
    }
    const sendHeartbeat = () => void utimes(file, new Date(), new Date()).catch(() => {});
    this.#heartbeat = setInterval(sendHeartbeat, HEARTBEAT_MS).unref();
  }

  /** Must be called when the folder was removed, or has another owner. */
  close(): void {
    clearInterval(this.#heartbeat);
    this.#lock?.release();
  }
}

/**
 * Whether the folder's owner is certainly dead. False if the owner file names an output other than
 * `output`, which is undefined for a folder without an output.
 */
export async function isAbandoned(folder: string, output?: string): Promise<boolean> {
  const owner = readOwner(folder);
  if (owner === undefined) {
    return readdirSync(folder).every(isOwnersFile) && ageMs(folder) > OWNERLESS_MS_MAX;
  }
  if (owner.output !== output) return false;
  if (owner.kernel === undefined) {
    return owner.host === hostname() && !mayHaveLiveOwner(folder, owner);
  }
  if (owner.lock !== undefined && canCheckLock(folder, owner)) {
    const state = await lockState(folder, owner.lock);
    if (state !== "missing") return state === "free";
  }
  if (owner.host === processSpace()) return isDead(owner.host, owner.pid, owner.birth);
  return isSilent(join(folder, OWNER_FILE), owner);
}

/**
 * Removes a folder with its content. The owner file goes last, so that the rest still has an owner
 * if this is interrupted. The entries in `first` are removed before all others.
 */
export function removeOwned(folder: string, first: readonly string[] = []): void {
  const options = { recursive: true, force: true, maxRetries: REMOVE_TRIES_MAX };
  for (const name of [...first, ...readdirSync(folder)]) {
    if (!isOwnersFile(name)) rmSync(join(folder, name), options);
  }
  rmSync(folder, options);
}

function readOwner(folder: string): Owner | undefined {
  try {
    const owner = JSON.parse(readFileSync(join(folder, OWNER_FILE), "utf8")) as Partial<Owner>;
    const { pid, host, birth, startedMs } = owner;
    if (typeof pid !== "number" || !Number.isSafeInteger(pid) || pid <= 0) return undefined;
    if (typeof host !== "string" || typeof birth !== "string") return undefined;
    if (typeof startedMs !== "number") return undefined;
    const { output, machine, kernel, lock, device } = owner;
    if (device !== undefined && typeof device !== "number") return undefined;
    for (const text of [output, machine, kernel, lock]) {
      if (text !== undefined && typeof text !== "string") return undefined;
    }
    // The name of the lock becomes part of a path, so it is checked.
    if (lock !== undefined && !LOCK_NAME.test(lock)) return undefined;
    return owner as Owner;
  } catch {
    return undefined;
  }
}

/**
 * Identifies the running kernel, which holds the locks: the boot id, or the host name if the system
 * has no boot id.
 */
function thisKernel(): string {
  return bootId() || hostname();
}

/**
 * Whether the owner's lock can be checked from here: it was taken under this kernel, on the same
 * mount. If two containers mount the same network disk, the kernel treats it as two disks, and a
 * socket on one cannot be reached through the other.
 */
function canCheckLock(folder: string, { kernel, device }: Owner): boolean {
  if (kernel !== thisKernel()) return false;
  // The overlay disk of a container gets another device number when the container restarts, but no
  // other container shares it.
  return statSync(folder).dev === device || statfsSync(folder).type === OVERLAY;
}

function isOwnersFile(name: string): boolean {
  return name === OWNER_FILE || LOCK_NAME.test(name);
}

function isSilent(file: string, { machine }: Owner): boolean {
  const silentMs = ageMs(file);
  // If a machine with the same name has started since the last heartbeat, it is probably the
  // owner's machine after a restart.
  const isRestarted = machine === hostname() && silentMs > uptime() * 1000;
  return silentMs > (isRestarted ? 2 * HEARTBEAT_MS : SILENCE_MS_MAX);
}

function ageMs(path: string): number {
  return Date.now() - statSync(path).mtimeMs;
}
