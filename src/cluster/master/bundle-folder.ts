/**
 * The bundles that clients have uploaded, as files named by their hashes. An accepted bundle is
 * durable, because the log may soon have a job that needs it. A file that does not match its name
 * counts as missing: another master, or the client, uploads it again.
 */

import { messageOf, SheafError } from "../../base/error.ts";
import { bundleHash } from "../../engine/bundle/packed-bundle.ts";
import { type Disk, removeFiles, replaceFile } from "../consensus/log/disk/disk.ts";
import { FolderDisk } from "../consensus/log/disk/folder-disk.ts";
import { isNoSpace } from "../consensus/log/storage-error.ts";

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
  readonly #writes = new Map<string, Promise<void>>();
  /** For each unused bundle, the time at which this process first found it unused. */
  readonly #unusedMs = new Map<string, number>();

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
    const bytes = await this.#bytesOf(hash).catch(() => NOTHING);
    if (bundleHash(bytes) === hash) return bytes;
    await this.#remove(hash);
    throw notFound(hash);
  }

  /**
   * Resolves when the bundle is durable. Throws `MESSAGE_INVALID` if the bytes do not match the
   * hash, `NO_SPACE` and `DATA_FAILED`.
   */
  async add(hash: string, bytes: Uint8Array): Promise<void> {
    const found = bundleHash(bytes);
    if (found !== hash) {
      throw new SheafError("MESSAGE_INVALID", `The bundle has the hash ${found}, not ${hash}.`);
    }
    if (this.has(hash)) return;
    const known = this.#writes.get(hash);
    if (known !== undefined) return await known;
    const write = withDiskError(this.#disk, "keep a bundle", () =>
      replaceFile(this.#disk, PREFIX + hash, (file) => file.write(bytes, 0)),
    );
    this.#writes.set(hash, write);
    await write.finally(() => this.#writes.delete(hash));
    this.#hashes.add(hash);
  }

  /** Removes the bundles that no job has needed for a day, and the oldest if they take much room. */
  async removeUnused(inUse: ReadonlySet<string>, nowMs: number): Promise<void> {
    for (const hash of [...this.#hashes]) {
      const sinceMs = this.#unusedMs.get(hash) ?? nowMs;
      if (inUse.has(hash)) this.#unusedMs.delete(hash);
      else if (nowMs - sinceMs <= UNUSED_MS) this.#unusedMs.set(hash, sinceMs);
      else await this.#remove(hash);
    }
    let unusedBytes = 0;
    for (const [hash, sinceMs] of [...this.#unusedMs].reverse()) {
      unusedBytes += await this.#sizeOf(hash).catch(() => 0);
      // The job of a new bundle may be about to arrive.
      if (unusedBytes > UNUSED_BYTES_MAX && sinceMs < nowMs) await this.#remove(hash);
    }
  }

  async #sizeOf(hash: string): Promise<number> {
    const file = await this.#disk.open(PREFIX + hash, "read");
    return await file.size().finally(() => file.close());
  }

  async #isIntact(hash: string): Promise<boolean> {
    return bundleHash(await this.#bytesOf(hash).catch(() => NOTHING)) === hash;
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
