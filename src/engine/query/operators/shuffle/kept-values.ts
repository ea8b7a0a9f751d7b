/** Encoded values of a group that are read several times. Those beyond the memory go to a file. */

import { type ByteReader, ByteWriter } from "../../../../base/bytes/bytes.ts";
import type { Region } from "../../../../files/commit/region.ts";
import { RunReader } from "../../../shuffle/run-file/run-reader.ts";
import { RunWriter } from "../../../shuffle/run-file/run-writer.ts";

export class KeptValues {
  count = 0;
  readonly #path: string;
  readonly #bytesMax: number;
  /** Each value after its length, in four bytes. */
  readonly #memory = new ByteWriter();
  #position = 0;
  #file: RunWriter | undefined;
  #region: Region | undefined;
  #reader: RunReader | undefined;

  constructor(path: string, bytesMax: number) {
    this.#path = path;
    this.#bytesMax = bytesMax;
  }

  add(bytes: Buffer, start: number, end: number): void {
    const memory = this.#memory;
    this.count++;
    if (memory.position > this.#bytesMax) {
      this.#file ??= new RunWriter(this.#path);
      this.#file.write(bytes, start, start, bytes, start, end);
      return;
    }
    memory.reserve(4);
    memory.position = memory.bytes.writeUInt32LE(end - start, memory.position);
    memory.writeBytes(bytes, start, end);
  }

  /** Goes to the first value. None can be added afterwards. */
  rewind(): void {
    this.#position = 0;
    if (this.#file === undefined) return;
    if (this.#region === undefined) {
      this.#region = this.#file.endRegion();
      this.#file.finish();
    }
    this.#reader ??= new RunReader(this.#path, this.#region);
    this.#reader.reset(this.#region);
  }

  /** Moves `target` to the next value; false after the last. */
  next(target: Pick<ByteReader, "reset">): boolean {
    const { bytes, position } = this.#memory;
    const reader = this.#reader;
    if (this.#position < position) {
      const start = this.#position + 4;
      this.#position = start + bytes.readUInt32LE(this.#position);
      target.reset(bytes, start, this.#position);
    } else if (reader?.next() === true) {
      target.reset(reader.valueBytes, reader.valueStart, reader.valueEnd);
    } else return false;
    return true;
  }

  clear(): void {
    this.count = 0;
    this.#memory.position = 0;
    this.#reader?.close();
    this.#file?.discard();
    this.#reader = this.#file = this.#region = undefined;
  }
}
