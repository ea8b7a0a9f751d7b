/**
 * The files that the `sheaf` commands of one user share: the key that signs cookies and tokens, and
 * the addresses of the running web servers. With them, `sheaf run --ui` can show its run on a
 * server that is already running.
 *
 *     STATE/pages/key           the key, readable by the user alone
 *     STATE/pages/RUNS.json     the server that shows these runs, and the lock that it holds
 *     STATE/pages/run-...       the lock of a run that needs the server until the run ends
 */

import { createHash, randomBytes } from "node:crypto";
import { linkSync, readdirSync, readFileSync, renameSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { systemCodeOf } from "../../base/error.ts";
import { lockState, type ProcessLock, takeLock } from "../../base/lock/process-lock.ts";
import { makeFolders } from "../../base/paths/make-folders.ts";
import { stateFolder } from "../../base/paths/user-folders.ts";
import { readMasterList } from "../../cluster/client/client-settings.ts";
import { addressText } from "../../cluster/rpc/security/address.ts";
import { historyPlace } from "../../history/history-folder.ts";
import type { ServerName } from "../../pages/server/access/one-time-token.ts";
import type { Dependencies } from "../dependencies.ts";

const KEY_BYTES = 32;
const SECRET_MODE = 0o600;
const FOLDER_MODE = 0o700;
const LOCK = /^pages-[0-9a-f]{16}$/;
const RUN_LOCK = /^run-[0-9a-f]{16}$/;

/** A server, and the lock that it holds while it runs. */
interface Registration extends ServerName {
  readonly lock: string;
  /** The server's process id. Sheaf does not use it; it helps a user to find the process. */
  readonly pid: number;
}

/**
 * A file name that identifies the source of a server's runs: a cluster, a `copy` on S3, or the
 * folder of the local history.
 */
export function sourceId(
  masters: string | undefined,
  env: Dependencies["env"],
  copy?: string,
): string {
  const addresses = readMasterList("--masters", masters ?? "").map(addressText);
  const place =
    masters === undefined ? (copy ?? historyPlace(env)?.folder) : addresses.sort().join();
  return `runs-${createHash("sha256")
    .update(place ?? "")
    .digest("hex")
    .slice(0, 16)}`;
}

export class ServerRegistry {
  readonly #folder: string;

  constructor(env: Dependencies["env"]) {
    this.#folder = join(stateFolder(env), "pages");
  }

  /** Returns the user's key, and creates it if there is none. File system errors are not caught. */
  async key(): Promise<Buffer> {
    const path = join(this.#folder, "key");
    const known = readKey(path);
    if (known !== undefined) return known;
    makeFolders(this.#folder, FOLDER_MODE);
    const made = randomBytes(KEY_BYTES);
    const fresh = `${path}.${process.pid}`;
    writeFileSync(fresh, made.toString("hex"), { mode: SECRET_MODE });
    try {
      // Unlike a rename, a link does not replace a key that another command has just created.
      linkSync(fresh, path);
    } catch (error) {
      const faster = systemCodeOf(error) === "EEXIST" ? readKey(path) : undefined;
      if (faster !== undefined) return faster;
      renameSync(fresh, path);
    } finally {
      rmSync(fresh, { force: true });
    }
    return made;
  }

  /**
   * Registers a server, so that other commands find it. Returns a function that unregisters it.
   * File system errors are not caught.
   */
  async register(runs: string, server: ServerName): Promise<() => void> {
    makeFolders(this.#folder, FOLDER_MODE);
    const former = this.#read(runs);
    if (former !== undefined && (await this.#isFree(former.lock))) {
      rmSync(join(this.#folder, former.lock), { force: true });
    }
    const lock = `pages-${randomBytes(8).toString("hex")}`;
    const held = await takeLock(this.#folder, lock);
    const path = this.#pathOf(runs);
    const fresh = `${path}.${process.pid}`;
    const { base, name } = server;
    const registration: Registration = { base, name, lock, pid: process.pid };
    writeFileSync(fresh, `${JSON.stringify(registration)}\n`, { mode: SECRET_MODE });
    renameSync(fresh, path);
    return () => {
      if (this.#read(runs)?.lock === lock) rmSync(path, { force: true });
      held.release();
    };
  }

  /** Returns the running server that shows these runs, if there is one. */
  async find(runs: string): Promise<ServerName | undefined> {
    const known = this.#read(runs);
    return known === undefined || (await this.#isFree(known.lock)) ? undefined : known;
  }

  /**
   * Keeps the background server running until the lock is released or this process ends. File
   * system errors are not caught.
   */
  async need(): Promise<ProcessLock> {
    makeFolders(this.#folder, FOLDER_MODE);
    return await takeLock(this.#folder, `run-${randomBytes(8).toString("hex")}`);
  }

  /** Whether a run needs the pages. Removes the locks of runs that have ended. */
  async areNeeded(): Promise<boolean> {
    for (const name of readdirSync(this.#folder).filter((it) => RUN_LOCK.test(it))) {
      if (!(await this.#isFree(name))) return true;
      rmSync(join(this.#folder, name), { force: true });
    }
    return false;
  }

  async #isFree(lock: string): Promise<boolean> {
    return (await lockState(this.#folder, lock)) !== "held";
  }

  #read(runs: string): Registration | undefined {
    try {
      const known = JSON.parse(readFileSync(this.#pathOf(runs), "utf8")) as Partial<Registration>;
      const { base, name, lock, pid = 0 } = known;
      if (typeof base !== "string" || typeof name !== "string") return undefined;
      // The name of the lock becomes part of a path.
      return typeof lock === "string" && LOCK.test(lock) ? { base, name, lock, pid } : undefined;
    } catch {
      return undefined;
    }
  }

  #pathOf(runs: string): string {
    return join(this.#folder, `${runs}.json`);
  }
}

function readKey(path: string): Buffer | undefined {
  try {
    const key = Buffer.from(readFileSync(path, "utf8"), "hex");
    return key.length === KEY_BYTES ? key : undefined;
  } catch {
    return undefined;
  }
}
