/**
 * Appends records to a file. The records that are added during a write are written together after
 * it, because a worker may finish a thousand maps a second. Errors are ignored: a map that is not
 * recorded runs again after a crash, which does no harm.
 */

import { type FileHandle, open } from "node:fs/promises";

export class RecordWriter {
  readonly #path: string;
  #file: FileHandle | undefined;
  #waiting: Buffer[] = [];
  #writing: Promise<void> | undefined;

  constructor(path: string) {
    this.#path = path;
  }

  add(record: Buffer): void {
    this.#waiting.push(record);
    this.#writing ??= this.#writeAll().catch(() => {});
  }

  /** Resolves when all records are written. */
  async close(): Promise<void> {
    await this.#writing;
    await this.#file?.close().catch(() => {});
  }

  async #writeAll(): Promise<void> {
    try {
      this.#file ??= await open(this.#path, "a");
      while (this.#waiting.length > 0) {
        const records = Buffer.concat(this.#waiting);
        this.#waiting = [];
        await this.#file.appendFile(records);
      }
    } finally {
      this.#waiting = [];
      this.#writing = undefined;
    }
  }
}
