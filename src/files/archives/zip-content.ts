/**
 * Reads one file of a zip archive. `StoredEntry` gives its compressed bytes, and `CheckedContent`
 * verifies the decompressed bytes.
 */

import { crc32 } from "node:zlib";
import type { InputFile } from "../../api/input.ts";
import { offHeapBuffer } from "../../base/bytes/off-heap.ts";
import { corrupt, memberRefused } from "../input-error.ts";
import type { ByteSource } from "../read/byte-source.ts";
import type { OpenRange, ZipEntry } from "./zip-directory.ts";

const HEADER_BYTES = 30;
const HEADER_MAGIC = 0x04034b50;
/** Where the header has the size of the file's name. */
const NAME_SIZE_AT = 26;
/** Where the header has the size of its extra fields. */
const EXTRA_SIZE_AT = 28;
/** A request to S3 must include the header. Most headers are smaller than this. */
const USUAL_HEADER_BYTES = 1024;
/** The most that deflate can shrink a file by. */
const DEFLATE_RATIO_MAX = 1032;

/** Returns the stored bytes of a file, without the header before them. */
export class StoredEntry implements ByteSource {
  readonly #file: InputFile;
  readonly #source: ByteSource;
  #left: number;
  #isAtContent = false;

  constructor(file: InputFile, entry: ZipEntry, open: OpenRange) {
    const { start, storedBytes } = entry;
    this.#file = file;
    this.#left = storedBytes;
    this.#source = open(start, start + USUAL_HEADER_BYTES + storedBytes);
  }

  get position(): number {
    return this.#source.position;
  }

  async read(target: Buffer, start: number, end: number): Promise<number> {
    if (!this.#isAtContent) {
      const header = await this.#take(HEADER_BYTES);
      if (header.readUInt32LE() !== HEADER_MAGIC)
        throw corrupt(this.#file, "its header is damaged");
      await this.#take(header.readUInt16LE(NAME_SIZE_AT) + header.readUInt16LE(EXTRA_SIZE_AT));
      this.#isAtContent = true;
    }
    const wanted = Math.min(end - start, this.#left);
    if (wanted === 0) return 0;
    const count = await this.#source.read(target, start, start + wanted);
    this.#left -= count;
    return count;
  }

  verify(): void {
    this.#source.verify();
  }

  close(): void {
    this.#source.close();
  }

  async #take(bytes: number): Promise<Buffer> {
    const taken = offHeapBuffer(bytes);
    for (let at = 0; at < bytes;) {
      const count = await this.#source.read(taken, at, bytes);
      if (count === 0) throw corrupt(this.#file, "unexpected end of file");
      at += count;
    }
    return taken;
  }
}

/** Checks that the content has the size and the checksum that the archive says. */
export class CheckedContent implements ByteSource {
  readonly #file: InputFile;
  readonly #source: ByteSource;
  readonly #entry: ZipEntry;
  #bytes = 0;
  #crc = 0;

  constructor(file: InputFile, source: ByteSource, entry: ZipEntry) {
    this.#file = file;
    this.#source = source;
    this.#entry = entry;
  }

  get position(): number {
    return this.#source.position;
  }

  async read(target: Buffer, start: number, end: number): Promise<number> {
    const count = await this.#source.read(target, start, end);
    this.#bytes += count;
    this.#crc = crc32(target.subarray(start, start + count), this.#crc);
    const { sizeBytes, storedBytes, crc32: expected } = this.#entry;
    const isOver = this.#bytes >= sizeBytes || count === 0;
    if (isOver && (this.#bytes !== sizeBytes || this.#crc !== expected)) {
      const mayBeHuge = storedBytes * DEFLATE_RATIO_MAX > 2 ** 32;
      if (mayBeHuge && (await this.#source.read(Buffer.alloc(1), 0, 1)) > 0) {
        const why = "it is longer than its archive says, as those of macOS do from 4 GB on";
        throw memberRefused(this.#file, why);
      }
      throw corrupt(this.#file, "its content does not match its checksum");
    }
    return count;
  }

  verify(): void {
    this.#source.verify();
  }

  close(): void {
    this.#source.close();
  }
}
