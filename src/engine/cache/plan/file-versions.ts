/**
 * Tells the versions of an input file apart. A local file is known by its size, its times and its
 * inode: no program can set the time of the inode's last change. A remote file is known by its
 * ETag. Where these cannot tell, the content decides.
 */

import { statSync } from "node:fs";
import { setImmediate, setTimeout } from "node:timers/promises";
import type { InputFile } from "../../../api/input.ts";
import { systemPath } from "../../../base/paths/path-bytes.ts";
import { tellsVersion } from "../../../files/stores/remote-stores.ts";
import { NoKey } from "../code/code-keys.ts";
import { BulkDigest, digestOf } from "../digest.ts";
import { blocksOf } from "../store/entries.ts";

/** The clock of a file system moves in ticks of at most this, unless it has only whole seconds. */
const TICK_MS = 20;
/** After this many blocks, the thread handles other events, such as the end of a task. */
const BLOCKS_PER_TURN = 4;

export class FileVersions {
  readonly #signal: AbortSignal | undefined;
  readonly #known = new Map<string, string>();

  constructor(signal: AbortSignal | undefined) {
    this.#signal = signal;
  }

  /** Call it before a task reads the file. @throws NoKey. */
  async of(file: InputFile): Promise<string> {
    const { path, sizeBytes, modifiedMs } = file;
    const name = `${sizeBytes} ${modifiedMs} ${path}`;
    if (!this.#known.has(name)) this.#known.set(name, await this.#find(file));
    return this.#known.get(name)!;
  }

  async #find(file: InputFile): Promise<string> {
    const { sizeBytes, modifiedMs, etag, inode, inodeChangedMs = 0 } = file;
    if (file.isUnsized || (etag !== undefined && !(await tellsVersion(file))))
      throw new NoKey(`nothing tells whether ${file.name} has changed`);
    if (etag !== undefined) return digestOf(sizeBytes, modifiedMs, etag);
    const ageMs = Date.now() - inodeChangedMs;
    if (!inode || inodeChangedMs % 1000 === 0 || ageMs < -TICK_MS)
      return digestOf(sizeBytes, await this.contents(file, [sizeBytes]));
    // A write within the same tick would leave no trace. After the tick, the tasks see all such.
    if (ageMs < TICK_MS) await setTimeout(TICK_MS - ageMs);
    return digestOf(sizeBytes, modifiedMs, inode, inodeChangedMs);
  }

  /**
   * The digests of the file's bytes up to each of these offsets.
   *
   * @throws NoKey.
   */
  async contents({ path, name }: InputFile, ends: readonly number[]): Promise<string[]> {
    const tags = ends.map(() => new BulkDigest());
    let [offset, blocks] = [0, 0];
    try {
      for (const block of blocksOf(systemPath(path), 0, Math.max(...ends))) {
        for (const [index, tag] of tags.entries())
          if (offset < ends[index]!) tag.add(block.subarray(0, ends[index]! - offset));
        offset += block.length;
        if (++blocks % BLOCKS_PER_TURN === 0) await setImmediate(0, { signal: this.#signal });
      }
    } catch {
      // Its task reports why.
      throw new NoKey(`${name} cannot be read`);
    }
    return tags.map((tag) => tag.finish());
  }
}

/** Whether a local file is still as it was planned. */
export function isUntouched({ path, sizeBytes, inode, inodeChangedMs }: InputFile): boolean {
  const now = statSync(systemPath(path), { throwIfNoEntry: false });
  return now?.size === sizeBytes && now.ino === inode && now.ctimeMs === inodeChangedMs;
}
