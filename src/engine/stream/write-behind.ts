/**
 * Writes a part in Node's thread pool while the slot goes on. A streaming job has one reducer by
 * default, and to write its output would take a third of that slot's time while other cores are
 * idle. With more reducers, the copy of the bytes costs more than it saves.
 *
 * What always holds: one write runs at a time, and the bytes reach the file in their order.
 */

import { write } from "node:fs";
import { promisify } from "node:util";
import { attemptUse } from "../../base/attempt-use.ts";
import { ByteWriter } from "../../base/bytes/bytes.ts";
import { MIB } from "../../base/limits.ts";
import { outputError } from "../../files/commit/output-error.ts";

const BATCH_BYTES = 2 * MIB;

export class WriteBehind {
  readonly #path: string;
  #file = -1;
  #filling = new ByteWriter();
  #written = new ByteWriter();
  /** Gives the error of the last write, if it had one. */
  #writing: Promise<unknown> | undefined;

  constructor(path: string) {
    this.#path = path;
  }

  /** For `PartWriter.send`. The caller must await `ready` before it has added much. */
  readonly add = (file: number, block: Uint8Array): void => {
    this.#file = file;
    this.#filling.writeBytes(block, 0, block.length);
  };

  /** Undefined if there is nothing to wait for. Rejects as `PartWriter` throws. */
  ready(): Promise<void> | undefined {
    return this.#filling.position < BATCH_BYTES ? undefined : this.#next();
  }

  /** Writes all that is left. */
  async drain(): Promise<void> {
    await this.#next();
    await this.#next();
  }

  /** The file may be closed only after this. It never rejects. */
  async settled(): Promise<void> {
    await this.#writing;
  }

  async #next(): Promise<void> {
    const startMs = performance.now();
    const error = await this.#writing;
    attemptUse.writeMs += performance.now() - startMs;
    if (error !== undefined) throw outputError("write", this.#path, error);
    [this.#filling, this.#written] = [this.#written, this.#filling];
    this.#filling.position = 0;
    this.#writing = this.#write(this.#written.written()).catch((thrown: unknown) => thrown);
  }

  async #write(bytes: Uint8Array): Promise<void> {
    for (let start = 0; start < bytes.length;) {
      const { bytesWritten } = await promisify(write)(this.#file, bytes, start);
      if (bytesWritten === 0) throw new Error("the operating system wrote no bytes");
      start += bytesWritten;
    }
  }
}
