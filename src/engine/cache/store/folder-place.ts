/**
 * A cache in a folder. Files of runs and map outputs enter and leave it as hard links, if they are
 * on the same disk. The time of an entry's folder is that of its last use.
 *
 * What always holds: only the user who owns the folder can enter it.
 */

import { randomBytes } from "node:crypto";
import * as fs from "node:fs";
import { copyFile } from "node:fs/promises";
import { join } from "node:path";
import { makeFolders } from "../../../base/paths/make-folders.ts";
import { writeWhole } from "../../../base/paths/write-whole.ts";
import { isDigest } from "../digest.ts";
import type { ListedEntry, OutsideFile, Place } from "./place.ts";

const OWNER_ONLY = 0o700;
const BLOCK_BYTES = 4096;
/** The cache leaves this share of its disk free, and need not leave more than these bytes. */
const FREE_SHARE = 0.05;
const FREE_BYTES_MAX = 2 * 1024 * 1024 * 1024;
/** A new file gets its mode from the umask, which a thread cannot ask for. */
const FILE_MODE = 0o666;

export class FolderPlace implements Place {
  readonly #folder: string;

  constructor(folder: string) {
    this.#folder = folder;
  }

  async open(): Promise<void> {
    makeFolders(this.#folder, OWNER_ONLY);
    const { uid, mode } = fs.statSync(this.#folder);
    // Windows has no such modes. There, the folder inherits the rights of the one above.
    const user = process.getuid?.();
    if (user === undefined) return;
    if (uid !== user) throw new Error("it belongs to another user");
    if ((mode & 0o077) !== 0) fs.chmodSync(this.#folder, OWNER_ONLY);
  }

  async read(key: string, name: string): Promise<Buffer> {
    return fs.readFileSync(join(this.#folder, key, name));
  }

  async write(key: string, name: string, bytes: Uint8Array): Promise<void> {
    const path = join(this.#made(key), name);
    writeWhole(path, `${path}.${randomBytes(6).toString("hex")}.new`, bytes);
  }

  async get(key: string, name: string, { path, mayLink }: OutsideFile): Promise<void> {
    const from = join(this.#folder, key, name);
    fs.rmSync(path, { force: true });
    if (mayLink && links(from, path)) return;
    // A copy gets the mode of its original. A part must have that of any new file.
    fs.writeFileSync(path, "", { mode: FILE_MODE });
    const { mode } = fs.statSync(path);
    await copyFile(from, path, fs.constants.COPYFILE_FICLONE);
    if (fs.statSync(path).mode !== mode) fs.chmodSync(path, mode);
  }

  /** Only the head of an entry names the file, so it need not appear in one step. */
  async put(key: string, name: string, { path, mayLink }: OutsideFile): Promise<void> {
    const to = join(this.#made(key), name);
    if (!(mayLink && links(path, to))) await copyFile(path, to, fs.constants.COPYFILE_FICLONE);
  }

  async namesIn(key: string): Promise<string[]> {
    return fs.readdirSync(join(this.#folder, key));
  }

  touch(key: string): void {
    const now = new Date();
    fs.utimesSync(join(this.#folder, key), now, now);
  }

  async remove(key: string): Promise<void> {
    fs.rmSync(join(this.#folder, key), { recursive: true, force: true });
  }

  async list(): Promise<ListedEntry[]> {
    const keys = fs.existsSync(this.#folder) ? fs.readdirSync(this.#folder) : [];
    return keys.filter(isDigest).flatMap((key) => {
      const folder = join(this.#folder, key);
      try {
        const sizes = fs.readdirSync(folder).map((name) => fs.statSync(join(folder, name)).size);
        const blocks = sizes.reduce((sum, size) => sum + Math.ceil(size / BLOCK_BYTES), 1);
        return { key, bytes: blocks * BLOCK_BYTES, usedMs: fs.statSync(folder).mtimeMs };
      } catch {
        // Another run is replacing or removing it.
        return [];
      }
    });
  }

  roomBytes(): number {
    const { bavail, blocks, bsize } = fs.statfsSync(this.#folder);
    // Some mounts of object stores have no size.
    if (blocks === 0) return Number.POSITIVE_INFINITY;
    return bavail * bsize - Math.min(FREE_BYTES_MAX, FREE_SHARE * blocks * bsize);
  }

  #made(key: string): string {
    const folder = join(this.#folder, key);
    makeFolders(folder, OWNER_ONLY);
    return folder;
  }
}

function links(from: string, to: string): boolean {
  try {
    fs.linkSync(from, to);
    return true;
  } catch {
    return false;
  }
}
