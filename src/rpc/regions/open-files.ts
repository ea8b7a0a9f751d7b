/**
 * Keeps the files of map outputs open between reads. Each reduce task reads its own partition (a
 * *region*) of every file, and concurrent tasks read neighbouring regions. So a small region is
 * read together with the bytes around it:
 *
 *     file      | 0 | 1 | 2 | 3 | 4 | 5 | 6 | 7 | 8 | 9 | ...     regions, by partition
 *     window    |       64 KiB        |                           kept for the next reads
 *                          |       64 KiB        |                a window begins every 32 KiB
 *
 * What always holds: a file is closed only when nobody uses it, and at most `filesMax` unused files
 * stay open. The files do not change while they are open.
 */

import type { FileHandle } from "node:fs/promises";
import { messageOf, SheafError } from "../../base/error.ts";

const WINDOW_BYTES = 64 * 1024;
/** The distance between the starts of two windows. Any piece up to this size fits in one window. */
const STEP_BYTES = WINDOW_BYTES / 2;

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
  #windowStart = -1;
  #window: Promise<Uint8Array> = Promise.resolve(new Uint8Array(0));

  constructor(handle: Promise<FileHandle>) {
    this.handle = handle;
  }

  async read(into: Uint8Array, position: number): Promise<void> {
    if (into.length > STEP_BYTES) {
      const found = await this.#fill(into, position);
      if (found < into.length) throw endsAt(position + found);
      return;
    }
    const start = position - (position % STEP_BYTES);
    if (start !== this.#windowStart) {
      this.#windowStart = start;
      this.#window = this.#readWindow(start);
    }
    const window = await this.#window;
    const offset = position - start;
    if (offset + into.length > window.length) throw endsAt(start + window.length);
    into.set(window.subarray(offset, offset + into.length));
  }

  async close(): Promise<void> {
    // The file was only read, so no data is lost if closing fails.
    await this.handle.then((handle) => handle.close()).catch(() => {});
  }

  async #readWindow(start: number): Promise<Uint8Array> {
    const window = Buffer.allocUnsafeSlow(WINDOW_BYTES);
    try {
      return window.subarray(0, await this.#fill(window, start));
    } catch (error) {
      // The next reader tries again.
      this.#windowStart = -1;
      throw error;
    }
  }

  /** Reads until `into` is full, or the file ends. Returns the number of bytes. */
  async #fill(into: Uint8Array, position: number): Promise<number> {
    const handle = await this.handle;
    try {
      for (let done = 0; done < into.length; ) {
        const { bytesRead } = await handle.read(into, done, into.length - done, position + done);
        if (bytesRead === 0) return done;
        done += bytesRead;
      }
      return into.length;
    } catch (error) {
      const words = `The output cannot be read: ${messageOf(error)}.`;
      throw new SheafError("REGION_CORRUPT", words, { cause: error });
    }
  }
}

function endsAt(bytes: number): SheafError {
  return new SheafError("REGION_CORRUPT", `The output ends at ${bytes} bytes.`);
}
