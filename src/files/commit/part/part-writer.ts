/**
 * Writes the part file of one reduce attempt. A formatter appends records to `writer`, and this
 * class writes them to the file in large blocks, synchronously, and computes the checksum. The file
 * has a temporary name until the committer renames it.
 *
 * What always holds: the same records give the same bytes, compressed or not. Blocks end at the end
 * of a record, and the file contains nothing that depends on the time or the machine.
 */

import { closeSync, openSync, rmSync, writeSync } from "node:fs";
import { gzipSync } from "node:zlib";
import type { FileFrame } from "../../../api/output.ts";
import type { Part } from "../../../api/results/report.ts";
import { assert } from "../../../base/assert.ts";
import { attemptUse } from "../../../base/attempt-use.ts";
import { ByteWriter } from "../../../base/bytes/bytes.ts";
import { crc32Text } from "../../../base/bytes/checksum.ts";
import { checksumOfBlock } from "../../../kernels/checksum.ts";
import { outputError } from "../output-error.ts";
import { frameBytes } from "./file-frame.ts";

/**
 * Records are written to the file in blocks of this size. Sizes from 64 KiB to 4 MiB are equally
 * fast.
 */
const BLOCK_BYTES = 512 * 1024;
/** For fewer bytes, a write of their own costs more than to copy them. */
const UNCOPIED_BYTES_MIN = 32 * 1024;
/**
 * The block size with gzip. Each block becomes one gzip member, whose 20 bytes of overhead do not
 * matter at this size.
 */
const GZIP_BLOCK_BYTES = 1024 * 1024;
/**
 * The buffer size: the largest block, plus space for a record of normal size that crosses its end.
 */
export const PART_BLOCK_BYTES: number = roomFor(GZIP_BLOCK_BYTES);

/** A buffer that has grown to at most this size is kept, since row groups of Parquet are alike. */
const KEPT_BYTES_MAX = 16 * 1024 * 1024;

/** The size and the checksum of a finished part. */
export type SizeAndChecksum = Pick<Part, "bytes" | "crc32">;

/** Call `finish` or `discard` at the end. */
export class PartWriter {
  /** The formatter appends to this. Its `position` returns to 0 when a block is written. */
  readonly writer: ByteWriter;
  readonly #path: string;
  /** The buffer that the caller gave, for its kernels to write into. A borrowed one is private. */
  readonly givenRoom: Buffer | undefined;
  readonly #compressed: boolean;
  /** A block is written when it has this size. */
  readonly blockBytes: number;
  /** The buffer for a block. A huge record gets a larger buffer until its block is written. */
  #room: Buffer;
  /** If set, it writes the blocks in the place of this class. It must be done before `finish`. */
  send: ((file: number, block: Uint8Array) => void) | undefined;
  readonly #tail: Uint8Array;
  readonly #prefixBytes: number;
  #file: number | undefined;
  #bytes = 0;
  #crc = 0;

  /**
   * Creates or truncates the file. `frame` is the text around the records, such as a CSV header.
   * Its `prefix` comes first, and is never compressed. `room` is a buffer of `PART_BLOCK_BYTES` bytes.
   *
   * @throws SheafError `OUTPUT_FAILED` or `NO_SPACE`, as every method but `discard` does.
   */
  constructor(
    path: string,
    compression: "none" | "gzip",
    frame?: FileFrame & { readonly prefix?: string | undefined },
    room?: Buffer,
  ) {
    this.#path = path;
    this.#compressed = compression === "gzip";
    this.blockBytes = this.#compressed ? GZIP_BLOCK_BYTES : BLOCK_BYTES;
    this.#room = room ?? borrowRoom(roomFor(this.blockBytes));
    this.givenRoom = room;
    this.writer = new ByteWriter(0);
    this.writer.bytes = this.#room;
    this.#tail = frameBytes(frame?.tail, compression);
    this.#file = this.#withOutputError(() => openSync(this.#path, "w"));
    this.#write(frameBytes(frame?.prefix, "none"));
    this.#prefixBytes = this.#bytes;
    this.#write(frameBytes(frame?.head, compression));
  }

