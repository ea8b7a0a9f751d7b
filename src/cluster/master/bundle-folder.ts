/**
 * The bundles that clients have uploaded, as files named by their hashes. An accepted bundle is
 * durable, because the log may soon have a job that needs it. A file that does not match its name
 * counts as missing: another master, or the client, uploads it again.
 */

import { createHash } from "node:crypto";
import { messageOf, SheafError } from "../../base/error.ts";
import { bundleHash } from "../../engine/bundle/packed-bundle.ts";
import { createAnew, type Disk, removeFiles } from "../consensus/log/disk/disk.ts";
import { FolderDisk } from "../consensus/log/disk/folder-disk.ts";
import { isNoSpace } from "../consensus/log/storage-error.ts";
import { BUNDLE_BYTES_MAX, CHUNK_BYTES_MAX } from "../rpc/limits.ts";

const PREFIX = "bundle-";
const NOTHING = new Uint8Array(0);
/** Other users of this machine may not read the code of jobs. */
const FOLDER_MODE = 0o700;

/** How long a bundle is kept after the last job that needed it. The same job is often run again. */
const UNUSED_MS = 24 * 3_600_000;

/** Bundles with files may be large, so unused ones are kept only up to this size together. */
const UNUSED_BYTES_MAX = 1024 ** 3;

/** The name of this folder in the master's data folder. */
export const BUNDLES_FOLDER = "bundles";

export class BundleFolder {
  readonly #disk: Disk;
  /** The hashes of the bundles in the folder. */
  readonly #hashes: Set<string>;
  /** The numbers of the files that are being written. */
  readonly #uploads = new Set<number>();
  /** For each unused bundle, the time at which this process first found it unused. */
  readonly #unusedMs = new Map<string, number>();
  /** Whole bundles are read one at a time, because a new leader needs those of all jobs at once. */
  #lastRead = Promise.resolve();

  private constructor(disk: Disk, names: readonly string[]) {
    this.#disk = disk;
    const hashOf = (name: string) => (/^bundle-([0-9a-f]{64})$/.exec(name) ?? [])[1];
    this.#hashes = new Set(names.map(hashOf).filter((hash) => hash !== undefined));
  }

  /** @throws SheafError `DATA_FAILED`, `NO_SPACE`. */
  static async make(path: string): Promise<BundleFolder> {
    return await BundleFolder.open(await FolderDisk.make(path, FOLDER_MODE));
  }

  static async open(disk: Disk): Promise<BundleFolder> {
    return new BundleFolder(disk, await withDiskError(disk, "list bundles", () => disk.list()));
  }

