/**
 * Writes a generated file in large blocks. The generator calls `room`, writes to `block` at the
 * index `used`, and raises `used`. Only one block is in memory, whatever the size of the file.
 */

import { closeSync, openSync, writeSync } from "node:fs";

const BLOCK_BYTES = 4 * 1024 * 1024;

export class FileWriter {
  readonly block = Buffer.allocUnsafe(BLOCK_BYTES);
  used = 0;
  readonly #file: number;
  #flushedBytes = 0;

  constructor(path: string) {
    this.#file = openSync(path, "w");
  }

  /** Bytes written so far. */
  get sizeBytes(): number {
    return this.#flushedBytes + this.used;
  }

  /** Makes room for `bytes` more bytes in the block. */
  room(bytes: number): void {
    if (this.used + bytes > BLOCK_BYTES) this.#flush();
  }

  close(): void {
    this.#flush();
    closeSync(this.#file);
  }

  #flush(): void {
    let offset = 0;
    while (offset < this.used) {
      offset += writeSync(this.#file, this.block, offset, this.used - offset);
    }
    this.#flushedBytes += this.used;
    this.used = 0;
  }
}

/** Writes a line for each index. `rowOf` may end the file early with undefined. */
export function writeRows(
  path: string,
  count: number,
  rowOf: (index: number, sizeBytes: number) => string | undefined,
  header?: string,
): void {
  const writer = new FileWriter(path);
  if (header !== undefined) writer.used += writer.block.write(`${header}\n`);
  for (let index = 0; index < count; index++) {
    const row = rowOf(index, writer.sizeBytes);
    if (row === undefined) break;
    writer.room(3 * row.length + 1);
    writer.used += writer.block.write(`${row}\n`, writer.used);
  }
  writer.close();
}