  /** Writes the block if it has reached `blockBytes`. Call it after each record. */
  flushIfLarge(): void {
    if (this.writer.position >= this.blockBytes) this.#flush();
  }

  /** Writes records from another buffer. False if they are too few for a block, or with gzip. */
  writeUncopied(records: Uint8Array): boolean {
    if (this.#compressed || records.length < UNCOPIED_BYTES_MIN) return false;
    if (this.writer.position > 0) this.#flush();
    this.#write(records);
    return true;
  }

  /** Writes the rest and closes the file. Returns the file's size and checksum. */
  finish(): SizeAndChecksum {
    if (this.writer.position > 0) this.#flush();
    this.#write(this.#tail);
    // An empty file is not a valid gzip file, but an empty member is.
    if (this.#compressed && this.#bytes === this.#prefixBytes)
      this.#write(gzipMember(this.writer.written()));
    this.#withOutputError(() => this.#close());
    if (!this.givenRoom) spareRoom = this.#room;
    return { bytes: this.#bytes, crc32: crc32Text(this.#crc) };
  }

  /** Closes and removes the file. It never throws, because it is called after another error. */
  discard(): void {
    try {
      this.#close();
    } catch {
      // The file is removed all the same.
    }
    try {
      rmSync(this.#path, { force: true });
    } catch {
      // The file is removed with the staging folder.
    }
  }

  #flush(): void {
    const block = this.writer.written();
    this.#write(this.#compressed ? gzipMember(block) : block);
    const { writer } = this;
    if (!this.givenRoom && writer.bytes.length <= KEPT_BYTES_MAX) this.#room = writer.bytes;
    writer.position = 0;
    writer.bytes = this.#room;
  }

  #write(block: Uint8Array): void {
    const file = this.#file;
    assert(file !== undefined, "a part is written only while it is open");
    const startMs = performance.now();
    this.#withOutputError(() => {
      if (this.send !== undefined) return this.send(file, block);
      for (let start = 0; start < block.length;) {
        const count = writeSync(file, block, start, block.length - start);
        if (count === 0) throw new Error("the operating system wrote no bytes");
        start += count;
      }
    });
    attemptUse.writeMs += performance.now() - startMs;
    this.#crc = checksumOfBlock(block, this.#crc);
    this.#bytes += block.length;
  }

  #close(): void {
    const file = this.#file;
    this.#file = undefined;
    if (file !== undefined) closeSync(file);
  }

  #withOutputError<T>(call: () => T): T {
    try {
      return call();
    } catch (error) {
      throw outputError("write", this.#path, error);
    }
  }
}

/** That of the last finished part. New ones would make V8 collect garbage every few parts. */
let spareRoom: Buffer | undefined;

function borrowRoom(bytes: number): Buffer {
  const room = spareRoom && spareRoom.length >= bytes ? spareRoom : Buffer.allocUnsafeSlow(bytes);
  spareRoom = undefined;
  return room;
}

function roomFor(blockBytes: number): number {
  return blockBytes + blockBytes / 4;
}

const OS_UNKNOWN = 255;
/**
 * On text, this level compresses 97 MB/s to 32% of the size; the default, 6, compresses 54 MB/s to
 * 31%.
 */
const GZIP_LEVEL = 4;

/**
 * One member of a gzip file. Several members in a row are also a gzip file (RFC 1952, section 2.2).
 * Node writes no time into the header, but it writes the operating system, which is replaced by
 * "unknown".
 */
function gzipMember(block: Uint8Array): Buffer {
  const member = gzipSync(block, { level: GZIP_LEVEL });
  member[9] = OS_UNKNOWN;
  return member;
}
