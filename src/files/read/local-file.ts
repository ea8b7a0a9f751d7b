/**
 * Reads local files. Reads are synchronous, because a slot has nothing else to do in the meantime,
 * and a promise for each block would cost more than reading the block.
 */

import { closeSync, fstatSync, openSync, readSync } from "node:fs";
import type { InputFile } from "../../api/input.ts";
import { systemCodeOf } from "../../base/error.ts";
import { systemPath } from "../../base/paths/path-bytes.ts";
import { changed, unreadable, vanished } from "../input-error.ts";
import type { ByteSource } from "./byte-source.ts";
import { changeOf } from "./same-file.ts";

/** Reads the bytes of a file as it is stored, from `start` on. */
export class LocalFile implements ByteSource {
  position: number;
  readonly #file: InputFile;
  #descriptor: number;

  constructor(file: InputFile, start: number) {
    this.#file = file;
    this.position = start;
    try {
      this.#descriptor = openSync(systemPath(file.path), "r");
    } catch (error) {
      throw systemCodeOf(error) === "ENOENT" ? vanished(file) : unreadable(file.path, error);
    }
    try {
      this.verify();
    } catch (error) {
      this.close();
      throw error;
    }
  }

  read(target: Buffer, start: number, end: number): number {
    const wanted = Math.min(end - start, this.#file.sizeBytes - this.position);
    if (wanted <= 0 || this.#descriptor < 0) return 0;
    let count: number;
    try {
      count = readSync(this.#descriptor, target, start, wanted, this.position);
    } catch (error) {
      throw unreadable(this.#file.path, error);
    }
    // The file had its planned size when it was opened, so it was shortened after that.
    if (count === 0) throw changed(this.#file, fstatSync(this.#descriptor).size);
    this.position += count;
    return count;
  }

  verify(): void {
    if (this.#file.isUnsized) return;
    let found: ReturnType<typeof changeOf>;
    try {
      found = changeOf(this.#file, this.#descriptor);
    } catch (error) {
      throw unreadable(this.#file.path, error);
    }
    if (found.change !== "same") throw changed(this.#file, found.sizeBytes, found.change);
  }

  close(): void {
    if (this.#descriptor < 0) return;
    closeSync(this.#descriptor);
    this.#descriptor = -1;
  }
}
