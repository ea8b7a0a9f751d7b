/**
 * The user's cache: files that make the next start faster, such as compiled code. They may be
 * removed at any time. No function here throws, because a run must also work without a cache.
 *
 *     file   [CRC-32 of the rest][content]
 *
 * What always holds: `read` returns only bytes that this user has written, whole. The files hold
 * code that will run, so a folder that another user can write is not used.
 */

import { readdirSync, readFileSync, rmSync, statSync, utimesSync } from "node:fs";
import { isAbsolute, join, sep } from "node:path";
import { crc32 } from "node:zlib";
import { makeFolders } from "../paths/make-folders.ts";
import { cacheFolder } from "../paths/user-folders.ts";
import { writeWhole } from "../paths/write-whole.ts";

/** When the files are larger than this together, the oldest are removed. */
export const CACHE_BYTES_MAX: number = 64 * 1024 * 1024;
/** A small file takes this much of the disk. */
const FILE_BYTES_MIN = 64 * 1024;
/** Listing a full cache takes 20 ms, so it is done about once for this many written bytes. */
const CHECKED_BYTES = 1024 * 1024;
const CHECKSUM_BYTES = 4;
/** The user may name a folder that has other files. Only files with this ending are removed. */
const OWN_FILE = /\.sheaf-cache(\.\w+)?$/;
const WRITABLE_BY_OTHERS = 0o022;

export class UserCache {
  readonly #folder: string;

  constructor(folder: string) {
    this.#folder = folder;
  }

  /** Returns undefined if the file is missing or damaged. */
  read(name: string, readFile: (path: string) => Buffer = readFileSync): Buffer | undefined {
    try {
      if (!this.#isPrivate()) return undefined;
      const file = readFile(this.#pathOf(name));
      const content = file.subarray(CHECKSUM_BYTES);
      return file.readUInt32LE() === crc32(content) ? content : undefined;
    } catch {
      return undefined;
    }
  }

  /** `content` is not called if the cache cannot be written. It may give nothing to write. */
  write(name: string, content: () => Uint8Array | undefined): void {
    try {
      makeFolders(this.#folder, 0o700);
      if (!this.#isPrivate()) return;
      const bytes = content();
      if (bytes === undefined) return;
      const file = Buffer.concat([Buffer.alloc(CHECKSUM_BYTES), bytes]);
      file.writeUInt32LE(crc32(file.subarray(CHECKSUM_BYTES)));
      const path = this.#pathOf(name);
      writeWhole(path, `${path}.${Math.random().toString(36).slice(2)}`, file);
      if (Math.random() * CHECKED_BYTES < file.length + FILE_BYTES_MIN) this.#removeOldest();
    } catch {
      // The disk is full or read-only, or another process has removed a file meanwhile.
    }
  }

  /** Makes a file the newest, so that the files of single jobs are removed before it. */
  renew(name: string): void {
    try {
      const now = new Date();
      utimesSync(this.#pathOf(name), now, now);
    } catch {
      // As in `write`.
    }
  }

  #pathOf(name: string): string {
    // After some dozen calls of `join`, V8 would take 10 ms to optimize it.
    return `${this.#folder}${sep}${name}.sheaf-cache`;
  }

  /** Windows has no such modes. There, the folder inherits the rights of the user's profile. */
  #isPrivate(): boolean {
    const { uid, mode } = statSync(this.#folder);
    const user = process.getuid?.();
    return user === undefined || (uid === user && (mode & WRITABLE_BY_OTHERS) === 0);
  }

  #removeOldest(): void {
    const names = readdirSync(this.#folder).filter((name) => OWN_FILE.test(name));
    const files = names.map((name) => {
      const path = join(this.#folder, name);
      const { size, mtimeMs } = statSync(path);
      return { path, size, mtimeMs };
    });
    let bytes = 0;
    for (const { path, size } of files.sort((a, b) => b.mtimeMs - a.mtimeMs)) {
      bytes += Math.max(size, FILE_BYTES_MIN);
      if (bytes > CACHE_BYTES_MAX) rmSync(path, { force: true });
    }
  }
}

/**
 * The cache that `SHEAF_CACHE` names with an absolute path, or by default the one in the user's
 * cache folder. Any other value, such as `off`, turns the cache off.
 */
export function userCache(env: NodeJS.ProcessEnv = process.env): UserCache | undefined {
  const value = env.SHEAF_CACHE ?? "";
  if (value !== "") return isAbsolute(value) ? new UserCache(value) : undefined;
  try {
    return new UserCache(cacheFolder(env));
  } catch {
    // This user has no home folder, as in some containers.
    return undefined;
  }
}
