/**
 * The open files of a merge. Several regions may be in one file, such as the regions that a worker
 * has fetched. A merge may have more files than may be open at the same time. So only the first
 * files stay open, and the others are reopened for every read.
 */

import { closeSync, openSync, readSync } from "node:fs";

const FILES_OPEN_MAX = 64;

export class RunFiles {
  readonly #open = new Map<string, number>();

  /**
   * Reads bytes[start, end) from `position` of a file, or less if the file ends before. Returns the
   * number of bytes. Throws the error of the operating system.
   */
  read(path: string, bytes: Buffer, start: number, end: number, position: number): number {
    const fd = this.#open.get(path) ?? openSync(path, "r");
    try {
      if (this.#open.size < FILES_OPEN_MAX) this.#open.set(path, fd);
      let at = start;
      while (at < end) {
        const count = readSync(fd, bytes, at, end - at, position + at - start);
        if (count === 0) break;
        at += count;
      }
      return at - start;
    } finally {
      if (!this.#open.has(path)) closeSync(fd);
    }
  }

  close(): void {
    for (const fd of this.#open.values()) closeSync(fd);
    this.#open.clear();
  }
}
