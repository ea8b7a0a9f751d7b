/**
 * Keeps the files of map outputs open between reads, because each reduce task reads its own
 * partition (a *region*) of every file.
 *
 * A small piece is read synchronously: from the system's cache that takes a few microseconds,
 * less than a call of the thread pool. But this thread must answer pings. So after one slow read,
 * all reads go through the thread pool for a while.
 *
 * What always holds: a file is closed only when nobody uses it, and at most `filesMax` unused files
 * stay open. The files do not change while they are open.
 */

import { readSync } from "node:fs";
import type { FileHandle } from "node:fs/promises";
import { messageOf, SheafError } from "../../../base/error.ts";

const SMALL_BYTES_MAX = 32 * 1024;
/** A read that takes longer has waited for the disk. */
const SLOW_READ_MS = 0.5;
/** After a slow read, the thread pool is used for this many times its duration. */
const PAUSE_FACTOR = 20;
let pausedUntilMs = 0;

/** A file that its user must release. */
export interface UsedFile {
  /** Fills `into` from a position on. Throws `REGION_CORRUPT` if these bytes cannot be read. */
  read(into: Uint8Array, position: number): Promise<void>;
  release(): void;
}

export class OpenFiles {
  readonly #open: (path: string) => Promise<FileHandle>;
  readonly #filesMax: number;
  /** By path; the most recently used file is last. */
  readonly #files = new Map<string, OpenFile>();

  constructor(open: (path: string) => Promise<FileHandle>, filesMax: number) {
    this.#open = open;
    this.#filesMax = filesMax;
  }

  /** Opens the file if it is not open. Throws the errors of `open`. */
  async use(path: string): Promise<UsedFile> {
    const file = this.#files.get(path) ?? new OpenFile(this.#open(path));
    file.users++;
    this.#files.delete(path);
    this.#files.set(path, file);
    try {
      await file.handle;
    } catch (error) {
      // The next user tries again.
      if (this.#files.get(path) === file) this.#files.delete(path);
      throw error;
    }
    return {
      read: (into, position) => file.read(into, position),
      release: () => this.#release(file),
    };
  }

  /** Closes a file. If it is in use, this returns at once, and the last user closes it. */
  async drop(path: string): Promise<void> {
    const file = this.#files.get(path);
    if (file === undefined) return;
    this.#files.delete(path);
    file.isDropped = true;
    if (file.users === 0) await file.close();
  }

  #release(file: OpenFile): void {
    file.users--;
    if (file.users > 0) return;
    if (file.isDropped) return void file.close();
    for (const [path, { users }] of this.#files) {
      if (this.#files.size <= this.#filesMax) return;
      if (users === 0) void this.drop(path);
    }
  }
}

class OpenFile {
  readonly handle: Promise<FileHandle>;
  users = 0;
  /** If true, the file is closed as soon as nobody uses it. */
  isDropped = false;

  constructor(handle: Promise<FileHandle>) {
    this.handle = handle;
  }

  async read(into: Uint8Array, position: number): Promise<void> {
    const handle = await this.handle;
    let done = 0;
    try {
      done = readIfFast(handle, into, position);
      while (done < into.length) {
        const { bytesRead } = await handle.read(into, done, into.length - done, position + done);
        if (bytesRead === 0) break;
        done += bytesRead;
      }
    } catch (error) {
      const words = `The output cannot be read: ${messageOf(error)}.`;
      throw new SheafError("REGION_CORRUPT", words, { cause: error });
    }
    if (done === into.length) return;
    throw new SheafError("REGION_CORRUPT", `The output ends at ${position + done} bytes.`);
  }

  async close(): Promise<void> {
    // The file was only read, so no data is lost if closing fails.
    await this.handle.then((handle) => handle.close()).catch(() => {});
  }
}

/** Returns how many bytes it has read synchronously. */
function readIfFast({ fd }: FileHandle, into: Uint8Array, position: number): number {
  const startMs = performance.now();
  if (into.length > SMALL_BYTES_MAX || startMs < pausedUntilMs) return 0;
  const bytes = readSync(fd, into, 0, into.length, position);
  const tookMs = performance.now() - startMs;
  if (tookMs > SLOW_READ_MS) pausedUntilMs = startMs + tookMs * PAUSE_FACTOR;
  return bytes;
}
