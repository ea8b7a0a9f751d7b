/**
 * Ensures that only one process uses a data folder, because two could vote twice in a term. The
 * owner holds a lock in the folder, which the kernel releases when the process ends (base/lock).
 * Each lock has a unique name. A process that wants the folder first takes its own lock, and then
 * checks all other locks there.
 *
 * Why this is safe. If two processes race, each takes its lock before it checks. So the process
 * that checks last finds the other's lock, and they never both continue. (Both may fail, and may
 * try again.) The lock of a dead owner is removed by its name, which no later owner has, so a slow
 * removal cannot hit a new lock.
 *
 * A kernel only knows its own processes. So the name of a lock identifies the machine and its
 * current boot. If another machine shares the disk, its lock counts as held until a person removes
 * it.
 */

import { randomBytes } from "node:crypto";
import { readdir, unlink } from "node:fs/promises";
import { hostname } from "node:os";
import { join } from "node:path";
import { crc32 } from "node:zlib";
import { crc32Text } from "../../../../base/bytes/checksum.ts";
import { messageOf, SheafError, systemCodeOf } from "../../../../base/error.ts";
import type { LockWay } from "../../../../base/lock/lock-address.ts";
import { bootId } from "../../../../base/lock/process-life.ts";
import { lockState, takeLock } from "../../../../base/lock/process-lock.ts";
import { OWNER_PREFIX } from "../file-names.ts";

/** A folder that this process owns, until it is released or the process ends. */
export interface FolderLock {
  release(): Promise<void>;
}

const NAME = /^owner-([0-9a-f]{8})-([0-9a-f]{8})-(\d+)-[0-9a-f]{8}$/;

/**
 * Locks a folder for this process. Without `way`, the lock is taken in the default way of the
 * operating system.
 *
 * @throws SheafError `DATA_IN_USE` or `DATA_FAILED`.
 */
export async function lockFolder(folder: string, way?: LockWay): Promise<FolderLock> {
  try {
    return await lock(folder, way);
  } catch (error) {
    throw error instanceof SheafError ? error : cannotLock(folder, error);
  }
}

/** Throws if a process uses the folder. Leaves no lock there. @throws SheafError `DATA_IN_USE`. */
export async function checkUnused(folder: string): Promise<void> {
  await deadOwners(folder, undefined, undefined);
}

async function lock(folder: string, way: LockWay | undefined): Promise<FolderLock> {
  const { machine, boot } = thisMachine();
  const own = `${OWNER_PREFIX}${machine}-${boot}-${process.pid}-${randomBytes(4).toString("hex")}`;
  const taken = await takeLock(folder, own, way);
  try {
    for (const name of await deadOwners(folder, own, way)) {
      await unlink(join(folder, name)).catch(() => {});
    }
  } catch (error) {
    taken.release();
    throw error;
  }
  return { release: async () => taken.release() };
}

/**
 * Returns the locks of dead owners. Throws `DATA_IN_USE` if another owner is alive. `own` is the
 * name of the caller's lock, which is skipped.
 */
async function deadOwners(
  folder: string,
  own: string | undefined,
  way: LockWay | undefined,
): Promise<string[]> {
  const { machine, boot } = thisMachine();
  const names = (await readdir(folder)).filter((name) => name.startsWith(OWNER_PREFIX));
  const others = names.filter((name) => name !== own);
  for (const name of others) {
    const [, itsMachine, itsBoot, pid] = NAME.exec(name) ?? [];
    const isHere = itsMachine === machine || (itsBoot === boot && boot !== NO_BOOT);
    if (!isHere || (await lockState(folder, name, way)) === "held") {
      throw inUse(folder, name, isHere ? pid : undefined);
    }
  }
  return others;
}

/** Used if the operating system has no id for its current boot. */
const NO_BOOT = "00000000";

/**
 * Identifies this machine by its host name, and by its boot. Masters of all versions must compute
 * the same values.
 */
function thisMachine(): { readonly machine: string; readonly boot: string } {
  const boot = bootId();
  const line = `${boot}\n`;
  return {
    machine: crc32Text(crc32(hostname())),
    boot: boot === "" ? NO_BOOT : crc32Text(crc32(line)),
  };
}

function inUse(folder: string, socket: string, pid: string | undefined): SheafError {
  const who =
    pid === undefined
      ? `a process on another machine. If that machine is gone for good, remove ${join(folder, socket)}`
      : `the process ${pid}. Stop it first, or choose another folder`;
  return new SheafError("DATA_IN_USE", `Cannot use ${folder}: it is in use by ${who}.`, {
    data: { path: folder, socket, ...(pid === undefined ? {} : { pid: Number(pid) }) },
  });
}

function cannotLock(folder: string, thrown: unknown): SheafError {
  return new SheafError(
    "DATA_FAILED",
    `Cannot make a socket in ${folder}, which tells other processes that it is in use: ` +
      `${messageOf(thrown)}. Choose a folder on a disk of this machine.`,
    { data: { path: folder, systemCode: systemCodeOf(thrown) }, cause: thrown },
  );
}