  /** The names of damaged files. Changes nothing. */
  async damaged(): Promise<string[]> {
    const names: string[] = [];
    for (const hash of this.#hashes) if (!(await this.#isIntact(hash))) names.push(PREFIX + hash);
    return names;
  }

  has(hash: string): boolean {
    return this.#hashes.has(hash);
  }

  /** Throws `NOT_FOUND` if the folder does not have the bundle. */
  require(hash: string): void {
    if (!this.has(hash)) throw notFound(hash);
  }

  /** Reads a bundle. Throws `NOT_FOUND`, also for a file that is damaged or cannot be read. */
  async read(hash: string): Promise<Uint8Array> {
    this.require(hash);
    const reading = this.#lastRead.then(() => this.#bytesOf(hash)).catch(() => NOTHING);
    this.#lastRead = reading.then(() => undefined);
    const bytes = await reading;
    if (bundleHash(bytes) === hash) return bytes;
    await this.#remove(hash);
    throw notFound(hash);
  }

  /**
   * Reads a bundle in chunks, so that many machines can fetch a large one at once. Throws
   * `NOT_FOUND` like `read`, before the first chunk.
   */
  async *chunks(hash: string): AsyncGenerator<Uint8Array> {
    this.require(hash);
    if (await this.#isIntact(hash)) return yield* this.#chunksOf(hash);
    await this.#remove(hash);
    throw notFound(hash);
  }

  /**
   * Resolves when the bundle is durable. Throws `MESSAGE_INVALID` if the bytes do not match the
   * hash, `LIMIT_REACHED`, `NO_SPACE` and `DATA_FAILED`.
   */
  async add(hash: string, bytes: Uint8Array | AsyncIterable<Uint8Array>): Promise<void> {
    let number = 0;
    while (this.#uploads.has(number)) number++;
    this.#uploads.add(number);
    // Numbers are used again, so a later upload replaces what a crash has left.
    const name = `upload-${number}.new`;
    try {
      const found = await this.#write(name, bytes instanceof Uint8Array ? [bytes] : bytes);
      if (found !== hash) {
        throw new SheafError("MESSAGE_INVALID", `The bundle has the hash ${found}, not ${hash}.`);
      }
      if (this.has(hash)) return await this.#keep(() => this.#disk.unlink(name));
      await this.#keep(() => this.#disk.rename(name, PREFIX + hash));
      await this.#keep(() => this.#disk.syncFolder());
      this.#hashes.add(hash);
    } catch (error) {
      await this.#disk.unlink(name).catch(() => {});
      throw error;
    } finally {
      this.#uploads.delete(number);
    }
  }

  /** Writes the chunks durably as they arrive, and returns their hash. */
  async #write(name: string, chunks: Iterable<Uint8Array> | AsyncIterable<Uint8Array>) {
    const file = await this.#keep(() => createAnew(this.#disk, name));
    const found = createHash("sha256");
    let at = 0;
    try {
      for await (const chunk of chunks) {
        if (at + chunk.length > BUNDLE_BYTES_MAX) {
          throw new SheafError("LIMIT_REACHED", "The bundle is too large.");
        }
        found.update(chunk);
        await this.#keep(() => file.write(chunk, at));
        at += chunk.length;
      }
      await this.#keep(() => file.sync());
    } finally {
      await this.#keep(() => file.close());
    }
    return found.digest("hex");
  }

  #keep<T>(call: () => Promise<T>): Promise<T> {
    return withDiskError(this.#disk, "keep a bundle", call);
  }

  /** Removes the bundles that no job has needed for a day, and the oldest beyond a size. */
  async removeUnused(inUse: ReadonlySet<string>, nowMs: number): Promise<void> {
    for (const hash of [...this.#hashes]) {
      const sinceMs = this.#unusedMs.get(hash) ?? nowMs;
      if (inUse.has(hash)) this.#unusedMs.delete(hash);
      else if (nowMs - sinceMs <= UNUSED_MS) this.#unusedMs.set(hash, sinceMs);
      else await this.#remove(hash);
    }
    let unusedBytes = 0;
    for (const [hash, sinceMs] of [...this.#unusedMs].reverse()) {
      unusedBytes += await this.sizeOf(hash).catch(() => 0);
      // The job of a new bundle may be about to arrive.
      if (unusedBytes > UNUSED_BYTES_MAX && sinceMs < nowMs) await this.#remove(hash);
    }
  }

  async sizeOf(hash: string): Promise<number> {
    const file = await this.#disk.open(PREFIX + hash, "read");
    return await file.size().finally(() => file.close());
  }

  async #isIntact(hash: string): Promise<boolean> {
    const found = createHash("sha256");
    try {
      for await (const chunk of this.#chunksOf(hash)) found.update(chunk);
    } catch {
      return false;
    }
    return found.digest("hex") === hash;
  }

  async *#chunksOf(hash: string): AsyncGenerator<Uint8Array> {
    const file = await withDiskError(this.#disk, "read a bundle", () =>
      this.#disk.open(PREFIX + hash, "read"),
    );
    try {
      const sizeBytes = await file.size();
      for (let at = 0; at < sizeBytes; at += CHUNK_BYTES_MAX) {
        const chunk = new Uint8Array(Math.min(CHUNK_BYTES_MAX, sizeBytes - at));
        await withDiskError(this.#disk, "read a bundle", () => file.read(chunk, at));
        yield chunk;
      }
    } finally {
      await file.close();
    }
  }

  async #bytesOf(hash: string): Promise<Uint8Array> {
    const file = await this.#disk.open(PREFIX + hash, "read");
    try {
      const bytes = new Uint8Array(await file.size());
      return bytes.subarray(0, await file.read(bytes, 0));
    } finally {
      await file.close();
    }
  }

  async #remove(hash: string): Promise<void> {
    this.#hashes.delete(hash);
    this.#unusedMs.delete(hash);
    await withDiskError(this.#disk, "remove a bundle", () =>
      removeFiles(this.#disk, [PREFIX + hash]),
    );
  }
}

function notFound(hash: string): SheafError {
  return new SheafError("NOT_FOUND", `This master has no bundle ${hash}: send it first.`);
}

async function withDiskError<T>(
  { path }: Disk,
  action: string,
  call: () => Promise<T>,
): Promise<T> {
  try {
    return await call();
  } catch (cause) {
    const code = isNoSpace(cause) ? "NO_SPACE" : "DATA_FAILED";
    const words = `Cannot ${action} in ${path}: ${messageOf(cause)}. Check the disk of that master.`;
    throw new SheafError(code, words, { data: { path }, cause });
  }
}
