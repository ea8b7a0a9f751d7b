/**
 * The file that holds all regions that one attempt has fetched. The lengths are known in advance,
 * so each region has its own place, and several can be written at the same time.
 */

import { type FileHandle, open, rm } from "node:fs/promises";
import { runWriteError } from "../../../files/commit/run-error.ts";

/** The file is created with the first write. */
export class RegionFile {
  readonly path: string;
  #end = 0;
  #opening: Promise<FileHandle> | undefined;
  #isClosed = false;

  constructor(path: string) {
    this.path = path;
  }

  /** Reserves space for a region. Returns its offset. */
  reserve(lengthBytes: number): number {
    const offset = this.#end;
    this.#end += lengthBytes;
    return offset;
  }

  /** Throws `NO_SPACE` or `OUTPUT_FAILED`. */
  async write(data: Uint8Array, position: number): Promise<void> {
    // A fetch that was aborted may still write its last piece.
    if (this.#isClosed) return;
    try {
      this.#opening ??= open(this.path, "w");
      const file = await this.#opening;
      for (let done = 0; done < data.length;) {
        const { bytesWritten } = await file.write(data, done, data.length - done, position + done);
        done += bytesWritten;
      }
    } catch (error) {
      throw runWriteError(this.path, error);
    }
  }

  /** Removes the file. Later writes do nothing. */
  async remove(): Promise<void> {
    this.#isClosed = true;
    const opening = this.#opening;
    this.#opening = undefined;
    if (opening === undefined) return;
    await (await opening.catch(() => undefined))?.close();
    await rm(this.path, { force: true }).catch(() => {});
  }
}
