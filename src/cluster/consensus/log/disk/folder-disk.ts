/**
 * A folder of this machine as a `Disk`. Its calls run in libuv's thread pool, so a slow fsync
 * delays only the code that waits for it. Short writes are synchronous, because they only copy
 * bytes into the kernel's memory.
 */

import * as fs from "node:fs";
import { dirname, join, resolve } from "node:path";
import { systemCodeOf } from "../../../../base/error.ts";
import { makeFolders } from "../../../../base/paths/make-folders.ts";
import { renameWhenFreeAsync } from "../../../../base/paths/rename.ts";
import { checkName, type Disk, type DiskFile, type OpenMode } from "./disk.ts";

/**
 * Up to this size, a write is synchronous. A write of 4 KB takes 1 µs of CPU time that way, and 28
 * µs through the thread pool. A busy log makes two such writes for every batch.
 */
const SHORT_WRITE_BYTES_MAX = 64 * 1024;

const FLAGS: Readonly<Record<OpenMode, string>> = { read: "r", write: "r+", create: "wx+" };

/** This class does not keep a second process out of the folder; `lockFolder` does. */
export class FolderDisk implements Disk {
  readonly path: string;

  constructor(path: string) {
    this.path = resolve(path);
  }

  /** Creates the folder and its missing parents, durably. */
  static async make(path: string, mode?: number): Promise<FolderDisk> {
    const disk = new FolderDisk(path);
    const made = makeFolders(disk.path, mode);
    if (made !== undefined) {
      for (let folder = disk.path; folder !== dirname(made);) {
        folder = dirname(folder);
        await syncFolder(folder);
      }
    }
    return disk;
  }

  list(): Promise<string[]> {
    return fs.promises.readdir(this.path);
  }

  async open(name: string, mode: OpenMode): Promise<DiskFile> {
    const path = this.#path(name);
    return new FolderFile(await result<number>((done) => fs.open(path, FLAGS[mode], 0o640, done)));
  }

  rename(from: string, to: string): Promise<void> {
    return renameWhenFreeAsync(this.#path(from), this.#path(to));
  }

  unlink(name: string): Promise<void> {
    return fs.promises.unlink(this.#path(name));
  }

  syncFolder(): Promise<void> {
    return syncFolder(this.path);
  }

  #path(name: string): string {
    checkName(name);
    return join(this.path, name);
  }
}

/**
 * Uses plain file descriptors, because a `FileHandle` costs some microseconds more for every
 * append.
 */
class FolderFile implements DiskFile {
  readonly #descriptor: number;

  constructor(descriptor: number) {
    this.#descriptor = descriptor;
  }

  async size(): Promise<number> {
    return (await result<fs.Stats>((done) => fs.fstat(this.#descriptor, done))).size;
  }

  async read(target: Uint8Array, offset: number): Promise<number> {
    let filled = 0;
    while (filled < target.length) {
      const count = await result<number>((done) =>
        fs.read(this.#descriptor, target, filled, target.length - filled, offset + filled, done),
      );
      if (count === 0) break;
      filled += count;
    }
    return filled;
  }

  async write(bytes: Uint8Array, offset: number): Promise<void> {
    // A disk that becomes full may write a part of the bytes, and refuse the rest.
    for (let written = 0; written < bytes.length;) {
      const rest = bytes.length - written;
      if (rest <= SHORT_WRITE_BYTES_MAX) {
        written += fs.writeSync(this.#descriptor, bytes, written, rest, offset + written);
        continue;
      }
      written += await result<number>((done) =>
        fs.write(this.#descriptor, bytes, written, rest, offset + written, done),
      );
    }
  }

  truncate(sizeBytes: number): Promise<void> {
    return result<void>((done) => fs.ftruncate(this.#descriptor, sizeBytes, done));
  }

  /** `fdatasync` does not write the file's times, but it writes a changed size. */
  sync(): Promise<void> {
    return result<void>((done) => fs.fdatasync(this.#descriptor, done));
  }

  close(): Promise<void> {
    return result<void>((done) => fs.close(this.#descriptor, done));
  }
}

async function syncFolder(path: string): Promise<void> {
  const folder = await fs.promises.open(path, "r");
  try {
    await folder.sync();
  } catch (error) {
    // Windows has no fsync for folders, and keeps names in its own journal.
    if (systemCodeOf(error) !== "EPERM") throw error;
  } finally {
    await folder.close();
  }
}

type Done<T> = (error: NodeJS.ErrnoException | null, value?: T) => void;

function result<T>(call: (done: Done<T>) => void): Promise<T> {
  return new Promise((resolve, reject) => {
    call((error, value) => {
      if (error !== null && error !== undefined) reject(error);
      else resolve(value as T);
    });
  });
}
